import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import { pgCtlControlMethodName } from "../../settings";
import type { Condition } from "../../../../api/recovery";
import {
  isDelayedStandby,
  findSolePrimary,
  listStandbys,
  findUpstreamServer,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../../snapshot";
import { findHostDataDirectory } from "../../reading/tools";
import { checkMajoritySystemId } from "../../model/history/system-identifiers";
import { hasReadableConninfo, findServer, findSlot, getConfiguredSlot } from "../../model/server-lookup";
import { buildPreventStartupCommands } from "../fencing/start-lock";
import { chooseStandbyIdentity } from "./standby-identity";
import { listStandbyReplicatingPostconditions } from "./follow";
import { getSlotName } from "../steps";
import {
  buildUpstreamConnection,
  getUpstreamConnection,
  canReadConninfoPasswordFromDisk,
  type UpstreamConnection,
} from "./upstream";
import { createUnreadBlocker } from "../../../../shared/health/failed-readings";
import { listConfigurationBlockers } from "../../../server/reading/configuration";

/** The parameters for making a server a standby of the current primary, shared by rejoin, rewind and rebuild. */
export interface StandbySetupParameters {
  readonly primary: PostgresServerSnapshot;
  readonly target: PostgresServerSnapshot;
  readonly upstream: UpstreamConnection;
  readonly slot: string;
  readonly joined: readonly Condition[];
}

export function buildStandbySetupParameters(
  snapshot: PostgresClusterSnapshot,
  targetName: string,
): StandbySetupParameters | null {
  const primary = findSolePrimary(snapshot);
  const target = findServer(snapshot, targetName);
  if (primary === null || target === null) return null;
  const conninfoSource = choosePrimaryConninfoSource(snapshot, primary, target);
  if (conninfoSource === undefined) return null;
  const { slot, applicationName } = chooseStandbyIdentity(snapshot, target, primary);
  return {
    primary,
    target,
    upstream: buildUpstreamConnection(primary, conninfoSource, applicationName),
    slot,
    joined: listStandbyReplicatingPostconditions(target, primary),
  };
}

export function listStandbySetupBlockers(snapshot: PostgresClusterSnapshot): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  if (primary === null) return [createMessage("postgresql/no-sole-primary")];
  return [
    ...checkMajoritySystemId(snapshot, primary),
    ...(choosePrimaryConninfoSource(snapshot, primary) === undefined
      ? [createMessage("postgresql/no-connection-to-copy")]
      : []),
  ];
}

/** Blocks an action if the data directory is absent or unreadable, because each step is verified by reading files there. */
export function listFileAccessBlockers({
  liveness,
  dataFiles,
  member,
  node,
  memberConfig,
}: PostgresServerSnapshot): readonly Message[] {
  const files = dataFiles.kind === "value" ? dataFiles.value : null;
  if (files?.kind === "unmounted")
    return [createMessage("safety/start.unmounted", { member, members: "", path: files.path })];
  if (liveness.kind === "value" && !liveness.value.isDirectoryClosed) return [];
  return files?.kind === "empty"
    ? [createMessage("postgresql/data-directory-missing", { node, path: findHostDataDirectory(memberConfig) })]
    : [createMessage("postgresql/files-not-seen", { node })];
}

/**
 * Lists the reasons why the server could not be started, such as a masked systemd unit. They are checked before a plan
 * stops or changes the server. A recovery.conf that Evenkeel wrote to keep a stopped server down is not listed, because
 * the plan removes that file.
 */
export function listStartBlockers(server: PostgresServerSnapshot): readonly Message[] {
  const { liveness, member, node, memberConfig } = server;
  const { control, archiveVariables: names } = memberConfig.settings;
  const losesVariables = control === pgCtlControlMethodName && names !== "";
  const environment = losesVariables ? [createMessage("postgresql/start-loses-variables", { member, names })] : [];
  if (liveness.kind !== "value") return environment;
  const locks = liveness.value.locks.filter((lock) => lock !== "own" || liveness.value.kind === "running");
  return [
    ...environment,
    ...listConfigurationBlockers("postgresql", server),
    ...locks.map((lock) =>
      createMessage("postgresql/kept-down", {
        member,
        node,
        back: buildPreventStartupCommands(memberConfig, lock).back,
      }),
    ),
  ];
}

