import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { PlannedSteps, RecoveryAction, Step } from "../../../api/recovery";
import type { ReplicationSlot } from "../../server/reading/probes";
import { findSolePrimary, listStandbys, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { buildDropSlotStep, buildPreStopCheckpointStep, getSlotName, buildDropInactiveSlotStep } from "./steps";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { findSlot, getConfiguredSlot, isSlotFromFormerPrimary } from "../model/server-lookup";
import { mergePartialRecoveryPlans, stateLostProtection } from "../../../api/plan-parts";

/**
 * Drops an inactive replication slot to free the WAL that it retains. If the slot is on the primary, its consumer must
 * be resynchronized afterwards. Slots left over on a former primary can be dropped too.
 */
export const dropSlotAction: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/drop-slot",
  baseEffect: "possible-loss",
  answers: [
    "postgresql/SlotRetainsWal",
    "postgresql/SlotInactive",
    "postgresql/SlotLeftOver",
    "postgresql/SlotLost",
    "postgresql/LogicalSlotLost",
    "postgresql/WalFillsDisk",
  ],
  // A subscriber that fails at each attempt looks inactive too. Its slot costs nothing until it exceeds max_wal_size.
  isSuggested: (snapshot) =>
    listLeftoverSlots(snapshot).length > 0 ||
    listInactiveSlots(snapshot).some(({ kind, walStatus }) => kind !== "logical" || walStatus !== "reserved"),
  verifyWithinMs: 30_000,

  blockers: (snapshot) => (findSolePrimary(snapshot) === null ? [createMessage("postgresql/no-sole-primary")] : []),
  targets: (snapshot) => [
    ...listInactiveSlots(snapshot).map((slot) => ({
      target: slot.name,
      blockers: listTargetBlockers(snapshot, slot),
    })),
    ...listLeftoverSlots(snapshot).map(({ target }) => ({ target, blockers: [] })),
  ],

  plan: (snapshot, target) => {
    const leftoverSlot = listLeftoverSlots(snapshot).find((one) => one.target === target);
    if (leftoverSlot !== undefined) return planLeftoverSlotDrop(snapshot, leftoverSlot);
    const primary = findSolePrimary(snapshot);
    const slot = listInactiveSlots(snapshot).find(({ name }) => name === target);
    if (primary === null || slot === undefined) return emptyRecoveryPlan;
    const { member } = primary;
    const step: Step = buildDropSlotStep(primary, slot.name);
    const undetermined = snapshot.servers
      .filter((server) => getConfiguredSlot(server) === null)
      .map((server) => server.member);
    return mergePartialRecoveryPlans(assessSlotDrop(primary, slot.name), {
      steps: [step, buildFreeWalStep(primary)],
      warnings:
        undetermined.length === 0 || slot.kind === "logical"
          ? []
          : [
              createWarning("postgresql/warning.slot-may-be-of", ["replication-stops unchecked"], {
                slot: slot.name,
                members: undetermined.join(", "),
              }),
            ],
      assumptions: [
        ...listUnchangedTopologyPreconditions(snapshot),
        conditions.slot({ member, slot: slot.name }),
        conditions.slotIdle({ member, slot: slot.name }),
      ],
      goal: [conditions.solePrimary(member), conditions.noSlot({ member, slot: slot.name })],
    });
  },
};

/** PostgreSQL removes WAL only at a checkpoint. The slot is gone even if the login may not request one. */
function buildFreeWalStep(primary: PostgresServerSnapshot): Step {
  const title = createMessage("postgresql/step.freeWal", { member: primary.member });
  return { ...buildPreStopCheckpointStep(primary), title, independentPart: "CHECKPOINT" };
}

interface LeftoverSlot {
  /**
   * Identifies the slot within the cluster. It combines the slot name and the server's name, because several standbys
   * often have slots with the same name.
   */
  readonly target: string;
  readonly server: PostgresServerSnapshot;
  readonly slot: string;
}

function listLeftoverSlots(snapshot: PostgresClusterSnapshot): readonly LeftoverSlot[] {
  return listStandbys(snapshot).flatMap((server) =>
    server.slots.kind !== "value"
      ? []
      : server.slots.value
          .filter((slot) => isSlotFromFormerPrimary(snapshot, server, slot))
          .map(({ name }) => ({ target: `${name} (${server.member})`, server, slot: name })),
  );
}

/**
 * Plans dropping a leftover slot from a standby that used to be the primary. This is less risky than dropping a slot on
 * the current primary, because no server streams from a leftover slot.
 */
function planLeftoverSlotDrop(snapshot: PostgresClusterSnapshot, { server, slot }: LeftoverSlot): PlannedSteps {
  const { member } = server;
  return {
    steps: [buildDropInactiveSlotStep(server, slot)],
    ...assessSlotDrop(server, slot),
    assumptions: [
      ...listUnchangedTopologyPreconditions(snapshot),
      conditions.slot({ member, slot }),
      conditions.slotIdle({ member, slot }),
    ],
    goal: [conditions.standby(member), conditions.noSlot({ member, slot })],
  };
}

function listInactiveSlots(snapshot: PostgresClusterSnapshot): readonly ReplicationSlot[] {
  const slots = findSolePrimary(snapshot)?.slots;
  return slots?.kind === "value" ? slots.value.filter(({ isActive }) => !isActive) : [];
}

/** Blocks dropping a slot that a server is configured to use, or will use when it rejoins. */
function listTargetBlockers(
  snapshot: PostgresClusterSnapshot,
  { name, walStatus }: ReplicationSlot,
): readonly Message[] {
  const user = snapshot.servers.find((server) => (getConfiguredSlot(server) ?? getSlotName(server)) === name);
  // Allow the drop if no server uses the slot. Also allow it if the slot is already invalidated, because its standby
  // must be rebuilt anyway and then gets a new slot.
  if (user === undefined || walStatus === "lost") return [];
  const code = user.memberState.kind === "standby" ? "postgresql/slot-has-standby" : "postgresql/slot-of-stopped";
  return [createMessage(code, { slot: name, member: user.member })];
}

function assessSlotDrop(server: PostgresServerSnapshot, slot: string): Pick<PlannedSteps, "warnings" | "effects"> {
  const code =
    findSlot(server, slot)?.kind === "logical"
      ? "postgresql/warning.drops-logical-slot"
      : "postgresql/warning.drops-slot";
  return stateLostProtection(createMessage(code, { slot, member: server.member }));
}
