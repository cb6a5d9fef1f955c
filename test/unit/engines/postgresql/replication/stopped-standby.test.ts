import { expect, it } from "vitest";
import { detectUnmonitoredPrimary } from "../../../../../main/engines/postgresql/replication/snapshot";
import { replayCase } from "../../../../../tools/record/case";
import { openEngine } from "../../redis/support";

it("a stopped standby does not block the failover from a primary whose host is lost", () => {
  const engine = openEngine("postgresql");
  const load = (name) => engine.reading.snapshot(replayCase(engine, name));
  const stopped = load("standby-stopped").servers.find(({ memberState }) => memberState.kind === "stopped");
  const lost = load("primary-host-gone");
  const servers = [...lost.servers.slice(0, 2), { ...stopped, member: lost.servers[2].member }];
  expect(servers.map(({ memberState }) => memberState.kind)).toEqual(["unseen", "standby", "stopped"]);
  expect(detectUnmonitoredPrimary({ ...lost, servers })).toBeNull();
  expect(detectUnmonitoredPrimary({ ...lost, servers: [stopped] })).toMatchObject({ code: "postgresql/was-standby" });
});
