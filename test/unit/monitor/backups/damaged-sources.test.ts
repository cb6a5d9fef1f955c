import { describe, expect, it } from "vitest";
import { describeLastUsableBackup } from "../../../../contract/logic/backups";
import { clusterBackupsSchema } from "../../../../contract/model/backups";
import { formatPrometheusMetrics } from "../../../../main/reporting/alerts/prometheus";
import type { SourceRecord } from "../../../../main/monitor/backups/read-source";
import { createBackupTracker } from "../../../../main/monitor/backups/tracker";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { buildCaseAssessment, buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
// Read on the lab after a failed pgBackRest run, a truncated dump, and the loss of a Barman backup's files.
import recorded from "./damaged-sources.json";

const backups = clusterBackupsSchema.parse(recorded);
const status = backups.sources[0]!;
const cluster = { ...buildCaseCluster("postgresql/healthy"), backups: [status.source] };
const problem = { code: "backup/unfinished", facts: {} };

describe("damaged backups", () => {
  it("are passed over in a plan", () => {
    expect(
      describeLastUsableBackup([...backups.sources, { ...status, problem }]).map(({ code, facts }) => [
        code,
        facts["label"],
      ]),
    ).toEqual([
      ["backup/plan.usable", "20261228-072737F"],
      ["backup/plan.usable", "/var/tmp/dumps/db-1.dump"],
      ["backup/plan.none", undefined],
      ["backup/plan.usable", "/var/tmp/base-1"],
      ["backup/plan.out-of-reach", "20261228-072737F"],
    ]);
  });

  it("have no recovery point in the metrics, instead of zero", () => {
    const assessment = { ...buildCaseAssessment("postgresql/healthy", 10_000), backups };
    const text = formatPrometheusMetrics(
      [{ assessment, summary: buildClusterSummary(cluster, assessment, null) }],
      [],
      10_000,
    );
    const read = (name: string): string[] =>
      [...text.matchAll(new RegExp(`^evenkeel_backup_${name}.*source="(.*?)".* (\\d)`, "gm"))].map((one) =>
        one.slice(1).join(" "),
      );
    expect(read("recovery_point")).toEqual(["pgbackrest 1", "dump 1", "wal-archive 1"]);
    expect(read("last_attempt_successful")).toEqual(["pgbackrest 0", "dump 0", "barman 0", "wal-archive 1"]);
  });
});

/** Polls from a new process every minute, with a failover after 20, and lists the minutes in which the source is read. */
async function listReadMinutes(state: string, isHurried: boolean): Promise<readonly number[]> {
  const reading = { ...status.reading, backups: [{ state }] };
  const readMinutes: number[] = [];
  let stored: SourceRecord[] = [];
  for (let minute = 0; minute < 40; minute += 1) {
    const tracker = createBackupTracker({
      clock: { nowMs: () => minute * 60_000 },
      load: () => stored,
      save: (record) => Promise.resolve(void (stored = [record])),
      readSource: ({ reference: { leaderNode = null } }) => {
        readMinutes.push(minute);
        const evidence = { takenAt: minute * 60_000 } as SourceRecord["evidence"];
        return Promise.resolve({
          clusterId: cluster.clusterId,
          status: { ...status, reading },
          evidence,
          leaderNode,
          formerLeaders: {},
          inspected: [],
        });
      },
    });
    tracker.notePoll(cluster.clusterId, 0, () => ({ leaderNode: minute < 20 ? "p1" : "p2" }));
    await Promise.all([1, 2].map(() => tracker.read(cluster, { isHurried })));
    await tracker.close();
  }
  return readMinutes;
}

it("a source is read every 15 minutes and after a failover, however many processes poll", async () => {
  expect(await listReadMinutes("usable", true)).toEqual([0, 15, 20, 35]);
});

it("after a failed backup, a source is read every two minutes, and once by each command", async () => {
  expect((await listReadMinutes("failed", false)).slice(0, 3)).toEqual([0, 2, 4]);
  expect((await listReadMinutes("failed", true)).slice(0, 3)).toEqual([0, 1, 2]);
});
