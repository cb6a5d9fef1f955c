// Runs recorded states through what `watch` does after a poll, on a clock that the test moves.
import { withChanges } from "../../contract/logic/with-changes";
import { alertChannelDefaults } from "../../contract/model/alerts";
import { updateEpisodes } from "../../main/reporting/alerts/flapping";
import { emptyAlertState } from "../../main/reporting/alerts/state";
import { updateAlertsFromPoll } from "../../main/reporting/alerts/channels";
import { followFindings } from "../../main/monitor/assess/follow-findings";
import { buildProblems } from "../../main/monitor/problems/build";
import { noCircumstances } from "../../main/monitor/problems/circumstances";
import { isConclusive, listDueProblems } from "../../main/monitor/problems/due";
import { noteCrashes, noteExitKind, noteProcesses, noteReported } from "../../main/monitor/problems/events/exits";
import { noteLosses } from "../../main/monitor/problems/events/losses";
import { emptyEventRecord } from "../../main/monitor/problems/events/record";
import { emptyProblemMemory } from "../../main/monitor/problems/memory";
import { updateMonitoringPeriod } from "../../main/base/store/monitoring-period";
import { buildCaseCluster, getCaseEngine, getCaseName } from "../../tools/gallery/recorded-fleet";
import { readCase, replayCase } from "../../tools/record/case";
import { pollMembers } from "../../tools/record/evaluate-case";
import { listClusterOutages } from "../../contract/logic/history/outages";

export const startMs = 1_800_000_000_000;
const pollIntervalMs = 5_000;
const states = new Map();

/** Reads a recording as one poll. Recordings have no hosts, so those are added from the members' reachability. */
export function readState(id) {
  if (states.has(id)) return states.get(id);
  const [engine, name] = [getCaseEngine(id), getCaseName(id)];
  const recorded = readCase(engine.id, name).members;
  const nodes = buildCaseCluster(id).nodes.map(({ node }) => {
    const { reachability } = recorded.find(({ member }) => member.node === node);
    return { node, address: node, level: "ok", reachability, transport: null, figures: [] };
  });
  const lostHosts = nodes.filter(({ reachability }) => reachability.state === "unreachable").map(describeLostHost);
  const state = engine.open((one) => {
    const members = replayCase(one, name);
    const poll = pollMembers(one, name, members, lostHosts);
    const positions = one.model.listPositions?.(one.reading.snapshot(members)) ?? [];
    return changeState(
      { ...poll, causeRules: one.health.rules, positions, staleAfter: () => 30_000 },
      { nodes, tookMs: 100 },
    );
  });
  states.set(id, state);
  return state;
}

export function changeState(state, changes) {
  return { ...state, assessment: withChanges(state.assessment, changes) };
}

export function addFindings(state, findings) {
  return changeState(state, { findings: [...state.assessment.findings, ...findings] });
}

export function describeLostHost({ node, reachability: { reason } }) {
  const subject = { kind: "node", node };
  const finding = { code: "linux/NodeUnreachable", kind: "other", level: "unknown", subject, reason, traits: [] };
  return { ...finding, facts: { node }, evidence: [], firstSeenAt: 0, explainedBy: null };
}

/** Opens a window on each of the hosts. */
export function openWindows(nodes, sinceMs, terms = {}) {
  return new Map(nodes.map((node) => [node, { node, sinceMs, untilMs: Infinity, reason: "work", ...terms }]));
}

/** A run that is under way, with one step that changes the member. */
export function describeRun(member, startedAt, changes = {}) {
  const step = { changes: true, node: member, title: { code: "test/step", facts: { member } }, postconditions: [] };
  return {
    ...{ runId: String(startedAt), action: "test/run", traits: [], risk: "R1", target: member, operator: "ops" },
    ...{ state: "running", approvedAt: startedAt, endedAt: null, steps: [{ step, startedAt, endedAt: null }] },
    ...changes,
  };
}

