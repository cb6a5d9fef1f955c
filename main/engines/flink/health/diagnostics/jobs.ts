// Investigates jobs that fail, wait for slots or complete no checkpoint.
import { readFacts } from "../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../contract/i18n/message";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { checkEach, createCause, hasCause, mergeResults } from "../../../shared/investigate/causes";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkPaths } from "../../../shared/investigate/check-paths";
import { reduceJobError, summarizeStackTrace } from "../../../shared/logs/stack-trace";
import { buildGetCall, getDetailValue } from "../../../shared/rest/details";
import { listActiveJobsWithMemory, type ActiveJob } from "../../model/jobs";
import type { FlinkSnapshot } from "../../model/types";
import { findHighestVertex } from "../../model/ongoing";
import { findOwnCheckpointDirectory, toLocalPath } from "../../recovery/paths";
import type { JobFacts, WaitingJobFacts } from "../facts";
import { classifyException, isCheckpointFailure, parseLastException } from "./exceptions";

type FlinkInquiry = Inquiry<FlinkSnapshot>;

/** A vertex that is blocked this much of the time holds up the checkpoint barriers. */
const blockedRatio = 0.5;

function findJob({ snapshot, finding }: FlinkInquiry): ActiveJob | undefined {
  return listActiveJobsWithMemory(snapshot).find(({ id }) => id === readFacts<JobFacts>(finding.facts).id);
}

/** Selects the member through which the leading JobManager is read. */
export function selectEndpoint({ snapshot, servers }: FlinkInquiry): readonly InvestigatedServer[] {
  return servers.filter(({ member }) => member === snapshot.endpoint?.member);
}

/** The cause says what the exception means and where it was thrown. It is quoted unless the finding shows it itself. */
export async function checkLastException(inquiry: FlinkInquiry): Promise<CheckResult> {
  const { endpoint } = inquiry.snapshot;
  const id = readFacts<JobFacts>(inquiry.finding.facts).id ?? "";
  if (endpoint === null || !/^[0-9a-f]{32}$/.test(id)) return {};
  const ask = buildGetCall(endpoint.login, `/jobs/${id}/exceptions?maxExceptions=1`);
  const reading = await inquiry.read(endpoint.node, { ask, parse: parseLastException, maxBytes: 4 << 20 });
  if (reading.kind !== "value") return { unread: [reading.reason] };
  if (reading.value === null) return {};
  if (isCheckpointFailure(reading.value)) return checkCheckpoints(inquiry);
  const known = classifyException(reading.value);
  const quote = { member: endpoint.member, at: null, text: summarizeStackTrace(reading.value.trace) };
  const quotes = readFacts<JobFacts>(inquiry.finding.facts).error === undefined ? [quote] : [];
  return known === null ? { lastErrors: quotes } : { causes: [createCause(known.code, known.facts, { quotes })] };
}

/** A failed job needs its cause removed and a new submission, so its repair has both. */
export async function checkFailedJob(inquiry: FlinkInquiry): Promise<CheckResult> {
  const result = await checkLastException(inquiry);
  const addSubmission = ({ repair, ...cause }: Cause): Cause => ({
    ...cause,
    repair:
      repair &&
      createMessage("flink/cause.then", {
        ...inquiry.finding.facts,
        ...repair.facts,
        first: repair.code,
        second: "flink/JobFailed.remedy",
      }),
  });
  return { ...result, causes: (result.causes ?? []).map(addSubmission) };
}

