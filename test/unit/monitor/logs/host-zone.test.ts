import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { etcdLogs } from "../../../../main/engines/etcd/health/logs";
import { kafkaLogs } from "../../../../main/engines/kafka/health/logs";
import { postgresqlLogs } from "../../../../main/engines/postgresql/replication/health/logs";
import { redisClusterLogs } from "../../../../main/engines/redis/cluster/health/logs";
import { parseLogTimestamp, parseHostTimeZone, buildTimeZoneCommand } from "../../../../main/monitor/logs/host-zone";

/** Output of GNU date in November 2026: one line for each offset change, and the last sample. */
const newYork = parseHostTimeZone(
  "1758456000 -0400 EDT\n1762084800 -0500 EST\n1772971200 -0400 EDT\n1793512800 -0500 EST\n1793786400 -0500 EST\n",
);
const shanghai = parseHostTimeZone("1758456000 +0800 CST\n1793786400 +0800 CST\n");
const timeOf = (written: string | null, zone: typeof newYork): string | null => {
  const at = parseLogTimestamp(written ?? "", zone);
  return at === null ? null : new Date(at).toISOString();
};

describe("a log line's timestamp", () => {
  it("uses the host's time zone if it has no zone", () => {
    const redis = "80:M 23 Nov 2026 21:54:59.675 # Cluster state changed: ok";
    expect(timeOf(redisClusterLogs.parseTime(redis), shanghai)).toBe("2026-11-23T13:54:59.675Z");
    expect(timeOf(kafkaLogs.parseTime("[2026-12-17 09:14:02,118] INFO"), shanghai)).toBe("2026-12-17T01:14:02.118Z");
  });

  it("uses its own zone if it has one, regardless of the host's zone", () => {
    const [old, json] = ["2026-11-24 10:54:31.193937 W | rafthttp:", '{"ts":"2026-11-24T10:54:27.701+0100"}'];
    expect(timeOf(etcdLogs.parseTime(old), shanghai)).toBe("2026-11-24T02:54:31.193Z");
    expect(timeOf(etcdLogs.parseTime(json), shanghai)).toBe("2026-11-24T09:54:27.701Z");
    expect(timeOf(postgresqlLogs.parseTime("2026-11-24 10:58:12.345 +0545 [57]"), [])).toBe("2026-11-24T05:13:12.345Z");
    expect(timeOf(postgresqlLogs.parseTime("2026-11-24 10:58:12.345 UTC [57]"), shanghai)).toBe(
      "2026-11-24T10:58:12.345Z",
    );
  });

  it("with a zone abbreviation is resolved only if the host uses that abbreviation", () => {
    const line = "2026-11-24 10:58:12.345 CST [57] LOG:  checkpoint starting";
    expect(timeOf(postgresqlLogs.parseTime(line), shanghai)).toBe("2026-11-24T02:58:12.345Z");
    expect(timeOf(postgresqlLogs.parseTime(line), newYork)).toBeNull();
    expect(timeOf("2026-10-24T10:58:12 EDT", newYork)).toBe("2026-10-24T14:58:12.000Z");
  });

  it("uses the daylight saving offset in effect on its date", () => {
    expect(timeOf("2026-11-01T12:00:00", newYork)).toBe("2026-11-01T17:00:00.000Z");
    expect(timeOf("2026-10-31T12:00:00", newYork)).toBe("2026-10-31T16:00:00.000Z");
    expect(timeOf("2025-12-24T12:00:00", newYork)).toBe("2025-12-24T17:00:00.000Z");
    expect(timeOf("2024-07-01T12:00:00", newYork)).toBe("2024-07-01T16:00:00.000Z");
  });

  it("is unknown if the host's time zone was not read", () => {
    expect(timeOf("2026-11-01T12:00:00", [])).toBeNull();
  });
});

it("the time zone query returns the host's zone and ignores the command's TZ variable", () => {
  const { TZ: _, ...env } = process.env;
  const here = execFileSync("date", ["+%Y-%m-%dT%H:%M:%S"], { encoding: "utf8", env }).trim();
  const { argv, stdin } = buildTimeZoneCommand(Date.now());
  const reported = execFileSync(argv[0], argv.slice(1), {
    input: stdin,
    encoding: "utf8",
    env: { ...env, TZ: "Asia/Tokyo" },
  });
  expect(Math.abs((parseLogTimestamp(here, parseHostTimeZone(reported)) ?? 0) - Date.now())).toBeLessThan(60_000);
});
