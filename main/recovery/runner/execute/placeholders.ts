import { createHash } from "node:crypto";
import { uniqueIdPlaceholder } from "../../../engines/api/recovery";
import type { ActiveRecoveryRunHandle, ExecutionDeps, RunExecutionContext } from "./live-run";

/**
 * Replaces placeholders in every string of a command or a message. A command is still a list of arguments at this
 * point, so a value is quoted like any other text.
 */
export function replacePlaceholders<T>(data: T, values: ReadonlyMap<string, string>): T {
  const replace = (part: unknown): unknown => {
    if (typeof part === "string")
      return [...values].reduce((text, [placeholder, value]) => text.replaceAll(placeholder, () => value), part);
    if (Array.isArray(part)) return part.map(replace);
    if (typeof part !== "object" || part === null) return part;
    return Object.fromEntries(Object.entries(part).map(([name, inner]) => [name, replace(inner)]));
  };
  return values.size === 0 ? data : (replace(data) as T);
}

/** Puts a value into the goal and the steps from `from` on, so that the journal has each command as it will be sent. */
export function fillInPlaceholder(
  { performer }: Pick<ExecutionDeps, "performer">,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  from: number,
  placeholder: string,
  value: string,
): void {
  const added = new Map([[placeholder, value]]);
  const steps = live.run().steps.map((one, index) => {
    const planned = work.effects[index - work.from];
    if (index < from || planned === undefined) return one;
    const { node, shown } = one.step;
    const effect = replacePlaceholders(planned, work.values);
    // If the command already differs from the approved text, keep that text, so that the step is refused.
    const isAsApproved = performer.show(node, effect) === shown;
    const shownNow = isAsApproved ? performer.show(node, replacePlaceholders(effect, added)) : shown;
    return { ...one, step: { ...replacePlaceholders(one.step, added), shown: shownNow } };
  });
  live.record({ steps, goal: replacePlaceholders(live.run().goal, added) });
  work.values.set(placeholder, value);
}

/** A plan cannot contain a random ID, because it must come out the same when it is built again for approval. */
export function fillInUniqueId(
  deps: Pick<ExecutionDeps, "performer">,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
): void {
  if (!work.effects.some(({ usesUniqueId }) => usesUniqueId === true)) return;
  fillInPlaceholder(deps, live, work, work.from, uniqueIdPlaceholder, deriveUniqueId(live.run().runId));
}

export function deriveUniqueId(runId: string): string {
  return createHash("sha256").update(runId).digest("hex").slice(0, 32);
}
