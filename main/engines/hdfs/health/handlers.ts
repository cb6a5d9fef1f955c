import type { FindingGroup } from "../../api/findings";
import { handlersBusyChecks } from "./diagnostics";
import type { HdfsSnapshot } from "../snapshot";
import { each } from "./rules";

/**
 * Warn if RPC calls wait at least this long in the NameNode's queue, averaged over ten seconds. The queue length alone
 * cannot distinguish a burst from sustained overload.
 */
const waitWatchMs = 100;
/**
 * The NameNode is reported as degraded if this many RPC calls per handler thread are queued. That is half of the
 * default queue capacity.
 */
const waitingDegradedPerHandler = 50;

/**
 * Reports a NameNode whose RPC handler threads are overloaded. Only the client RPC port is checked, because
 * `dfs.namenode.handler.count` does not apply to the service ports.
 */
export const rpcHandlersBusyFindings = {
  "hdfs/HandlersBusy": {
    level: "watch",
    consequences: [],
    checks: handlersBusyChecks,
    find: each((daemon) => {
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
    }),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
