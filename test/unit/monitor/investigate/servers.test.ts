import { expect, it } from "vitest";
import { findEngineById } from "../../../../main/engines/registry";
import { listServers } from "../../../../main/monitor/investigate/inquiry";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";

it("an investigation knows that a server in maintenance is stopped", () =>
  findEngineById("postgresql").open((engine) => {
    const members = replayCase(engine, "primary-killed");
    const seen = assessMembers(engine, "primary-killed", members);
    const servers = listServers(engine, {
      cluster: { members: members.map(({ memberConfig }) => memberConfig) },
      assessment: { ...seen, findings: [], setAside: seen.findings },
      snapshot: engine.reading.snapshot(members),
      members,
    });
    expect(servers.filter(({ isStopped }) => isStopped).map(({ member }) => member)).toEqual(["pg-1"]);
  }));
