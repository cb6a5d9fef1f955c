import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import { parseConninfo } from "../../reading/conninfo";
import { pgRewindRequiredFunctions } from "../../reading/recovery-probes";
import type { PostgresServerSnapshot } from "../../snapshot";
import type { StandbySetupParameters } from "./join-context";
import { chooseRewindLogin } from "./resync-steps";

export function checkProgramInstalled(
  { missingPrograms, node, memberConfig }: PostgresServerSnapshot,
  program: "pg_rewind" | "pg_basebackup",
): readonly Message[] {
  return missingPrograms.kind === "value" && missingPrograms.value.includes(program)
    ? [createMessage("postgresql/program-missing", { node, path: `${memberConfig.settings.binDirectory}/${program}` })]
    : [];
}

/**
 * Lists the reasons why pg_rewind would certainly fail. A rebuild with pg_basebackup is still possible in these cases.
 */
export function listRewindBlockers(joinContext: StandbySetupParameters): readonly Message[] {
  const { primary, target } = joinContext;
  const isLockedOut = primary.isLocalOnlyUser.kind === "value" && primary.isLocalOnlyUser.value;
  return [
    ...(lacksHintLogging(joinContext)
      ? [createMessage("postgresql/rewind-needs-hints", { member: target.member })]
      : []),
    ...(isLockedOut ? describeRewindLogin(joinContext, "postgresql/rewind-cannot-log-in") : []),
  ];
}

export function listRewindLoginWarnings(joinContext: StandbySetupParameters): readonly Warning[] {
  return describeRewindLogin(joinContext, "postgresql/warning.rewind-login");
}

/**
 * Returns true if the server has neither data checksums nor wal_log_hints, one of which pg_rewind needs. The first
 * available source decides: wal_log_hints being on in the server's configuration files, the server's last known state,
 * or the primary's state.
 */
function lacksHintLogging({ primary, target: { lastState, storedSettings } }: StandbySetupParameters): boolean {
  if (storedSettings.kind === "value" && storedSettings.value.logsHints) return false;
  return (lastState ?? primary.lastState)?.logsHints === false;
}

/**
 * Builds a message with the GRANT statement that lets the replication user run pg_rewind. This is needed on a default
 * installation, where `postgres` has no password for remote logins.
 */
function describeRewindLogin(
  joinContext: StandbySetupParameters,
  code: "postgresql/rewind-cannot-log-in" | "postgresql/warning.rewind-login",
): readonly Warning[] {
  const { primary, target, upstream } = joinContext;
  const { user, isReplicationUser } = chooseRewindLogin(joinContext);
  if (isReplicationUser) return [];
  const role = parseConninfo(upstream.connection).get("user") ?? target.memberConfig.settings.account;
  const grant = `GRANT EXECUTE ON FUNCTION ${pgRewindRequiredFunctions.join(", ")} TO "${role.replaceAll('"', '""')}";`;
  const { database } = primary.memberConfig.settings;
  return [createWarning(code, [], { member: target.member, primary: primary.member, database, user, role, grant })];
}
