import type { Cluster } from "../../../contract/model/inventory";
import type { PlanStep } from "../../../contract/model/recovery";
import { redact } from "../../../contract/logic/redact";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { lookAt, type Look, type LookParts } from "./look";
import type { PlanningParts } from "../plan/planning";
import type { Lease, SentStep } from "../ports";
import { RecoveryError } from "../recovery-error";

export interface JudgingParts extends LookParts, Pick<PlanningParts, "reachedAs"> {
  /** Between two looks at what a step has done. */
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

/** What is so right before a step; `lost`: why it may not be sent all the same. */
export interface Before {
  readonly before: Judged;
  readonly lost: Sentence | null;
}

/** A host that comes and goes lets no look stand; so many in a row. */
const looksAtMost = 3;

/** For so long it is waited for what a step needs (in rolling work for as long as the step may take), */
const patienceMs = 60_000;
/** and on the way back, where giving up leaves a server down, so long for what may take its time. */
const longestMs = 30 * 60_000;

export interface Waiting {
  /** Steps are taken back at once. */
  readonly isWayBack: boolean;
  /** What the step needs can no longer come about. */
  readonly isOver: (look: Look) => boolean;
  readonly isStopAsked: () => boolean;
}

/**
 * A look at what no other desktop can be changing. Where a step waits for something it is taken again until that is so, and each time every host
 * is asked whose turn it is.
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

/** It is not yet what the step needs, nor what it does. On the way back all of that may come, as a host that is read again. */
function mayBecomeReady(step: PlanStep, look: Look, isWayBack: boolean): boolean {
  const isLacking = look.missing(step.preconditions) !== null;
  const isAwaited = look.missing(step.awaited) !== null;
  return look.missing(step.postconditions) !== null && (isWayBack ? isLacking || isAwaited : isAwaited && !isLacking);
}

/**
 * One fresh look; that there is none is a result, not an end. A look renews a lost connection, and a configuration that was changed since may
 * lead it to another host than a step was approved for: what that one shows says nothing of it.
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
