// What a history server adds to the runs.
import { createMessage } from "../../../../contract/i18n/message";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { ReportedRun, RunArchive, RunList, RunRequest } from "../../api/jobs";
import { readArchivedSpark } from "../../shared/job-runs/spark-application";
import { buildGetCall } from "../../shared/rest/details";
import { listItems } from "../reading/driver";
import { buildWebLogin, getMemberKind, type SparkMemberConfig } from "../settings";

export function findHistoryArchive(memberConfig: SparkMemberConfig): RunArchive | null {
  if (getMemberKind(memberConfig) !== "history" || !memberConfig.settings.readsDrivers) return null;
  const server = { node: memberConfig.node, login: buildWebLogin(memberConfig) };
  return (ask, runId) => readArchivedSpark(ask, server, runId);
}

/** Lists the applications that have ended, apart from those on YARN, which knows more about them. */
export function listHistoryRuns(memberConfig: SparkMemberConfig, { ask, sinceMs }: RunRequest): Promise<RunList> {
  const since = new Date(sinceMs).toISOString().replace("Z", "GMT");
  return ask(memberConfig.node, {
    ask: buildGetCall(buildWebLogin(memberConfig), `/api/v1/applications?status=completed&minEndDate=${since}`),
    parse: (text) => listItems("the history", text).flatMap(toRun),
    maxBytes: 64 << 20,
  });
}

function toRun(application: JsonFieldReader): ReportedRun | [] {
  const [id, [attempt]] = [application.text("id"), application.objects("attempts")];
  if (attempt === undefined || id.startsWith("application_")) return [];
  return {
    ...{ id, name: application.text("name"), owner: attempt.text("sparkUser"), queue: "" },
    ...{ submittedAt: attempt.number("startTimeEpoch"), startedAt: null, endedAt: attempt.number("endTimeEpoch") },
    ...{ outcome: "unknown", doubt: createMessage("jobs/outcome-not-in-history") },
    ...{ attemptCount: null, memoryMbSeconds: null, diagnostics: "", isArchived: true },
  };
}
