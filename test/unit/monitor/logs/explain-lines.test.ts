import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { postgresqlLogs } from "../../../../main/engines/postgresql/replication/health/logs";
import { parseLogLines, mergeLogLines, type LogOrigin } from "../../../../main/monitor/logs/explain-lines";

const recorded = (name: string): string => readFileSync(join(import.meta.dirname, name), "utf8");
/** PostgreSQL 15.20 on Debian 12: a standby that was promoted, stopped and started again. */
const file = recorded("postgresql-15-promoted-then-diverged.log");
/** etcd 3.4.23 on Debian 12, as printed by `journalctl -o short-unix`. */
const journal = recorded("etcd-3.4-started.journal");

describe("log lines", () => {
  const origin: LogOrigin = { member: "p2", node: "p2", kind: "file", clockOffsetMs: 2_000, zone: [] };

  it("have their times converted to this computer's clock", () => {
    const [first] = parseLogLines(file, postgresqlLogs, origin);
    expect(first?.at).toBe(Date.parse("2026-11-23T22:27:17.690Z"));
  });

  it("without a timestamp take the time of the previous line", () => {
    const [first, second] = parseLogLines(`${file.split("\n")[0] ?? ""}\n\tat the end of`, postgresqlLogs, origin);
    expect(second?.at).toBe(first?.at);
  });

  it("are explained only if they match a known pattern", () => {
    const explained = parseLogLines(file, postgresqlLogs, origin).flatMap(({ explanation }) => explanation?.code ?? []);
    expect(new Set(explained)).toEqual(
      new Set(["postgresql/log.interrupted", "postgresql/log.ready", "postgresql/log.promoted"]),
    );
  });

  it("from journalctl have their time and host prefix removed", () => {
    const lines = parseLogLines(journal, postgresqlLogs, { ...origin, kind: "journal", clockOffsetMs: null });
    expect(lines[2]?.at).toBe(1_795_518_342_480);
    expect(lines[2]?.text).toBe("systemd[1]: Started etcd.service - etcd - highly-available key value store.");
  });

  it("from several members are merged by time and limited to the newest", () => {
    const late = parseLogLines(journal, postgresqlLogs, {
      ...origin,
      member: "e1",
      kind: "journal",
      clockOffsetMs: null,
    });
    const merged = mergeLogLines([late, parseLogLines(file, postgresqlLogs, origin)], 5);
    expect(merged.map(({ member }) => member)).toEqual(["p2", "p2", "e1", "e1", "e1"]);
  });
});
