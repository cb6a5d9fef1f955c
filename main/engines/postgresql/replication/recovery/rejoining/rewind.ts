import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../../api/recovery";
import {
  isLogShippingStandby,
  isConfirmedNotStreaming,
  findSolePrimary,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../../snapshot";
import { checkSameSystemId } from "../../model/history/system-identifiers";
import { mayHostBePoweredOff, mayBePrimary } from "../role-checks";
import { conditions, listUnchangedTopologyPreconditions } from "../conditions";
import {
  choosePrimaryConninfoSource,
  buildStandbySetupParameters,
  listApplyDelayBlockers,
  listFileAccessBlockers,
  listStandbySetupBlockers,
  listInvalidatedSlotBlockers,
  listStartBlockers,
  listInvalidatedSlotWarnings,
} from "./join-context";
import { dataDiffersCode } from "../../../../../../contract/logic/verification";
import { hasDifferentData } from "../../../../shared/verify/known-differences";
import { createUnreadBlocker, hasReadingFailed } from "../../../../shared/health/failed-readings";
import { chooseRewindLogin, buildBaseBackupStep, buildRewindStep } from "./resync-steps";
import { checkProgramInstalled, listRewindBlockers, listRewindLoginWarnings } from "./rewind-checks";
import {
  buildCheckpointStep,
  planCreateSlotIfNeeded,
  buildStartStep,
  buildStopStep,
  planDropLeftoverSlots,
} from "../steps";
import { emptyRecoveryPlan } from "../../../../shared/process/member-process";
import { mergePartialRecoveryPlans, stateEffect } from "../../../../api/plan-parts";
import { planStalePidFileRemoval } from "../stale-pid-file";

/**
 * The first version (PostgreSQL 15) in which pg_rewind has `--config-file`. Older versions cannot find a configuration
 * file outside the data directory, which is where Debian keeps it.
 */
const configFileMinVersion = 150_000;

/**
 * Uses pg_rewind to rejoin a server that has diverged from the primary, typically a former primary. Transactions that
 * exist only on that server are discarded.
 */
export const rewindAction = createResyncAction("postgresql/rewind-to-primary");
/** Rebuilds a server with pg_basebackup when a rewind is not possible. The old data is kept next to the new copy. */
export const rebuildStandbyAction = createResyncAction("postgresql/rebuild-from-primary");

function createResyncAction(
  action: "postgresql/rewind-to-primary" | "postgresql/rebuild-from-primary",
): RecoveryAction<PostgresClusterSnapshot> {
  const isRewind = action === "postgresql/rewind-to-primary";
  return {
    action,
    traits: [action === "postgresql/rewind-to-primary" ? "rewind" : "rebuild"],
    baseEffect: "possible-loss",
    preparesMembers: true,
    answers: [
      "postgresql/ServerStopped",
      "postgresql/TimelineDiffers",
      ...(isRewind ? [] : ([dataDiffersCode] as const)),
    ],
    verifyWithinMs: 120_000,

    blockers: (snapshot) => [...listStandbySetupBlockers(snapshot), ...listSourceBlockers(snapshot)],
    targets: (snapshot) =>
      snapshot.servers
        .filter(
          (server) =>
            mayNeedResync(snapshot, server) ||
            (!isRewind &&
              server.memberState.kind === "standby" &&
              hasDifferentData(snapshot, server.member, findSolePrimary(snapshot)?.member)),
        )
        .map((server) => ({
          target: server.member,
          blockers: [
            ...listFileAccessBlockers(server),
            ...listStartBlockers(server),
            ...listApplyDelayBlockers(server),
            ...listConninfoBlockers(snapshot, server),
            ...checkProgramInstalled(server, isRewind ? "pg_rewind" : "pg_basebackup"),
            ...(isRewind ? listRewindTargetBlockers(snapshot, server) : checkTablespaces(snapshot, server)),
          ],
        })),

    plan: (snapshot, targetName) => {
      const joinContext = buildStandbySetupParameters(snapshot, targetName);
      if (joinContext === null) return emptyRecoveryPlan;
      const { primary, target, slot, joined } = joinContext;
      const { member } = target;
      const isPrimary = [conditions.solePrimary(primary.member)];
      const loss = createMessage(isRewind ? "postgresql/warning.rewinds" : "postgresql/warning.rebuilds", {
        member,
        primary: primary.member,
        user: chooseRewindLogin(joinContext).user,
        account: target.memberConfig.settings.account,
      });
      return mergePartialRecoveryPlans(stateEffect("possible-loss", loss), {
        steps: [
          ...(target.memberState.kind === "standby" ? [buildStopStep(target, isPrimary, isPrimary)] : []),
          ...(isRewind ? planStalePidFileRemoval(target) : []),
          ...planCreateSlotIfNeeded(primary, slot),
          // Run a checkpoint on the primary before pg_rewind. Without one after a promotion, pg_rewind 13 to 15 sees
          // the old timeline on both servers and wrongly reports that no rewind is required.
          ...(isRewind ? [buildCheckpointStep(primary)] : []),
          isRewind ? buildRewindStep(joinContext) : buildBaseBackupStep(joinContext),
          {
            ...buildStartStep(target, { upstream: primary }, isPrimary, joined),
            joins: { member, source: primary.member },
          },
          ...(isRewind ? planDropLeftoverSlots(snapshot, target) : []),
        ],
        warnings: isRewind
          ? [...listRewindLoginWarnings(joinContext), ...listInvalidatedSlotWarnings(snapshot, target)]
          : [],
        assumptions: listUnchangedTopologyPreconditions(snapshot),
        goal: [...isPrimary, ...joined],
      });
    },
  };
}

/**
 * Blocks a rebuild if the cluster has tablespaces outside the data directory. pg_basebackup needs those directories to
 * be empty, and Evenkeel moves only the data directory out of the way.
 */
function checkTablespaces(snapshot: PostgresClusterSnapshot, { member }: PostgresServerSnapshot): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  if (primary === null) return [];
  const { tablespaces } = primary;
  if (hasReadingFailed(tablespaces)) return [createUnreadBlocker("postgresql", primary.member, "tablespaces")];
  if (tablespaces.kind !== "value" || tablespaces.value.length === 0) return [];
  return [createMessage("postgresql/rebuild-has-tablespaces", { member, tablespaces: tablespaces.value.join(", ") })];
}