/**
 * Blocks an action if the server's slot was invalidated. The WAL that it needs has been removed and a new slot would
 * not restore it, so the server must be rebuilt. Also blocks it if the primary's slots could not be read.
 */
export function listInvalidatedSlotBlockers(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  if (primary?.slots.kind === "failed" && mayUseSlotOnPrimary(primary, server, snapshot))
    return [createUnreadBlocker("postgresql", primary.member, "slots")];
  const lost = findLostSlot(snapshot, server);
  return lost !== null && mayUseSlotOnPrimary(lost.primary, server, snapshot)
    ? [createMessage("postgresql/slot-is-lost-for", lost.facts)]
    : [];
}

/**
 * Warns if the primary has an invalidated slot that was meant for this server but that the server does not use. The
 * server may be configured without a slot, or may stream from another standby.
 */
export function listInvalidatedSlotWarnings(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): readonly Warning[] {
  const lost = findLostSlot(snapshot, server);
  return lost !== null && !mayUseSlotOnPrimary(lost.primary, server, snapshot)
    ? [createWarning("postgresql/warning.lost-slot-left-over", ["replication-stops unchecked"], lost.facts)]
    : [];
}

function findLostSlot(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): { readonly primary: PostgresServerSnapshot; readonly facts: Message["facts"] } | null {
  const primary = findSolePrimary(snapshot);
  const slot = getSlotName(server);
  return primary === null || findSlot(primary, slot)?.walStatus !== "lost"
    ? null
    : { primary, facts: { slot, member: server.member, primary: primary.member } };
}

/**
 * Returns true if `server` may be using a replication slot on `primary`. A stopped server with a configured slot always
 * may, because its files do not show which server holds that slot.
 */
function mayUseSlotOnPrimary(
  primary: PostgresServerSnapshot,
  server: PostgresServerSnapshot,
  { servers }: PostgresClusterSnapshot,
): boolean {
  if (getConfiguredSlot(server) === "") return false;
  if (server.memberState.kind !== "standby") return true;
  const upstream = findUpstreamServer(server.memberState.state, servers);
  return upstream === null || upstream === primary;
}

/**
 * Chooses the server whose `primary_conninfo` is copied to configure `target` as a standby. The order of preference is
 * the target itself, another standby, then the primary. The target is skipped if its password cannot be read from its
 * files, because it will be stopped when the password is needed.
 */
export function choosePrimaryConninfoSource(
  snapshot: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
  target?: PostgresServerSnapshot,
): PostgresServerSnapshot | undefined {
  const isUsable = (server: PostgresServerSnapshot): boolean =>
    hasReadableConninfo(server) &&
    (server !== target ||
      getUpstreamConnection(server).secretsFrom === null ||
      canReadConninfoPasswordFromDisk(server));
  return [...(target === undefined ? [] : [target]), ...listStandbys(snapshot), primary].find(isUsable);
}

/**
 * Blocks repairing a delayed standby that still has WAL to replay. It is normal for such a standby not to be streaming.
 */
export function listApplyDelayBlockers(server: PostgresServerSnapshot): readonly Message[] {
  if (server.memberState.kind !== "standby" || !isDelayedStandby(server)) return [];
  const { receiveBytes, replayBytes } = server.memberState.state;
  // After a restart there is no receive position until the standby has replayed its own WAL and asks for more.
  return receiveBytes === null || receiveBytes > (replayBytes ?? 0)
    ? [createMessage("postgresql/waits-out-delay", { member: server.member })]
    : [];
}
