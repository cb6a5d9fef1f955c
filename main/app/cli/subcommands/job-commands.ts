import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import {
  describeRunEnd,
  describeUsualRun,
  describeTimelineGap,
  findFailedRun,
  getJobLevel,
  measureRunMs,
} from "../../../../contract/logic/jobs";
import {
  timeOfDayPattern,
  type Job,
  type JobRun,
  type JobsOverview,
  type RunTimeline,
} from "../../../../contract/model/jobs";
import { resolveClusterId, sendCoreRequest, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { addTranslatedText, printTable } from "../output";

const maxListedJobs = 25;

export const jobCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "jobs",
    arguments: "[cluster] [job]",
    assumesOnlyCluster: true,
    options: ["whole"],
    examples: ["jobs batch", "jobs batch nightly-billing"],
    access: "read",
    isBrief: true,
    promptsForSecrets: true,
    run: (context, [name = "", search], { whole }) => (whole ? showWholeError : showJobs)(context, name, search),
  },
  {
    name: "jobs mark",
    arguments: "<cluster> <job>",
    options: ["owner", "deadline"],
    examples: ["jobs mark batch nightly-billing --deadline 06:00"],
    access: "read",
    promptsForSecrets: true,
    run: async (context, [cluster = "", name = ""], { owner, deadline }) => {
      if (deadline !== undefined && !timeOfDayPattern.test(deadline))
        throw new UsageError([createMessage("cli/deadline-invalid", { value: deadline })]);
      const [clusterId, job] = [await resolveClusterId(context, cluster), { name, owner, deadline }];
      await sendCoreRequest(context, "jobs:mark", { clusterId, job, isImportant: true });
      const { jobs } = await readJobs(context, cluster, name);
      const runs = jobs.find(({ mark }) => mark?.name === name && mark.owner === owner)?.runs ?? [];
      context.data({ job, isImportant: true });
      print(context, createMessage(runs.length === 0 ? "jobs/marked-unseen" : "jobs/marked", { job: name }));
      return 0;
    },
  },
  {
    name: "jobs unmark",
    arguments: "<cluster> <job>",
    options: ["owner"],
    examples: ["jobs unmark batch nightly-billing"],
    access: "read",
    run: async (context, [cluster = "", name = ""], { owner }) => {
      const [clusterId, job] = [await resolveClusterId(context, cluster), { name, owner }];
      await sendCoreRequest(context, "jobs:mark", { clusterId, job, isImportant: false });
      context.data({ job, isImportant: false });
      print(context, createMessage("jobs/unmarked", { job: name }));
      return 0;
    },
  },
  {
    name: "jobs group",
    arguments: "<cluster> <job>",
    options: ["owner"],
    examples: ["jobs group batch 'export-*'"],
    access: "read",
    promptsForSecrets: true,
    run: async (context, [cluster = "", name = ""], { owner }) => {
      const [clusterId, job] = [await resolveClusterId(context, cluster), { name, owner }];
      await sendCoreRequest(context, "jobs:group", { clusterId, job, isGrouped: true });
      const { jobs } = await readJobs(context, cluster, name);
      const isSeen = jobs.some((one) => one.name === name && one.runs.length > 0);
      context.data({ job, isGrouped: true });
      print(context, createMessage(isSeen ? "jobs/grouped" : "jobs/grouped-unseen", { job: name }));
      return 0;
    },
  },
  {
    name: "jobs ungroup",
    arguments: "<cluster> <job>",
    options: ["owner"],
    examples: ["jobs ungroup batch 'export-*'"],
    access: "read",
    run: async (context, [cluster = "", name = ""], { owner }) => {
      const [clusterId, job] = [await resolveClusterId(context, cluster), { name, owner }];
      await sendCoreRequest(context, "jobs:group", { clusterId, job, isGrouped: false });
      context.data({ job, isGrouped: false });
      print(context, createMessage("jobs/ungrouped", { job: name }));
      return 0;
    },
  },
];

async function readJobs(context: CommandContext, cluster: string, search: string | undefined): Promise<JobsOverview> {
  return sendCoreRequest(context, "jobs:read", { clusterId: await resolveClusterId(context, cluster), search });
}

function print({ deps, translate }: CommandContext, message: Message, indent = ""): void {
  deps.out(indent + translate(message));
}

async function showJobs(context: CommandContext, cluster: string, search: string | undefined): Promise<number> {
  const overview = await readJobs(context, cluster, search);
  const { summary, problem, jobs, readAt, listedBy, timeline } = overview;
  if (listedBy !== undefined) print(context, createMessage("jobs/listed-by", { name: listedBy.name }));
  if (search !== undefined && jobs.length === 0 && problem === null)
    print(context, createMessage("jobs/none-found", { search }));
  context.data(toJson(context, overview));
  if (problem !== null)
    context.deps.out(`${context.translate(createMessage("jobs/Unread"))} ${context.translate(problem)}`);
  if (summary !== null && search === undefined) print(context, summary);
  if (search === undefined) printOverview(context, overview);
  else for (const job of jobs.slice(0, maxListedJobs)) printRuns(context, job, readAt);
  if (timeline !== undefined) printTimeline(context, timeline);
  if (problem !== null || (search !== undefined && jobs.length === 0)) return 3;
  const levels = jobs.map(getJobLevel);
  return levels.includes("degraded") ? 2 : Number(levels.includes("watch"));
}