function listConninfoBlockers(snapshot: PostgresClusterSnapshot, server: PostgresServerSnapshot): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  const isOnlyConninfoSource = primary !== null && choosePrimaryConninfoSource(snapshot, primary) === server;
  return isOnlyConninfoSource && choosePrimaryConninfoSource(snapshot, primary, server) === undefined
    ? [createMessage("postgresql/no-connection-to-copy")]
    : [];
}

/**
 * Blocks a rewind or rebuild if any reachable server's role is unknown. That server may be the real primary, so no data
 * should be discarded yet.
 */
function listSourceBlockers({ servers }: PostgresClusterSnapshot): readonly Message[] {
  const others = servers.filter(
    (server) => server.memberState.kind !== "primary" && mayBePrimary(server) && !mayHostBePoweredOff(server),
  );
  const members = others.map(({ member }) => member).join(", ");
  return others.length === 0 ? [] : [createMessage("postgresql/may-be-primary", { members })];
}

/** Returns true if the server is confirmed stopped, or is a standby that is not streaming from the primary. */
function mayNeedResync(snapshot: PostgresClusterSnapshot, { memberState }: PostgresServerSnapshot): boolean {
  const primary = findSolePrimary(snapshot);
  if (memberState.kind === "stopped") return true;
  if (memberState.kind !== "standby" || isLogShippingStandby(memberState.state)) return false;
  return primary !== null && isConfirmedNotStreaming(memberState.state, primary.memberState.state);
}

function listRewindTargetBlockers(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): readonly Message[] {
  const { member, memberConfig } = server;
  const { configFile, dataDirectory } = memberConfig.settings;
  const primary = findSolePrimary(snapshot);
  const joinContext = buildStandbySetupParameters(snapshot, member);
  const cannotFindConfig =
    primary !== null &&
    configFile !== "" &&
    !configFile.startsWith(`${dataDirectory}/`) &&
    primary.memberState.state.versionNumber < configFileMinVersion;
  return [
    ...(primary === null ? [] : checkSameSystemId(primary, server)),
    ...(server.dataFiles.kind === "value" && server.dataFiles.value.kind === "empty"
      ? [createMessage("postgresql/data-directory-empty", { member })]
      : []),
    ...(cannotFindConfig ? [createMessage("postgresql/rewind-finds-no-configuration", { member, configFile })] : []),
    ...listInvalidatedSlotBlockers(snapshot, server),
    ...(joinContext === null ? [] : listRewindBlockers(joinContext)),
  ];
}
