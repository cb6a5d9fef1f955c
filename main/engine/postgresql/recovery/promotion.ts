import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps } from "../../engine";
import { isDelayed, standbysOf, type Server, type ServersSnapshot } from "../snapshot";
import { isLastResort } from "./candidates";
import { follow, listJoinedConditions } from "./follow";
import { canBeModel, holds } from "./judges";
import { isCascading } from "./lost-primary";
import { checkpoint, provideUsedSlot } from "./steps";

export interface Regrouping extends Pick<PlannedSteps, "steps" | "warnings" | "goal"> {
  /** Standbys that will stream directly from the new primary as soon as the steps are done. */
  readonly direct: readonly Server[];
}

/**
 * Plans the steps after a promotion that point the other standbys at the new primary. A cascading standby keeps its
 * upstream. `diverged` standbys cannot replicate from the new primary and are left unchanged.
 */
export function planRegrouping(
  snapshot: ServersSnapshot,
  target: Server,
  oldPrimary: string,
  diverged: readonly Server[] = [],
): Regrouping {
  const others = standbysOf(snapshot).filter(
    (server) => server.member !== target.member && server.member !== oldPrimary && !diverged.includes(server),
  );
  const canFeed = (source: Server): boolean =>
    source.member === target.member || (canBeModel(source) && !isLastResort(source) && !diverged.includes(source));
  const cascading = others.filter((server) => isCascading(snapshot, server, canFeed));
  const moved = others.filter((server) => !cascading.includes(server) && canBeModel(server));
  const stranded = others.filter((server) => !cascading.includes(server) && !moved.includes(server));
  const belowTarget = cascading.filter((server) =>
    isCascading(snapshot, server, ({ member }) => member === target.member),
  );
  return {
    steps: [
      checkpoint(target),
      ...moved.flatMap((other) => provideUsedSlot(target, other)),
      ...moved.flatMap((other) => follow(other, target)),
    ],
    warnings: [
      ...stranded.map(({ member }) => sentence("postgresql/warning.not-repointed", { member })),
      ...moved.flatMap((other) => warnOfDelay(other, target)),
    ],
    goal: [
      holds.solePrimary(target.member),
      ...[...moved, ...cascading].flatMap((other) => listJoinedConditions(other, target)),
    ],
    direct: [...moved, ...belowTarget].filter((other) => !isLastResort(other)),
  };
}

export function warnOfDelay(standby: Server, primary: Server): readonly Sentence[] {
  if (!isLastResort(standby)) return [];
  const facts = { member: standby.member, primary: primary.member };
  return [
    sentence(isDelayed(standby) ? "postgresql/warning.delayed-follower" : "postgresql/warning.paused-follower", facts),
  ];
}

/** Unlogged tables are not replicated, so they are empty after a promotion. */
export function warnOfUnloggedTables({ unlogged, member }: Server): readonly Sentence[] {
  if (unlogged.kind === "value")
    return unlogged.value.length === 0
      ? []
      : [sentence("postgresql/warning.unlogged-tables", { member, databases: unlogged.value.join(", ") })];
  return unlogged.reason.code.startsWith("wire/") ? [sentence("postgresql/warning.unlogged-unknown", { member })] : [];
}
