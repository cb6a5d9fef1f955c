// A loss is judged by timelines and GTIDs, so that the new leader's writes cannot hide it.
import { describe, expect, it } from "vitest";
import { listMysqlPositions } from "../../../../../main/engines/mysql/model/data-positions";
import { describeWalPosition } from "../../../../../main/engines/postgresql/server/model/data-positions";
import { noteLosses } from "../../../../../main/monitor/problems/events/losses";
import { emptyEventRecord, eventRecordSchema } from "../../../../../main/monitor/problems/events/record";
import { open, read, running, semiSync, unreachable } from "../../../engines/mysql/model-cluster";

/** Polls each position, with the record stored in between. `crashed` has restarted before the last poll. */
function measure(positions, { crashed, stored = emptyEventRecord } = {}) {
  const last = positions.reduce((record, position, at) => {
    const takenAt = (at + 1) * 5_000;
    const exit = { member: crashed, sign: "restarted", kind: "crashed", noticedAtMs: takenAt };
    const exits = crashed !== undefined && at === positions.length - 1 ? [exit] : [];
    const loaded = eventRecordSchema.parse(JSON.parse(JSON.stringify(record)));
    return noteLosses({ ...loaded, exits }, { takenAt }, [position].flat(), { runs: [], acceptances: [] });
  }, stored);
  return last.losses.map(({ count, unit }) => `${count} ${unit}`);
}

describe("PostgreSQL", () => {
  /** `ends` are those of the timelines 1, 2 and so on. */
  const wal = (member, writtenBytes, { ends = [], recovered = null, mark = writtenBytes, ...rest } = {}) =>
    describeWalPosition({
      ...{ member, versionNumber: 150_004, writtenBytes, timeline: ends.length + 1 },
      forks: ends.map((endBytes, at) => ({ timeline: at + 1, endBytes })),
      marks: { recoveredBytes: recovered, commitMark: String(mark) },
      ...{ waitsForReplica: false, confirmedBytes: [], requiredCount: 1, ...rest },
    });
  const waiting = (confirmedBytes, requiredCount) =>
    wal("a", 1_000, { waitsForReplica: true, confirmedBytes, requiredCount });
  const promoted = wal("b", 5_000, { ends: [600], recovered: 600 });

  it.each([
    ["has written less than was lost", [wal("a", 1_000), wal("b", 700, { ends: [600] })], ["400 bytes"]],
    ["has written more than was lost", [wal("a", 1_000), promoted], ["400 bytes"]],
    ["had everything", [wal("a", 600), promoted], []],
    ["has an unreadable history", [wal("a", 1_000), wal("b", 5_000, { timeline: 2, recovered: 600 })], ["400 bytes"]],
    [
      "is the second since the last poll",
      [wal("a", 1_000), wal("c", 5_000, { ends: [600, 3_000], recovered: 3_000 })],
      ["400 bytes"],
    ],
    ["shares an old fork", [wal("a", 1_000, { ends: [200] }), wal("b", 5_000, { ends: [200, 1_000] })], []],
    ["has the same timeline from another fork", [wal("a", 1_000, { ends: [700] }), promoted], ["400 bytes"]],
    [
      "is a replaced primary that never saw the fork",
      [wal("b", 1_000, { ends: [600] }), wal("a", 5_000)],
      ["400 bytes"],
    ],
    [
      "lacks only WAL without a commit",
      [600, 600, 1_000].map((end) => wal("a", end, { mark: 1 })).concat(promoted),
      [],
    ],
    [
      "lacks a commit that reached the WAL late",
      [600, 700, 1_000].map((end) => wal("a", end, { mark: 1 })).concat(promoted),
      ["100 bytes"],
    ],
    ["lacks only commits that waited", [waiting([600], 1), promoted], []],
    ["lacks what the synchronous standby had", [waiting([900], 1), promoted], ["300 bytes"]],
    ["lacks what only one of two required standbys had", [waiting([900, 600], 2), promoted], []],
    ["follows a primary whose standbys were away", [waiting([], 1), promoted], []],
  ])("a successor that %s", (_, positions, losses) => expect(measure(positions)).toEqual(losses));

  it.each([
    ["ended its recovery early", null, 600, ["400 bytes"]],
    ["recovered everything", null, 1_000, []],
    ["started cleanly", 200, null, []],
    ["shows only an earlier recovery", 200, 200, []],
  ])("a primary that %s", (_, earlier, recovered, losses) => {
    const positions = [wal("a", 1_000, { recovered: earlier }), wal("a", 5_000, { recovered })];
    expect(measure(positions, { crashed: "a" })).toEqual(losses);
  });

  it("compares a position that was stored without a lineage by its size alone", () => {
    const position = { member: "a", scope: "", history: "PostgreSQL 15", position: 1_000, seenAtMs: 0 };
    const stored = { ...emptyEventRecord, positions: [position] };
    expect(measure([wal("a", 5_000, { ends: [200], recovered: 200 })], { stored, crashed: "a" })).toEqual([]);
    expect(measure([wal("b", 700, { ends: [600] })], { stored })).toEqual(["300 bytes"]);
  });
});

