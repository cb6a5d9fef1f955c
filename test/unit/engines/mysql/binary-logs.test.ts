import { describe, expect, it } from "vitest";
import { attachBackups } from "../../../../main/engines/api/known-backups";
import { parseStoredFiles } from "../../../../main/engines/mysql/model/binary-logs/stored-files";
import { open, read, running, stopped } from "./model-cluster";
import { mysqlBackups } from "../../../../main/engines/mysql/backups";

const hourMs = 3_600_000;
const primary = (readings = {}, binaryLogExpiryMs = hourMs) =>
  running(1, "0-1-90", { variables: { binaryLogBase: "/data/bin", binaryLogExpiryMs }, readings });
const replica = (id, applied, channel = {}) =>
  running(id, "0-1-80", {
    source: 1,
    channel: {
      receiver: "running",
      retrieved: "0-1-90",
      readPosition: { file: "bin.1000001", offsetBytes: 4 },
      appliedPosition: { file: applied, offsetBytes: 4 },
      ...channel,
    },
  });
const backup = (tool, endedAtHour, position?) => ({
  source: { name: "nightly", tool, everyMs: 24 * hourMs },
  reading: endedAtHour === null ? null : { backups: [{ state: "usable", at: endedAtHour * hourMs, position }] },
});

/** The four files have 1 MiB and 20 transactions each. They were last written after 10, 20, 30 and 40 hours, and their numbers outgrow six digits. */
function planPurge(members, { backups = [], freeKib = 90_000, usedKib = 10_000, options = {} } = {}) {
  const { snapshot, find } = open(members);
  const names = ["bin.999998", "bin.999999", "bin.1000000", "bin.1000001"];
  const listing = names.map((name, at) => `file 1048576 ${(at + 1) * 36_000} ${name}`).toSorted();
  const lookUp = (_node, { ask }) => {
    const at = names.findIndex((name) => ask.command.argv.includes(`/data/${name}`));
    if (at >= 0) return read(`0-1-${20 * at}`);
    return read(parseStoredFiles([`free ${freeKib} used ${usedKib}`, "now 144000", ...listing].join("\n")));
  };
  const plan = find("purge-binary-logs").plan(attachBackups(snapshot, backups), "db1", options, lookUp);
  return {
    sent: plan.steps.map(({ effect }) => effect.statement ?? effect.command.argv.slice(4).join(" ")),
    refusal: plan.blockers.at(-1)?.code,
    effects: plan.effects.map(({ kind }) => kind),
  };
}

const purgeTo = (file) => `PURGE BINARY LOGS TO '${file}'`;
const caughtUp = [primary(), replica(2, "bin.1000001")];

describe("purging binary logs", () => {
  it("keeps what the slowest replica has received but not applied", () => {
    expect(planPurge([...caughtUp, replica(3, "bin.999999")]).sent).toEqual([purgeTo("bin.999999")]);
  });

  it.each([
    ["is stopped", stopped(3, "0-1-80")],
    ["reports no position", replica(3, "")],
    ["reports a position in another server's log", replica(3, "other.1000001")],
  ])("is refused while a replica %s", (_, third) => {
    expect(planPurge([...caughtUp, third])).toMatchObject({ sent: [], refusal: "mysql/purge.kept-for-unknown" });
  });

  it.each([
    ["mariadb-backup", "bin.1000001"],
    ["dump", "bin.999999"],
  ])("keeps what a restore from a %s would replay", (tool, file) => {
    expect(planPurge(caughtUp, { backups: [backup(tool, 35)] }).sent).toEqual([purgeTo(file)]);
  });

  it.each([
    ["0-1-39", "bin.999999"],
    ["0-1-40", "bin.1000000"],
  ])("keeps what follows a recent backup of a replica that was at %s", (position, file) => {
    const backups = [backup("mariadb-backup", 39, position)];
    expect(planPurge(caughtUp, { backups })).toMatchObject({ sent: [purgeTo(file)], effects: [] });
  });

  it.each([
    ["what the disk needs", { freeKib: 19_500, usedKib: 80_500 }, "bin.999999"],
    ["an amount", { options: { freeMiB: 2 } }, "bin.1000000"],
    ["an age", { options: { olderThanHours: 15 } }, "bin.1000000"],
    ["an amount, limited by an age", { options: { freeMiB: 3, olderThanHours: 25 } }, "bin.999999"],
  ])("frees %s, which may lose data within the retention", (_, situation, file) => {
    for (const expiryMs of [0, 168 * hourMs])
      expect(planPurge([primary({}, expiryMs), caughtUp[1]], situation)).toMatchObject({
        sent: [purgeTo(file)],
        effects: ["possible-loss"],
      });
  });

  it("takes only expired logs from a disk that has room", () => {
    expect(planPurge([primary({}, 25 * hourMs), caughtUp[1]])).toMatchObject({
      sent: [purgeTo("bin.999999")],
      effects: [],
    });
    expect(planPurge([primary({}, 168 * hourMs), caughtUp[1]]).refusal).toBe("mysql/purge.disk-has-room");
  });

  it("goes past a backup only on request, and then states the loss", () => {
    const backups = [backup("dump", null)];
    expect(planPurge(caughtUp, { backups }).refusal).toBe("mysql/purge.kept-for-unread-backup");
    expect(planPurge(caughtUp, { backups, options: { ignoreBackups: 1 } })).toMatchObject({
      sent: [purgeTo("bin.1000001")],
      effects: ["possible-loss"],
    });
  });

  it("deletes the same files first if the disk is full, unless a stranger reads the log", () => {
    const behind = replica(2, "bin.1000000");
    expect(planPurge([primary(), behind], { freeKib: 0 }).sent).toEqual([
      "/data/bin.999998 /data/bin.999999",
      purgeTo("bin.1000000"),
    ]);
    const sessions = read({ binlogReaderHosts: ["10.0.0.2", "10.0.0.77"] });
    expect(planPurge([primary({ sessions }), behind], { freeKib: 0 }).refusal).toBe("mysql/purge.full-with-readers");
  });
});

it.each([
  ["0-1-40", "in-history"],
  ["0-1-41", "log-purged"],
])("judges a MariaDB backup at 0-1-40 by the longest log, which begins after %s", (start, verdict) => {
  const longest = running(2, "0-1-90", { source: 1, readings: { purgedGtids: read(start) } });
  const { snapshot } = open([primary({ purgedGtids: read("0-1-80") }), longest]);
  expect(mysqlBackups.describe(snapshot).judgePosition("0-1-40")).toBe(verdict);
});
