import { sentence } from "../../../../contract/i18n/message";
import type { Step } from "../../engine";
import { controlObjections } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnsBy } from "../../shared/one-after-the-other";
import { loginOf } from "../../shared/redis-server/settings";
import { replicasOf, soleMaster, type DataServer, type SentinelSnapshot } from "../snapshot";
import { failover } from "./failover";
import { checks, holds } from "./judges";
import { memberSteps, restartMember } from "./restart";

/** Restarts the sentinels, the replicas, and the master once a replica has taken over. */
export const rollingRestart = oneAfterTheOther<SentinelSnapshot>({
  action: "redis-sentinel/rolling-restart",
  between: { holds: holds.allCopy, check: checks.allCopy },
  turns: (snapshot) => {
    const master = soleMaster(snapshot);
    if (master === null) return [];
    const isReplica = [holds.demoted(master.member)];
    return [
      ...turnsBy(restartMember, snapshot, [...snapshot.sentinels, ...replicasOf(snapshot)]),
      leadersTurn(
        master.member,
        turnsBy(failover, snapshot, [master]),
        controlObjections("redis-sentinel", master),
        ({ steps }) => [
          ...steps,
          keepRole(master),
          { ...memberSteps.stop(master, isReplica), awaited: [holds.allCopy()] },
          memberSteps.start(master, isReplica),
        ],
      ),
    ];
  },
});

/** Else it would start as the master that its file says it is. */
function keepRole({ member, node, site }: DataServer): Step {
  return {
    title: sentence("redis-sentinel/step.keepRole", { member }),
    node,
    effect: { kind: "redis", login: loginOf(site), command: ["CONFIG", "REWRITE"] },
    // No reading shows the file: its answer tells.
    changes: false,
    deadlineMs: 10_000,
    preconditions: [holds.demoted(member)],
    postconditions: [],
    undo: { kind: "needless", reason: sentence("redis-sentinel/no-undo.promoted") },
  };
}
