import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { hdfs } from "../../../../main/engines/hdfs";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";
import { assessCase, assessMembers } from "../../../../tools/record/evaluate-case";

const replicas = ({ tolerances }: Assessment): number | null | undefined => tolerances[2]?.has;
const listRestartBlockers = ({ recoveries }: Assessment): readonly string[] | undefined =>
  recoveries
    .find(({ action }) => action === "hdfs/restart-daemon")
    ?.targets.find(({ target }) => target === "h1:datanode")
    ?.objections.map(({ code }) => code);

it("counts no replica as lost when a decommissioned DataNode is switched off", () => {
  const seen = hdfs.open((opened) => {
    const killed = replayCase(opened, "datanode-killed").find(
      ({ memberConfig }) => memberConfig.member === "h3:datanode",
    )!;
    const members = replayCase(opened, "after-emptying").map((one) =>
      one.memberConfig.member === "h3:datanode" ? killed : one,
    );
    return assessMembers(opened, "changed", members);
  });
  expect([seen.level, replicas(seen), listRestartBlockers(seen)]).toEqual(["ok", 2, []]);
});

describe("a dead DataNode while no block is reported as under-replicated", () => {
  /** In the lab, a DataNode is declared dead after 12 s. */
  const dead = (silentSeconds: number, state = "In Service"): Assessment => {
    const node = { lastContact: silentSeconds, adminState: state, xferaddr: "198.18.1.74:9866" };
    const listed = JSON.stringify(JSON.stringify({ "h4:9866": node }));
    const alter: ResponseModifier = (raw) => raw.replace('"DeadNodes" : "{}"', `"DeadNodes" : ${listed}`);
    return hdfs.open((opened) => assessCase(opened, "healthy-with-files", alter));
  };

  it("blocks restarts until the NameNode has recounted its replicas", () => {
    expect([replicas(dead(14)), listRestartBlockers(dead(14))]).toEqual([2, ["hdfs/blocks-not-whole"]]);
  });

  it("blocks nothing once its blocks have been re-replicated", () => {
    expect([replicas(dead(3_600)), listRestartBlockers(dead(3_600))]).toEqual([3, []]);
  });

  it("counts as a missing replica while it is in maintenance, because its blocks are not re-replicated", () => {
    const seen = dead(3_600, "In Maintenance");
    expect([replicas(seen), listRestartBlockers(seen)]).toEqual([2, ["hdfs/blocks-not-whole"]]);
  });
});
