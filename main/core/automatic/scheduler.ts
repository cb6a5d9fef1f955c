import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import type { Automatic, AutomaticRecord, Upcoming } from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { HowEnded } from "../../engine/shared/how-ended";
import { isCertainlyOver, stoppedIn, whyHeld, wishOf, type Wish } from "../../recovery/automatic/policy";
import { readyAfter, type Ready } from "../../recovery/automatic/failover-readiness";
import type { Runner } from "../../recovery/runner";
import type { AuditLog } from "../../store/audit-log";

export interface ByItselfParts {
  readonly clock: Clock;
  readonly runner: Pick<Runner, "plan" | "approveByItself" | "whyNotByItself" | "runs" | "stop">;
  readonly log: AuditLog<AutomaticRecord>;
  /** Returns null if the cluster has been removed from the inventory. */
  readonly clusterOf: (clusterId: string) => Cluster | null;
  readonly fleet: () => readonly ClusterSummary[];
  /** While this returns true, no automatic recovery starts, regardless of the cluster's settings. */
  readonly isOff: () => boolean;
  /** Returns true if any host of the cluster is in maintenance. */
  readonly isMaintained: (cluster: Cluster) => boolean;
  /** Determines how a stopped member's process exited. */
  readonly howEnded: (cluster: Cluster, member: string) => Promise<HowEnded>;
  /** Converts any error into a user-facing message. */
  readonly spoken: (error: unknown) => Sentence;
  /** Returns the reason for starting the recovery, which is recorded in the journal. */
  readonly reasonOf: (wish: Wish) => string;
  readonly upcoming: (clusterId: string, upcoming: Upcoming | null) => void;
  /**
   * Notifies the user that a recovery is about to start, has been postponed or has finished. An urgent notification is
   * also sent during quiet hours.
   */
  readonly call: (cluster: Cluster, what: readonly Sentence[], isUrgent: boolean) => void;
}

/** Starts the recoveries that the user has enabled as automatic. They use the same runner as manual recoveries. */
export interface ByItself {
  /**
   * Processes a new assessment of a cluster. Never rejects; anything that blocks a recovery is written to the audit
   * log.
   */
  seen(assessment: Assessment): Promise<void>;
  /** Processes a progress update of a run. Runs that were started manually are ignored. */
  told(run: RunRecord): void;
  /** Called after a suspend or a clock jump. Every pending recovery is announced again before it starts. */
  distrust(): void;
  stop(clusterId: string): void;
  read(cluster: Cluster): Automatic;
  /** Returns the pending automatic recoveries, keyed by cluster ID. */
  upcoming(): Readonly<Record<string, Upcoming>>;
}

/**
 * The delay before an automatic recovery starts. It gives a service manager time to restart the process, and the user
 * time to cancel.
 */
const noticeMs = 30_000;
/** Fencing has a shorter delay, because the data can diverge further every second that two primaries exist. */
const fenceNoticeMs = 5_000;
/** An announcement expires if the recovery has not been able to start this long after its scheduled time. */
const lapseMs = 30_000;
/**
 * The delay before retrying a refused recovery, because the cause may be transient. The delay doubles with each further
 * refusal.
 */
const againMs = 60_000;
const mostDoublings = 5;
/** A recovery that the user cancelled stays suppressed for this long, or until the problem clears. */
const refusedMs = 24 * 3_600_000;
const shownRecords = 50;

interface Watched {
  readonly wish: Wish;
  startsAt: number;
  heldBy: Sentence | null;
  /**
   * The stage that must succeed before the recovery is announced: the checks after a poll, or planning. It is set again
   * after each refusal, and is null while an announcement is active.
   */
  noticeAfter: "look" | "plan" | null;
  refusals: number;
  isBusy: boolean;
  /** Set when no further action is needed, because the recovery was carried out or the user cancelled it. */
  end: "acted" | "refused" | null;
  /** The ID of the run that was started for this recovery. */
  runId: string | null;
  /**
   * True if the last poll no longer showed the problem. One poll is not enough to clear it, because a poll can miss the
   * problem.
   */
  isMissed: boolean;
}

