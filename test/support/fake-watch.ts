// Runs recorded states through what `watch` does after a poll, on a clock that the test moves.
import { listClusterOutages } from "../../contract/logic/outages";
import { setAsideExpected } from "../../contract/logic/expected";
import { alertChannelDefaults } from "../../contract/model/alerts";
import { emptyAlertState } from "../../main/alerts/state";
import { updateCoveredTimes } from "../../main/alerts/symptoms";
import { updateAlertsFromPoll } from "../../main/alerts/track";
import { markExpected } from "../../main/intent/expectations";
import { rememberPoll } from "../../main/intent/memory";
import { updateMonitoringPeriod } from "../../main/store/monitoring-period";
import { buildCaseCluster, getCaseEngine, getCaseName } from "../../tools/gallery/recorded-fleet";
import { readCase, replayCase } from "../../tools/record/case";
import { assessMembers } from "../../tools/record/evaluate-case";

export const startMs = 1_800_000_000_000;
const pollIntervalMs = 5_000;

/** Reads a recording as one poll. Recordings have no hosts, so those are added from the members' reachability. */
export function readState(id, added = []) {
  const [engine, name] = [getCaseEngine(id), getCaseName(id)];
  const recorded = readCase(engine.id, name).members;
  const nodes = buildCaseCluster(id).nodes.map(({ node }) => {
    const { reachability } = recorded.find(({ member }) => member.node === node);
    return { node, address: node, level: "ok", reachability, transport: null, figures: [] };
  });
  const lostHosts = nodes.filter(({ reachability }) => reachability.state === "unreachable").map(describeLostHost);
  const polled = engine.open((one) =>
    assessMembers(one, name, replayCase(one, name), undefined, [...lostHosts, ...added]),
  );
  return { ...polled, nodes, staleAfterMs: 30_000, tookMs: 100 };
}

function describeLostHost({ node, reachability: { reason } }) {
  const subject = { kind: "node", node };
  const finding = { code: "linux/NodeUnreachable", kind: "other", level: "unknown", subject, reason };
  return { ...finding, facts: { node }, evidence: [], firstSeenAt: 0, explainedBy: null };
}

export function startFakeWatch() {
  const rows = new Map();
  let [alerts, nowMs, period, memory, coveredAtMs, before] = [emptyAlertState, startMs, null, undefined, undefined, []];

  function poll(state) {
    const identify = ({ code, subject }) => JSON.stringify([code, subject]);
    const findings = state.findings.map((one) => ({
      ...one,
      firstSeenAt: before.find((other) => identify(other) === identify(one))?.firstSeenAt ?? nowMs,
    }));
    before = findings;
    const polled = { ...state, findings, takenAt: nowMs };
    memory = rememberPoll(memory, polled);
    const marked = { ...polled, findings: markExpected({ ...memory, runs: [], assessment: polled }) };
    const assessment = setAsideExpected(marked);
    coveredAtMs = updateCoveredTimes(coveredAtMs, assessment);
    alerts = updateAlertsFromPoll(alerts, {
      assessment,
      coveredAtMs,
      cluster: { clusterId: "case", name: "c", engine: assessment.engine },
      channels: [{ ...alertChannelDefaults, name: "ops" }],
      flapping: [],
      translator: { has: () => true, format: ({ code }) => code },
    });
    const { watch, changed } = updateMonitoringPeriod(period, marked);
    period = watch;
    for (const row of changed) rows.set(`${row.key} ${row.fromMs}`, row);
  }

  function listEpisodes() {
    return [...rows.values()]
      .map(({ fromMs, overMs, told }) => ({ fromMs, untilMs: overMs ?? nowMs, end: overMs ? "over" : "lasts", told }))
      .sort((one, other) => one.fromMs - other.fromMs);
  }

  return {
    /** Polls this state for some seconds. */
    pass(seconds, state) {
      for (const untilMs = nowMs + seconds * 1_000; nowMs < untilMs; nowMs += pollIntervalMs) poll(state);
    },
    listFired: () => alerts.queues.flatMap(({ events }) => events).filter(({ type }) => type === "firing"),
    listIncidents: () => listClusterOutages({ episodes: listEpisodes() }, []),
  };
}
