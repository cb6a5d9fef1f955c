// A cluster of three servers, each on a host of its own name. `a` leads. Times are given in seconds before the poll.
import { noCircumstances } from "../../../../../main/monitor/problems/circumstances";
import { emptyEventRecord } from "../../../../../main/monitor/problems/events/record";
import { emptyProblemMemory } from "../../../../../main/monitor/problems/memory";
import { explainByWork } from "../../../../../main/monitor/problems/work/explain";
import { describeRun, startMs } from "../../../../support/fake-watch";

export const names = ["a", "b", "c"];
export const ago = (seconds) => startMs - seconds * 1_000;

/** A finding that began five seconds ago. It is about the cluster if `member` is null. */
export function findingOn(member, changes = {}) {
  const subject = member === null ? { kind: "cluster" } : { kind: "member", member };
  const finding = { code: "db/Fault", kind: "other", level: "degraded", subject, traits: [], facts: {} };
  return { ...finding, firstSeenAt: ago(5), causedBy: null, explainedBy: null, ...changes };
}

export const stopped = (member, changes = {}) => findingOn(member, { kind: "stopped", ...changes });
export const unread = (member, changes = {}) => findingOn(member, { level: "unknown", ...changes });
export const lagging = (member, changes = {}) => findingOn(member, { traits: ["run-effect"], ...changes });
export const outage = (changes = {}) => findingOn(null, { level: "critical", traits: ["interruption"], ...changes });
export const lostHost = (node) => unread(null, { code: "linux/NodeUnreachable", subject: { kind: "node", node } });
export const slotOn = (member) => ({ subject: { kind: "object", object: "slot", member } });
export const aged = (seconds) => ({ firstSeenAt: ago(seconds) });

export function exitOf(member, kind, changes = {}) {
  return { member, kind, wasLeader: member === "a", runningAtMs: ago(10), noticedAtMs: ago(5), ...changes };
}

/** A run with one step on the member, which began 20 seconds ago. */
export function runOn(member, { step = {}, startedAt = ago(20), ...changes } = {}) {
  const run = describeRun(member, startedAt, changes);
  const steps = run.steps.map((one) => ({ ...one, step: { ...one.step, ...step }, endedAt: run.endedAt }));
  return { ...run, steps };
}

/**
 * `away` has the servers that are `stopped`, `hung`, `closed` (unreadable after a shutdown) or `silent`. `hosts` has the
 * states of those that are not reachable.
 */
export function buildScene({ away = {}, hosts = {}, exits = [], memory = {}, recoveries = [], ...known } = {}) {
  const members = names.map((member) => ({
    member,
    node: member,
    role: { state: away[member] === "closed" || away[member] === "silent" ? "missing" : "known" },
    roleTraits: member in away ? [away[member]] : [],
  }));
  const nodes = names.map((node) => ({ node, reachability: { state: hosts[node] ?? "reachable" } }));
  const absences = new Map(Object.keys(away).map((member) => [member, { beganSilently: away[member] === "silent" }]));
  const soundSinceMs = absences.size === 0 ? ago(86_400) : null;
  return {
    ...noCircumstances,
    assessment: { engine: "db", takenAt: ago(0), tookMs: 2_000, members, nodes, setAside: [], recoveries },
    events: { ...emptyEventRecord, exits },
    memory: { ...emptyProblemMemory, leaders: ["a"], absences, soundSinceMs, ...memory },
    ...known,
  };
}

/** Returns `set aside`, the kind of work that explains the finding, or `alerts`. */
export function explain(finding, { others = [], ...known } = {}) {
  const { counted, setAside } = explainByWork([{ ...finding, isJudged: true }, ...others], buildScene(known));
  if (setAside.some(({ isJudged }) => isJudged)) return "set aside";
  return counted.find(({ isJudged }) => isJudged).expected?.during ?? "alerts";
}
