// Stores the operations of one kind, and shows each as it stands now. Only the process that holds the journal writes them.
import { isDeepStrictEqual } from "node:util";
import type { z } from "zod";
import { isActive, isUnfinished } from "../../../contract/logic/operation";
import { redactAll } from "../../../contract/logic/redact";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import type { Note, Operation } from "../../../contract/model/operation";
import type { RunRecord } from "../../../contract/model/recovery";
import type { StateStore } from "../../base/store/state";
import { describeDebt, isSettled, type Debt } from "./debts";
import { isRunOf, type Execution, type OperationDeps } from "./execution";
import { describeOperation, isDoneAfterAll, listUnsettledDebts, type OperationRecord, type Outline } from "./record";

export interface OperationKind<R extends OperationRecord> {
  readonly name: Operation["kind"];
  readonly schema: z.ZodType<R>;
  /** Set if the work must stop when its record cannot be saved. Other kinds go on with a full disk. */
  readonly needsRecord?: true;
  /** `runs` are its own, oldest first. */
  outline(record: R, runs: readonly RunRecord[]): Outline;
  /** Does the rest under the same approval. Absent if that needs a plan of its own. */
  resume?(record: R): Promise<unknown>;
  /** Pays the debts of an abandoned operation. Absent if abandoning it changes no server. */
  putBack?(record: R, returnsRoles: boolean): Promise<unknown>;
  /** Replaces the usual note of what others have paid. */
  settle?(record: R, isPaid: (debt: Debt) => boolean, debts: readonly Debt[]): R;
}

export interface LedgerDeps extends OperationDeps {
  readonly state: Pick<StateStore, "openRecords">;
  readonly findAssessment: (clusterId: string) => Assessment | null;
  readonly findCluster: (clusterId: string) => Pick<Cluster, "name"> | null;
}

export interface Ledger<R extends OperationRecord> {
  /** Oldest first. One that another process left active is interrupted, and none owes what others have put back. */
  list(): readonly R[];
  /** Lists those that another process left active, as it stored them. */
  listInterrupted(): readonly R[];
  listOwed(record: R): Note[];
  /** The execution changes `record` in place. */
  createExecution(record: R): Execution;
  /** Ends the operations that a new approval on the same clusters takes the place of. They go on owing what `replace` leaves. */
  replaceEarlier(later: R, replace?: (earlier: R) => R): Promise<void>;
}

/** What the controller needs of every kind. */
export interface AnyLedger {
  describeAll(): readonly Operation[];
  /** Returns false if the rest needs a plan of its own. */
  resume(operationId: string): Promise<boolean>;
  abandon(operationId: string, returnsRoles: boolean): Promise<void>;
  /** Stores the debts that `list` has found paid. */
  saveSettled(): Promise<void>;
}

const maxEndedCount = 30;

export function markReplaced<R extends OperationRecord>(record: R): R {
  return isUnfinished(record) ? { ...record, state: "replaced" } : record;
}

