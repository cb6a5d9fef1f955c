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
  /** Null for a cluster that is no longer kept. */
  readonly clusterOf: (clusterId: string) => Cluster | null;
  readonly fleet: () => readonly ClusterSummary[];
  /** While true nothing starts by itself, whatever was allowed. */
  readonly isOff: () => boolean;
  /** Somebody works on one of its hosts. */
  readonly isMaintained: (cluster: Cluster) => boolean;
  /** How a stopped member's process came to its end. */
  readonly howEnded: (cluster: Cluster, member: string) => Promise<HowEnded>;
  /** What went wrong, for people, whatever it was. */
  readonly spoken: (error: unknown) => Sentence;
  /** Why it begins, for the journal. */
  readonly reasonOf: (wish: Wish) => string;
  readonly upcoming: (clusterId: string, upcoming: Upcoming | null) => void;
  /** What a person is called for: before it begins, that it does not after all, and what it came to. `isUrgent`: also in quiet hours. */
  readonly call: (cluster: Cluster, what: readonly Sentence[], isUrgent: boolean) => void;
}

/** Starts recoveries that a person allowed to start by themselves, through the same runner as a person's. */
export interface ByItself {
  /** A fresh reading of a cluster. Never rejects: what keeps it from acting is on record. */
  seen(assessment: Assessment): Promise<void>;
  /** How a run goes on; those that a person began are none of its. */
  told(run: RunRecord): void;
  /** The desktop was away, or its clock was set: whatever was about to begin is announced anew. */
  distrust(): void;
  stop(clusterId: string): void;
  read(cluster: Cluster): Automatic;
  /** By cluster. */
  upcoming(): Readonly<Record<string, Upcoming>>;
}

/** For the services that start what died by themselves, and for a person to say no. */
const noticeMs = 30_000;
/** While there are two primaries every second may split the data. */
const fenceNoticeMs = 5_000;
/** A notice lapses where nothing could begin for so long after its time. */
const lapseMs = 30_000;
/** After a refusal: what was read may have been of a moment. After each further one it is twice as long. */
const againMs = 60_000;
const mostDoublings = 5;
/** A person's no holds for so long, or until it was over. */
const refusedMs = 24 * 3_600_000;
const shownRecords = 50;

interface Watched {
  readonly wish: Wish;
  startsAt: number;
  heldBy: Sentence | null;
  /** What must be in order before notice is given, anew after each refusal; null while a notice stands. */
  noticeAfter: "look" | "plan" | null;
  refusals: number;
  isBusy: boolean;
  /** Nothing more is done for this wish: it was, or a person said no. */
  end: "acted" | "refused" | null;
  /** What began for it. */
  runId: string | null;
  /** The last reading did not show it any more; one may have missed it. */
  isMissed: boolean;
}

export function createByItself(parts: ByItselfParts): ByItself {
  const { clock, runner } = parts;
  const watched = new Map<string, Watched>();
  const ready = new Map<string, Ready | null>();
  /** By run, what began here and has not ended. */
  const underWay = new Map<string, Wish>();
  /** By cluster, what did not help or is a person's, until all is over: then what helps next may begin. */
  const passedOver = new Map<string, readonly Wish[]>();
  /** What went wrong with the record, which a person is told once. */
  let unwritten: string | null = null;

  /** On record before it is done: throws where that cannot be. */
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

  /** On whomever: a no to the start of one server is none to be asked again for the next. */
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
    // A person's no stands, whatever else is said after it.
    if (now.end !== null) return;
    // Who was told that it is about to be done may have gone back to sleep.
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

  /** What somebody stopped is left alone: it may be a colleague's maintenance, also where another would only take its place. */
  async function whyDownOnPurpose(cluster: Cluster, stopped: readonly string[]): Promise<Sentence | null> {
    for (const member of stopped) {
      const how = await parts.howEnded(cluster, member);
      if (how !== "crashed") return sentence(`recovery/ended.${how}`, { member });
    }
    return null;
  }

  /** Plans as for a person. In a dry run that is all. */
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
    /** Permission, the switch for all and a person's no count until the first command. */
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

  /** What is over ends a wish; what could not be read ends none, nor a person's no. */
  function follow(cluster: Cluster, assessment: Assessment, wish: Wish | null, now: Watched): void {
    if (wish !== null && isSame(now.wish, wish)) {
      now.isMissed = false;
      // It helped, and has happened again.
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
    // A run may end badly after its wish was forgotten.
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
    // Whoever could not say no while nothing was to begin gets the time for it.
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
        // Only the record throws here: without it nothing begins.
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
      // It began while the person was about to say no.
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

/** The words of what is done, for a sentence that has them. */
function actOf({ action, target }: Pick<Wish, "action" | "target">): Readonly<Record<string, string>> {
  return { act: `${action}.on`, target };
}

function isSame(one: Wish, other: Wish): boolean {
  return one.action === other.action && one.target === other.target && one.mode === other.mode;
}
