import { setTimeout as pause } from "node:timers/promises";
import type { RunRecord } from "../../../contract/model/recovery";
import { createOperationController, type OperationController } from "../../operations/shared/controller";
import { followRollingRestarts } from "../../operations/shared/rolling";
import type { Services } from "../../services";
import { logStoreFailure } from "../../base/store/store-error";
import { createAbortController } from "../../monitor/verify/deps";

export interface Operations extends OperationController {
  noteRun(run: RunRecord): void;
  close(): void;
}

const settleEveryMs = 5_000;

/** The other features register their own kinds. */
export function startOperations({
  clock,
  runner,
  monitor,
  core,
  state,
  findCluster,
}: Pick<Services, "core" | "clock" | "runner" | "monitor" | "state" | "findCluster">): Operations {
  const closing = createAbortController();
  const refresh = (clusterId: string): Promise<void> => monitor.refresh(clusterId);
  const controller = createOperationController({
    clock,
    runner,
    pause,
    refresh,
    state,
    findCluster,
    findAssessment: (clusterId) => monitor.latest(clusterId),
    closing: closing.signal,
  });
  const saveSettled = (): void =>
    void controller.saveSettled().catch((error: unknown) => logStoreFailure("operations", error));
  const timer = core.watch && runner.barred() === null ? setInterval(saveSettled, settleEveryMs) : undefined;
  return {
    ...controller,
    noteRun: followRollingRestarts(controller),
    close: () => {
      clearInterval(timer);
      closing.abort();
    },
  };
}
