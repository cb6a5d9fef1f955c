import { each } from "./rules";

/** The queue is of one moment; the mean wait of the last ten seconds tells a burst from a jam. */
const waitWatchMs = 100;
/** Half of what the queue takes, unless configured otherwise. */
const waitingDegradedPerHandler = 50;

/** Of the port that clients call: `dfs.namenode.handler.count` is not about those for DataNodes and failover controllers. */
export const handlersBusy = each("hdfs/HandlersBusy", "watch", (daemon) => {
  if (daemon.kind !== "namenode" || daemon.answer.kind !== "value" || daemon.fencing.kind !== "value") return null;
  const { handlers } = daemon.fencing.value;
  const calls = daemon.answer.value.ports.find(({ port }) => port === daemon.site.settings.port);
  if (calls === undefined || handlers === null) return null;
  const { waiting, queueMs } = calls;
  if (waiting < handlers || queueMs < waitWatchMs) return null;
  return {
    facts: { handlers, waiting, queueMs },
    level: waiting < handlers * waitingDegradedPerHandler ? "watch" : "degraded",
  };
});
