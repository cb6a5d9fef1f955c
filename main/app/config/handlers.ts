import { dispatchRequest, type IpcRequestHandlers } from "../../base/ipc/dispatch";
import { createConcurrencyLimiter } from "../../base/limiter";
import { applyConfig } from "./apply";
import { exportConfig } from "./export";
import { refuse } from "./mistakes";
import type { ConfigServices } from "./state";

/** A file is applied by the other handlers, in its sender's name, so it gets their checks and their audit log. */
export function createConfigHandlers(
  services: Omit<ConfigServices, "send">,
  getHandlers: () => IpcRequestHandlers,
): Pick<IpcRequestHandlers, "config:export" | "config:apply"> {
  const deps: ConfigServices = {
    ...services,
    send: async (name, argument) => {
      const reply = await dispatchRequest(getHandlers(), name, argument);
      return reply.ok ? reply.value : refuse(reply.sentence);
    },
  };
  const oneAtATime = createConcurrencyLimiter(1);
  return {
    "config:export": () => oneAtATime.run(() => exportConfig(deps)),
    "config:apply": (request) => oneAtATime.run(() => applyConfig(deps, request)),
  };
}
