import { sentence } from "../../../../contract/i18n/message";
import type { Step } from "../../engine";
import { controlObjections } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnsBy } from "../../shared/one-after-the-other";
import { loginOf } from "../../shared/redis-server/settings";
import { replicasOf, soleMaster, type DataServer, type SentinelSnapshot } from "../snapshot";
import { failover } from "./failover";
import { checks, holds } from "./judges";
import { memberSteps, restartMember } from "./restart";

/** Restarts the sentinels, then the replicas, then the master after it has failed over. */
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

/** Saves the replica role with CONFIG REWRITE. Otherwise the old master would restart as a master. */
function keepRole({ member, node, site }: DataServer): Step {
  return {
    title: sentence("redis-sentinel/step.keepRole", { member }),
    node,
    effect: { kind: "redis", login: loginOf(site), command: ["CONFIG", "REWRITE"] },
    // No probe reads the file, so only the command's reply confirms success.
    changes: false,
    deadlineMs: 10_000,
    preconditions: [holds.demoted(member)],
    postconditions: [],
    undo: { kind: "needless", reason: sentence("redis-sentinel/no-undo.promoted") },
  };
}
