import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { RecoveryOption } from "../../../../contract/model/recovery";
import { quoteMysqlString } from "../../../probe/parse/mysql-quote";
import { mergePartialRecoveryPlans, stateLostProtection, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { Step } from "../../api/recovery";
import { listBackupNeeds } from "../../api/known-backups";
import { resolveHostPath } from "../../shared/paths";
import { defineMemberAction } from "../../shared/plans/member-action";
import { conditions } from "../recovery/conditions";
import { getDataAccount } from "../recovery/host-files";
import { buildSqlStep, declareIrreversible } from "../recovery/steps";
import { listRunningServers, type MysqlSnapshot, type RunningServer } from "../snapshot";
import { countOtherReaders, selectPurgeable } from "./needs";
import { createStoredFilesProbe, getHostLogBase, sumBytes, type StoredFile, type StoredFiles } from "./stored-files";

const ignoreBackupsOption: RecoveryOption = { name: "ignoreBackups", default: 0, min: 0, max: 1 };
/** With less than this, PURGE may be unable to write the new index, or wait behind a commit that cannot be written. */
const fullBelowBytes = 4 << 20;
const maxDeletedFiles = 100;

/** Purges the binary logs that every monitored server and every confirmed backup source is done with. */
export const purgeBinaryLogs = defineMemberAction<MysqlSnapshot, RunningServer>({
  action: "mysql/purge-binary-logs",
  baseEffect: "change",
  answers: [],
  options: [ignoreBackupsOption],
  verifyWithinMs: 60_000,
  // A group's members recover from each other's logs, and report no position in them.
  blockers: ({ clustering }) => [clustering === null ? null : createMessage(`mysql/no-recovery.${clustering}`)],
  listMembers: (snapshot) => (snapshot.clustering === null ? listRunningServers(snapshot).filter(mayHaveOldLogs) : []),
  plan: (snapshot, server, options, lookUp) => {
    const stored = lookUp?.(server.node, createStoredFilesProbe(server)) ?? null;
    if (stored === null) return { blockers: [createMessage("mysql/files-not-read", { member: server.member })] };
    if (stored.kind !== "value") return { blockers: [stored.reason] };
    return planPurge(snapshot, server, stored.value, options?.[ignoreBackupsOption.name] === 1);
  },
});

function mayHaveOldLogs({ memberState: { state }, binaryLogFiles }: RunningServer): boolean {
  const isOnlyCurrent = binaryLogFiles.kind === "value" && binaryLogFiles.value.length < 2;
  return state.hasBinaryLog && !state.hasInnodbBinaryLog && Boolean(state.binaryLogBase) && !isOnlyCurrent;
}

function planPurge(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  { files, freeBytes }: StoredFiles,
  ignoresBackups: boolean,
): PartialRecoveryPlan {
  const { member } = server;
  const backups = listBackupNeeds(snapshot);
  const { purgeable, need } = selectPurgeable(snapshot, server, files, ignoresBackups ? [] : backups);
  if (purgeable.length === 0)
    return { blockers: [createMessage("mysql/purge.nothing", { member, file: need.file }), need.reason] };
  const isFull = freeBytes < fullBelowBytes;
  const readerCount = countOtherReaders(snapshot, server);
  const params = { member, file: need.file };
  // PURGE spares a file that is being read, and deleting does not.
  if (isFull && readerCount > 0)
    return { blockers: [createMessage("mysql/purge.full-with-readers", { member, count: readerCount })] };

  const title = createMessage("mysql/step.purge", { ...params, count: purgeable.length, bytes: sumBytes(purgeable) });
  const purge = buildSqlStep(server, title, [`PURGE BINARY LOGS TO ${quoteMysqlString(need.file)}`], {
    preconditions: [conditions.logsNotNeeded(params)],
    postconditions: [conditions.logsPurged(params)],
    undo: declareIrreversible("mysql/no-undo.purged", member),
  });
  const breaksRestore = selectPurgeable(snapshot, server, files, backups).purgeable.length < purgeable.length;
  const warnings: readonly Warning[] = [
    ...(backups.length === 0 ? [createWarning("mysql/warning.purge-without-backup", ["data-lost on-restore"])] : []),
    ...(readerCount > 0
      ? [
          createWarning("mysql/warning.purge-with-readers", ["replication-stops unchecked"], {
            member,
            count: readerCount,
          }),
        ]
      : []),
  ];
  return mergePartialRecoveryPlans(
    stateLostProtection(breaksRestore ? createMessage("mysql/warning.purge-breaks-restore") : null),
    {
      steps: [...(isFull ? [buildDeleteStep(server, purgeable, purge)] : []), purge],
      warnings,
      goal: purge.postconditions,
    },
  );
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
    effect: { kind: "run", command: { argv, runAs: getDataAccount(memberConfig.settings) } },
    changes: true,
    deadlineMs: 150_000,
    preconditions: purge.preconditions,
    postconditions: [conditions.logWritable(member)],
    undo: purge.undo,
  };
}
