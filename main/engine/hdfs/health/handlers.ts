import { each } from "./rules";

/**
 * The queue length is a single sample. The mean wait over the last ten seconds distinguishes a burst from sustained
 * overload.
 */
const waitWatchMs = 100;
/** Half of the default call queue capacity per handler. */
const waitingDegradedPerHandler = 50;

/**
 * Checks only the client RPC port, because `dfs.namenode.handler.count` does not apply to the service ports for
 * DataNodes and failover controllers.
 */
export const handlersBusyRule = each("hdfs/HandlersBusy", "watch", (daemon) => {
  if (daemon.kind !== "namenode" || daemon.answer.kind !== "value" || daemon.fencing.kind !== "value") return null;
  const { handlers } = daemon.fencing.value;
  const calls = daemon.answer.value.ports.find(({ port }) => port === daemon.memberConfig.settings.port);
  if (calls === undefined || handlers === null) return null;
  const { waiting, queueMs } = calls;
  if (waiting < handlers || queueMs < waitWatchMs) return null;
  return {
    facts: { handlers, waiting, queueMs },
    level: waiting < handlers * waitingDegradedPerHandler ? "watch" : "degraded",
  };
});
