import { createMessage, type MessageCode } from "../../../../../../contract/i18n/message";
import type { HostPrerequisite, Step } from "../../../../api/recovery";
import { addPrerequisites } from "../../../../shared/control/prerequisites";
import { sendersPerCopy } from "../../../server/recovery/refill";
import { formatConninfo, parseConninfo } from "../../reading/conninfo";
import { hasStandbySignalFile, type PostgresServerSnapshot } from "../../snapshot";
import { findTimeline } from "../../model/history/timelines";
import { findHostDataDirectory, getDataDirectoryOsAccount, isInContainer } from "../../reading/tools";
import { isMajorVersionBelow } from "../../reading/versions";
import { appendSettingsScript, buildResyncCompletedMarker } from "./follow";
import type { StandbySetupParameters } from "./join-context";
import { conditions } from "../conditions";
import { buildWriteStandbySettingsCommand } from "./upstream";
import { loadScript } from "../../../../../remote/ssh/script";

const rewindTimeoutMs = 60 * 60_000;
const baseBackupTimeoutMs = 12 * 60 * 60_000;

/**
 * A shell snippet that saves the contents of postmaster.opts. The next start needs these options, and neither pg_rewind
 * nor pg_basebackup keeps the file.
 */
const saveOptionsScript = 'options=$(cat "$data/postmaster.opts" 2>/dev/null)';

/**
 * A shell snippet that configures the server as a standby after pg_rewind or pg_basebackup, which copy the primary's
 * settings. It creates standby.signal first, so that an interruption cannot leave a server that starts as a second
 * primary.
 */
const finishAsStandbyScript = `: >"$data/standby.signal" &&
{ [ -z "$options" ] || printf '%s\\n' "$options" >"$data/postmaster.opts"; } &&
${appendSettingsScript} && printf '%s\\n' "$mark" >"$data/standby.signal"`;

/**
 * Builds the shell script that runs pg_rewind. A rewind needs crash recovery in single-user mode, which fails if
 * recovery.conf or standby.signal exists. So the script first removes the recovery.conf that Evenkeel wrote to keep the
 * server down, restores it if the rewind fails, and creates standby.signal only on success.
 */
const buildRewindScript = (prepare: string): string => `source=$1 mark=$2; shift 2; lock=; ${saveOptionsScript}
[ ! -e "$data/recovery.conf" ] || { read -r lock <"$data/recovery.conf"; rm "$data/recovery.conf"; } || exit 1
${prepare}"$bin/pg_rewind" --target-pgdata="$data" --source-server="$source" "$@" </dev/null || {
 [ -z "$lock" ] || printf '%s\\n' "$lock" >"$data/recovery.conf"; exit 1; }
${finishAsStandbyScript}`;

/**
 * Builds a command that runs crash recovery without recycling WAL. Since version 13 pg_rewind can run crash recovery
 * itself, but the checkpoint at the end would recycle WAL that the rewind needs. In a container the stale pid file is
 * removed first, because it names PID 1, which always looks like a running server.
 */
function buildCrashRecovery(target: PostgresServerSnapshot): string {
  const { memberState, controlFile, memberConfig } = target;
  if (memberState.kind !== "stopped" || hasStandbySignalFile(target)) return "";
  if (controlFile.kind === "value" && controlFile.value.isShutDown) return "";
  const keepWal = isMajorVersionBelow(target, 13) ? "wal_keep_segments=65536" : "wal_keep_size=1TB";
  const removePid = isInContainer(memberConfig) ? 'rm -f "$data/postmaster.pid" && ' : "";
  return `${removePid}"$bin/postgres" --single -D "$data" \${config:+-c "config_file=$config"} -c ${keepWal} template1 </dev/null >/dev/null &&\n`;
}

export function buildRewindStep(joinContext: StandbySetupParameters): Step {
  const { target, primary, upstream, slot } = joinContext;
  const { dataDirectory, configFile } = target.memberConfig.settings;
  const mark = buildResyncCompletedMarker("rewound", target, primary, upstream.connection, slot);
  const isConfigExternal = configFile !== "" && !configFile.startsWith(`${dataDirectory}/`);
  const login = chooseRewindLogin(joinContext);
  const prepare = `${login.isReplicationUser ? "use_secret; " : ""}${buildCrashRecovery(target)}`;
  const rewind = buildResyncStep("postgresql/step.rewind", "postgresql/no-undo.rewound", joinContext, {
    deadlineMs: rewindTimeoutMs,
    mark,
    essence: `pg_rewind --target-pgdata=${dataDirectory} --source-server=<${primary.member}>`,
    script: buildRewindScript(prepare),
    args: [login.connection, mark, ...(isConfigExternal ? [`--config-file=${configFile}`] : [])],
  });
  return addPrerequisites({ ...rewind, overwrites: { member: target.member } }, [requireNoKeptData(target)]);
}

