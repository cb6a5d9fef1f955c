import type { FindingGroup } from "../../api/findings";
import { formatSessions, formatWaitChain, listBlockingSessions } from "../model/locks";
import type { MysqlSnapshot } from "../snapshot";
import { createRunningServerRule } from "./rules";

/** Row lock waits end with an error after 50 seconds by default, so the limit must be well below that. */
const longWaitSeconds = 10;
const maxShownSessions = 3;

export const lockQueueFindings = {
  "mysql/LockQueue": {
    level: "degraded",
    traits: ["slowness"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: createRunningServerRule((server) => {
      const { sessions, transactions } = server;
      if (sessions.kind !== "value") return null;
      const { metadataLockWaitCount, metadataLockWaitSeconds } = sessions.value;
      const open = transactions.kind === "value" ? transactions.value : [];
      const rowWaitsSeconds = open.flatMap(({ waitSeconds }) => waitSeconds ?? []);
      const longestSeconds = Math.max(metadataLockWaitSeconds, ...rowWaitsSeconds);
      if (longestSeconds < longWaitSeconds) return null;
      const chains = listBlockingSessions(server)
        .slice(0, maxShownSessions)
        .map((one) => formatWaitChain(server, one));
      // MariaDB and MySQL 5.7 do not show the holders of metadata locks by default. The two clocks round differently.
      const suspects = open.filter(
        ({ ageSeconds, waitSeconds }) => waitSeconds === null && ageSeconds + 1 >= longestSeconds,
      );
      return {
        facts: {
          count: metadataLockWaitCount + rowWaitsSeconds.length,
          waitMs: longestSeconds * 1_000,
          detail:
            chains.length > 0
              ? "mysql/lock-queue.chain"
              : suspects.length > 0
                ? "mysql/lock-queue.suspects"
                : "mysql/lock-queue.unknown",
          sessions: chains.join("; ") || formatSessions(suspects.slice(0, maxShownSessions)),
        },
        of: metadataLockWaitCount > 0 ? "sessions" : "transactions",
      };
    }),
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