export function endRun(run, endedAt) {
  return { ...run, state: "done", endedAt, steps: run.steps.map((one) => ({ ...one, endedAt })) };
}

const codesOnly = { has: () => true, format: ({ code }) => code };

/**
 * A state is a poll with its `positions`. Beside the circumstances, `known` may have `isMuted`, the `pids` of members, and
 * the `exits` that their logs would show, such as `{ p1: "killed" }`.
 */
export function startFakeWatch({ translator = codesOnly, confirms = false, minLevel = "degraded" } = {}) {
  const rows = new Map();
  const channels = [{ ...alertChannelDefaults, name: "ops", minLevel }];
  const sent = [];
  let [alerts, record, memory] = [emptyAlertState, emptyEventRecord, emptyProblemMemory];
  let episodes: ReturnType<typeof updateEpisodes> = [];
  let [period, previous] = [null, null];

  function noteEvents({ assessment, positions }, { pids = {}, exits = {}, ...known }) {
    const work = { ...noCircumstances, ...known };
    const processes = Object.entries(pids).map(([member, pid]) => [
      member,
      { pid, startedAtMs: null, requestCount: null },
    ]);
    record = noteProcesses(record, assessment, new Map(processes));
    for (const exit of record.exits.filter(({ kind }) => kind === "pending"))
      record = noteExitKind(record, exit, exits[exit.member] ?? "unknown");
    record = noteCrashes(noteLosses(record, assessment, positions, work), assessment, work);
    return { ...work, events: record };
  }

  function sendAlerts(assessment, { isMuted = false, runs = noCircumstances.runs }) {
    if (runs.every(({ endedAt }) => endedAt !== null)) episodes = updateEpisodes(episodes, assessment);
    const cluster = { clusterId: "case", name: "c", engine: assessment.engine };
    const flapping = episodes.filter(({ isFlapping }) => isFlapping);
    const next = updateAlertsFromPoll(alerts, { assessment, cluster, channels, flapping, translator, isMuted });
    sent.push(...next.queues.flatMap(({ events }) => events));
    alerts = { ...next, queues: [] };
  }

  function poll(state, known = {}) {
    const takenAt = watch.nowMs;
    const findings = followFindings(state.assessment.findings, {
      previous,
      takenAt,
      confirmsCriticalFindings: confirms,
    });
    const polled = changeState(state, { findings, takenAt });
    const built = buildProblems(polled, noteEvents(polled, known), memory);
    [previous, memory, watch.assessment] = [polled.assessment, built.memory, built.assessment];
    if (isConclusive(built.assessment)) record = noteReported(record, listDueProblems(built.assessment));
    sendAlerts(built.assessment, known);

    const { watch: next, changed, amended = [] } = updateMonitoringPeriod(period, built.assessment);
    period = next;
    for (const row of [...changed, ...amended]) rows.set(`${row.key} ${row.fromMs}`, row);
    return built.assessment;
  }

  function listEpisodes() {
    const toEpisode = ({ fromMs, overMs, told }) => ({
      fromMs,
      untilMs: overMs ?? watch.nowMs,
      end: overMs ? "over" : "lasts",
      told,
    });
    return [...rows.values()].map(toEpisode).sort((one, other) => one.fromMs - other.fromMs);
  }

  const watch = {
    nowMs: startMs,
    assessment: null,
    /** Polls once, without moving the clock. */
    poll,
    /** Polls this state for some seconds. */
    pass(seconds, state, known = {}) {
      for (const untilMs = watch.nowMs + seconds * 1_000; watch.nowMs < untilMs; watch.nowMs += pollIntervalMs)
        poll(state, known);
      return watch;
    },
    listEvents: () => sent,
    listFired: () => sent.filter(({ type }) => type === "firing"),
    listOpen: () => alerts.active,
    listEpisodes,
    listIncidents: (runs = []) => listClusterOutages({ episodes: listEpisodes() }, runs),
  };
  return watch;
}
