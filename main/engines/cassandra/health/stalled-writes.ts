import type { Reading, Readings } from "../../../remote/probe/probe";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { writesStalledChecks } from "./diagnostics";
import type { CassandraProbes } from "../reading/probes";
import type { CassandraNode, CassandraSnapshot } from "../snapshot";
import { mutationPool, type WriteProgress } from "../reading/write-progress";

/** Reports a node that completes no writes. Gossip needs no disk, so the other nodes still count it as up. */
export const stalledWritesFindings = {
  "cassandra/WritesStalled": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["cassandra/TasksWaiting", "cassandra/MessagesDropped"],
    checks: writesStalledChecks,
    find: ({ nodes }) => nodes.flatMap(detectStall),
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;

function detectStall({ member, liveness, readings, previous }: CassandraNode): readonly DetectedProblem[] {
  if (previous === undefined || liveness.kind !== "value" || liveness.value.kind !== "running") return [];
  const [before, now] = [getWriteProgress(previous), getWriteProgress(readings)];
  if (before.kind !== "value" || now.kind !== "value" || before.value === null || now.value === null) return [];
  const forMs = now.evidence.takenAt - before.evidence.takenAt;
  const hasRestarted = (liveness.value.ageMs ?? Infinity) < liveness.evidence.takenAt - before.evidence.takenAt;
  if (forMs <= 0 || hasRestarted || now.value.done !== before.value.done) return [];
  if (before.value.unfinished === 0 || now.value.unfinished === 0) return [];
  const facts = { member, waiting: now.value.unfinished, forMs };
  return [{ subject: { kind: "member", member }, facts, evidence: [now.evidence.id] }];
}

/** Without the virtual table, the pool is read over JMX every 30 seconds, and only queued writes are counted. */
function getWriteProgress({
  writeProgress,
  loadByJmx,
  pools,
}: Readings<CassandraProbes>): Reading<WriteProgress | null> {
  if (loadByJmx.kind !== "value" || pools.kind !== "value" || pools.evidence !== loadByJmx.evidence)
    return writeProgress;
  const pool = pools.value.find(({ name }) => name === mutationPool);
  return { ...pools, value: pool === undefined ? null : { unfinished: pool.waiting, done: pool.done } };
}
