import { expect, it } from "vitest";
import { mysql } from "../../../../main/engines/mysql";
import { parseSessions } from "../../../../main/engines/mysql/reading/activity";
import { createMysqlProbes } from "../../../../main/engines/mysql/reading/probes";
import { replayCase } from "../../../../tools/record/case";

const waiter = { reader: null, state: "Waiting for semi-sync ACK from slave", waiting: "0", longest_seconds: "0" };
const replica = { reader: "10.0.0.2:40522", state: "Writing to net", waiting: "1", longest_seconds: "812" };

it.each([
  ["no replica is connected", [waiter], false],
  ["a replica is connected", [waiter, replica], true],
])("while a commit has just begun to wait and %s, the binary log is read: %j, %s", (_what, rows, isRead) => {
  const [{ memberConfig, readings }] = mysql.open((opened) => replayCase(opened, "healthy"));
  const sessions = { kind: "value", value: parseSessions(JSON.stringify(rows)) };
  expect(createMysqlProbes(memberConfig).binaryLog.isNeeded({ ...readings, sessions })).toBe(isRead);
});
