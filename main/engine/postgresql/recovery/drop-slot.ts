import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import type { Slot } from "../../shared/postgresql-server/probes";
import { isLeftOver, solePrimary, standbysOf, usedSlot, type Server, type ServersSnapshot } from "../snapshot";
import { holds, layoutOf } from "./judges";
import { dropSlotStep, slotNameOf, dropIdleSlot } from "./steps";
import { nothingToDo } from "../../shared/member-process";

/**
 * Drops an inactive replication slot that retains WAL. On the primary, the slot's consumer must then be resynchronized.
 * On a standby, the slot is left over from when that server was the primary.
 */
export const dropSlot: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/drop-slot",
  risk: "R3",
  answers: [
    "postgresql/SlotRetainsWal",
    "postgresql/SlotInactive",
    "postgresql/SlotLeftOver",
    "postgresql/SlotLost",
    "postgresql/WalFillsDisk",
  ],
  verifyWithinMs: 30_000,

  objections: (snapshot) => (solePrimary(snapshot) === null ? [sentence("postgresql/no-sole-primary")] : []),
  targets: (snapshot) => [
    ...idleSlots(snapshot).map((slot) => ({ target: slot.name, objections: objectionsTo(snapshot, slot) })),
    ...leftOver(snapshot).map(({ target }) => ({ target, objections: [] })),
  ],

  plan: (snapshot, target) => {
    const left = leftOver(snapshot).find((one) => one.target === target);
    if (left !== undefined) return planLeftOver(snapshot, left);
    const primary = solePrimary(snapshot);
    const slot = idleSlots(snapshot).find(({ name }) => name === target);
    if (primary === null || slot === undefined) return nothingToDo;
    const { member } = primary;
    const step: Step = dropSlotStep(primary, slot.name);
    const undetermined = snapshot.servers.filter((server) => usedSlot(server) === null).map((server) => server.member);
    return {
      steps: [step],
      warnings: [
        sentence(slot.kind === "logical" ? "postgresql/warning.drops-logical-slot" : "postgresql/warning.drops-slot", {
          slot: slot.name,
          member,
        }),
        ...(undetermined.length === 0
          ? []
          : [sentence("postgresql/warning.slot-may-be-of", { slot: slot.name, members: undetermined.join(", ") })]),
      ],
      assumptions: [
        ...layoutOf(snapshot),
        holds.slot({ member, slot: slot.name }),
        holds.slotIdle({ member, slot: slot.name }),
      ],
      goal: [holds.solePrimary(member), holds.noSlot({ member, slot: slot.name })],
    };
  },
};

interface LeftOver {
  /** The slot name with the member name appended, because standbys often have slots with the same name. */
  readonly target: string;
  readonly server: Server;
  readonly slot: string;
}

function leftOver(snapshot: ServersSnapshot): readonly LeftOver[] {
  return standbysOf(snapshot).flatMap((server) =>
    server.slots.kind !== "value"
      ? []
      : server.slots.value
          .filter((slot) => isLeftOver(snapshot, server, slot))
          .map(({ name }) => ({ target: `${name} (${server.member})`, server, slot: name })),
  );
}

/**
 * Plans dropping a leftover slot on a standby. The risk is lower than on the primary, because no cluster member streams
 * through the slot.
 */
function planLeftOver(snapshot: ServersSnapshot, { server, slot }: LeftOver): PlannedSteps {
  const { member } = server;
  return {
    steps: [dropIdleSlot(server, slot)],
    warnings: [sentence("postgresql/warning.drops-slot", { slot, member })],
    assumptions: [...layoutOf(snapshot), holds.slot({ member, slot }), holds.slotIdle({ member, slot })],
    goal: [holds.standby(member), holds.noSlot({ member, slot })],
    risk: "R2",
  };
}

function idleSlots(snapshot: ServersSnapshot): readonly Slot[] {
  const slots = solePrimary(snapshot)?.slots;
  return slots?.kind === "value" ? slots.value.filter(({ isActive }) => !isActive) : [];
}

/** Blocks dropping a slot that a server is configured to use, or will use when it rejoins. */
function objectionsTo(snapshot: ServersSnapshot, { name, walStatus }: Slot): readonly Sentence[] {
  const user = snapshot.servers.find((server) => (usedSlot(server) ?? slotNameOf(server)) === name);
  // An invalidated slot is unusable, and its standby gets a new slot when it is rebuilt.
  if (user === undefined || walStatus === "lost") return [];
  const code = user.standing.kind === "standby" ? "postgresql/slot-has-standby" : "postgresql/slot-of-stopped";
  return [sentence(code, { slot: name, member: user.member })];
}
