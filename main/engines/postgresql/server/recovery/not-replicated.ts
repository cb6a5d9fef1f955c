import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { Reading } from "../../../../remote/probe/probe";
import { stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { ReplicationSlot } from "../reading/probes";
import type { PostgresqlEngineId } from "../messages";

interface ServerWithUnloggedTables {
  readonly member: string;
  readonly unlogged: Reading<readonly string[]>;
}

/** A switchover loses the rows of the primary's unlogged tables, which a clean restart would keep. */
export function assessUnloggedRows(engine: PostgresqlEngineId, primary: ServerWithUnloggedTables): PartialRecoveryPlan {
  const warnings = listUnloggedTableWarnings(engine, primary);
  return primary.unlogged.kind === "value" ? stateEffect("known-loss", ...warnings) : { warnings };
}

/** For a failover, which is not held back for these tables: a standby cannot tell whether they had rows, and a crash empties them anyway. */
export function listUnloggedTableWarnings(
  engine: PostgresqlEngineId,
  { unlogged, member }: ServerWithUnloggedTables,
): readonly Warning[] {
  if (unlogged.kind === "value")
    return unlogged.value.length === 0
      ? []
      : [
          createWarning(`${engine}/warning.unlogged-tables`, ["data-lost unchecked"], {
            member,
            databases: unlogged.value.join(", "),
          }),
        ];
  return unlogged.reason.code.startsWith("wire/")
    ? [createWarning(`${engine}/warning.unlogged-unknown`, ["data-lost unchecked"], { member })]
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
): readonly Warning[] {
  const copied = listLogicalSlots(target).filter(({ walStatus }) => walStatus !== "lost");
  const left = listLogicalSlots(primary).filter(({ name }) => !copied.some((copy) => copy.name === name));
  const params = { slots: left.map(({ name }) => name).join(", "), primary: primary.member, target: target.member };
  return left.length === 0
    ? []
    : [createWarning(`${engine}/warning.logical-slots-stay`, ["replication-stops eventually"], params)];
}

function listLogicalSlots({ slots }: ServerWithSlots): readonly ReplicationSlot[] {
  return slots.kind === "value" ? slots.value.filter(({ kind }) => kind === "logical") : [];
}
