import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import {
  listPrimaries,
  getReceivedWalPosition,
  listStandbys,
  findUpstreamServer,
  hasStandbySignalFile,
  detectUnmonitoredPrimary,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { getStandbyApplicationName } from "../model/standby-names";
import { isPausedOrDelayed } from "./candidates";
import { listStandbyReplicatingPostconditions } from "./rejoining/follow";
import { listStartBlockers, listFileAccessBlockers } from "./rejoining/join-context";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { findFailedPrimary, joinServerNames, listOtherPossiblePrimaries } from "./lost-primary";
import { assessUnmonitoredSlotRisk } from "./unknown-slots";
import { compareTimelines } from "../model/history/timelines";
import { findEvidenceOfLaterPromotion, hasNoData } from "./replacement-checks";
import { buildPreventStartupCommands } from "./fencing/start-lock";
import { buildStartStep } from "./steps";
import { planSyncReplicationCheck } from "./synchronous";
import { assessOtherManagers } from "./other-managers";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import { planStalePidFileRemoval } from "./stale-pid-file";

/**
 * How long to wait for a restarted primary to finish crash recovery. The wait is limited because it prevents the
 * operator from running a failover. The server continues recovering after the timeout.
 */
const crashRecoveryTimeoutMs = 180_000;

/** Starts a stopped primary again if no other server has replaced it. No data is lost. */
export const startPrimary = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  action: "postgresql/start-primary",
  traits: ["leader-start"],
  baseEffect: "interruption",
  answers: ["postgresql/NoPrimary", "postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["postgresql/ServerStopped"] },

  blockers: (snapshot) => {
    const [primary] = listPrimaries(snapshot);
    if (primary !== undefined) return [createMessage("postgresql/is-the-primary-now", { primary: primary.member })];
    const elsewhere = detectUnmonitoredPrimary(snapshot);
    if (elsewhere !== null) return [elsewhere];
    const last = findLastPrimary(snapshot);
    return "code" in last ? [last] : [];
  },
  listMembers: (snapshot) => {
    const last = findLastPrimary(snapshot);
    return "code" in last ? [] : [last];
  },
  listMemberBlockers: listTargetBlockers,
  describeTarget: (_snapshot, { member }) => ({ starts: member }),

  plan: (snapshot, target, _options, lookUp) => {
    const { member } = target;
    const startPreconditions = [
      conditions.unlocked(member),
      conditions.noOtherPrimary(member),
      conditions.notReplaced(member),
    ];
    const followers = listStandbys(snapshot).filter(
      (one) => findUpstreamServer(one.memberState.state, snapshot.servers) === target && !isPausedOrDelayed(one),
    );
    const commits = planSyncReplicationCheck(target, followers.map(getStandbyApplicationName));
    return mergePartialRecoveryPlans(
      assessUnmonitoredSlotRisk(snapshot, target, lookUp),
      assessOtherManagers(snapshot),
      {
        steps: [
          ...planStalePidFileRemoval(target),
          buildStartStep(
            target,
            "primary",
            startPreconditions,
            [conditions.solePrimary(member)],
            crashRecoveryTimeoutMs,
          ),
        ],
        warnings: [
          target.controlFile.kind === "value" && target.controlFile.value.isShutDown
            ? createWarning("postgresql/warning.was-shut-down", [], { primary: member })
            : createWarning("postgresql/warning.recovers-first", [], { primary: member }),
          ...commits.warnings,
        ],
        assumptions: [...listUnchangedTopologyPreconditions(snapshot), ...startPreconditions],
        goal: [
          conditions.solePrimary(member),
          ...listRecentStandbys(snapshot, target).flatMap((one) => listStandbyReplicatingPostconditions(one, target)),
          ...commits.goal,
        ],
      },
    );
  },
});

/**
 * Finds the server that was last the primary, or returns a message explaining why that is unknown. If no standby is
 * running, it picks the only server that has no standby.signal file.
 */
function findLastPrimary(snapshot: PostgresClusterSnapshot): PostgresServerSnapshot | Message {
  if (listStandbys(snapshot).length > 0)
    return findFailedPrimary(snapshot) ?? createMessage("postgresql/lost-primary-unknown");
  const unmarked = listLastPrimaryCandidates(snapshot);
  const [only] = unmarked;
  return only !== undefined && unmarked.length === 1
    ? only
    : createMessage("postgresql/any-was-primary", {
        members: joinServerNames(only === undefined ? snapshot.servers : unmarked),
      });
}

/** An empty directory has no standby.signal either, so it counts only if no other server lacks that file. */
export function listLastPrimaryCandidates({ servers }: PostgresClusterSnapshot): readonly PostgresServerSnapshot[] {
  const unmarked = servers.filter((server) => !hasStandbySignalFile(server));
  const holders = unmarked.filter((server) => !hasNoData(server));
  return holders.length === 0
    ? unmarked
    : holders.filter((one) => holders.every((other) => compareTimelines(one, other) >= 0));
}

function listTargetBlockers(snapshot: PostgresClusterSnapshot, last: PostgresServerSnapshot): readonly Message[] {
  const { member, node, memberConfig, memberState, liveness, serviceManager } = last;
  if (memberState.kind !== "stopped" || liveness.kind !== "value")
    return [createMessage("postgresql/not-proven-stopped", { member })];
  const { isDirectoryClosed, locks } = liveness.value;
  if (isDirectoryClosed && last.dataFiles.kind === "value") return listFileAccessBlockers(last);
  if (isDirectoryClosed) return [createMessage("postgresql/role-not-seen", { member, node })];
  if (hasStandbySignalFile(last)) return [createMessage("postgresql/was-standby", { member })];
  const undetermined = listOtherPossiblePrimaries(snapshot, last);
  if (undetermined.length > 0)
    return [createMessage("postgresql/may-be-primary", { members: joinServerNames(undetermined) })];
  const masked = buildPreventStartupCommands(memberConfig, "masked");
  const replaced = findEvidenceOfLaterPromotion(snapshot, last);
  return [
    ...(locks.includes("own")
      ? [
          createMessage("postgresql/was-replaced", {
            member,
            node,
            back: buildPreventStartupCommands(memberConfig, "own").back,
          }),
        ]
      : []),
    ...listStartBlockers(last),
    // Also refuse to start the server if systemd reports its unit as masked. The check of the files on disk (`locks`)
    // finds only masks in /etc/systemd/system, and misses `systemctl mask --runtime`.
    ...(serviceManager.kind === "value" && serviceManager.value.isMasked && !locks.includes("masked")
      ? [createMessage("postgresql/kept-down", { member, node, back: masked.back })]
      : []),
    ...(replaced === null ? [] : [replaced]),
  ];
}

/**
 * Lists the standbys that were streaming until the primary stopped, recognized by having WAL past the primary's last
 * checkpoint. Only these are expected to reconnect when the primary starts; any other standby may have been broken for
 * a long time.
 */
function listRecentStandbys(
  snapshot: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
): readonly PostgresServerSnapshot[] {
  const { controlFile } = primary;
  if (controlFile.kind !== "value") return [];
  return listStandbys(snapshot).filter(
    (one) =>
      findUpstreamServer(one.memberState.state, snapshot.servers) === primary &&
      (getReceivedWalPosition(one) ?? 0) > controlFile.value.checkpointBytes,
  );
}