export function checkSlots(inquiry: FlinkInquiry): Promise<CheckResult> {
  const { slots, taskManagers, deployment } = inquiry.snapshot;
  const job = findJob(inquiry);
  const needed = job && getDetailValue(job.graph)?.parallelism;
  if (
    readFacts<WaitingJobFacts>(inquiry.finding.facts).waitsFor !== "slots" ||
    slots === null ||
    !needed ||
    slots.free >= needed
  )
    return Promise.resolve({});
  const absent = taskManagers.filter(({ memberState: { kind } }) => ["stopped", "hung", "unregistered"].includes(kind));
  const facts = { needed, total: slots.total, members: formatNameList(absent.map(({ member }) => member)) };
  if (absent.length > 0) return Promise.resolve({ causes: [createCause("flink/cause.slots-absent", facts)] });
  const code = needed > slots.total ? "flink/cause.slots-too-few" : "flink/cause.slots-taken";
  const repair = createMessage(deployment.on === "yarn" ? "flink/cause.slots.yarn" : "flink/cause.no-slots.remedy");
  return Promise.resolve({ causes: [createCause(code, facts, { repair })] });
}

export async function checkCheckpoints(inquiry: FlinkInquiry): Promise<CheckResult> {
  const storage = await checkCheckpointDirectory(inquiry);
  if (hasCause(storage)) return storage;
  const backpressure = findBackpressure(findJob(inquiry));
  if (backpressure !== null) return { causes: [backpressure] };
  return mergeResults([storage, await checkCheckpointLog(inquiry)]);
}

/** The JobManager and every TaskManager write to the directory. On YARN their hosts are not members. */
async function checkCheckpointDirectory(inquiry: FlinkInquiry): Promise<CheckResult> {
  const { snapshot, servers, finding } = inquiry;
  const id = readFacts<JobFacts>(finding.facts).id ?? "";
  const remembered = snapshot.rememberedJobs.find((job) => job.id === id);
  const own = remembered && findOwnCheckpointDirectory(remembered);
  const directory = toLocalPath(own ?? snapshot.configuration?.checkpointDirectory ?? "");
  if (directory === null || snapshot.deployment.on === "yarn") return {};
  const workers = servers.filter(({ member }) => snapshot.taskManagers.some((one) => one.member === member));
  const result = await checkEach([...selectEndpoint(inquiry), ...workers], (server) =>
    checkPaths(inquiry, server, [`${directory}/${id}`]),
  );
  // The hosts share the directory, so they find the same.
  return {
    causes: result.causes?.slice(0, 1) ?? [],
    ruledOut: result.ruledOut?.slice(0, 1) ?? [],
    unread: result.unread ?? [],
  };
}

function findBackpressure(job: ActiveJob | undefined): Cause | null {
  const failure = job?.periodic?.statistics.lastFailure ?? null;
  if (job === undefined || (failure !== null && !failure.includes("expired"))) return null;
  const blocked = findHighestVertex(job, ({ backpressureRatio }) => backpressureRatio);
  if (blocked === null || blocked.value < blockedRatio) return null;
  const busiest = findHighestVertex(job, ({ busyRatio }) => busyRatio) ?? blocked;
  const facts = { vertex: blocked.vertex.name, ratio: blocked.value, busiest: busiest.vertex.name };
  return createCause("flink/cause.backpressure", facts);
}

/** A session's JobManager logs for all of its jobs. */
function checkCheckpointLog(inquiry: FlinkInquiry): Promise<CheckResult> {
  const id = readFacts<JobFacts>(inquiry.finding.facts).id ?? "";
  if (!/^[0-9a-f]{32}$/.test(id)) return Promise.resolve({});
  return withoutRecords(
    checkLogs({
      of: selectEndpoint,
      signs: [{ code: "flink/cause.checkpoint-timeout", pattern: new RegExp(`Checkpoint \\d+ of job ${id} expired`) }],
      failure: new RegExp(`(?:Failed to trigger (?:or complete )?|Decline )checkpoint .{0,200}job ${id}`),
      endedBy: new RegExp(`Completed checkpoint \\d+ for job ${id}`),
    }),
  )(inquiry);
}

/** Flink's logs have the jobs' exceptions, which may quote records. */
export function withoutRecords(check: Check<FlinkSnapshot>): Check<FlinkSnapshot> {
  return async (inquiry) => {
    const result = await check(inquiry);
    const lastErrors = (result.lastErrors ?? []).map((quote) => ({ ...quote, text: reduceJobError(quote.text) }));
    return { ...result, lastErrors };
  };
}
