import { createMessage } from "../../../../contract/i18n/message";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import type { PlanLookup } from "../../api/recovery";
import { waitsForStandbys } from "../../shared/postgresql-server/parameters";
import type { ServerSetup } from "../../shared/postgresql-server/successor";
import { assessMissingWrites } from "../../shared/safety/leader-replacement";
import { warnAboutUnreachableReplicas } from "../../shared/safety/unreadable-replicas";
import { parseSynchronousStandbyNames } from "../commits";
import { compareTimelines, findTimeline } from "../history/timelines";
import { lookUpWal, maxWalReadBytes } from "../history/wal-tail";
import { lookUpSetup } from "../readings/stored-setup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  getReceivedWalPosition,
  listStandbys,
} from "../snapshot";
import { getStandbyApplicationName } from "../standby-names";
import { isPausedOrDelayed, listStandbysAheadOfTarget } from "./candidates";
import { isServerDown, joinServerNames } from "./lost-primary";
import { findSyncStandbyNames } from "./synchronous";
import { assessUnmonitoredSlotRisk } from "./unknown-slots";

/** States what promoting `target` loses. `passedOver` are the paused or delayed standbys that have more WAL. */
export function assessFailoverLoss(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  failedPrimary: PostgresServerSnapshot,
  passedOver: readonly PostgresServerSnapshot[],
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const { member } = target;
  return mergePartialRecoveryPlans(
    assessMissedTimeline(target, failedPrimary),
    // The effect has no size, which leaves the choice to an operator: the other standby would need a rewind.
    ...passedOver.map((other) => {
      const bytes = (getReceivedWalPosition(other) ?? 0) - (getReceivedWalPosition(target) ?? 0);
      return assessMissingWrites({
        message: createMessage("postgresql/warning.passes-over", { member, other: other.member, bytes }),
      });
    }),
    assessHiddenWal(snapshot, target, failedPrimary),
    assessMissingWal(snapshot, target, failedPrimary, lookUp),
    warnAboutUnreachableReplicas("postgresql", member, listStoppedStandbys(snapshot, failedPrimary)),
    assessUnmonitoredSlotRisk(snapshot, failedPrimary),
  );
}

/** Counts the commits in the failed primary's WAL that the target lacks. Failing that, the last checkpoint gives a lower bound. */
function assessMissingWal(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  failedPrimary: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const { controlFile } = failedPrimary;
  const received = getReceivedWalPosition(target);
  if (controlFile.kind !== "value" || received === null) return {};
  const names = { member: target.member, primary: failedPrimary.member };
  const wal = isServerDown(failedPrimary) ? lookUpWal(failedPrimary, received, lookUp) : null;
  if (wal !== null && wal.commitCount > 0 && !wal.isTruncated) {
    const bytes = wal.lastCommitBytes - received;
    const areUnconfirmed = hasEveryConfirmedCommit(snapshot, target, lookUpSetup(failedPrimary, lookUp));
    const code = areUnconfirmed ? "postgresql/warning.lacks-unconfirmed" : "postgresql/warning.lacks-commits";
    return assessMissingWrites({
      message: createMessage(code, { ...names, count: wal.commitCount, bytes }),
      bytes,
      areUnconfirmed,
    });
  }
  const bytes = Math.max(controlFile.value.checkpointBytes - received, wal?.isTruncated === true ? maxWalReadBytes : 0);
  return bytes > 0
    ? assessMissingWrites({ message: createMessage("postgresql/warning.lacks", { ...names, bytes }) })
    : {};
}

/** Returns true if commits waited for standbys, all of which respond and none of which is ahead of the target. */
function hasEveryConfirmedCommit(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  { member, parameters }: ServerSetup,
): boolean {
  if (parameters === null || !waitsForStandbys(parameters)) return false;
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
  const warnings = [createMessage("postgresql/warning.wal-not-reported", params)];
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
