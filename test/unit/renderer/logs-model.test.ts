import { describe, expect, it } from "vitest";
import type { LogLine, Logs } from "../../../contract/model/logs";
import { linesFor, newSince, notReadBackTo, withoutTime } from "../../../renderer/views/logs/logs-model";

const line = (member: string, at: number | null, text = ""): LogLine => ({
  member,
  node: member,
  at,
  text,
  explanation: null,
});
const source = (member: string): Logs["sources"][number] => ({
  member,
  node: member,
  ask: "",
  reason: null,
  cursor: null,
});

describe("a past moment in the logs", () => {
  const lines = [line("untimed", null), line("old", 10), line("young", 30), line("old", 40)];
  const logs: Logs = { takenAt: 50, lines, sources: ["untimed", "old", "young", "silent"].map(source) };

  it("names each member that was not read that far back", () => {
    expect(notReadBackTo(20, logs)).toEqual(["young", "silent"]);
    expect(notReadBackTo(5, logs)).toEqual(["old", "young", "silent"]);
  });

  it("names apart whose lines tell no time", () => {
    expect(withoutTime(lines)).toEqual(["untimed"]);
  });
});

it("who holds a line is told how many came since, or that they were too many to count", () => {
  const [old, young] = [line("a", 1), line("a", 2)];
  expect(newSince(undefined, [young, old])).toBe(0);
  expect(newSince(old, [young, old])).toBe(1);
  expect(newSince(old, [young])).toBeNull();
});

it("shows the frames of a Java stack trace only to who chose a member, or searches", () => {
  const lines = [
    "Caused by: java.net.ConnectException: Connection refused",
    "\tat org.apache.hadoop.ipc.Client.call(Client.java:1473)",
    "\t... 10 more",
  ].map((text) => line("zkfc", 1, text));
  const all = { member: null, text: "", onlyExplained: false };
  expect(linesFor(lines, all)).toEqual([lines[0]]);
  expect(linesFor(lines, { ...all, member: "zkfc" })).toHaveLength(3);
  expect(linesFor(lines, { ...all, text: "Client" })).toEqual([lines[1]]);
});
