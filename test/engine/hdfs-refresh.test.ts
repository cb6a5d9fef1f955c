import { expect, it } from "vitest";
import { hdfs } from "../../main/engine/hdfs";
import { replay } from "./case";

const planned = (recording: string, names: string) =>
  hdfs.open((opened) => {
    const members = replay(opened, recording, (raw, probe) => (probe === "excluded" ? `line ${names}\n` : raw));
    return opened.recoveries
      .find(({ action }) => action === "hdfs/refresh-nodes")!
      .plan(opened.snapshot(members), "all");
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
