import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { waitsForStandbys } from "../../server/reading/parameters";
import type { ServerSetup } from "../../server/model/successor";
import { assessMissingWrites, attributeToLeader } from "../../../shared/safety/leader-replacement";
import { warnAboutUnreachableReplicas } from "../../../shared/safety/unreadable-replicas";
import { parseSynchronousStandbyNames } from "../model/commits";
import { compareTimelines, findTimeline } from "../model/history/timelines";
import { findDurabilityDoubt } from "./safety/stranded-writes";
import { lookUpSetup } from "../reading/stored-setup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  getReceivedWalPosition,
  listStandbys,
} from "../snapshot";
import { getStandbyApplicationName } from "../model/standby-names";
import { isPausedOrDelayed, listStandbysAheadOfTarget } from "./candidates";
import { joinServerNames } from "./lost-primary";
import { findSyncStandbyNames } from "./synchronous";
import { assessUnmonitoredSlotRisk } from "./unknown-slots";
import { planLogSalvage } from "../../../shared/safety/salvage";
import { describeWalSalvage } from "./salvage/plan";
import { hasUnsentCommits, type UnsentWal } from "./salvage/unsent-wal";
import { stateProofLimit, stateUnloggedWrites } from "../../../shared/safety/proof-limits";

export interface Succession {
  readonly failedPrimary: PostgresServerSnapshot;
  readonly target: PostgresServerSnapshot;
  /** The paused or delayed standbys that have more WAL than the target. */
  readonly passedOver: readonly PostgresServerSnapshot[];
  readonly unsent: UnsentWal;
}

/** States what a promotion loses, with the steps that salvage what can be salvaged. */
export function planAgainstLoss(
  snapshot: PostgresClusterSnapshot,
  succession: Succession,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const { failedPrimary, target, passedOver, unsent } = succession;
  const { member } = target;
  const loss = mergePartialRecoveryPlans(
    // The effect has no size, which leaves the choice to an operator: the other standby would need a rewind.
    ...passedOver.map((other) => {
      const bytes = (getReceivedWalPosition(other) ?? 0) - (getReceivedWalPosition(target) ?? 0);
      return assessMissingWrites({
        message: createMessage("postgresql/warning.passes-over", { member, other: other.member, bytes }),
      });
    }),
    assessMissingWal(snapshot, succession, lookUp),
  );
  const salvage = describeWalSalvage(failedPrimary, target, unsent);
  const left = salvage !== null && "steps" in salvage ? passedOver : [];
  const unsentWrites = mergePartialRecoveryPlans(
    assessMissedTimeline(target, failedPrimary),
    salvage === null ? loss : planLogSalvage({ leader: failedPrimary.member, successor: member, loss, salvage }),
    {
      warnings: left.map((one) =>
        createWarning("postgresql/warning.repoint-later", ["replication-stops now"], { member: one.member }),
      ),
    },
    assessHiddenWal(snapshot, target, failedPrimary),
    warnAboutUnreachableReplicas("postgresql", member, listStoppedStandbys(snapshot, failedPrimary)),
  );
  return mergePartialRecoveryPlans(
    attributeToLeader(failedPrimary.member, unsentWrites),
    assessUnmonitoredSlotRisk(snapshot, failedPrimary, lookUp),
  );
}

/** States why the failed primary may have confirmed commits that are not in the WAL that was read. */
export function assessUnloggedCommits(
  { failedPrimary, target, unsent }: Succession,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const { member: primary, controlFile } = failedPrimary;
  const mayStillCommit = unsent.kind === "read" && unsent.wal.hasProcesses;
  // A clean shutdown writes out every commit before its checkpoint, and the WAL was read up to that.
  if (!mayStillCommit && controlFile.kind === "value" && controlFile.value.isShutDown) return {};
  const doubt = findDurabilityDoubt(failedPrimary, target, lookUp);
  if (doubt === null && !mayStillCommit)
    return stateProofLimit(createMessage("postgresql/limit.asynchronous-sessions"));
  const later = mayStillCommit ? createMessage("postgresql/warning.may-still-commit", { primary }) : null;
  return attributeToLeader(
    primary,
    mergePartialRecoveryPlans(stateEffect("unreplicated-writes", later), stateUnloggedWrites(doubt)),
  );
}

