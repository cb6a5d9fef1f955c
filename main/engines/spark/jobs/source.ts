// Chooses the server that lists a Spark cluster's runs.
import type { JobSource, ReportedRun } from "../../api/jobs";
import { createYarnJobSource } from "../../shared/yarn-applications/runs";
import { getValue } from "../reading/probes";
import { parseSparkJson } from "../reading/daemons";
import { buildWebLogin } from "../settings";
import type { SparkSnapshot } from "../snapshot";
import { listHistoryRuns } from "./history";
import { listStandaloneRuns } from "./standalone";

export function findSparkJobSource(snapshot: SparkSnapshot): JobSource | null {
  const { leader, members } = snapshot;
  if (leader?.kind === "yarn") {
    const resourceManager = { node: leader.node, login: buildWebLogin(leader.memberConfig) };
    return createYarnJobSource({ resourceManager, parseResponse: parseSparkJson, filter: "applicationTypes=SPARK&" });
  }
  const history = members.find(({ kind, answer }) => kind === "history" && answer.kind === "value")?.memberConfig;
  if (members.every(({ kind }) => kind === "history"))
    return history === undefined ? null : (request) => listHistoryRuns(history, request);

  const status = getValue(leader?.readings.master);
  if (status === null) return null;
  return async (request) => {
    const listed = await listStandaloneRuns(snapshot, status, request);
    const archived = history && (await listHistoryRuns(history, request));
    const forgotten = archived?.kind === "value" ? selectForgotten(archived.value, listed) : [];
    return { kind: "value", value: [...listed, ...forgotten] };
  };
}

/** A master forgets its oldest applications, and all at a restart. A later one that it lacks ran on another cluster. */
function selectForgotten(archived: readonly ReportedRun[], listed: readonly ReportedRun[]): readonly ReportedRun[] {
  const ids = new Set(listed.map(({ id }) => id));
  const oldestEndAt = listed.reduce((oldest, { endedAt }) => Math.min(oldest, endedAt ?? Infinity), Infinity);
  return archived.filter(({ id, submittedAt }) => id.startsWith("app-") && !ids.has(id) && submittedAt < oldestEndAt);
}
