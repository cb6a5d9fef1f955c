import type { Cluster } from "../../../../contract/model/inventory";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";
import { isHostAction } from "../host-scope";
import type { Lease, LeaseHolder, LeaseManager } from "../ports";

/** A host's response to a lease request. */
export type LeaseResponse =
  | { readonly kind: "held" | "ended" }
  | {
      readonly kind: "other";
      readonly id: string;
      readonly ageMs: number;
      readonly holder: LeaseHolder;
      /**
       * Set if a process started by the lease holder was killed but has not exited, for example because of a hung disk.
       * `ageMs` is the time since that process started.
       */
      readonly stuck: { readonly pid: number; readonly name: string; readonly ageMs: number } | null;
    }
  /** The host cannot store a lease. */
  | { readonly kind: "unable"; readonly reason: Message }
  /** No response was received, so the host may or may not have processed the request. */
  | { readonly kind: "unseen"; readonly reason: Message };

export interface LeaseDeps {
  readonly clock: Clock;
  /** Sends a lease request to a host. Always resolves within seconds, even if the host is unresponsive. */
  readonly ask: (
    node: string,
    operation: "take" | "keep" | "end",
    id: string,
    holder: LeaseHolder,
  ) => Promise<LeaseResponse>;
  /**
   * Returns the local wall-clock time since which a host has been continuously unreachable, or null if it is not known
   * to be unreachable.
   */
  readonly getUnreachableSince: (node: string) => number | null;
  readonly newId: () => string;
  readonly pause: (ms: number) => Promise<void>;
  /** Calls `work` at a fixed interval until the returned function is called. */
  readonly every: (ms: number, work: () => void) => () => void;
}

/**
 * A lease expires this long after its last renewal, by each host's own clock. A crashed Evenkeel instance blocks the
 * others for at most this time.
 */
export const leaseTtlMs = 60_000;
/** The interval between lease renewals. It allows three attempts before the lease expires. */
const renewEveryMs = 15_000;
/**
 * If another Evenkeel instance's lease (cluster lock) is younger than this, that instance is assumed to be still
 * acquiring it, in a race with this one. An older lease belongs to a recovery in progress.
 */
const raceWindowMs = 3_000;
const raceRetryMs = 200;
/**
 * How long to wait for another run's lease to disappear before reporting a conflict. A run that has just ended releases
 * its leases within this time.
 */
const releaseWaitMs = 1_500;
/** While acquiring a lease, how long to wait for slow hosts before proceeding with a quorum. */
const graceMs = 1_000;

