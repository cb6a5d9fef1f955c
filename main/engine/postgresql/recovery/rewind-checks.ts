import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { parseConnection } from "../conninfo";
import { rewindFunctions } from "../recovery-probes";
import type { Server } from "../snapshot";
import type { Joining } from "./joining";
import { chooseRewindLogin } from "./renew-steps";

export function checkProgram(
  { missingPrograms, node, site }: Server,
  program: "pg_rewind" | "pg_basebackup",
): readonly Sentence[] {
  return missingPrograms.kind === "value" && missingPrograms.value.includes(program)
    ? [sentence("postgresql/program-missing", { node, path: `${site.settings.binDirectory}/${program}` })]
    : [];
}

/** Lists the problems that would certainly make pg_rewind fail. They do not affect a rebuild. */
export function listRewindBlockers(joining: Joining): readonly Sentence[] {
  const { primary, target } = joining;
  const isLockedOut = primary.isLocalOnlyUser.kind === "value" && primary.isLocalOnlyUser.value;
  return [
    ...(lacksHintLogging(joining) ? [sentence("postgresql/rewind-needs-hints", { member: target.member })] : []),
    ...(isLockedOut ? describeLogin(joining, "postgresql/rewind-cannot-log-in") : []),
  ];
}

export function warnOfRewindLogin(joining: Joining): readonly Sentence[] {
  return describeLogin(joining, "postgresql/warning.rewind-login");
}

/** A stopped server that was never read is assumed to be configured like the primary, unless its own files turn the setting on. */
function lacksHintLogging({ primary, target: { lastState, storedSettings } }: Joining): boolean {
  if (storedSettings.kind === "value" && storedSettings.value.logsHints) return false;
  return (lastState ?? primary.lastState)?.logsHints === false;
}

/**
 * Builds a message with the GRANT that lets the replication user run pg_rewind. A default installation has no password
 * for `postgres`, and the grant avoids creating a new role.
 */
function describeLogin(
  joining: Joining,
  code: "postgresql/rewind-cannot-log-in" | "postgresql/warning.rewind-login",
): readonly Sentence[] {
  const { primary, target, upstream } = joining;
  const { user, isReplicationUser } = chooseRewindLogin(joining);
  if (isReplicationUser) return [];
  const role = parseConnection(upstream.connection).get("user") ?? target.site.settings.account;
  const grant = `GRANT EXECUTE ON FUNCTION ${rewindFunctions.join(", ")} TO "${role.replaceAll('"', '""')}";`;
  const { database } = primary.site.settings;
  return [sentence(code, { member: target.member, primary: primary.member, database, user, role, grant })];
}
