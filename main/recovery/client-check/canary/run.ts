// Runs one cluster's canary: keeps each lane at its pace, and sums them up.
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../../contract/i18n/message";
import type { CanaryStatus } from "../../../../contract/model/client-check";
import type { CanaryLane, CanaryRoute } from "../../../engines/api/clients";
import type { LostWrites } from "../../../monitor/poll/server-readings";
import { createLaneWriter, type LaneDeps, type LaneWriter } from "./lane";
import { listPauses, minPauseMs, type LaneRecord, type Outcome } from "./pauses";

export interface CanaryDeps extends Omit<LaneDeps, "onOutcome" | "onLoss" | "onLate"> {
  /** Asks for a poll, because an answer is late, a pause has begun or ended, or writes were lost. */
  readonly changed: () => void;
  readonly failed: (error: unknown) => void;
}

export interface Canary {
  noteRoute(route: CanaryRoute): void;
  /** Writes until `close`. */
  start(): void;
  /** Writes every lane now, and again for a few seconds while that fails. */
  tryNow(): Promise<void>;
  /** Writes five times as often until the result is called. */
  hurry(): () => HurriedWrites;
  readReplicas(): Promise<void>;
  getStatus(): CanaryStatus;
  takeLosses(): readonly LostWrites[];
  measureSilenceMs: LaneWriter["measureSilenceMs"];
  close(): void;
}

export interface HurriedWrites {
  /** One list for each lane. */
  readonly acknowledgedAtMs: readonly (readonly number[])[];
  readonly intervalMs: number;
  /** True if a gap may be the fault of Evenkeel's own connections, or of the canary's account. */
  readonly hasDoubt: boolean;
}

interface Lane {
  lane: CanaryLane;
  readonly writer: LaneWriter;
  timer?: NodeJS.Timeout;
  acknowledgedAtMs?: number[] | undefined;
}

const maxLanes = 16;
const latencyCount = 15;
const hurriedShare = 0.2;
const retryMs = 500;
/** A server that is often slow must not be polled all the time. */
const latePollMs = 15_000;
/** Every attempt ends sooner. A write that is older proves nothing, whatever has kept the next one from being tried. */
const maxAttemptMs = 20_000;
const staleSummary = { state: "unknown", reason: createMessage("access/canary.stale") } as const;

/** sshd logs each connection that fails, so a long outage is tried less often. A refused login is not tried again soon. */
function choosePauseMs({ last, open }: LaneRecord, intervalMs: number): number {
  if (last?.state === "unusable") return 5 * 60_000;
  if (open === null) return intervalMs;
  const lengthMs = open.untilMs - open.fromMs;
  if (lengthMs < 60_000) return Math.min(intervalMs, Math.max(retryMs, intervalMs / 2));
  return Math.max(intervalMs, lengthMs < 10 * 60_000 ? 1_000 : 5_000);
}

