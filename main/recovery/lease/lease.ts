import type { Cluster } from "../../../contract/model/inventory";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { Lease, LeaseHolder, Leases } from "../ports";

/** A host's response to a lease request. */
export type LeaseAnswer =
  | { readonly kind: "held" | "ended" }
  | {
      readonly kind: "other";
      readonly id: string;
      readonly ageMs: number;
      readonly holder: LeaseHolder;
      /** A process of the run that was killed but has not exited. `ageMs` is the time since it started. */
      readonly stuck: { readonly pid: number; readonly name: string; readonly ageMs: number } | null;
    }
  /** The host cannot store a lease. */
  | { readonly kind: "unable"; readonly reason: Sentence }
  /** No response was received, so the host may or may not have processed the request. */
  | { readonly kind: "unseen"; readonly reason: Sentence };

export interface LeaseParts {
  readonly clock: Clock;
  /** Sends a lease request to a host. Always resolves within seconds, even if the host is unresponsive. */
  readonly ask: (node: string, act: "take" | "keep" | "end", id: string, holder: LeaseHolder) => Promise<LeaseAnswer>;
  /**
   * Returns the local wall-clock time since which a host has been continuously unreachable, or null if it is not known
   * to be unreachable.
   */
  readonly awaySince: (node: string) => number | null;
  readonly newId: () => string;
  readonly pause: (ms: number) => Promise<void>;
  /** Calls `work` at a fixed interval until the returned function is called. */
  readonly every: (ms: number, work: () => void) => () => void;
}

/**
 * A lease expires this long after its last renewal, by each host's own clock. A crashed Evenkeel instance blocks the
 * others for at most this time.
 */
export const leaseLivesMs = 60_000;
/** This interval allows three renewal attempts before the lease expires. */
const renewEveryMs = 15_000;
/**
 * Two instances that race for a lease detect each other within this time. An older lease belongs to a run that is in
 * progress.
 */
const justTakenMs = 3_000;
const raceAgainMs = 200;
/** A run that has just ended releases its leases within this time. */
const endingMs = 1_500;
/** How long to wait for a slow host once enough hosts have responded. */
const graceMs = 1_000;

