import { expect, it } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { replayCase } from "../../../../tools/record/case";

const planned = (recording: string, names: string, wanted = "hdfs/refresh-nodes", target = "all") =>
  hdfs.open((opened) => {
    const members = replayCase(opened, recording, (raw, probe) => (probe === "excluded" ? `line ${names}\n` : raw));
    return opened.recovery.actions
      .find(({ action }) => action === wanted)!
      .plan(opened.reading.snapshot(members), target);
  });

it("names the DataNodes that a manually edited exclude file decommissions, and refuses if too few would remain", () => {
  expect(planned("healthy-two-replicas", "h3").warnings[0]?.facts).toEqual({ leaving: "h3:9866", returning: "" });
  expect(planned("healthy-two-replicas", "h3").blockers).toEqual([]);
  expect(planned("healthy-two-replicas", "h2 h3").blockers).toMatchObject([{ code: "hdfs/too-few-left" }]);
});

it("does not wait for a DataNode to return if the exclude file may list it under another name", () => {
  const { warnings, steps } = planned("after-emptying", "h3.example.org");
  expect(warnings).toContainEqual(
    expect.objectContaining({ code: "hdfs/warning.strangers", facts: { names: "h3.example.org" } }),
  );
  expect(steps.flatMap(({ postconditions }) => postconditions)).toEqual([]);
});

it("does not decommission a DataNode if reloading the exclude file would also change another DataNode's state", () => {
  const objections = (names: string) =>
    planned("healthy-two-replicas", names, "hdfs/empty-datanode", "h3:datanode").blockers;
  expect([objections(""), objections("h3")]).toEqual([[], []]);
  expect(objections("h2")).toEqual([{ code: "hdfs/others-would-change", facts: { names: "h2:9866" } }]);
  expect(planned("after-emptying", "", "hdfs/empty-datanode", "h2:datanode").blockers).toMatchObject([
    { facts: { names: "h3:9866" } },
  ]);
});