export function createCanary(deps: CanaryDeps): Canary {
  const lanes = new Map<string, Lane>();
  let route: CanaryRoute = { kind: "open", lanes: [] };
  let [isStarted, isHurried, hasDoubt, wasFailing] = [false, false, false, false];
  let lateAtMs = -Infinity;
  let latenciesMs: readonly number[] = [];
  let lags: CanaryStatus["lags"] = [];
  let losses: readonly LostWrites[] = [];
  const getIntervalMs = (): number => deps.getIntervalMs() * (isHurried ? hurriedShare : 1);
  const listRecords = (): readonly LaneRecord[] => [...lanes.values()].map(({ writer }) => writer.getRecord());

  function noteOutcome(id: string, { state, startedAtMs, endedAtMs }: Outcome): void {
    if (state === "writing") {
      latenciesMs = [...latenciesMs, endedAtMs - startedAtMs].slice(-latencyCount);
      lanes.get(id)?.acknowledgedAtMs?.push(endedAtMs);
    }
    hasDoubt ||= state === "unknown" || state === "unusable";
    if (state === "writing" && !wasFailing) return;
    const isFailing = listPauses(listRecords()).failure !== null;
    if (isFailing !== wasFailing) deps.changed();
    wasFailing = isFailing;
  }

  function addLane(lane: CanaryLane): void {
    const writer = createLaneWriter({
      ...deps,
      getIntervalMs,
      onOutcome: (outcome) => noteOutcome(lane.id, outcome),
      onLate: () => {
        if (deps.nowMs() - lateAtMs < latePollMs) return;
        lateAtMs = deps.nowMs();
        deps.changed();
      },
      onLoss: (loss) => {
        losses = [...losses, loss];
        deps.changed();
      },
    });
    const added = { lane, writer };
    lanes.set(lane.id, added);
    if (isStarted) tick(added);
  }

  async function attempt({ lane, writer }: Lane): Promise<void> {
    if (route.kind === "suspended") writer.suspend(route.reason);
    else await writer.attempt(lane).catch(deps.failed);
  }

  /** The next attempt does not wait for this one. It comes sooner if this one fails. */
  function tick(own: Lane): void {
    const startedAtMs = deps.nowMs();
    const schedule = (): void => {
      clearTimeout(own.timer);
      if (!isStarted || lanes.get(own.lane.id) !== own) return;
      const pauseMs = choosePauseMs(own.writer.getRecord(), getIntervalMs());
      own.timer = setTimeout(tick, Math.min(pauseMs, startedAtMs + pauseMs - deps.nowMs()), own);
    };
    schedule();
    const { timer } = own;
    void attempt(own).then(() => own.timer === timer && schedule());
  }

  function removeLane(id: string): void {
    clearTimeout(lanes.get(id)?.timer);
    lanes.get(id)?.writer.close();
    lanes.delete(id);
  }

  async function tryLane(own: Lane): Promise<void> {
    const startedAtMs = deps.nowMs();
    const isSettled = (): boolean => {
      const { last, open } = own.writer.getRecord();
      if (last === null || last.endedAtMs < startedAtMs) return false;
      return open === null ? last.state !== "unknown" : open.untilMs - Math.max(open.fromMs, startedAtMs) >= minPauseMs;
    };
    // Each attempt is left to finish, so a server that answers late still counts.
    while (!isSettled() && deps.nowMs() - startedAtMs < 3 * minPauseMs) {
      const next = pause(retryMs);
      await Promise.race([attempt(own), next]);
      if (!isSettled()) await next;
    }
    if (isStarted && own.writer.getRecord().last?.state === "writing") tick(own);
  }

  function getStatus(): CanaryStatus {
    const records = listRecords();
    const { pauses, failure } = listPauses(records);
    const [first] = lanes.values();
    const oldestMs = deps.nowMs() - 3 * deps.getIntervalMs() - maxAttemptMs;
    const isStale = records.some(({ last }) => last?.state === "writing" && last.endedAtMs < oldestMs);
    const summary = summarize(route, records, failure !== null);
    return {
      ...(isStarted && isStale && summary.state === "writing" ? staleSummary : summary),
      intervalMs: deps.getIntervalMs(),
      latencyMs: latenciesMs.toSorted((one, other) => one - other)[latenciesMs.length >> 1] ?? null,
      address: first?.writer.getAddress(first.lane) ?? null,
      lags: failure === null ? lags : [],
      failure,
      pauses,
    };
  }

  return {
    noteRoute: (next) => {
      route = next;
      if (next.kind === "suspended" || next.lanes.length === 0) return;
      const wanted = next.lanes.slice(0, maxLanes);
      for (const id of lanes.keys()) if (!wanted.some((one) => one.id === id)) removeLane(id);
      for (const lane of wanted) {
        const known = lanes.get(lane.id);
        if (known === undefined) addLane(lane);
        else known.lane = lane;
      }
    },
    start: () => {
      if (isStarted) return;
      isStarted = true;
      lanes.forEach(tick);
    },
    tryNow: async () => void (await Promise.all([...lanes.values()].map(tryLane))),
    hurry: () => {
      const wasStarted = isStarted;
      [isStarted, isHurried, hasDoubt] = [true, true, false];
      const intervalMs = getIntervalMs();
      const followed = [...lanes.values()].map((own) => (own.acknowledgedAtMs = []));
      lanes.forEach(tick);
      return () => {
        [isStarted, isHurried] = [wasStarted, false];
        for (const own of lanes.values()) own.acknowledgedAtMs = undefined;
        if (!isStarted) for (const { timer } of lanes.values()) clearTimeout(timer);
        return { acknowledgedAtMs: followed, intervalMs, hasDoubt };
      };
    },
    readReplicas: async () => {
      const writing = [...lanes.values()].filter(({ writer }) => writer.getRecord().last?.state === "writing");
      const read = await Promise.all(writing.map(({ lane, writer }) => writer.readReplicas(lane)));
      const worstFirst = read.flat().toSorted((one, other) => (other.lagMs ?? Infinity) - (one.lagMs ?? Infinity) || 0);
      lags = worstFirst.filter((one, at) => worstFirst.findIndex(({ member }) => member === one.member) === at);
    },
    getStatus,
    takeLosses: () => {
      const taken = losses;
      losses = [];
      return taken;
    },
    measureSilenceMs: (tester, node) =>
      Math.max(0, ...[...lanes.values()].map(({ writer }) => writer.measureSilenceMs(tester, node))),
    close: () => {
      isStarted = false;
      [...lanes.keys()].forEach(removeLane);
    },
  };
}

/** A lane whose first failures are no pause yet still counts as writing. */
function summarize(
  route: CanaryRoute,
  records: readonly LaneRecord[],
  isFailing: boolean,
): Pick<CanaryStatus, "state" | "reason"> {
  if (route.kind === "suspended") return { state: "suspended", reason: route.reason };
  const outcomes = records.map(({ last, lastWritten, open }) => (open !== null && !isFailing ? lastWritten : last));
  const find = (state: Outcome["state"]): Outcome | undefined =>
    outcomes.find((one) => one?.state === state) ?? undefined;
  const worst = find("failing") ?? find("unusable") ?? find("suspended") ?? find("unknown");
  if (worst !== undefined) return { state: worst.state, reason: worst.reason };
  if (outcomes.length > 0 && !outcomes.includes(null)) return { state: "writing", reason: null };
  return { state: "unknown", reason: createMessage("access/canary.not-yet") };
}