export function openLedger<R extends OperationRecord>(
  deps: LedgerDeps,
  kind: OperationKind<R>,
  findExecuted: (operationId: string) => OperationRecord | undefined,
): Ledger<R> & AnyLedger {
  const { runner, clock } = deps;
  const records = deps.state.openRecords({ kind: `operation/${kind.name}`, schema: kind.schema });
  const listStored = (): R[] =>
    records
      .listKeys()
      .flatMap((id) => records.find(id) ?? [])
      .sort((one, other) => one.approvedAt - other.approvedAt);
  const listRuns = (record: R): readonly RunRecord[] => runner.listStoredRuns().filter((run) => isRunOf(record, run));
  const outline = (record: R): Outline => kind.outline(record, listRuns(record));
  const listDebts = (record: R): readonly Debt[] => listUnsettledDebts(record, outline(record));

  async function store(record: R): Promise<void> {
    const copy = structuredClone(record);
    if (kind.needsRecord) await records.update(record.operationId, () => copy);
    else records.putNow(record.operationId, copy);
  }

  /** Only what came after the operation's last change can settle a debt. */
  function settle(record: R): R {
    const debts = listDebts(record);
    if (debts.length === 0) return record;
    const sinceMs = Math.max(record.updatedAt, ...listRuns(record).map((run) => run.endedAt ?? Infinity));
    const isPaid = (debt: Debt): boolean =>
      deps.findCluster(debt.clusterId) === null ||
      isSettled(debt, { sinceMs, assessment: deps.findAssessment(debt.clusterId), runs: runner.listStoredRuns() });
    return kind.settle?.(record, isPaid, debts) ?? { ...record, settled: [...record.settled, ...debts.filter(isPaid)] };
  }

  /** The end is shown only once it has been saved, because a command line exits when it sees it. */
  function present(stored: R): R {
    // The cast is safe because an operation's ID belongs to one kind.
    const own = findExecuted(stored.operationId) as R | undefined;
    if (own !== undefined) return isActive(own) ? own : { ...own, state: "running" };
    const ended: R = isActive(stored) ? { ...stored, state: "interrupted", waitsFor: [] } : stored;
    return settle(isDoneAfterAll(ended, outline(ended)) ? { ...ended, state: "done" } : ended);
  }

  function listOwed(record: R): Note[] {
    return listDebts(record).flatMap((debt) => {
      const cluster = deps.findCluster(debt.clusterId);
      return cluster === null ? [] : describeDebt(cluster.name, debt);
    });
  }

  const list = (): readonly R[] => listStored().map(present);
  const select = (operationId: string): readonly R[] => list().filter((one) => one.operationId === operationId);
  const isOpen = (record: R): boolean => isUnfinished(record) || (!isActive(record) && listDebts(record).length > 0);

  async function giveUp(record: R): Promise<void> {
    for (const run of listRuns(record)) if (run.needsAcknowledgement) runner.acknowledge(run.runId, "");
    await store({ ...record, state: "replaced", endedBy: "abandonment", settled: [...outline(record).debts] });
  }

  function deleteOldest(): void {
    const ended = list().filter((one) => !isActive(one) && !isOpen(one));
    for (const { operationId } of ended.slice(0, -maxEndedCount)) records.putSoon(operationId, null);
  }

  return {
    list,
    listOwed,
    listInterrupted: () => listStored().filter((one) => isActive(one) && findExecuted(one.operationId) === undefined),
    describeAll: () => list().map((one) => redactAll(describeOperation(kind.name, one, outline(one), listOwed(one)))),
    createExecution: (record) => ({
      deps,
      kind: kind.name,
      record,
      clusterIds: record.clusterIds,
      runReason: record.reason,
      startedAt: clock.nowMs(),
      outline: () => outline(record),
      write: () => {
        record.updatedAt = clock.nowMs();
        return store(record);
      },
    }),
    replaceEarlier: async ({ clusterIds }, replace = markReplaced) => {
      const related = list().filter((one) => one.clusterIds.some((id) => clusterIds.includes(id)));
      for (const earlier of related.filter(isOpen)) await store(replace(earlier));
      deleteOldest();
    },
    resume: async (operationId) => {
      for (const record of select(operationId)) await kind.resume?.(record);
      return kind.resume !== undefined;
    },
    abandon: async (operationId, returnsRoles) => {
      for (const record of select(operationId)) await (kind.putBack?.(record, returnsRoles) ?? giveUp(record));
    },
    saveSettled: async () => {
      for (const stored of listStored().filter(({ operationId }) => findExecuted(operationId) === undefined)) {
        const shown = present(stored);
        const isNews = isActive(stored)
          ? shown.settled.length > stored.settled.length
          : !isDeepStrictEqual(shown, stored);
        if (isNews) await store(shown);
      }
    },
  };
}
