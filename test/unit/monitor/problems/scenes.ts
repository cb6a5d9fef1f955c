// Findings and polls that have only what the rules of `main/monitor/problems` read.
import { buildProblems } from "../../../../main/monitor/problems/build";
import { noCircumstances } from "../../../../main/monitor/problems/circumstances";
import { emptyProblemMemory } from "../../../../main/monitor/problems/memory";

export const nowMs = 10_000_000;
export const cluster = { kind: "cluster" };
export const on = (member) => ({ kind: "member", member });
export const host = (node) => ({ kind: "node", node });
export const part = (member, object = "slot") => ({ kind: "object", member, object });
export const say = (code, facts = {}) => ({ code, facts });
export const ago = (seconds) => ({ firstSeenAt: nowMs - seconds * 1_000 });
export const marked = (...traits) => ({ traits });
export const causing = (...consequences) => ({ consequences });
export const planned = { expected: { during: "run", work: say("assess/work.run") } };
export const seenOnce = { level: "unknown", reason: say("assess/seen-once.reason") };
export const suspected = { level: "unknown", mayBeCritical: true };

export function find(code, level, subject, ...more) {
  const usual = { kind: "other", facts: {}, traits: [], consequences: [], evidence: [] };
  return Object.assign({ code, level, subject, ...ago(1), ...usual, causedBy: null, explainedBy: null }, ...more);
}

export const stopped = (member, ...more) => find("db/Stopped", "degraded", on(member), { kind: "stopped" }, ...more);
export const warning = (subject, ...more) => find("db/Warning", "degraded", subject, ...more);
export const critical = (subject, ...more) => find("db/Critical", "critical", subject, ...more);
export const doubt = (subject, ...more) => find("db/Unread", "unknown", subject, ...more);
export const lostHost = (node, ...more) =>
  find("linux/NodeUnreachable", "unknown", host(node), { reason: say("ssh/silent", { node }) }, ...more);
export const noLeader = (...more) =>
  find("db/NoLeader", "critical", cluster, marked("interruption"), causing("clients-refused now"), ...more);
export const lacksCopy = (...more) => find("db/LacksCopy", "degraded", cluster, marked("absence-effect"), ...more);

/**
 * Three servers, each on a host of its name, of which `a` leads. `states` gives a server another role trait, or makes it
 * `unread`, `lost` with its host, or `connecting` to it.
 */
export function createAssessment(findings = [], states = {}, more = {}) {
  const all = Object.entries({ a: "leads", b: "replica", c: "replica", ...states });
  const reach = { lost: "unreachable", connecting: "connecting" };
  return {
    ...{ clusterId: "id", name: "db", engine: "db", takenAt: nowMs, tookMs: 0, findings, setAside: [], recoveries: [] },
    members: all.map(([member, state]) => ({
      member,
      node: member,
      roleTraits: [state],
      role: { state: state === "unread" || state in reach ? "missing" : "known" },
    })),
    nodes: all.map(([node, state]) => ({ node, reachability: { state: reach[state] ?? "reachable" } })),
    ...more,
  };
}

export function createPoll(assessment) {
  return { assessment, causeRules: [], isUpstreamLost: false, heardLeader: null, staleAfter: () => 30_000 };
}

export function createScene({ exits = [], servers = [], unread = [], memory = {}, ...known } = {}) {
  return {
    ...noCircumstances,
    ...createPoll(createAssessment([], Object.fromEntries(unread.map((member) => [member, "unread"])))),
    events: { ...noCircumstances.events, exits, servers },
    memory: { ...emptyProblemMemory, leaders: ["a"], ...memory },
    ...known,
  };
}

/** Builds the problems of each poll in turn, and returns the last assessment. */
export function play(assessments, { causeRules = [], ...known } = {}) {
  const first = { assessment: assessments[0], memory: { ...emptyProblemMemory, leaders: ["a"] } };
  return assessments.reduce(
    ({ memory }, one) => buildProblems({ ...createPoll(one), causeRules }, { ...noCircumstances, ...known }, memory),
    first,
  ).assessment;
}

export const judge = (findings, states = {}, known = {}) => play([createAssessment(findings, states)], known);

/** As `Stopped b`, or `NoLeader` for a finding about the cluster. */
export const name = ({ code, subject }) => `${code.split("/")[1]} ${subject.member ?? subject.node ?? ""}`.trim();

/** Each problem as `ROOT < SYMPTOM < SYMPTOM`. */
export const outline = ({ problems }) =>
  problems.map(({ root, symptoms }) => [root, ...symptoms].map(name).join(" < "));
