import { describe, expect, it } from "vitest";
import type { LogLine, Logs } from "../../../contract/model/logs";
import {
  filterLogLines,
  countNewLines,
  listMembersWithoutLogsBefore,
  listMembersWithoutLogTimestamps,
} from "../../../renderer/views/logs/logs-model";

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

describe("logs at an earlier time", () => {
  const lines = [line("untimed", null), line("old", 10), line("young", 30), line("old", 40)];
  const logs: Logs = { takenAt: 50, lines, sources: ["untimed", "old", "young", "silent"].map(source) };

  it("lists each member whose log was not read that far back", () => {
    expect(listMembersWithoutLogsBefore(20, logs)).toEqual(["young", "silent"]);
    expect(listMembersWithoutLogsBefore(5, logs)).toEqual(["old", "young", "silent"]);
  });

  it("separately lists members whose lines have no timestamps", () => {
    expect(listMembersWithoutLogTimestamps(lines)).toEqual(["untimed"]);
  });
});

it("counts the lines since a pinned line, or reports that there are too many to count", () => {
  const [old, young] = [line("a", 1), line("a", 2)];
  expect(countNewLines(undefined, [young, old])).toBe(0);
  expect(countNewLines(old, [young, old])).toBe(1);
  expect(countNewLines(old, [young])).toBeNull();
});

it("shows Java stack trace frames only when a member is selected or a search is active", () => {
  const lines = [
    "Caused by: java.net.ConnectException: Connection refused",
    "\tat org.apache.hadoop.ipc.Client.call(Client.java:1473)",
    "\t... 10 more",
  ].map((text) => line("zkfc", 1, text));
  const all = { member: null, text: "", onlyExplained: false };
  expect(filterLogLines(lines, all)).toEqual([lines[0]]);
  expect(filterLogLines(lines, { ...all, member: "zkfc" })).toHaveLength(3);
  expect(filterLogLines(lines, { ...all, text: "Client" })).toEqual([lines[1]]);
});