interface LeaseTimestamp {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * Manages the lease, an expiring lock that gives one recovery run exclusive access to a cluster. The lease is stored on
 * every reachable host, so two Evenkeel instances conflict if they can reach any host in common. In a race, the lower
 * lease ID wins and the loser releases what it acquired.
 */
export function createLeaseManager(deps: LeaseDeps): LeaseManager {
  return {
    take: async (cluster, needed, holder, isOver) => {
      const acquisition = createAcquisition(deps, cluster, needed, holder);
      const refused = await acquireOnHosts(deps, acquisition, isOver);
      if (refused === null) return startRenewing(deps, acquisition);
      await releaseLease(deps, acquisition, []);
      return { refused };
    },
    resume: async (cluster, needed, holder, id) => {
      const acquisition = { ...createAcquisition(deps, cluster, needed, holder), id };
      const until = deps.clock.monotonicMs() + leaseTtlMs;
      for (;;) {
        // Try to renew the lease on each host that has not confirmed it yet, including hosts that are still connecting.
        // A successful renewal proves that the lease never expired there.
        const targetNodes = acquisition.nodes.filter((node) => !acquisition.held.has(node));
        await Promise.all(targetNodes.map((node) => sendLeaseRequest(deps, acquisition, node, "keep")));
        const isOver = [...acquisition.answers].some(
          ([node, { kind }]) =>
            (kind === "other" && !isOutForWork(acquisition, node)) ||
            (kind !== "held" && kind !== "unseen" && acquisition.needed.has(node)),
        );
        if (!isOver && hasLeaseQuorum(acquisition)) return startRenewing(deps, acquisition);
        if (isOver || deps.clock.monotonicMs() > until) break;
        await deps.pause(graceMs);
      }
      await releaseLease(deps, acquisition, []);
      return null;
    },
    rival: async ({ nodes }, holder, isOver) => {
      // Find out who holds the lease without acquiring it: try to renew a new, unused lease ID, and the host's refusal
      // names the holder.
      const id = deps.newId();
      const targetNodes = nodes.map(({ node }) => node).filter((node) => deps.getUnreachableSince(node) === null);
      const until = deps.clock.monotonicMs() + releaseWaitMs;
      for (;;) {
        const responses = await Promise.all(
          targetNodes.map(async (node) => [node, await deps.ask(node, "keep", id, holder)] as const),
        );
        const isRival = (_node: string, one: CompetingLease): boolean => !isOver(one.holder.runId);
        // Work on one host is a rival only to a run that needs that host, which its approval finds out.
        const needed = new Set(isHostAction(holder.action) ? targetNodes : []);
        const [node, other] = findOldestRival({ answers: new Map(responses), needed }, isRival) ?? [];
        if (node === undefined || other === undefined) return null;
        if (deps.clock.monotonicMs() > until) return describeLeaseHolder(deps, node, other);
        await deps.pause(raceRetryMs);
      }
    },
  };
}

interface LeaseAcquisition {
  readonly id: string;
  readonly holder: LeaseHolder;
  readonly nodes: readonly string[];
  readonly needed: ReadonlySet<string>;
  /**
   * Maps each host that holds the lease to the time its last successful lease request was sent. The lease is valid for
   * at least `leaseTtlMs` from that time.
   */
  readonly held: Map<string, LeaseTimestamp>;
  /** Every host that has granted the lease at any time. */
  readonly granted: Set<string>;
  readonly answers: Map<string, LeaseResponse>;
  /** Set when the lease is released, so that late responses are ignored. */
  isOver: boolean;
}

function createAcquisition(
  deps: LeaseDeps,
  { nodes }: Cluster,
  needed: readonly string[],
  holder: LeaseHolder,
): LeaseAcquisition {
  return {
    id: deps.newId(),
    holder,
    nodes: nodes.map(({ node }) => node),
    needed: new Set(needed),
    held: new Map(),
    granted: new Set(),
    answers: new Map(),
    isOver: false,
  };
}

async function sendLeaseRequest(
  deps: LeaseDeps,
  acquisition: LeaseAcquisition,
  node: string,
  operation: "take" | "keep",
): Promise<void> {
  const requestedAt = { wallMs: deps.clock.nowMs(), monotonicMs: deps.clock.monotonicMs() };
  const response = await deps.ask(node, operation, acquisition.id, acquisition.holder);
  if (acquisition.isOver) return;
  acquisition.answers.set(node, response);
  if (response.kind === "held") {
    acquisition.held.set(node, requestedAt);
    acquisition.granted.add(node);
    // Mark the lease as no longer held on this host, unless the host did not respond (`unseen`). A host that did not
    // respond may still hold the lease.
  } else if (response.kind !== "unseen") acquisition.held.delete(node);
}

/** Acquires the lease on the cluster's hosts. Returns null on success, or the reason for failure. */
async function acquireOnHosts(
  deps: LeaseDeps,
  acquisition: LeaseAcquisition,
  isOver: (runId: string) => boolean,
): Promise<Message | null> {
  const targetNodes = acquisition.nodes.filter(
    (node) => acquisition.needed.has(node) || deps.getUnreachableSince(node) === null,
  );
  const left = new Set<string>();
  const until = deps.clock.monotonicMs() + releaseWaitMs;
  for (;;) {
    const requests = targetNodes
      .filter((node) => !acquisition.held.has(node))
      .map((node) => sendLeaseRequest(deps, acquisition, node, "take"));
    await Promise.race([
      Promise.all(requests),
      deps.pause(graceMs).then(() => (hasLeaseQuorum(acquisition) ? null : Promise.all(requests))),
    ]);
    const [node, other] = findOldestRival(acquisition) ?? [];
    if (node === undefined || other === undefined) return checkLeaseCoverage(acquisition, targetNodes);
    if (isOver(other.holder.runId) && !left.has(other.id)) {
      left.add(other.id);
      await Promise.all(targetNodes.map((one) => deps.ask(one, "end", other.id, other.holder)));
      continue;
    }
    const isRivalActive = other.ageMs >= raceWindowMs && deps.clock.monotonicMs() > until;
    if (isRivalActive || (other.ageMs < raceWindowMs && other.id < acquisition.id))
      return describeLeaseHolder(deps, node, other);
    await deps.pause(raceRetryMs);
  }
}

type CompetingLease = LeaseResponse & { readonly kind: "other" };

/**
 * Finds the oldest lease (cluster lock) held by another run. If several runs compete, the oldest lease belongs to the
 * one that is actually executing.
 */
function findOldestRival(
  acquisition: Pick<LeaseAcquisition, "answers" | "needed">,
  counts: (node: string, rival: CompetingLease) => boolean = () => true,
): readonly [string, CompetingLease] | undefined {
  const rivals = [...acquisition.answers].flatMap(([node, response]) =>
    response.kind === "other" && !isOutForWork(acquisition, node) && counts(node, response)
      ? [[node, response] as const]
      : [],
  );
  return rivals.sort(([, one], [, other]) => other.ageMs - one.ageMs || (one.id < other.id ? -1 : 1))[0];
}

/**
 * A host on which an operator's command or a reboot runs counts as down, unless the run sends it a step. Its servers are
 * stopped, and the command may take an hour.
 */
function isOutForWork({ answers, needed }: Pick<LeaseAcquisition, "answers" | "needed">, node: string): boolean {
  const response = answers.get(node);
  return response?.kind === "other" && isHostAction(response.holder.action) && !needed.has(node);
}

function hasLeaseQuorum({ nodes, needed, held }: LeaseAcquisition): boolean {
  return [...needed].every((node) => held.has(node)) && held.size * 2 > nodes.length;
}

/**
 * Returns null if the lease is held on every host that will receive a command and on a majority of the hosts that
 * responded. Otherwise returns a message that says what is missing.
 */
function checkLeaseCoverage(
  { answers, needed, held }: LeaseAcquisition,
  requestedAt: readonly string[],
): Message | null {
  const reasons = requestedAt.flatMap((node) => {
    const response = answers.get(node);
    return response !== undefined && "reason" in response ? [{ node, ...response }] : [];
  });
  const missing = reasons.find(({ node }) => needed.has(node));
  if (missing !== undefined) return missing.reason;
  const unable = reasons.filter(({ kind }) => kind === "unable");
  return unable.length > 0 && unable.length >= held.size ? (unable[0]?.reason ?? null) : null;
}

function describeLeaseHolder({ clock }: LeaseDeps, node: string, { holder, ageMs, stuck }: CompetingLease): Message {
  const { operator, desktop, action, cluster } = holder;
  if (stuck !== null) {
    const { pid, name } = stuck;
    const startedAt = clock.nowMs() - stuck.ageMs;
    return createMessage("recovery/lease-stuck", {
      node,
      pid,
      name,
      since: startedAt,
      operator,
      desktop,
      action,
      cluster,
    });
  }
  const since = clock.nowMs() - ageMs;
  return createMessage("recovery/lease-held", { node, operator, desktop, action, cluster, since, livesMs: leaseTtlMs });
}

function startRenewing(deps: LeaseDeps, acquisition: LeaseAcquisition): Lease {
  const renew = (): void => {
    // Acquire the lease on hosts that have become reachable since the run began. Skip hosts where this run's lease has
    // expired, because another Evenkeel instance may have made changes there.
    for (const node of acquisition.nodes)
      if (acquisition.held.has(node)) void sendLeaseRequest(deps, acquisition, node, "keep");
      else if (!acquisition.granted.has(node)) void sendLeaseRequest(deps, acquisition, node, "take");
  };
  const stop = deps.every(renewEveryMs, renew);
  return {
    id: acquisition.id,
    reach: describeLeaseCoverage(acquisition),
    confirm: async (pollStartedAt, forceRenew = false) => {
      if (forceRenew)
        await Promise.all(
          [...acquisition.held.keys()].map((node) => sendLeaseRequest(deps, acquisition, node, "keep")),
        );
      const unleasedNodes = acquisition.nodes.filter(
        (node) => !acquisition.granted.has(node) && !isLeaseExempt(deps, acquisition, node, pollStartedAt),
      );
      await Promise.all(unleasedNodes.map((node) => sendLeaseRequest(deps, acquisition, node, "take")));
      // Look for a lease that another run holds. Ignore a very recent one on a host that never granted a lease to this
      // run: its owner is still acquiring leases, and will back off when it sees this run's.
      const [node, other] =
        findOldestRival(acquisition, (at, { ageMs }) => acquisition.granted.has(at) || ageMs >= raceWindowMs) ?? [];
      if (node !== undefined && other !== undefined) return describeLeaseHolder(deps, node, other);
      const alive = [...acquisition.held.values()].filter((requestedAt) =>
        isLeaseValid(deps.clock, requestedAt),
      ).length;
      const granted = acquisition.granted.size;
      if (alive * 2 < granted) return createMessage("recovery/lease-lost", { alive, granted, livesMs: leaseTtlMs });
      return unleasedNodes.every(
        (node) => acquisition.granted.has(node) || isLeaseExempt(deps, acquisition, node, pollStartedAt),
      )
        ? null
        : "again";
    },
    forget: (node) => {
      for (const known of [acquisition.held, acquisition.granted, acquisition.answers]) known.delete(node);
    },
    release: async (busyNodes) => {
      stop();
      await releaseLease(deps, acquisition, busyNodes);
    },
  };
}

/**
 * Returns true if no lease is needed on a host, because it has been unreachable since `since`, is out for work or
 * cannot store leases at all.
 */
function isLeaseExempt(
  { getUnreachableSince }: LeaseDeps,
  acquisition: LeaseAcquisition,
  node: string,
  since: number,
): boolean {
  if (isOutForWork(acquisition, node)) return true;
  return (getUnreachableSince(node) ?? Infinity) <= since || acquisition.answers.get(node)?.kind === "unable";
}

function describeLeaseCoverage({ nodes, granted }: LeaseAcquisition): Message {
  const without = nodes.filter((node) => !granted.has(node));
  const params = { hosts: [...granted].join(", "), without: without.join(", ") };
  if (without.length === 0) return createMessage("recovery/lease-whole", params);
  return createMessage(granted.size * 2 > nodes.length ? "recovery/lease-most" : "recovery/lease-few", params);
}

/**
 * Returns true if the lease has not expired by either clock. Both are checked because the monotonic clock may pause
 * during sleep and the wall clock may be changed.
 */
export function isLeaseValid(clock: Clock, requestedAt: LeaseTimestamp): boolean {
  const ageMs = Math.max(clock.monotonicMs() - requestedAt.monotonicMs, Math.abs(clock.nowMs() - requestedAt.wallMs));
  return ageMs < leaseTtlMs;
}

async function releaseLease(
  deps: LeaseDeps,
  acquisition: LeaseAcquisition,
  busyNodes: readonly string[],
): Promise<void> {
  acquisition.isOver = true;
  // Also release on hosts that did not respond, because they may have granted the lease anyway.
  const nodes = acquisition.nodes.filter(
    (node) =>
      !busyNodes.includes(node) && (acquisition.held.has(node) || acquisition.answers.get(node)?.kind === "unseen"),
  );
  await Promise.all(nodes.map((node) => deps.ask(node, "end", acquisition.id, acquisition.holder)));
}