describe("MySQL and MariaDB", () => {
  const lead = (id, gtids, variables = {}, readings = {}) => {
    const server = running(id, gtids, {
      variables: { hasBinaryLog: true, semiSyncSource: null, logsReplicaUpdates: true, ...variables },
      readings,
    });
    return listMysqlPositions(open([server, unreachable(9)]).snapshot);
  };
  const [first, second] = ["1", "2"].map((digit) => `${digit.repeat(8)}-1111-1111-1111-111111111111`);
  const mysql = (id, executed) =>
    lead(id, "", { flavor: "mysql", gtidMode: "ON" }, { gtids: read({ executed, history: executed, mariadb: null }) });
  const unlogged = { logsReplicaUpdates: false };
  const waiting = (waitingSessionCount) =>
    lead(
      1,
      "0-1-100",
      { semiSyncSource: semiSync },
      {
        status: read({ semiSyncSource: { waitingSessionCount } }),
        sessions: read({ commitWaitCount: 0, acknowledgementWaitCount: 0, binlogReaderHosts: [] }),
      },
    );
  const tally = (gtids, writeCount) => ({ canaryTally: read({ gtids, writeCount }) });
  const withCanary = (count) => lead(1, `0-1-${100 + count}`, {}, tally(`0-1-${100 + count}`, count));

  it.each([
    ["has written more than was lost", () => [lead(1, "0-1-100"), lead(2, "0-1-60,0-2-500")], ["40 transactions"]],
    ["had everything", () => [lead(1, "0-1-100"), lead(2, "0-1-100,0-2-500")], []],
    ["lacks a set", () => [mysql(1, `${first}:1-100`), mysql(2, `${first}:1-60,${second}:1-500`)], ["40 transactions"]],
    ["has the whole set", () => [mysql(1, `${first}:1-100`), mysql(2, `${first}:1-100,${second}:1-500`)], []],
    ["logs no replicated write", () => [lead(1, "0-1-100"), lead(2, "0-1-60,0-2-500", unlogged)], ["40 transactions"]],
    ["has forgotten an earlier source", () => [lead(1, "0-1-100"), lead(3, "0-2-200,0-3-500", unlogged)], []],
    ["lacks commits that waited", () => [waiting(1), lead(2, "0-1-60,0-2-500")], []],
    ["lacks commits that no longer waited", () => [waiting(0), lead(2, "0-1-60,0-2-500")], ["40 transactions"]],
    [
      "lacks only the canary's writes",
      () => [...[0, 0, 30].map(withCanary), lead(2, "0-1-110,0-2-500", {}, tally("0-2-500", 20))],
      [],
    ],
    [
      "lacks some of the clients' too",
      () => [...[0, 0, 30].map(withCanary), lead(2, "0-1-90,0-2-500", {}, tally("0-2-500", 20))],
      ["0 null"],
    ],
  ])("a successor that %s", (_, listPositions, losses) => expect(measure(listPositions())).toEqual(losses));

  it("has no position without GTIDs", () => {
    expect(lead(1, "", { flavor: "mysql", gtidMode: "OFF" })).toEqual([]);
    expect(lead(1, "", { hasBinaryLog: false })).toEqual([]);
  });
});