export function createByItself(parts: ByItselfParts): ByItself {
  const { clock, runner } = parts;
  const watched = new Map<string, Watched>();
  const ready = new Map<string, Ready | null>();
  /** The automatic recoveries that are still running, keyed by run ID. */
  const underWay = new Map<string, Wish>();
  /**
   * Recoveries that failed or need an operator, keyed by cluster ID. They are skipped until the problem clears, so that
   * the next applicable recovery can start.
   */
  const passedOver = new Map<string, readonly Wish[]>();
  /** The message code of the last audit log write failure, so that the user is notified of it only once. */
  let unwritten: string | null = null;

  /** Writes a decision to the audit log before it takes effect. Throws if the write fails. */
  function note(cluster: Cluster, { action, target }: Wish, what: AutomaticRecord["what"], reason: Sentence | null) {
    const { clusterId, name } = cluster;
    parts.log.append({ at: clock.nowMs(), clusterId, cluster: name, action, target, what, reason });
    unwritten = null;
  }

  const upcomingOf = (clusterId: string): Upcoming | null => {
    const now = watched.get(clusterId);
    if (now === undefined || now.end !== null) return null;
    const { wish, startsAt, heldBy } = now;
    return { action: wish.action, target: wish.target, mode: wish.mode, startsAt, heldBy };
  };
  const tell = (clusterId: string): void => parts.upcoming(clusterId, upcomingOf(clusterId));

  function forget(cluster: Cluster, now: Watched): void {
    watched.delete(cluster.clusterId);
    passedOver.delete(cluster.clusterId);
    tell(cluster.clusterId);
    note(cluster, now.wish, "over", null);
  }

  /**
   * Returns true if the user recently cancelled this action on any target, so that cancelling the start of one server
   * does not lead to a prompt for the next.
   */
  function wasRefused({ clusterId }: Cluster, { action }: Wish): boolean {
    const last = parts.log.records().findLast((one) => one.clusterId === clusterId && one.action === action);
    return last?.what === "stopped" && clock.nowMs() - last.at < refusedMs;
  }

  function begins(cluster: Cluster, wish: Wish): Watched {
    const isRefused = wasRefused(cluster, wish);
    if (!isRefused) note(cluster, wish, "announced", null);
    const now: Watched = {
      ...{ wish, startsAt: 0, heldBy: null, refusals: 0, isBusy: false, runId: null, isMissed: false },
      noticeAfter: "look",
      end: isRefused ? "refused" : null,
    };
    watched.set(cluster.clusterId, now);
    return now;
  }

  function giveNotice(cluster: Cluster, now: Watched): void {
    const afterMs = now.wish.kind === "fence" ? fenceNoticeMs : noticeMs;
    Object.assign(now, { startsAt: clock.nowMs() + afterMs, heldBy: null, noticeAfter: null });
    if (now.wish.mode === "on")
      parts.call(cluster, [sentence("request/by-itself-soon", { ...actOf(now.wish), afterMs })], false);
    tell(cluster.clusterId);
  }

  function hold(cluster: Cluster, now: Watched, at: NonNullable<Watched["noticeAfter"]>, reason: Sentence): void {
    // A cancellation by the user takes precedence over any later reason to postpone.
    if (now.end !== null) return;
    // Notify the user of the delay, because they were told that the recovery was about to start and may have stopped
    // watching.
    if (now.noticeAfter === null && now.wish.mode === "on")
      parts.call(cluster, [sentence("request/by-itself-waits", actOf(now.wish)), reason], false);
    now.noticeAfter = at;
    if (JSON.stringify(reason) === JSON.stringify(now.heldBy)) return;
    now.heldBy = reason;
    tell(cluster.clusterId);
    note(cluster, now.wish, at === "look" ? "held" : "refused", reason);
  }

  function passOver(clusterId: string, wish: Wish): void {
    passedOver.set(clusterId, [...(passedOver.get(clusterId) ?? []), wish]);
  }

  /**
   * Returns a blocker unless every stopped member crashed. A member may have been stopped for maintenance, so it is
   * neither restarted nor replaced automatically.
   */
  async function whyDownOnPurpose(cluster: Cluster, stopped: readonly string[]): Promise<Sentence | null> {
    for (const member of stopped) {
      const how = await parts.howEnded(cluster, member);
      if (how !== "crashed") return sentence(`recovery/ended.${how}`, { member });
    }
    return null;
  }

  /** Plans the recovery in the same way as a manual one, then starts it. A dry run stops after planning. */
  async function begin(cluster: Cluster, now: Watched, stopped: readonly string[]): Promise<void> {
    const { wish } = now;
    const { clusterId } = cluster;
    const refuse = (reason: Sentence): void => hold(cluster, now, "plan", reason);
    now.startsAt = clock.nowMs() + againMs * 2 ** Math.min(now.refusals, mostDoublings);
    now.refusals += 1;
    const purpose = wish.kind === "fence" ? null : await whyDownOnPurpose(cluster, stopped);
    if (purpose !== null) return refuse(purpose);
    const answer = await runner.plan(cluster, wish.action, wish.target);
    if (answer.state === "refused") return refuse(answer.objections[0] ?? sentence("recovery/nothing-to-do"));
    const forPerson = runner.whyNotByItself(answer.plan);
    if (forPerson !== null) {
      passOver(clusterId, wish);
      return refuse(forPerson);
    }
    if (now.noticeAfter === "plan") return giveNotice(cluster, now);
    /**
     * The cluster's setting, the global switch and a cancellation by the user all apply until the first command is
     * sent.
     */
    const mayStillBegin = (): boolean => {
      const kept = parts.clusterOf(clusterId);
      const isAllowed = kept?.automatic?.[wish.kind] === wish.mode && !parts.isOff() && !parts.isMaintained(kept);
      return isAllowed && now.end === null && watched.get(clusterId) === now;
    };
    if (!mayStillBegin()) return;
    if (wish.mode === "on") {
      try {
        const { runId } = await runner.approveByItself(answer.plan, parts.reasonOf(wish), mayStillBegin);
        now.runId = runId;
        underWay.set(runId, wish);
      } catch (error) {
        return refuse(parts.spoken(error));
      }
    }
    now.end = "acted";
    tell(clusterId);
    note(cluster, wish, wish.mode === "on" ? "began" : "would", null);
  }

  /**
   * Updates a tracked recovery from a new assessment, and drops it once the problem has cleared. A failed poll clears
   * neither the recovery nor the user's cancellation.
   */
  function follow(cluster: Cluster, assessment: Assessment, wish: Wish | null, now: Watched): void {
    if (wish !== null && isSame(now.wish, wish)) {
      now.isMissed = false;
      // The recovery succeeded, but the problem has occurred again.
      if (now.end === "acted" && wish.finding.firstSeenAt > now.wish.finding.firstSeenAt) forget(cluster, now);
      return;
    }
    if (now.end === "refused" && (parts.isOff() || wish?.action === now.wish.action)) return;
    if (parts.isOff()) return forget(cluster, now);
    if (wish !== null) {
      watched.delete(cluster.clusterId);
      return tell(cluster.clusterId);
    }
    if (now.end === null && cluster.automatic?.[now.wish.kind] !== now.wish.mode) return forget(cluster, now);
    if (!isCertainlyOver(assessment, now.wish)) {
      const isLapsed = now.noticeAfter === null && clock.nowMs() > now.startsAt + lapseMs;
      return isLapsed ? hold(cluster, now, "look", sentence("recovery/held.in-doubt")) : undefined;
    }
    if (now.isMissed) forget(cluster, now);
    now.isMissed = true;
  }

  async function look(cluster: Cluster, assessment: Assessment): Promise<void> {
    const { clusterId, automatic } = cluster;
    // A run can fail after its recovery is no longer tracked, so the list of skipped recoveries is also cleared here.
    if (!watched.has(clusterId) && passedOver.get(clusterId)?.every((one) => isCertainlyOver(assessment, one)))
      passedOver.delete(clusterId);
    const isPassedOver = (action: string, target: string): boolean =>
      (passedOver.get(clusterId) ?? []).some((one) => one.action === action && one.target === target);
    const wish = parts.isOff() ? null : wishOf(assessment, automatic ?? {}, isPassedOver);
    const before = watched.get(clusterId);
    if (before?.isBusy === true) return;
    if (before !== undefined) follow(cluster, assessment, wish, before);
    if (wish === null) return;
    const now = watched.get(clusterId) ?? begins(cluster, wish);
    if (now.end !== null) return;
    const nowMs = clock.nowMs();
    const around = { assessment, fleet: parts.fleet(), runs: runner.runs(clusterId), nowMs };
    const held = whyHeld(wish, { ...around, ready: ready.get(clusterId) ?? null });
    if (held !== null) return hold(cluster, now, "look", held);
    // The recovery is no longer blocked, so restart the countdown to give the user time to cancel.
    if (now.noticeAfter === "look") return giveNotice(cluster, now);
    if (nowMs < now.startsAt) return;
    now.isBusy = true;
    try {
      await begin(cluster, now, stoppedIn(assessment));
    } catch (error) {
      hold(cluster, now, "plan", parts.spoken(error));
    } finally {
      now.isBusy = false;
    }
  }

  return {
    seen: async (assessment) => {
      const cluster = parts.clusterOf(assessment.clusterId);
      if (cluster === null) return void watched.delete(assessment.clusterId);
      ready.set(cluster.clusterId, readyAfter(ready.get(cluster.clusterId) ?? null, assessment));
      try {
        await look(cluster, assessment);
      } catch (error) {
        // Only an audit log write can throw here. No recovery starts unless it can be logged.
        const reason = parts.spoken(error);
        if (reason.code !== unwritten) parts.call(cluster, [reason], true);
        unwritten = reason.code;
      }
    },
    told: (run) => {
      const cluster = parts.clusterOf(run.clusterId);
      const wish = underWay.get(run.runId);
      if (run.endedAt === null || wish === undefined || cluster === null) return;
      underWay.delete(run.runId);
      const isDone = run.state === "done";
      if (!isDone) passOver(run.clusterId, wish);
      const code = isDone ? "request/by-itself-done" : "request/by-itself-not-done";
      parts.call(cluster, [sentence(code, actOf(run))], !isDone);
    },
    distrust: () => {
      for (const [clusterId, now] of watched)
        if (now.end === null && !now.isBusy) {
          watched.delete(clusterId);
          tell(clusterId);
        }
    },
    stop: (clusterId) => {
      const cluster = parts.clusterOf(clusterId);
      const now = watched.get(clusterId);
      if (cluster === null || now === undefined || now.end === "refused") return;
      // The run started just before the user cancelled it.
      if (now.runId !== null && underWay.has(now.runId)) runner.stop(now.runId);
      now.end = "refused";
      tell(clusterId);
      note(cluster, now.wish, "stopped", null);
    },
    upcoming: () =>
      Object.fromEntries(
        [...watched.keys()].flatMap((clusterId) => {
          const upcoming = upcomingOf(clusterId);
          return upcoming === null ? [] : [[clusterId, upcoming] as const];
        }),
      ),
    read: ({ clusterId, automatic }) => ({
      allowed: automatic ?? {},
      upcoming: upcomingOf(clusterId),
      records: parts.log
        .records()
        .filter((one) => one.clusterId === clusterId)
        .slice(-shownRecords)
        .toReversed(),
    }),
  };
}

/** Returns the message parameters that describe a recovery action and its target. */
function actOf({ action, target }: Pick<Wish, "action" | "target">): Readonly<Record<string, string>> {
  return { act: `${action}.on`, target };
}

function isSame(one: Wish, other: Wish): boolean {
  return one.action === other.action && one.target === other.target && one.mode === other.mode;
}