interface Held {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * Manages the lease that gives a run exclusive access to its cluster. The lease is stored on every reachable host, so
 * two Evenkeel instances conflict if they can reach any host in common. If two race, the lower lease ID wins and the
 * other releases what it acquired.
 */
export function createLeases(parts: LeaseParts): Leases {
  return {
    take: async (cluster, needed, holder, isOver) => {
      const taking = beginTaking(parts, cluster, needed, holder);
      const refused = await takeAll(parts, taking, isOver);
      if (refused === null) return keepUp(parts, taking);
      await giveBack(parts, taking, []);
      return { refused };
    },
    resume: async (cluster, needed, holder, id) => {
      const taking = { ...beginTaking(parts, cluster, needed, holder), id };
      const until = parts.clock.monotonicMs() + leaseLivesMs;
      for (;;) {
        // Retry hosts that are not connected yet. A host that reports the lease as expired never grants it again.
        const asked = taking.nodes.filter((node) => !taking.held.has(node));
        await Promise.all(asked.map((node) => ask(parts, taking, node, "keep")));
        const isOver = [...taking.answers].some(
          ([node, { kind }]) => kind === "other" || (kind !== "held" && kind !== "unseen" && taking.needed.has(node)),
        );
        if (!isOver && isEnough(taking)) return keepUp(parts, taking);
        if (isOver || parts.clock.monotonicMs() > until) break;
        await parts.pause(graceMs);
      }
      await giveBack(parts, taking, []);
      return null;
    },
    rival: async ({ nodes }, holder, isOver) => {
      // Renewing an unused lease ID acquires nothing, but the response identifies the current holder.
      const id = parts.newId();
      const asked = nodes.map(({ node }) => node).filter((node) => parts.awaySince(node) === null);
      const until = parts.clock.monotonicMs() + endingMs;
      for (;;) {
        const answers = await Promise.all(
          asked.map(async (node) => [node, await parts.ask(node, "keep", id, holder)] as const),
        );
        const [node, other] = rivalOf({ answers: new Map(answers) }, (_node, one) => !isOver(one.holder.runId)) ?? [];
        if (node === undefined || other === undefined) return null;
        if (parts.clock.monotonicMs() > until) return heldBy(parts, node, other);
        await parts.pause(raceAgainMs);
      }
    },
  };
}

interface Taking {
  readonly id: string;
  readonly holder: LeaseHolder;
  readonly nodes: readonly string[];
  readonly needed: ReadonlySet<string>;
  /**
   * For each host that holds the lease, the time its last successful request was sent. The lease lasts at least its
   * full lifetime from then.
   */
  readonly held: Map<string, Held>;
  /** Every host that has granted the lease at any time. */
  readonly granted: Set<string>;
  readonly answers: Map<string, LeaseAnswer>;
  /** Set when the lease is released, so that late responses are ignored. */
  isOver: boolean;
}

function beginTaking(parts: LeaseParts, { nodes }: Cluster, needed: readonly string[], holder: LeaseHolder): Taking {
  return {
    id: parts.newId(),
    holder,
    nodes: nodes.map(({ node }) => node),
    needed: new Set(needed),
    held: new Map(),
    granted: new Set(),
    answers: new Map(),
    isOver: false,
  };
}

async function ask(parts: LeaseParts, taking: Taking, node: string, act: "take" | "keep"): Promise<void> {
  const asked = { wallMs: parts.clock.nowMs(), monotonicMs: parts.clock.monotonicMs() };
  const answer = await parts.ask(node, act, taking.id, taking.holder);
  if (taking.isOver) return;
  taking.answers.set(node, answer);
  if (answer.kind === "held") {
    taking.held.set(node, asked);
    taking.granted.add(node);
    // A host that did not respond may still hold the lease. Any other response means that it does not.
  } else if (answer.kind !== "unseen") taking.held.delete(node);
}

/** Acquires the lease on the cluster's hosts. Returns null on success, or the reason for failure. */
async function takeAll(
  parts: LeaseParts,
  taking: Taking,
  isOver: (runId: string) => boolean,
): Promise<Sentence | null> {
  const asked = taking.nodes.filter((node) => taking.needed.has(node) || parts.awaySince(node) === null);
  const left = new Set<string>();
  const until = parts.clock.monotonicMs() + endingMs;
  for (;;) {
    const asks = asked.filter((node) => !taking.held.has(node)).map((node) => ask(parts, taking, node, "take"));
    await Promise.race([
      Promise.all(asks),
      parts.pause(graceMs).then(() => (isEnough(taking) ? null : Promise.all(asks))),
    ]);
    const [node, other] = rivalOf(taking) ?? [];
    if (node === undefined || other === undefined) return shortfall(taking, asked);
    if (isOver(other.holder.runId) && !left.has(other.id)) {
      left.add(other.id);
      await Promise.all(asked.map((one) => parts.ask(one, "end", other.id, other.holder)));
      continue;
    }
    const isAtWork = other.ageMs >= justTakenMs && parts.clock.monotonicMs() > until;
    if (isAtWork || (other.ageMs < justTakenMs && other.id < taking.id)) return heldBy(parts, node, other);
    await parts.pause(raceAgainMs);
  }
}

type Rival = LeaseAnswer & { readonly kind: "other" };

/** Finds the oldest competing lease, which belongs to the run that is actually in progress. */
function rivalOf(
  { answers }: Pick<Taking, "answers">,
  counts: (node: string, rival: Rival) => boolean = () => true,
): readonly [string, Rival] | undefined {
  const rivals = [...answers].flatMap(([node, answer]) =>
    answer.kind === "other" && counts(node, answer) ? [[node, answer] as const] : [],
  );
  return rivals.sort(([, one], [, other]) => other.ageMs - one.ageMs || (one.id < other.id ? -1 : 1))[0];
}

function isEnough({ nodes, needed, held }: Taking): boolean {
  return [...needed].every((node) => held.has(node)) && held.size * 2 > nodes.length;
}

/**
 * Checks that the lease is held on every host that will receive a command, and on a majority of the hosts that
 * responded. Returns the reason if not.
 */
function shortfall({ answers, needed, held }: Taking, asked: readonly string[]): Sentence | null {
  const reasons = asked.flatMap((node) => {
    const answer = answers.get(node);
    return answer !== undefined && "reason" in answer ? [{ node, ...answer }] : [];
  });
  const missing = reasons.find(({ node }) => needed.has(node));
  if (missing !== undefined) return missing.reason;
  const unable = reasons.filter(({ kind }) => kind === "unable");
  return unable.length > 0 && unable.length >= held.size ? (unable[0]?.reason ?? null) : null;
}

function heldBy({ clock }: LeaseParts, node: string, { holder, ageMs, stuck }: Rival): Sentence {
  const { operator, desktop, action, cluster } = holder;
  if (stuck !== null) {
    const { pid, name } = stuck;
    const begun = clock.nowMs() - stuck.ageMs;
    return sentence("recovery/lease-stuck", { node, pid, name, since: begun, operator, desktop, action, cluster });
  }
  const since = clock.nowMs() - ageMs;
  return sentence("recovery/lease-held", { node, operator, desktop, action, cluster, since, livesMs: leaseLivesMs });
}

function keepUp(parts: LeaseParts, taking: Taking): Lease {
  const renew = (): void => {
    // Acquire the lease on a host that has become reachable. Do not reacquire it on a host where it expired, because
    // another instance may have made changes there.
    for (const node of taking.nodes)
      if (taking.held.has(node)) void ask(parts, taking, node, "keep");
      else if (!taking.granted.has(node)) void ask(parts, taking, node, "take");
  };
  const stop = parts.every(renewEveryMs, renew);
  return {
    id: taking.id,
    reach: reachOf(taking),
    confirm: async (lookBegunAt, isAskedAnew = false) => {
      if (isAskedAnew) await Promise.all([...taking.held.keys()].map((node) => ask(parts, taking, node, "keep")));
      const strange = taking.nodes.filter(
        (node) => !taking.granted.has(node) && !isWithout(parts, taking, node, lookBegunAt),
      );
      await Promise.all(strange.map((node) => ask(parts, taking, node, "take")));
      // Ignore a very recent lease on a host that this run never held. Its owner is about to see this run's leases and
      // back off.
      const [node, other] = rivalOf(taking, (at, { ageMs }) => taking.granted.has(at) || ageMs >= justTakenMs) ?? [];
      if (node !== undefined && other !== undefined) return heldBy(parts, node, other);
      const alive = [...taking.held.values()].filter((asked) => isAlive(parts.clock, asked)).length;
      const granted = taking.granted.size;
      if (alive * 2 < granted) return sentence("recovery/lease-lost", { alive, granted, livesMs: leaseLivesMs });
      return strange.every((node) => taking.granted.has(node) || isWithout(parts, taking, node, lookBegunAt))
        ? null
        : "again";
    },
    forget: (node) => {
      for (const known of [taking.held, taking.granted, taking.answers]) known.delete(node);
    },
    release: async (stillAtWork) => {
      stop();
      await giveBack(parts, taking, stillAtWork);
    },
  };
}

/**
 * Returns true if no lease is needed on a host, because it has been unreachable since `since` or cannot store leases at
 * all.
 */
function isWithout({ awaySince }: LeaseParts, { answers }: Taking, node: string, since: number): boolean {
  return (awaySince(node) ?? Infinity) <= since || answers.get(node)?.kind === "unable";
}

function reachOf({ nodes, granted }: Taking): Sentence {
  const without = nodes.filter((node) => !granted.has(node));
  const facts = { hosts: [...granted].join(", "), without: without.join(", ") };
  if (without.length === 0) return sentence("recovery/lease-whole", facts);
  return sentence(granted.size * 2 > nodes.length ? "recovery/lease-most" : "recovery/lease-few", facts);
}

/**
 * Returns true if the lease has not expired by either clock. Both are checked because the monotonic clock may pause
 * during sleep and the wall clock may be changed.
 */
export function isAlive(clock: Clock, asked: Held): boolean {
  const ageMs = Math.max(clock.monotonicMs() - asked.monotonicMs, Math.abs(clock.nowMs() - asked.wallMs));
  return ageMs < leaseLivesMs;
}

async function giveBack(parts: LeaseParts, taking: Taking, stillAtWork: readonly string[]): Promise<void> {
  taking.isOver = true;
  // Also release on hosts that did not respond, because they may have granted the lease anyway.
  const nodes = taking.nodes.filter(
    (node) => !stillAtWork.includes(node) && (taking.held.has(node) || taking.answers.get(node)?.kind === "unseen"),
  );
  await Promise.all(nodes.map((node) => parts.ask(node, "end", taking.id, taking.holder)));
}
