// The canary's share of what only a replaced primary holds. The binary log proves it, and a rejoin then forgets it.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { intersectGtids, uniteGtids, type Gtids } from "../../model/gtid";
import type { BinaryLogFile } from "../../reading/probes";
import { conditions } from "../../recovery/conditions";
import { countExtraTransactions, findKnownGtids } from "../../recovery/history";
import { firstEventOffset } from "../../recovery/log-start";
import { countClientsAmong, createScanProbe, getSegmentGtids } from "../../recovery/salvage/scan-log";
import { isMysqlFrom, type Dialect } from "../../recovery/sql";
import { buildSqlStep, declareIrreversible } from "../../recovery/steps";
import { isRunning, type MysqlServer, type RunningServer } from "../../snapshot";

export interface ExtraTransactions {
  readonly gtids: Gtids;
  readonly count: number;
  /** Those that are not the canary's. */
  readonly clientCount: number;
}

const maxScannedBytes = 2 ** 31;

export function hasCanary({ catalog }: RunningServer): boolean {
  return catalog.kind === "value" && catalog.value.hasCanary;
}

function listLogFiles(server: MysqlServer): readonly BinaryLogFile[] {
  const { binaryLogFiles, storedLogs } = server;
  if (isRunning(server)) return binaryLogFiles.kind === "value" ? binaryLogFiles.value : [];
  return storedLogs.kind === "value" ? storedLogs.value.files : [];
}

/**
 * Reads what a server's binary log has and the primary lacks, from an ever earlier file until that accounts for every
 * extra GTID. Returns null if there is no canary, nothing extra, or no such proof.
 */
export function scanExtraTransactions(
  server: MysqlServer,
  primary: RunningServer,
  lookUp: PlanLookup,
): ExtraTransactions | null {
  const [known, held] = [findKnownGtids(server) ?? "", primary.memberState.state.gtids.history];
  const files = listLogFiles(server);
  const lastFile = files.at(-1)?.file;
  if (!hasCanary(primary) || lastFile === undefined || countExtraTransactions(known, held) === 0) return null;
  let scannedBytes = 0;
  for (const { file, sizeBytes } of files.toReversed()) {
    scannedBytes += sizeBytes;
    if (scannedBytes > maxScannedBytes) return null;
    // The primary's later transactions are left out, so that the request stays the same from one poll to the next.
    const request = {
      from: { file, offsetBytes: firstEventOffset },
      lastFile,
      untilBytes: null,
      held: intersectGtids(known, held),
    };
    const scan = lookUp(server.node, createScanProbe(server, request));
    if (scan?.kind !== "value") return null;
    const { segments, torn } = scan.value;
    const gtids = getSegmentGtids(...segments);
    const count = segments.reduce((sum, segment) => sum + segment.count, 0);
    const tornCount = torn === "" ? 0 : 1;
    if (count + tornCount === countExtraTransactions(uniteGtids(known, gtids, torn), held))
      return { gtids, count, clientCount: countClientsAmong(segments) };
  }
  return null;
}

/** Neither server can drop a GTID without its binary logs. Their numbers go on, so that no archived file's name returns. */
function listForgetStatements(dialect: Dialect, lastFile: string, extra: Gtids, kept: Gtids): readonly string[] {
  const numbering = `TO ${Number(/\d+$/.exec(lastFile)?.[0] ?? 0) + 10}`;
  if (dialect.flavor === "mariadb") {
    // The last entry of a domain counts as its latest.
    const getNumber = (entry: string): number => Number(entry.replace(/.*-/, ""));
    const state = kept.split(",").toSorted((one, other) => getNumber(one) - getNumber(other));
    return [`RESET MASTER ${numbering}`, `SET GLOBAL gtid_binlog_state = ${quoteMysqlString(state.join())}`];
  }
  const reset = isMysqlFrom(dialect, "8.2") ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER";
  return [
    `SET @kept = GTID_SUBTRACT(@@global.gtid_executed, ${quoteMysqlString(extra)})`,
    isMysqlFrom(dialect, "8.0") ? `${reset} ${numbering}` : reset,
    "SET GLOBAL gtid_purged = @kept",
  ];
}

/** Plans for a running, read-only server. The canary's rows differ until their next write, which replaces them by their key. */
export function planForgetting(
  server: MysqlServer,
  primary: RunningServer,
  { gtids, count }: ExtraTransactions,
): PartialRecoveryPlan {
  const { state } = primary.memberState;
  const params = { member: server.member, primary: primary.member };
  const kept = intersectGtids(findKnownGtids(server) ?? "", state.gtids.history);
  const lastFile = listLogFiles(server).at(-1)?.file ?? "";
  const statements = listForgetStatements(server.lastState ?? state, lastFile, gtids, kept);
  const step = buildSqlStep(server, createMessage("mysql/canary.step.forget", params), statements, {
    preconditions: [
      conditions.solePrimary(primary.member),
      conditions.readOnly(server.member),
      conditions.divergedOnlyBy({ ...params, gtids, kept }),
      conditions.canCatchUp(params),
    ],
    postconditions: [conditions.notDiverged(params), conditions.hasGtids({ member: server.member, gtids: kept })],
    undo: declareIrreversible("mysql/canary.no-undo.forgotten", server.member),
  });
  return { steps: [step], warnings: [createWarning("mysql/canary.forgets", [], { ...params, count })] };
}
