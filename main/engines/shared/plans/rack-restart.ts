import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import type { Condition, RecoveryAction, Step } from "../../api/recovery";
import type { MemberConditionParams } from "./conditions";
import { createRollingRestartAction, planTurn, type RollingRestartDefinition } from "./rolling-restart";

interface RackRestartDefinition<S, M> {
  readonly engine: "kafka" | "cassandra";
  /** The restart of one server at a time, whose blockers, targets, warnings and goal apply here too. */
  readonly serial: RollingRestartDefinition<S> & { readonly between: { readonly holds: () => Condition } };
  readonly listRacks: (snapshot: S) => readonly (readonly M[])[];
  readonly conditions: Readonly<Record<"runs" | "serves", (member: string) => Condition>>;
  /** Fails if the cluster cannot do without the rack. It may scan all data, so only a plan calls it. */
  readonly checkRack: (snapshot: S, rack: readonly M[], target: string) => Message | null;
  readonly listStopConditions: (rack: readonly M[], member: M, target: string) => readonly Condition[];
  readonly buildSteps: (
    member: M,
    safeToStop: readonly Condition[],
    recovered: readonly Condition[],
  ) => readonly Step[];
}

/** Creates a rolling restart in which the servers of each rack start and catch up concurrently. */
export function createRackRestartAction<S, M extends MemberConditionParams>(
  definition: RackRestartDefinition<S, M>,
): RecoveryAction<S> {
  const { engine, serial, listRacks, conditions, checkRack, listStopConditions, buildSteps } = definition;
  // The cluster is not healthy between the servers of a rack, so the condition is checked only after the last one.
  const { between, ...ungated } = serial;
  const serialAction = createRollingRestartAction(serial);

  const planRack = (rack: readonly M[], isFirstRack: boolean, target: string) =>
    rack.map((one, at) => {
      const earlierRun = rack.slice(0, at).map(({ member }) => conditions.runs(member));
      // Waiting for the very first server as well catches a fault in starting before a whole rack is down.
      const waitsForRack = one === rack.at(-1) || (isFirstRack && at === 0);
      const recovered = waitsForRack
        ? [...rack.map(({ member }) => conditions.serves(member)), between.holds()]
        : [conditions.runs(one.member)];
      return planTurn(one, [], () =>
        buildSteps(one, [...listStopConditions(rack, one, target), ...earlierRun], recovered),
      );
    });

  return {
    ...createRollingRestartAction<S>({
      ...ungated,
      action: `${engine}/rolling-restart-by-rack`,
      turns: (snapshot, target) => listRacks(snapshot).flatMap((rack, at) => planRack(rack, at === 0, target)),
      describeWhole: (snapshot, target) =>
        mergePartialRecoveryPlans(
          {
            blockers: listRacks(snapshot).flatMap((rack) => checkRack(snapshot, rack, target) ?? []),
            warnings: [createWarning(`${engine}/warning.whole-rack`, ["some-clients-refused on-failure"])],
            goal: [between.holds()],
          },
          serial.describeWhole?.(snapshot, target) ?? {},
        ),
    }),
    blockers: (snapshot) =>
      listRacks(snapshot).some(({ length }) => length > 1)
        ? serialAction.blockers(snapshot)
        : [createMessage(`${engine}/no-shared-rack`)],
  };
}

/**
 * Groups servers by rack. The groups are ordered by where each rack's last server appears in the input. A server
 * without a rack forms its own group.
 */
export function groupMembersByRack<M>(
  members: readonly M[],
  getRack: (one: M) => string | null,
): readonly (readonly M[])[] {
  const racks = new Map<string | M, readonly M[]>();
  for (const one of members) {
    const rack = getRack(one) ?? one;
    const own = [...(racks.get(rack) ?? []), one];
    racks.delete(rack);
    racks.set(rack, own);
  }
  return [...racks.values()];
}

/** Joins the names of a rack's members with commas, for use as the `members` parameter of a recovery condition. */
export function formatRackMemberNames(rack: readonly MemberConditionParams[]): { readonly members: string } {
  return { members: rack.map(({ member }) => member).join(", ") };
}