/** pg_rewind deletes whatever the primary lacks, also the old data that a rebuild has kept inside a mount point. */
function requireNoKeptData({ member, memberConfig }: PostgresServerSnapshot): HostPrerequisite {
  const directory = findHostDataDirectory(memberConfig);
  const argv = ["/bin/sh", "-c", 'ls -d "$1"/pgsql_tmp.before-*', "sh", directory] as const;
  return {
    kind: "finds-nothing",
    command: { argv, runAs: getDataDirectoryOsAccount(memberConfig) },
    blocker: createMessage("postgresql/rewind-deletes-kept-data", { member, directory }),
  };
}

const baseBackupScript = [
  saveOptionsScript,
  loadScript(new URL("./base-backup.sh", import.meta.url)),
  finishAsStandbyScript,
].join("\n");

export function buildBaseBackupStep(joinContext: StandbySetupParameters): Step {
  const { target, primary, upstream, slot } = joinContext;
  const mark = buildResyncCompletedMarker("copied", target, primary, upstream.connection, slot);
  const suffix = `before-timeline-${findTimeline(primary) ?? "unknown"}`;
  // The target's own slot, if it has one, already keeps the WAL that the other standbys are receiving.
  const holdsWal = slot === "" && hasSpareSender(primary);
  const copy = buildResyncStep("postgresql/step.copy", "postgresql/no-undo.copied", joinContext, {
    deadlineMs: baseBackupTimeoutMs,
    mark,
    essence: `pg_basebackup -D ${target.memberConfig.settings.dataDirectory} -d <${primary.member}> -X stream`,
    script: baseBackupScript,
    args: [suffix, upstream.connection, slot, mark, holdsWal ? "yes" : ""],
  });
  return { ...copy, overwrites: { member: target.member, keepsOldData: true } };
}

/** Returns true if a WAL sender remains free beside the two that pg_basebackup takes. */
function hasSpareSender({ parameters, replication }: PostgresServerSnapshot): boolean {
  if (parameters.kind !== "value" || replication.kind !== "value") return false;
  return Number(parameters.value["max_wal_senders"]) > replication.value.length + sendersPerCopy;
}

interface ResyncCommand {
  readonly essence: string;
  readonly script: string;
  readonly args: readonly string[];
  readonly mark: string;
  readonly deadlineMs: number;
}

/**
 * Builds the step that runs pg_rewind or pg_basebackup. The step's script writes a marker into standby.signal when it
 * finishes, which is how success is verified. Replication is verified later, when the server starts.
 */
function buildResyncStep(
  title: MessageCode,
  noUndo: MessageCode,
  { target, primary, upstream, slot }: StandbySetupParameters,
  { essence, script, args, mark, deadlineMs }: ResyncCommand,
): Step {
  const { member, node } = target;
  const otherSettings = { primary_slot_name: slot, recovery_min_apply_delay: findApplyDelay(target) };
  return {
    title: createMessage(title, { member, primary: primary.member }),
    node,
    effect: {
      ...buildWriteStandbySettingsCommand(target, upstream, { script, args, otherSettings, state: "stopped" }),
      essence,
    },
    undo: { kind: "none", reason: createMessage(noUndo, { member }) },
    changes: true,
    deadlineMs,
    preconditions: [conditions.stopped(member), conditions.solePrimary(primary.member)],
    postconditions: [conditions.stopped(member), conditions.setAsStandby({ member, mark })],
  };
}

/**
 * Returns the server's own recovery_min_apply_delay, so that it can be restored after the primary's configuration files
 * are copied over.
 */
function findApplyDelay({ replay, storedSettings }: PostgresServerSnapshot): string {
  if (replay.kind === "value") return String(replay.value.delayMs);
  return (storedSettings.kind === "value" ? storedSettings.value.applyDelay : null) ?? "0";
}

/**
 * Chooses the database login for pg_rewind. The replication user is preferred if it may read the primary's files,
 * because its credentials are known to work. The fallback is Evenkeel's database user, whose password must then be in
 * the passfile of the server's OS account.
 */
export function chooseRewindLogin({ primary, upstream }: StandbySetupParameters): {
  readonly connection: string;
  readonly user: string;
  readonly isReplicationUser: boolean;
} {
  const { host, port, user, database } = primary.memberConfig.settings;
  const options = new Map(parseConninfo(upstream.connection));
  const replicationUser = options.get("user") ?? "";
  const capable = primary.rewindRoles.kind === "value" ? primary.rewindRoles.value : [];
  if (capable.includes(replicationUser)) {
    options.delete("application_name");
    options.set("dbname", database);
    return { connection: formatConninfo(options), user: replicationUser, isReplicationUser: true };
  }
  const passfile = options.get("passfile");
  const login = { host, port: String(port), user, dbname: database, ...(passfile !== undefined && { passfile }) };
  return { connection: formatConninfo(Object.entries(login)), user, isReplicationUser: false };
}
