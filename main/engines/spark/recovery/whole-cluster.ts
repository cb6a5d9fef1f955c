import { createMessage } from "../../../../contract/i18n/message";
import { type PartialRecoveryPlan, stateEffect } from "../../api/plan-parts";
import { createStartClusterAction } from "../../shared/start/cold-start/start-cluster";
import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { listElectionConflicts, sparkSafetyFacts } from "./safety";
import type { SparkMember, SparkSnapshot } from "../snapshot";
import { conditions, daemonSteps } from "./conditions";
import { buildStartStep } from "./restart";

function planStart(daemon: SparkMember): PartialRecoveryPlan {
  const { kind, member } = daemon;
  return {
    steps: [buildStartStep(daemon, [conditions.runs(member)])],
    goal: kind === "worker" ? [conditions.registered(member)] : [],
  };
}

export const startCluster = createStartClusterAction<SparkSnapshot, SparkMember>({
  ...sparkSafetyFacts,
  engine: "spark",
  answers: ["spark/NoActiveMaster", "spark/NoWorker", "spark/DaemonStopped"],
  listMembers: ({ daemons }) => daemons,
  // ZooKeeper may be down at this point, because the plan for a platform starts it first.
  listBlockers: (snapshot) => (snapshot.leader === null ? listElectionConflicts(snapshot) : []),
  listStages: ({ masters, daemons }) => [
    { members: masters, rule: { kind: "any" }, planStart, gate: [conditions.serves()] },
    { members: daemons.filter(({ kind }) => kind !== "master"), rule: { kind: "any", minimum: 0 }, planStart },
  ],
});

export const stopCluster = createStopClusterAction<SparkSnapshot, SparkMember>({
  engine: "spark",
  steps: daemonSteps,
  // The master then removes the workers from its store, and does not wait for them at its next start.
  listMembers: ({ daemons, leader }) =>
    putLast(
      putLast(daemons, ({ kind }) => kind === "master"),
      (one) => one === leader,
    ),
  prepare: ({ masters, leader, applications }) =>
    masters.length > 0 && (leader === null || applications.length > 0)
      ? stateEffect("possible-loss", createMessage("spark/warning.applications-stop"))
      : {},
});
