import { setTimeout as pause } from "node:timers/promises";
import { createOperationController, type OperationController } from "../operation/controller";
import { createRollingKind } from "../operation/rolling";
import type { Services } from "../services";
import { createAbortController } from "../verify/deps";

export interface Operations extends OperationController {
  close(): void;
}

/** Patches, platforms and rehearsals register their own kinds. */
export function startOperations({
  clock,
  runner,
  monitor,
}: Pick<Services, "clock" | "runner" | "monitor">): Operations {
  const closing = createAbortController();
  const refresh = (clusterId: string): Promise<void> => monitor.refresh(clusterId);
  const controller = createOperationController({ clock, runner, pause, refresh, closing: closing.signal });
  controller.register(createRollingKind({ runner }, (clusterId) => monitor.latest(clusterId)));
  return { ...controller, close: () => closing.abort() };
}
