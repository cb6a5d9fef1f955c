import type { Cluster } from "../../../contract/model/inventory";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { Lease, LeaseHolder, Leases } from "../ports";

/** What a host says when it is asked for its lease. */
export type LeaseAnswer =
  | { readonly kind: "held" | "ended" }
  | {
      readonly kind: "other";
      readonly id: string;
      readonly ageMs: number;
      readonly holder: LeaseHolder;
      /** A process of the run that was killed and does not end; `ageMs` since it was started. */
      readonly stuck: { readonly pid: number; readonly name: string; readonly ageMs: number } | null;
    }
  /** It cannot keep one. */
  | { readonly kind: "unable"; readonly reason: Sentence }
  /** Nobody knows what it did. */
  | { readonly kind: "unseen"; readonly reason: Sentence };

export interface LeaseParts {
  readonly clock: Clock;
  /** Settles within seconds, whatever the host does. */
  readonly ask: (node: string, act: "take" | "keep" | "end", id: string, holder: LeaseHolder) => Promise<LeaseAnswer>;
  /** Since when it is out of reach without a break, by the desktop's wall clock; null where it is not known to be. */
  readonly awaySince: (node: string) => number | null;
  readonly newId: () => string;
  readonly pause: (ms: number) => Promise<void>;
  /** Calls again and again until the function it gives is called. */
  readonly every: (ms: number, work: () => void) => () => void;
}

/** A desktop that died keeps the others out for so long, by the time of each host. */
export const leaseLivesMs = 60_000;
/** Three tries before it ends. */
const renewEveryMs = 15_000;
/** Two that come at once see each other within this time; who holds it longer is at work. */
const justTakenMs = 3_000;
const raceAgainMs = 200;
/** A run that has just ended gives its hosts back within this time. */
const endingMs = 1_500;
/** How long one host may keep the others waiting, once enough have answered. */
const graceMs = 1_000;

interface Held {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * A run's lease of its cluster: every host that can be reached keeps it, so that two desktops meet wherever they see one host in common. Of
 * two that come at once the one with the lower id stays, and the other gives back what it had.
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
        // A host that is not connected yet may be in time; one that says that it is over never gives it again.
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
      // Who renews what nobody holds is told who does, and takes nothing.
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
  /** When each host was asked that said last that it is held: then it lives at least so long from there. */
  readonly held: Map<string, Held>;
  /** Every host that ever gave it. */
  readonly granted: Set<string>;
  readonly answers: Map<string, LeaseAnswer>;
  /** Once given back, no late answer counts. */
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
    // What cannot be seen now may still be held there; everything else says that it is not.
  } else if (answer.kind !== "unseen") taking.held.delete(node);
}

/** Null when the cluster is this run's own, else why not. */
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

/** The one that has it longest is who is at work. */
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

/** Nobody else has it: is it kept where something will be sent, and by most of the hosts that answered? */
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
    // A host that comes back is taken along; one that said that the lease has ended there is not taken anew: somebody may have been at work.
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
      // One that has just come to a host that this run never had is about to learn of the others and to leave.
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

/** Nothing was read of it since, or it keeps no lease for anybody. */
function isWithout({ awaySince }: LeaseParts, { answers }: Taking, node: string, since: number): boolean {
  return (awaySince(node) ?? Infinity) <= since || answers.get(node)?.kind === "unable";
}

function reachOf({ nodes, granted }: Taking): Sentence {
  const without = nodes.filter((node) => !granted.has(node));
  const facts = { hosts: [...granted].join(", "), without: without.join(", ") };
  if (without.length === 0) return sentence("recovery/lease-whole", facts);
  return sentence(granted.size * 2 > nodes.length ? "recovery/lease-most" : "recovery/lease-few", facts);
}

/** The monotonic clock may stand while the desktop sleeps, and the wall clock may be set: by neither may it have ended. */
export function isAlive(clock: Clock, asked: Held): boolean {
  const ageMs = Math.max(clock.monotonicMs() - asked.monotonicMs, Math.abs(clock.nowMs() - asked.wallMs));
  return ageMs < leaseLivesMs;
}

async function giveBack(parts: LeaseParts, taking: Taking, stillAtWork: readonly string[]): Promise<void> {
  taking.isOver = true;
  // Also where no answer was seen: it may have been taken there all the same.
  const nodes = taking.nodes.filter(
    (node) => !stillAtWork.includes(node) && (taking.held.has(node) || taking.answers.get(node)?.kind === "unseen"),
  );
  await Promise.all(nodes.map((node) => parts.ask(node, "end", taking.id, taking.holder)));
}