/** Prints the error of the run with that ID, or else of the last matching run that failed. */
async function showWholeError(context: CommandContext, cluster: string, search: string | undefined): Promise<number> {
  const { jobs, problem } = await readJobs(context, cluster, search);
  const runs = jobs.flatMap((job) => job.runs).toSorted((one, other) => other.submittedAt - one.submittedAt);
  const run = runs.find(({ id }) => id === search) ?? runs.find(({ outcome }) => outcome === "failed");
  if (run === undefined) {
    print(context, problem ?? createMessage("jobs/none-failed"));
    return 3;
  }
  const clusterId = await resolveClusterId(context, cluster);
  const error = await sendCoreRequest(context, "jobs:read-whole", { clusterId, runId: run.id });
  context.data({ runId: run.id, error });
  for (const line of [`${run.id}:`, ...error.split("\n")]) context.deps.out(line);
  return 0;
}

function printOverview(context: CommandContext, { jobs, omittedCount }: JobsOverview): void {
  const { deps, translate } = context;
  const listed = jobs.slice(0, maxListedJobs);
  for (const job of listed) {
    if (job.problem === null) continue;
    deps.out("");
    print(context, job.problem);
    const run = findFailedRun(job);
    if (run !== undefined) printEnd(context, run);
  }
  if (listed.length === 0) return;
  deps.out("");
  printTable(context, [
    listHeadings(context, ["job", "owner", "queue", "state", "submitted", "usual"]),
    ...listed.map((job) => {
      const [run, level] = [job.runs[0], getJobLevel(job)];
      const state = translate(createMessage("jobs/state", { state: job.state }));
      const submitted = run === undefined ? "" : formatValueWithUnit(run.submittedAt, "instant", context.language);
      const usual = describeUsualRun(job).map(translate).join(", ");
      return [job.name, job.owner, job.queue, level === null ? state : { text: state, level }, submitted, usual];
    }),
  ]);
  const count = omittedCount + jobs.length - listed.length;
  if (count > 0) print(context, createMessage("jobs/omitted", { count }));
}

function printRuns(context: CommandContext, job: Job, readAt: number | null): void {
  const { deps, translate } = context;
  deps.out([job.name, job.owner, job.queue, ...describeUsualRun(job).map(translate)].filter(Boolean).join(", "));
  if (job.problem !== null) print(context, job.problem);
  printTable(context, [
    listHeadings(context, ["run", "state", "submitted", "took"]),
    ...job.runs.map((run) => [
      run.id,
      translate(createMessage("jobs/state", { state: run.outcome })),
      formatValueWithUnit(run.submittedAt, "instant", context.language),
      run.isEndUnknown
        ? "?"
        : formatValueWithUnit(measureRunMs(run, readAt ?? run.submittedAt), "duration", context.language),
    ]),
  ]);
  const explained = job.runs.find((run) => describeRunEnd(run).length > 0);
  if (explained !== undefined) deps.out(`${explained.id}:`);
  if (explained !== undefined) printEnd(context, explained);
  deps.out("");
}

function printTimeline(context: CommandContext, timeline: RunTimeline): void {
  const { deps, translate } = context;
  if (timeline.events.length > 0) print(context, createMessage("jobs/timeline"));
  for (const { name, fromMs, message } of timeline.events)
    deps.out(`  ${formatValueWithUnit(fromMs, "instant", context.language)}  ${name}: ${translate(message)}`);
  const gap = describeTimelineGap(timeline);
  if (gap !== null) print(context, gap);
  for (const { incidentId, title } of timeline.incidents)
    print(context, createMessage("jobs/timeline.incident-command", { title: translate(title), id: incidentId }));
}

function printEnd(context: CommandContext, run: JobRun): void {
  for (const line of describeRunEnd(run)) print(context, line, "  ");
}

function listHeadings({ translate }: CommandContext, names: readonly string[]): readonly string[] {
  return names.map((name) => translate({ code: `jobs/column.${name}`, facts: {} }).toUpperCase());
}

function toJson(context: CommandContext, overview: JobsOverview): object {
  const translate = (message: Message | null): object | null => message && addTranslatedText(context, message);
  const jobs = overview.jobs.map((job) => ({
    ...job,
    problem: translate(job.problem),
    runs: job.runs.map((run) => ({ ...run, explanation: describeRunEnd(run).map(context.translate) })),
  }));
  return { ...overview, problem: translate(overview.problem), summary: translate(overview.summary), jobs };
}
