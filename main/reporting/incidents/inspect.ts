import { type Message, createMessage } from "../../../contract/i18n/message";
import { exitLogLineCount, listExitedMembers } from "../../../contract/logic/exit-cause";
import { listFindingSpans } from "../../../contract/logic/timeline";
import type { LossMeasurement } from "../../../contract/model/history/incident";
import type { Cluster } from "../../../contract/model/inventory";
import { compareReplacedLeader } from "../../recovery/runner/plan/compare-replaced";
import { selectIncidentLogLines } from "./causes";
import { type GroupedIncident, findIncidentRecord, incidentSpreadMs } from "./group";
import { findMeasurement, isStillComparable, listReplacedLeaders, type ReplacedLeader } from "./losses";
import type { Services } from "../../services";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { updateIncidentRecord } from "./read-pasts";
import { createOnDemandReader } from "../../monitor/activity/server-load";
import type { FailedComparison } from "../../engines/api/safety";

/** Reads the logs around the start of an incident and keeps the lines that explain it. Returns what could not be read. */
export async function collectIncidentLogs(
  deps: Services,
  readServerLogs: IpcRequestHandlers["logs:read"],
  incident: GroupedIncident,
): Promise<readonly Message[]> {
  const [part] = incident.parts;
  const {
    cluster: { clusterId },
    outage,
    current,
  } = part;
  // A service manager remembers only the last exit, which is this incident's only while the server has stayed down.
  const stillDown = listExitedMembers(
    listFindingSpans(part.history)
      .filter(({ fromMs, end }) => end === "lasts" && Math.abs(fromMs - outage.fromMs) <= incidentSpreadMs)
      .map(({ finding }) => finding),
  );
  const logs = await readServerLogs({
    clusterId,
    mostLines: exitLogLineCount,
    atMs: outage.fromMs,
    withExit: current !== null && stillDown.length > 0,
  });
  const logLines = selectIncidentLogLines(logs.lines, part);
  const exits = logs.sources.flatMap(({ member, exit }) =>
    exit === undefined || exit === "restarted" || !stillDown.includes(member)
      ? []
      : [{ member, message: createMessage(`logs/exit.${exit}`) }],
  );
  if (logLines.length + exits.length > 0)
    await updateIncidentRecord(deps, incident, (record) => ({
      logLines: [
        ...record.logLines.filter((old) => !logLines.some(({ member }) => member === old.member)),
        ...logLines,
      ].sort((one, other) => one.atMs - other.atMs),
      exits: [...record.exits, ...exits.filter(({ member }) => !record.exits.some((old) => old.member === member))],
    }));
  return logs.sources.flatMap(({ reason }) => reason ?? []);
}

/** Compares each replaced leader with its successor and keeps the result. Returns why a comparison was not possible. */
export async function measureIncidentLosses(
  deps: Services,
  incident: GroupedIncident,
  { repeats }: { readonly repeats: boolean },
): Promise<readonly Message[]> {
  const problems: Message[] = [];
  for (const part of incident.parts) {
    const cluster = deps.inventory.read().find(({ clusterId }) => clusterId === part.cluster.clusterId);
    if (cluster === undefined || deps.runner.isRecoveryActive(cluster.clusterId)) continue;
    if (
      deps.getEngineForCluster(cluster).open((engine) => engine.recovery.safety?.describeStrandedWrites === undefined)
    )
      continue;
    for (const leader of listReplacedLeaders(part).filter((one) => isStillComparable(part, one))) {
      const { member } = leader;
      const known = findMeasurement(findIncidentRecord(deps.incidents.read(), incident), part, member);
      if (known?.isLowerBound === false && !repeats) continue;
      const measured = await measureReplacedLeader(deps, cluster, leader);
      if ("problem" in measured) {
        if (known === undefined) problems.push(measured.problem);
        continue;
      }
      // A loss does not shrink when somebody repairs the old leader by hand.
      const kept = known !== undefined && known.transactionCount > measured.transactionCount ? known : measured;
      await updateIncidentRecord(deps, incident, (record) => ({
        losses: [...record.losses.filter((one) => one !== findMeasurement(record, part, member)), kept],
      }));
    }
  }
  return problems;
}

function measureReplacedLeader(
  deps: Services,
  cluster: Cluster,
  { member, successor }: ReplacedLeader,
): Promise<LossMeasurement | FailedComparison> {
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const { snapshot, takenAt } = await deps.monitor.observe(engine, cluster);
    const reader = { read: createOnDemandReader(deps) };
    const { comparison } =
      (await compareReplacedLeader(reader, engine.recovery.safety, { snapshot, takenAt }, member)) ?? {};
    if (comparison !== undefined) deps.runner.addComparison(cluster.clusterId, comparison);
    if (comparison?.count === null && comparison.doubts[0] !== undefined) {
      const { code, facts } = comparison.doubts[0];
      return {
        problem: createMessage("incident/loss.not-compared", { ...facts, replaced: member, comparisonProblem: code }),
      };
    }
    if (comparison?.successor !== successor) return { problem: createMessage("incident/loss.unreadable", { member }) };
    return {
      transactionCount: comparison.count ?? 0,
      isLowerBound: comparison.doubts.length > 0,
      comparison,
      clusterId: cluster.clusterId,
      member,
      measuredMs: takenAt,
    };
  });
}