/** Counts the commits in the failed primary's WAL that the target lacks. Failing that, the last checkpoint gives a lower bound. */
function assessMissingWal(
  snapshot: PostgresClusterSnapshot,
  { failedPrimary, target, unsent }: Succession,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const names = { member: target.member, primary: failedPrimary.member };
  if (unsent.kind === "unread")
    return unsent.minBytes > 0
      ? assessMissingWrites({
          message: createMessage("postgresql/warning.lacks", { ...names, bytes: unsent.minBytes }),
        })
      : {};
  if (!hasUnsentCommits(unsent) || unsent.wal.commitCount === 0) return {};
  const bytes = unsent.wal.lastCommitBytes - unsent.fromBytes;
  const areUnconfirmed = hasEveryConfirmedCommit(snapshot, target, lookUpSetup(failedPrimary, lookUp));
  const code = areUnconfirmed ? "postgresql/warning.lacks-unconfirmed" : "postgresql/warning.lacks-commits";
  const message = createMessage(code, { ...names, count: unsent.wal.commitCount, bytes });
  return assessMissingWrites({ message, bytes, count: unsent.wal.commitCount, areUnconfirmed });
}

/** Returns true if commits waited for standbys, all of which respond and none of which is ahead of the target. */
function hasEveryConfirmedCommit(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  { member, parameters }: ServerSetup,
): boolean {
  if (parameters === null || !waitsForStandbys(parameters)) return false;
  const lowered = ["asynchronous_committers", "local_committers"];
  if (lowered.some((name) => (target.setup.parameters?.[name] ?? parameters[name]) !== undefined)) return false;
  const known = ["*", member, ...snapshot.servers.map(getStandbyApplicationName)].map((name) => name.toLowerCase());
  return (
    parseSynchronousStandbyNames(parameters["synchronous_standby_names"] ?? "").every((name) =>
      known.includes(name.toLowerCase()),
    ) &&
    listStandbys(snapshot).length === snapshot.servers.length - 1 &&
    listStandbysAheadOfTarget(snapshot, target).length === 0
  );
}

/**
 * Warns if the standby to be promoted is on an older timeline than the failed primary. Such a standby missed that
 * primary's promotion and lacks every transaction committed since.
 */
function assessMissedTimeline(
  target: PostgresServerSnapshot,
  failedPrimary: PostgresServerSnapshot,
): PartialRecoveryPlan {
  if (compareTimelines(target, failedPrimary) >= 0) return {};
  const params = { member: target.member, primary: failedPrimary.member, timeline: findTimeline(failedPrimary) ?? 0 };
  return assessMissingWrites({ message: createMessage("postgresql/warning.missed-timeline", params) });
}

/**
 * Warns of a delayed standby that has not streamed since its start, because it does not report how much WAL it holds.
 * Under synchronous replication, that WAL may be the only copy of commits that were promised to survive.
 */
function assessHiddenWal(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  failedPrimary: PostgresServerSnapshot,
): PartialRecoveryPlan {
  const hiding = listStandbys(snapshot).filter(
    (one) => one !== target && isPausedOrDelayed(one) && one.memberState.state.receiveBytes === null,
  );
  if (hiding.length === 0) return {};
  const params = { member: target.member, members: joinServerNames(hiding) };
  const warnings = [createWarning("postgresql/warning.wal-not-reported", ["data-lost unchecked"], params)];
  return findSyncStandbyNames(failedPrimary) === "" ? { warnings } : stateEffect("possible-loss", ...warnings);
}

/**
 * Lists the stopped servers whose files mark them as standbys. Servers with an unreadable data directory are included
 * because they may be standbys.
 */
function listStoppedStandbys(
  { servers }: PostgresClusterSnapshot,
  failedPrimary: PostgresServerSnapshot,
): readonly string[] {
  const stopped = servers.filter((server) => server !== failedPrimary && server.memberState.kind === "stopped");
  const isStandby = ({ liveness }: PostgresServerSnapshot): boolean =>
    liveness.kind === "value" && (liveness.value.standbyMark !== null || liveness.value.isDirectoryClosed);
  return stopped.filter(isStandby).map(({ member }) => member);
}
