import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import type { Slot } from "../../shared/postgresql-server/probes";
import { isLeftOver, solePrimary, standbysOf, usedSlot, type Server, type ServersSnapshot } from "../snapshot";
import { holds, layoutOf } from "./judges";
import { dropSlotStep, slotNameOf, dropIdleSlot } from "./steps";
import { nothingToDo } from "../../shared/member-process";

/**
 * Gives up a slot that nobody reads and whose WAL fills the disk: on the primary whoever used it has to start anew; on a standby it is left
 * from the time when that was the primary.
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
  /** Standbys often have slots of the same names. */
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

/** A lower risk than on the primary: no server of the cluster receives by it. */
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

/** A server that is set to use the slot, or will be given it when it is brought back, wants it again. */
function objectionsTo(snapshot: ServersSnapshot, { name, walStatus }: Slot): readonly Sentence[] {
  const user = snapshot.servers.find((server) => (usedSlot(server) ?? slotNameOf(server)) === name);
  // A lost slot is of no use to anybody, and its standby is rebuilt with a new one.
  if (user === undefined || walStatus === "lost") return [];
  const code = user.standing.kind === "standby" ? "postgresql/slot-has-standby" : "postgresql/slot-of-stopped";
  return [sentence(code, { slot: name, member: user.member })];
}
