// Keeps the operations that this process executes, and answers the requests that all kinds share.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isActive } from "../../../contract/logic/operation";
import type { Cluster } from "../../../contract/model/inventory";
import type { Operation } from "../../../contract/model/operation";
import { findCaller, runAsCaller } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { logStoreFailure } from "../../base/store/store-error";
import { conclude, save, type Execution } from "./execution";
import { openLedger, type AnyLedger, type Ledger, type LedgerDeps, type OperationKind } from "./ledger";
import type { OperationRecord } from "./record";
import { stopRunsForPause } from "./runs";

export interface OperationController {
  readonly deps: LedgerDeps;
  readonly requests: Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `operation:${string}`>>;
  register<R extends OperationRecord>(kind: OperationKind<R>): Ledger<R>;
  /** Throws RequestError if one of the clusters has an operation in progress, of `kind` if that is given. */
  refuseWhileBusy(clusters: readonly Pick<Cluster, "clusterId" | "name">[], kind?: Operation["kind"]): void;
  /** Saves the operation, does its work in the background, and then stores how it has ended. */
  launch(execution: Execution, work: () => Promise<void>): Promise<void>;
  saveSettled(): Promise<void>;
}

export function refuse(reason: Message): never {
  throw new RequestError("refused", reason);
}

function explainRefusal(operation: Operation, action: Operation["actions"][number]): Message {
  return createMessage(isActive(operation) ? "operation/in-progress" : `operation/cannot-${action}`);
}

export function createOperationController(deps: LedgerDeps): OperationController {
  const executions = new Map<string, Execution>();
  const ledgers: AnyLedger[] = [];

  async function workToEnd(execution: Execution, work: () => Promise<void>): Promise<void> {
    await work();
    if (!isActive(execution.record)) return;
    conclude(execution);
    await execution.write();
  }

  function launch(execution: Execution, work: () => Promise<void>): Promise<void> {
    const { operationId } = execution.record;
    executions.set(operationId, execution);
    const saved = save(execution);
    // The runs outlast this request, and the journal must name the same person for each of them.
    void runAsCaller(findCaller(), () => saved.then(() => workToEnd(execution, work)))
      .catch((error: unknown) => {
        if (!deps.closing.aborted) logStoreFailure(execution.kind, error);
      })
      .finally(() => executions.delete(operationId));
    return saved;
  }

  /** Returns the ledger of an operation that offers the action now. */
  function findLedger(operationId: string, action: Operation["actions"][number]): AnyLedger {
    for (const ledger of ledgers) {
      const operation = ledger.describeAll().find((one) => one.operationId === operationId);
      if (operation?.actions.includes(action)) return ledger;
      if (operation !== undefined) refuse(explainRefusal(operation, action));
    }
    return refuse(createMessage("operation/unknown", { id: operationId }));
  }

  async function pause(operationId: string): Promise<void> {
    const execution = executions.get(operationId);
    if (execution === undefined) findLedger(operationId, "pause");
    if (execution?.record.state !== "running") return;
    execution.record.state = "pausing";
    stopRunsForPause(execution);
    await save(execution);
  }

  const listAll = (): Operation[] => ledgers.flatMap((ledger) => ledger.describeAll());

  return {
    deps,
    launch,
    register: (kind) => {
      const ledger = openLedger(deps, kind, (operationId) => executions.get(operationId)?.record);
      ledgers.push(ledger);
      return ledger;
    },
    saveSettled: async () => {
      for (const ledger of ledgers) await ledger.saveSettled();
    },
    refuseWhileBusy: (clusters, kind) => {
      const rivals = [...executions.values()].filter((one) => one.kind === (kind ?? one.kind));
      for (const { clusterId, name } of clusters) {
        const id = rivals.find(({ clusterIds }) => clusterIds.includes(clusterId))?.record.operationId;
        if (id !== undefined) refuse(createMessage("operation/busy", { name, id: id.slice(0, 8) }));
      }
    },
    requests: {
      "operation:list": () => Promise.resolve(listAll().sort((one, other) => one.approvedAt - other.approvedAt)),
      "operation:pause": ({ operationId }) => pause(operationId),
      "operation:continue": async ({ operationId }) => {
        if (!(await findLedger(operationId, "continue").resume(operationId)))
          refuse(createMessage("operation/cannot-continue"));
      },
      "operation:abandon": async ({ operationId, returnsRoles }) =>
        findLedger(operationId, "abandon").abandon(operationId, returnsRoles),
    },
  };
}
