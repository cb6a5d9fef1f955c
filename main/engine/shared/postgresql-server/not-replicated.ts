import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Reading } from "../../../probe/probe";
import type { ReplicationSlot } from "./probes";
import type { PostgresqlEngineId } from "./messages";

/** Warns that the server's unlogged tables will be empty on the new primary, because they are not replicated. */
export function listUnloggedTableWarnings(
  engine: PostgresqlEngineId,
  { unlogged, member }: { readonly member: string; readonly unlogged: Reading<readonly string[]> },
): readonly Message[] {
  if (unlogged.kind === "value")
    return unlogged.value.length === 0
      ? []
      : [createMessage(`${engine}/warning.unlogged-tables`, { member, databases: unlogged.value.join(", ") })];
  return unlogged.reason.code.startsWith("wire/")
    ? [createMessage(`${engine}/warning.unlogged-unknown`, { member })]
    : [];
}

interface ServerWithSlots {
  readonly member: string;
  readonly slots: Reading<readonly ReplicationSlot[]>;
}

/**
 * Warns about the primary's logical slots that the target lacks, because their consumers must be set up again. The
 * target has a copy of Patroni's permanent slots, and of failover slots since PostgreSQL 17.
 */
export function listLogicalSlotWarnings(
  engine: PostgresqlEngineId,
  primary: ServerWithSlots,
  target: ServerWithSlots,
): readonly Message[] {
  const copied = listLogicalSlots(target).filter(({ walStatus }) => walStatus !== "lost");
  const left = listLogicalSlots(primary).filter(({ name }) => !copied.some((copy) => copy.name === name));
  const params = { slots: left.map(({ name }) => name).join(", "), primary: primary.member, target: target.member };
  return left.length === 0 ? [] : [createMessage(`${engine}/warning.logical-slots-stay`, params)];
}

function listLogicalSlots({ slots }: ServerWithSlots): readonly ReplicationSlot[] {
  return slots.kind === "value" ? slots.value.filter(({ kind }) => kind === "logical") : [];
}
