import { createWarning, toWarnings, type Warning } from "../../../../../contract/model/warning";
import type { PlannedSteps, Step } from "../../../api/recovery";
import {
  isDelayedStandby,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
  listPrimaries,
} from "../snapshot";
import { isPausedOrDelayed } from "./candidates";
import { buildRepointSteps, listStandbyReplicatingPostconditions } from "./rejoining/follow";
import { hasReadableConninfo } from "../model/server-lookup";
import { conditions } from "./conditions";
import { isCascadingStandby } from "./lost-primary";
import { buildCheckpointStep, planStandbySlotCreation } from "./steps";
import { isMajorVersionBelow } from "../reading/versions";
import { listKnownConfigurationErrors } from "../../server/reading/configuration";

export interface StandbyRepointPlan extends Pick<PlannedSteps, "steps" | "warnings" | "goal"> {
  /** The standbys that the steps point at the new primary. */
  readonly moved: readonly PostgresServerSnapshot[];
  /** Standbys that will stream directly from the new primary as soon as the steps are done. */
  readonly direct: readonly PostgresServerSnapshot[];
}

/**
 * Plans the steps after a promotion that point the other standbys at the new primary. A cascading standby keeps its
 * upstream. `diverged` standbys cannot replicate from the new primary and are left unchanged.
 */
export function planStandbyRepoint(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  oldPrimary: string,
  diverged: readonly PostgresServerSnapshot[] = [],
  buildCatchUpSteps: (standby: PostgresServerSnapshot) => readonly Step[] = () => [],
): StandbyRepointPlan {
  const others = listStandbys(snapshot).filter(
    (server) => server.member !== target.member && server.member !== oldPrimary && !diverged.includes(server),
  );
  const canBeUpstream = (source: PostgresServerSnapshot): boolean =>
    source.member === target.member ||
    (hasReadableConninfo(source) && !isPausedOrDelayed(source) && !diverged.includes(source));
  const cascading = others.filter((server) => isCascadingStandby(snapshot, server, canBeUpstream));
  // Version 12 is repointed by a restart, which a broken configuration would turn into a stop.
  const listRestartBlockers = (server: PostgresServerSnapshot): readonly Warning[] =>
    isMajorVersionBelow(server, 13)
      ? toWarnings(["start-fails on-restart"], ...listKnownConfigurationErrors("postgresql", server))
      : [];
  const moved = others.filter(
    (server) => !cascading.includes(server) && hasReadableConninfo(server) && listRestartBlockers(server).length === 0,
  );
  const stranded = others.filter((server) => !cascading.includes(server) && !moved.includes(server));
  const belowTarget = cascading.filter((server) =>
    isCascadingStandby(snapshot, server, ({ member }) => member === target.member),
  );
  return {
    steps: [
      ...markIndependent("CHECKPOINT", [buildCheckpointStep(target)]),
      ...moved.flatMap((other) => markIndependent(other.member, planStandbySlotCreation(target, other))),
      ...moved.flatMap(buildCatchUpSteps),
      ...moved.flatMap((other) =>
        markIndependent(other.member, buildRepointSteps(other, target, listPrimaries(snapshot).length === 0)),
      ),
    ],
    warnings: [
      ...stranded.flatMap((server) =>
        hasReadableConninfo(server)
          ? [
              createWarning("postgresql/warning.left-behind", ["replication-stops now"], { member: server.member }),
              ...listRestartBlockers(server),
            ]
          : [createWarning("postgresql/warning.not-repointed", ["replication-stops now"], { member: server.member })],
      ),
      ...moved.flatMap((other) => listDelayedStandbyWarnings(other, target)),
    ],
    goal: [
      conditions.solePrimary(target.member),
      ...[...moved, ...cascading].flatMap((other) => listStandbyReplicatingPostconditions(other, target)),
    ],
    moved,
    direct: [...moved, ...belowTarget].filter((other) => !isPausedOrDelayed(other)),
  };
}

export function listDelayedStandbyWarnings(
  standby: PostgresServerSnapshot,
  primary: PostgresServerSnapshot,
): readonly Warning[] {
  if (!isPausedOrDelayed(standby)) return [];
  const params = { member: standby.member, primary: primary.member };
  return [
    createWarning(
      isDelayedStandby(standby) ? "postgresql/warning.delayed-follower" : "postgresql/warning.paused-follower",
      [],
      params,
    ),
  ];
}

/** Marks work after a promotion, whose failure must not keep the other servers from following the new primary. */
export function markIndependent(independentPart: string, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, independentPart }));
}
