import { parseSqlRows } from "../../../remote/probe/parse/rows";
import type { Probe } from "../../../remote/probe/probe";
import { condenseStatements } from "../../../remote/probe/shapes/statement-shape";
import type { LockWait } from "../reading/locks";
import { createSqlProbe, getSessions, getVariables } from "../reading/sql-probe";
import type { MysqlMemberConfig } from "../settings";
import { createStatementTotalsProbe, type Counters } from "./counters";
import { createSampleProbe, createShortWaitsProbe, type MysqlSample } from "./sample";
import { createTablesProbe, type TableReadings } from "./tables";
import { canaryName } from "../../api/clients";

export interface Digest {
  readonly shape: string;
  readonly requests: number;
  readonly busyMs: number;
  readonly failed: number;
  readonly ageMs: number;
}

export interface WorkloadProbes {
  readonly statementTotals: Probe<Counters>;
  readonly sample: Probe<MysqlSample>;
  readonly shortLockWaits: Probe<readonly LockWait[]>;
  /** By database and digest. */
  readonly digests: Probe<ReadonlyMap<string, Digest>>;
  readonly tables: Probe<TableReadings>;
}

/** Evenkeel's sessions have no default database. A digest's text can hold unquoted values, so it is reduced too. */
const digestsStatement = `SELECT CONCAT(SCHEMA_NAME, ' ', LEFT(DIGEST, 16)) AS id, DIGEST_TEXT AS shape, COUNT_STAR AS count, ROUND(SUM_TIMER_WAIT / 1e9, 3) AS ms, SUM_ERRORS AS failed, TIMESTAMPDIFF(SECOND, FIRST_SEEN, NOW()) AS age
 FROM performance_schema.events_statements_summary_by_digest WHERE SCHEMA_NAME <> '${canaryName}' AND DIGEST_TEXT IS NOT NULL AND LAST_SEEN > NOW() - INTERVAL 10 MINUTE
 ORDER BY SUM_TIMER_WAIT / (TIMESTAMPDIFF(SECOND, FIRST_SEEN, NOW()) + 60) DESC LIMIT 100`;

export function createWorkloadProbes(memberConfig: MysqlMemberConfig): WorkloadProbes {
  const { settings, readsShapes } = memberConfig;
  return {
    statementTotals: createStatementTotalsProbe(settings),
    sample: createSampleProbe(memberConfig),
    shortLockWaits: createShortWaitsProbe(settings),
    digests: {
      ...createSqlProbe(settings, [digestsStatement], parseDigests),
      condense: condenseStatements("mysql", "shape"),
      asked: "in-cycles",
      everyMs: 30_000,
      cachesFailure: true,
      isNeeded: (others) =>
        readsShapes === true && getSessions(others) !== null && getVariables(others)?.hasPerformanceSchema === true,
    },
    tables: createTablesProbe(settings),
  };
}

function parseDigests(text: string): ReadonlyMap<string, Digest> {
  return new Map(
    parseSqlRows("the statement digests", text).map((row) => [
      row.text("id"),
      {
        shape: row.text("shape"),
        requests: row.number("count"),
        busyMs: row.number("ms"),
        failed: row.number("failed"),
        ageMs: row.number("age") * 1_000,
      },
    ]),
  );
}
