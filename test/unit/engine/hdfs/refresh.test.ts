import { expect, it } from "vitest";
import { hdfs } from "../../../../main/engine/hdfs";
import { replay } from "../../../../tools/record/case";

const planned = (recording: string, names: string, wanted = "hdfs/refresh-nodes", target = "all") =>
  hdfs.open((opened) => {
    const members = replay(opened, recording, (raw, probe) => (probe === "excluded" ? `line ${names}\n` : raw));
    return opened.recoveries.find(({ action }) => action === wanted)!.plan(opened.snapshot(members), target);
  });

it("says whom a list that was changed by hand empties, and refuses where too few would be left", () => {
  expect(planned("healthy-two-replicas", "h3").warnings[0]?.facts).toEqual({ leaving: "h3:9866", returning: "" });
  expect(planned("healthy-two-replicas", "h3").objections).toEqual([]);
  expect(planned("healthy-two-replicas", "h2 h3").objections).toMatchObject([{ code: "hdfs/too-few-left" }]);
});

it("waits for no DataNode to come back that the list may call by another name", () => {
  const { warnings, steps } = planned("after-emptying", "h3.example.org");
  expect(warnings).toContainEqual({ code: "hdfs/warning.strangers", facts: { names: "h3.example.org" } });
  expect(steps.flatMap(({ postconditions }) => postconditions)).toEqual([]);
});

it("empties no DataNode while the list would change the state of another with it", () => {
  const objections = (names: string) =>
    planned("healthy-two-replicas", names, "hdfs/empty-datanode", "h3:datanode").objections;
  expect([objections(""), objections("h3")]).toEqual([[], []]);
  expect(objections("h2")).toEqual([{ code: "hdfs/others-would-change", facts: { names: "h2:9866" } }]);
  expect(planned("after-emptying", "", "hdfs/empty-datanode", "h2:datanode").objections).toMatchObject([
    { facts: { names: "h3:9866" } },
  ]);
});
