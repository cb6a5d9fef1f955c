import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import { getOptionValue } from "../../../../../contract/logic/recovery-options";
import type { RecoveryOption, RecoveryOptionValues } from "../../../../../contract/model/recovery";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import { mergePartialRecoveryPlans, stateLostProtection, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Step } from "../../../api/recovery";
import { resolveHostPath } from "../../../shared/paths";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { conditions } from "../../recovery/conditions";
import { getDataAccount } from "../../recovery/host-files";
import { buildSqlStep, declareIrreversible } from "../../recovery/steps";
import { listRunningServers, type MysqlSnapshot, type RunningServer } from "../../snapshot";
import { stateProofLimit } from "../../../shared/safety/proof-limits";
import { countExpiredFiles, countWantedFiles, type RequestedAmount } from "./amount";
import { listRestoreNeeds, type RestoreNeed } from "./backup-needs";
import { countOtherReaders, selectPurgeable } from "./needs";
import {
  compareFiles,
  createStoredFilesProbe,
  getHostLogBase,
  sumBytes,
  type StoredFile,
  type StoredFiles,
} from "./stored-files";

const amountOption: RecoveryOption = { name: "freeMiB", default: 0, min: 0, max: 100_000_000 };
const ageOption: RecoveryOption = { name: "olderThanHours", default: 0, min: 0, max: 100_000 };
const ignoreBackupsOption: RecoveryOption = { name: "ignoreBackups", default: 0, min: 0, max: 1 };
/** With less than this, PURGE may be unable to write the new index, or wait behind a commit that cannot be written. */
const fullBelowBytes = 4 << 20;
const maxDeletedFiles = 100;

/** Purges the oldest binary logs, but none that a monitored server or a confirmed backup source needs. */
export const purgeBinaryLogs = defineMemberAction<MysqlSnapshot, RunningServer>({
  action: "mysql/purge-binary-logs",
  baseEffect: "change",
  answers: [],
  options: [amountOption, ageOption, ignoreBackupsOption],
  verifyWithinMs: 60_000,
  // A group's members recover from each other's logs, and report no position in them.
  blockers: ({ clustering }) => [clustering === null ? null : createMessage(`mysql/no-recovery.${clustering}`)],
  listMembers: (snapshot) => (snapshot.clustering === null ? listRunningServers(snapshot).filter(mayHaveOldLogs) : []),
  plan: (snapshot, server, options, lookUp = () => null) => {
    const stored = lookUp(server.node, createStoredFilesProbe(server));
    if (stored === null) return { blockers: [createMessage("mysql/files-not-read", { member: server.member })] };
    if (stored.kind !== "value") return { blockers: [stored.reason] };
    const backups = listRestoreNeeds(snapshot, server, stored.value.files, lookUp);
    return planPurge(snapshot, server, stored.value, backups, options);
  },
});

function mayHaveOldLogs({ memberState: { state }, binaryLogFiles }: RunningServer): boolean {
  const isOnlyCurrent = binaryLogFiles.kind === "value" && binaryLogFiles.value.length < 2;
  return state.hasBinaryLog && !state.hasInnodbBinaryLog && Boolean(state.binaryLogBase) && !isOnlyCurrent;
}

function planPurge(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  stored: StoredFiles,
  backups: readonly RestoreNeed[],
  options: RecoveryOptionValues | undefined,
): PartialRecoveryPlan {
  const { member, memberState } = server;
  const heeded = getOptionValue(ignoreBackupsOption, options) === 1 ? [] : backups;
  const { purgeable, need } = selectPurgeable(snapshot, server, stored.files, heeded);
  if (purgeable.length === 0)
    return { blockers: [createMessage("mysql/purge.nothing", { member, file: need.file }), need.reason] };
  const requested = {
    bytes: getOptionValue(amountOption, options) * 2 ** 20,
    minAgeMs: getOptionValue(ageOption, options) * 3_600_000,
  };
  const wantedCount = countWantedFiles(stored, requested, memberState.state.binaryLogExpiryMs);
  if (wantedCount === 0) return { blockers: [explainNothingWanted(member, stored, requested)] };

  const purged = purgeable.slice(0, wantedCount);
  const firstKept = stored.files[purged.length]?.file ?? need.file;
  const shortfall = [
    createMessage("mysql/warning.purge-falls-short", { member, file: firstKept, bytes: sumBytes(purged) }),
  ];
  if (purged.length < stored.files.length - 1) shortfall.push(need.reason);
  return mergePartialRecoveryPlans(
    assessRetention(server, stored, purged),
    assessRestores(backups, firstKept),
    { warnings: purged.length < wantedCount ? toWarnings([], ...shortfall) : [] },
    planRemoval(snapshot, server, purged, firstKept, stored.freeBytes < fullBelowBytes),
  );
}

