import type { PartialRecoveryPlan } from "../../api/plan-parts";
import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { createStartClusterAction } from "../../shared/start/cold-start/start-cluster";
import { hbaseSafetyFacts } from "./safety";
import type { Daemon, HbaseSnapshot } from "../snapshot";
import { conditions, daemonSteps } from "./conditions";

/** After a power cut, the Master replays every server's write-ahead log before the regions open. */
const recoveryMs = 30 * 60_000;

function planStart(daemon: Daemon): PartialRecoveryPlan {
  const { kind, member } = daemon;
  return {
    steps: [daemonSteps.start(daemon, [conditions.runs(member)])],
    goal: kind === "master" ? [] : [conditions.registered(member)],
  };
}

export const startCluster = createStartClusterAction<HbaseSnapshot, Daemon>({
  ...hbaseSafetyFacts,
  engine: "hbase",
  answers: ["hbase/NoActiveMaster", "hbase/NoRegionServer", "hbase/DaemonStopped"],
  listMembers: ({ daemons }) => daemons,
  // RegionServers wait for a Master. A Master waits only seconds, and would give all regions to the first of them.
  listStages: ({ masters, servers }) => [
    { members: servers, rule: { kind: "any" }, planStart },
    {
      members: masters,
      rule: { kind: "any" },
      planStart,
      gate: [conditions.serves(), conditions.allOpen()],
      gateMs: recoveryMs,
    },
  ],
});

export const stopCluster = createStopClusterAction<HbaseSnapshot, Daemon>({
  engine: "hbase",
  steps: daemonSteps,
  // Without a Master, no region is moved to the servers that stop later. Each of them flushes its memstores as it stops.
  listMembers: ({ masters, servers, leader }) => [...putLast(masters, (one) => one === leader), ...servers],
});
