import type { Cluster } from "../../../../contract/model/inventory";
import type { PlanStep } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import type { Clock } from "../../../base/clock";
import type { AnyEngine, Engine } from "../../../engines/api/engine";
import { addRoleTraits } from "../../../engines/api/traits";
import type { ReplicaPosition } from "../../../engines/api/data-position";
import type { Condition, PlanLookup } from "../../../engines/api/recovery";
import type { ReplicationConnection, SettingFields } from "../../../engines/api/member";
import type { Probes } from "../../../remote/probe/probe";
import type { ClusterObserver } from "../../../monitor/poll/observer";
import { planWithLookups } from "../plan/lookups";
import type { RecoveryStepExecutor } from "../ports";
import { RecoveryError } from "../recovery-error";
import type { PollFreshnessChecker } from "./freshness";
import { describeSuccessfulRun } from "./success-verdict";

export interface ObservationDeps {
  readonly observer: ClusterObserver;
  readonly getEngineForCluster: (cluster: Cluster) => AnyEngine;
  readonly clock: Clock;
  readonly trust: PollFreshnessChecker;
  readonly performer?: Pick<RecoveryStepExecutor, "read">;
}

/** The result of a fresh poll of a cluster, used to check the conditions of recovery steps. */
export interface SnapshotConditionChecker {
  /** Returns a message that describes the first unmet condition, or null if all conditions are met. */
  missing(conditions: readonly Condition[]): Message | null;
  /** Returns the verdict of a run that has reached its goal in this poll. */
  describeSuccess(): Message;
  listLeaders(): readonly string[];
  /** Lists the candidates of each group that has no leader. */
  listElections(): readonly (readonly string[])[];
  listLinks(): readonly ReplicationConnection[];
  listReplicaPositions(): readonly ReplicaPosition[];
  listProcesses(): readonly {
    readonly member: string;
    readonly node: string;
    readonly state: "running" | "stopped" | "unknown";
  }[];
}

/** Polled data older than this is not used for recovery decisions. A poll takes a few seconds at most. */
const maxReadingAgeMs = 30_000;
const maxPollAttempts = 3;

/**
 * Polls the cluster, and retries if the computer was suspended or its clock jumped during the poll. Throws
 * RecoveryError if no fresh readings can be obtained.
 */
export async function takeFreshSnapshot<F extends SettingFields, P extends Probes, S>(
  { observer, clock, trust }: ObservationDeps,
  engine: Engine<F, P, S>,
  cluster: Cluster,
): Promise<S> {
  for (let take = 0; take < maxPollAttempts; take += 1) {
    const count = trust.count();
    const seen = await observer.observe(engine, cluster);
    const ageMs = clock.nowMs() - seen.takenAt;
    if (ageMs >= 0 && ageMs <= maxReadingAgeMs && trust.count() === count) return seen.snapshot;
  }
  throw new RecoveryError("refused", createMessage("recovery/readings-old"));
}

/** Polls the cluster, and makes the further reads that `conditions` need. */
export function observeCluster(
  deps: ObservationDeps,
  cluster: Cluster,
  conditions: readonly Condition[] = [],
): Promise<SnapshotConditionChecker> {
  return deps
    .getEngineForCluster(cluster)
    .open(async (engine) => observeSnapshot(deps, engine, await takeFreshSnapshot(deps, engine, cluster), conditions));
}

/** A condition that needs a lookup can hold only if it is among `conditions`. */
export function observeSnapshot<F extends SettingFields, P extends Probes, S>(
  { performer = {} }: Pick<ObservationDeps, "performer">,
  engine: Engine<F, P, S>,
  snapshot: S,
  conditions: readonly Condition[],
): Promise<SnapshotConditionChecker> {
  return planWithLookups(performer, (lookUp) => {
    for (const condition of conditions) engine.recovery.evaluateCondition(snapshot, condition, lookUp);
    return createSnapshotConditionChecker(engine, snapshot, lookUp);
  });
}

type StepConditions = Pick<PlanStep, "preconditions" | "awaited" | "postconditions">;

export function listStepConditions(steps: readonly StepConditions[]): readonly Condition[] {
  return steps.flatMap(({ preconditions, awaited, postconditions }) => [
    ...preconditions,
    ...awaited,
    ...postconditions,
  ]);
}

/** Creates an observation that checks conditions against the given snapshot. */
export function createSnapshotConditionChecker<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
  lookUp?: PlanLookup,
): SnapshotConditionChecker {
  const listMembers = () => engine.views.members(snapshot).map((one) => addRoleTraits(engine.traits, one));
  return {
    missing: (conditions) =>
      conditions
        .map((condition) => engine.recovery.evaluateCondition(snapshot, condition, lookUp))
        .find((reason) => reason !== null) ?? null,
    describeSuccess: () => describeSuccessfulRun(engine.health.rules, snapshot),
    listLeaders: () => listMembers().flatMap((one) => (hasRoleTrait(one, "leads") ? one.member : [])),
    listElections: () =>
      (engine.recovery.safety?.listTakeoverGroups(snapshot) ?? [])
        .filter(({ leader }) => leader === null)
        .map(({ candidates }) => candidates.map(({ member }) => member)),
    listLinks: () => engine.model.peerLinks?.(snapshot) ?? [],
    listReplicaPositions: () => engine.model.listReplicaPositions?.(snapshot) ?? [],
    listProcesses: () =>
      listMembers().map((one) => ({
        member: one.member,
        node: one.node,
        state: one.role.state !== "known" ? "unknown" : hasRoleTrait(one, "stopped") ? "stopped" : "running",
      })),
  };
}