function explainNothingWanted(
  member: string,
  { usedBytes, freeBytes }: StoredFiles,
  { minAgeMs }: RequestedAmount,
): Message {
  if (minAgeMs > 0) return createMessage("mysql/purge.none-so-old", { member, ageMs: minAgeMs });
  return createMessage("mysql/purge.disk-has-room", { member, usedRatio: usedBytes / (usedBytes + freeBytes) });
}

/** The retention is a promise to readers that Evenkeel cannot see, such as a replica that is not connected now. */
function assessRetention(
  { member, memberState }: RunningServer,
  stored: StoredFiles,
  purged: readonly StoredFile[],
): PartialRecoveryPlan {
  const expiryMs = memberState.state.binaryLogExpiryMs;
  const newest = purged.slice(countExpiredFiles(stored, expiryMs)).at(-1);
  if (newest === undefined) return {};
  const ageMs = Math.max(0, stored.nowMs - newest.modifiedAtMs);
  const retention = expiryMs > 0 ? "mysql/retention.for" : "mysql/retention.unlimited";
  return stateLostProtection(
    createMessage("mysql/warning.purge-within-retention", { member, retention, expiryMs, ageMs }),
  );
}

function assessRestores(backups: readonly RestoreNeed[], firstKept: string): PartialRecoveryPlan {
  if (backups.length === 0)
    return { warnings: [createWarning("mysql/warning.purge-without-backup", ["data-lost on-restore"])] };
  if (backups.some(({ file }) => compareFiles(file, firstKept) < 0))
    return stateLostProtection(createMessage("mysql/warning.purge-breaks-restore"));
  const estimated = backups.filter(({ isEstimate }) => isEstimate);
  return mergePartialRecoveryPlans(
    ...estimated.map(({ name }) => stateProofLimit(createMessage("mysql/limit.backup-by-time", { name }))),
  );
}

function planRemoval(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  purged: readonly StoredFile[],
  firstKept: string,
  isFull: boolean,
): PartialRecoveryPlan {
  const { member } = server;
  const readers = { member, count: countOtherReaders(snapshot, server) };
  // PURGE spares a file that is being read, and deleting does not.
  if (isFull && readers.count > 0) return { blockers: [createMessage("mysql/purge.full-with-readers", readers)] };
  const params = { member, file: firstKept };
  const title = createMessage("mysql/step.purge", { ...params, count: purged.length, bytes: sumBytes(purged) });
  const purge = buildSqlStep(server, title, [`PURGE BINARY LOGS TO ${quoteMysqlString(firstKept)}`], {
    preconditions: [conditions.logsNotNeeded(params)],
    postconditions: [conditions.logsPurged(params)],
    undo: declareIrreversible("mysql/no-undo.purged", member),
  });
  return {
    steps: [...(isFull ? [buildDeleteStep(server, purged, purge)] : []), purge],
    warnings:
      readers.count > 0
        ? [createWarning("mysql/warning.purge-with-readers", ["replication-stops unchecked"], readers)]
        : [],
    goal: purge.postconditions,
  };
}

/** The server retries a write to a full disk once a minute. PURGE then drops the missing files from its index. */
function buildDeleteStep(server: RunningServer, purgeable: readonly StoredFile[], purge: Step): Step {
  const { member, node, memberConfig } = server;
  const directory = resolveHostPath(getHostLogBase(server), "..");
  const paths = purgeable.slice(0, maxDeletedFiles).map(({ file }) => resolveHostPath(directory, file));
  const argv = ["/bin/sh", "-c", 'rm -f -- "$@"', "sh", ...paths] as const;
  return {
    title: createMessage("mysql/step.delete-logs", { member, count: paths.length }),
    node,
    effect: {
      kind: "run",
      command: { argv, runAs: getDataAccount(memberConfig.settings) },
      essence: `rm -f ${paths.join(" ")}`,
    },
    changes: true,
    deadlineMs: 150_000,
    preconditions: purge.preconditions,
    postconditions: [conditions.logWritable(member)],
    undo: purge.undo,
  };
}
