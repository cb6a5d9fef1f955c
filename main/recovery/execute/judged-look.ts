import type { Cluster } from "../../../contract/model/inventory";
import type { PlanStep } from "../../../contract/model/recovery";
import { redact } from "../../../contract/logic/redact";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { lookAt, type Look, type LookParts } from "./look";
import type { PlanningParts } from "../plan/planning";
import type { Lease, SentStep } from "../ports";
import { RecoveryError } from "../recovery-error";

export interface JudgingParts extends LookParts, Pick<PlanningParts, "reachedAs"> {
  /** The interval between polls while waiting for a step's effect. */
  readonly lookEveryMs: number;
  readonly pause: (ms: number) => Promise<void>;
}

interface OtherWay {
  readonly [fact: string]: string;
  readonly node: string;
  readonly before: string;
  readonly after: string;
}

export type Judged =
  | { readonly kind: "read"; readonly look: Look }
  | { readonly kind: "unread"; readonly reason: Sentence }
  | { readonly kind: "elsewhere"; readonly way: OtherWay };

/** The cluster state just before a step. `lost` is set if a lease problem prevents the step from being sent. */
export interface Before {
  readonly before: Judged;
  readonly lost: Sentence | null;
}

/**
 * The maximum number of consecutive polls that may be invalidated by a host that keeps disconnecting and reconnecting.
 */
const looksAtMost = 3;

/**
 * How long to wait for a step's awaited conditions. In a rolling operation the step's timeout applies if it is longer.
 */
const patienceMs = 60_000;
/** The longest wait for slow conditions during a rollback, where giving up would leave a server down. */
const longestMs = 30 * 60_000;

export interface Waiting {
  /** True if the step is part of an immediate rollback. */
  readonly isWayBack: boolean;
  /** Returns true if the step's conditions can no longer become true. */
  readonly isOver: (look: Look) => boolean;
  readonly isStopAsked: () => boolean;
}

/**
 * Observes the cluster and confirms the lease, so that no other Evenkeel instance can have been changing it. If the
 * step has awaited conditions, this repeats until they are met, checking the lease on every host each time.
 */
export async function judgedAlone(
  parts: JudgingParts,
  { cluster, lease }: { readonly cluster: Cluster; readonly lease: Lease },
  step: PlanStep,
  { isWayBack, isOver, isStopAsked }: Waiting,
): Promise<Before> {
  const waits = isWayBack || step.awaited.length > 0;
  const begunMs = parts.clock.monotonicMs();
  let until = begunMs + (waits ? Math.max(patienceMs, step.turnOf === undefined ? 0 : step.deadlineMs) : 0);
  let unsure = 0;
  for (;;) {
    const begunAt = parts.clock.nowMs();
    const before = await judged(parts, cluster, [step]);
    const isEnded = before.kind === "read" && isOver(before.look);
    const lost = await lease.confirm(begunAt, waits);
    if (lost === "again") {
      unsure += 1;
      if (unsure >= looksAtMost) return { before, lost: sentence("recovery/lease-unsure") };
      continue;
    }
    unsure = 0;
    if (isWayBack && before.kind === "read" && before.look.missing(step.awaited) !== null)
      until = Math.min(parts.clock.monotonicMs() + patienceMs, begunMs + longestMs);
    const mayCome =
      before.kind === "unread" || (before.kind === "read" && mayBecomeReady(step, before.look, isWayBack));
    if (lost !== null || !mayCome || isEnded || isStopAsked() || parts.clock.monotonicMs() >= until)
      return { before, lost };
    await parts.pause(parts.lookEveryMs);
  }
}

/**
 * Returns true if the step is neither ready nor already done, and waiting may help. During a rollback, unmet
 * preconditions are also waited for, because a host may become reachable again.
 */
function mayBecomeReady(step: PlanStep, look: Look, isWayBack: boolean): boolean {
  const isLacking = look.missing(step.preconditions) !== null;
  const isAwaited = look.missing(step.awaited) !== null;
  return look.missing(step.postconditions) !== null && (isWayBack ? isLacking || isAwaited : isAwaited && !isLacking);
}

/**
 * Polls the cluster once, and returns a failure as a result instead of throwing. Polling can reconnect, and a changed
 * SSH configuration may then lead to a different host than the step was approved for. That returns `elsewhere`, because
 * the other host's state says nothing about the step.
 */
export async function judged(parts: JudgingParts, cluster: Cluster, steps: readonly SentStep[]): Promise<Judged> {
  try {
    const look = await lookAt(parts, cluster).catch((error: unknown) => reasonOf(error));
    for (const { node, reachedAs } of steps) {
      const { way } = await parts.reachedAs(cluster, node);
      if (way !== reachedAs) return { kind: "elsewhere", way: { node, before: reachedAs, after: way } };
    }
    if (!("missing" in look)) return { kind: "unread", reason: look };
    return { kind: "read", look };
  } catch (error) {
    return { kind: "unread", reason: reasonOf(error) };
  }
}

export function reasonOf(error: unknown): Sentence {
  return error instanceof RecoveryError ? error.sentence : fault(error);
}

export function fault(error: unknown): Sentence {
  const problem = error instanceof Error ? error.message : String(error);
  return sentence("recovery/fault", { problem: redact(problem) });
}
