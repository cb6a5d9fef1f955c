// Keeps each cluster's runs, and reads them again apart from the polls.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { JobRun } from "../../../contract/model/jobs";
import type { Clock } from "../../base/clock";
import type { JobSource, PolledJobs } from "../../engines/api/jobs";
import { ValueUnavailableError } from "../../remote/probe/probe";
import type { RunReader } from "./examine";
import { describeUnread, listImportantJobs, listJobFindings } from "./findings";
import { judgeJobs } from "./judge";
import { cleanRunName, getFamilyKey, getMarkKey, type JobRules } from "./names";
import type { JobsReading } from "./overview";
import { readRuns } from "./read-runs";
import { selectKeptRuns } from "./retention";
import { readWholeError } from "./whole-error";

export interface JobTrackerDeps {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly isWatching: boolean;
  readonly ask: RunReader["ask"];
  readonly listArchives: (clusterId: string) => RunReader["archives"];
  readonly listProblemsAt: (clusterId: string, atMs: number) => ReturnType<RunReader["listProblemsAt"]>;
  readonly load: (clusterId: string) => Promise<readonly JobRun[]>;
  readonly save: (clusterId: string, added: readonly JobRun[], removedIds: readonly string[]) => Promise<void>;
  readonly failed: (error: unknown) => void;
}

export interface JobTracker {
  /** `source` is null while no server can list the runs. Only the first poll of a process waits for a reading. */
  notePoll(cluster: Cluster, source: JobSource | null, isOneShot: boolean): Promise<PolledJobs>;
  /** Reads the runs now if the last reading is not recent. */
  read(cluster: Cluster): Promise<JobsReading>;
  readWholeError(cluster: Cluster, runId: string): Promise<string>;
  close(): void;
}

interface Tracked {
  source: JobSource | null;
  ended: readonly JobRun[] | null;
  active: readonly JobRun[];
  readAt: number | null;
  problem: Message | null;
  /** On the monotonic clock. */
  triedAtMs: number;
  reading: Promise<void> | null;
  judged: { readonly marks: string; readonly reading: JobsReading; readonly polled: PolledJobs } | null;
}

const readIntervalMs = 20_000;
const awaitedReadingMs = 3_000;
/** One failed reading, as during a failover, is not worth a finding. */
const maxSilenceMs = 120_000;

export function createJobTracker(deps: JobTrackerDeps): JobTracker {
  const { clock } = deps;
  const clusters = new Map<string, Tracked>();
  let isClosed = false;

  function open(clusterId: string): Tracked {
    const tracked = clusters.get(clusterId) ?? {
      ...{ source: null, ended: null, active: [], readAt: null, problem: null },
      ...{ triedAtMs: -Infinity, reading: null, judged: null },
    };
    clusters.set(clusterId, tracked);
    return tracked;
  }

  function report(error: unknown): readonly JobRun[] {
    if (!isClosed) deps.failed(error);
    return [];
  }

  function createReader(cluster: Cluster, tracked: Tracked): RunReader {
    const mayWait = deps.isWatching && tracked.readAt !== null;
    const untilMs = clock.monotonicMs() + (mayWait ? readIntervalMs : awaitedReadingMs);
    const judged = tracked.judged?.reading.jobs.filter(({ kind }) => kind !== "ad-hoc") ?? [];
    const families = judged.flatMap(({ key, runs: [last] }) =>
      last === undefined ? key : getFamilyKey(last, cluster),
    );
    const keys = new Set([...families, ...(cluster.importantJobs ?? []).map(getMarkKey)]);
    return {
      ask: deps.ask,
      archives: deps.listArchives(cluster.clusterId),
      listProblemsAt: (atMs) => deps.listProblemsAt(cluster.clusterId, atMs),
      isJudged: (run) => keys.size > 0 && keys.has(getFamilyKey({ ...run, name: cleanRunName(run.name) }, cluster)),
      mayWait,
      isOutOfTime: () => clock.monotonicMs() > untilMs,
    };
  }

  async function update(cluster: Cluster, tracked: Tracked): Promise<void> {
    const { clusterId } = cluster;
    const known = (tracked.ended ??= await deps.load(clusterId).catch(report));
    const nowMs = clock.nowMs();
    const before = { active: tracked.active, ended: known };
    const reading = tracked.source && (await readRuns(createReader(cluster, tracked), tracked.source, before, nowMs));
    if (reading !== null || tracked.problem === null) tracked.judged = null;
    if (reading?.kind !== "value") {
      tracked.problem = reading?.reason ?? createMessage("jobs/no-source");
      return;
    }
    const ended = reading.ended.length === 0 ? known : selectKeptRuns([...known, ...reading.ended], nowMs);
    Object.assign(tracked, { ended, active: reading.active, readAt: nowMs, problem: null });
    if (ended === known || !deps.isWatching || isClosed) return;
    const kept = new Set(ended);
    const removedIds = known.filter((run) => !kept.has(run)).map(({ id }) => id);
    const added = reading.ended.filter((run) => kept.has(run));
    await deps.save(clusterId, added, removedIds);
  }

  function updateIfDue(cluster: Cluster, tracked: Tracked): Promise<void> {
    if (tracked.reading !== null) return tracked.reading;
    if (clock.monotonicMs() - tracked.triedAtMs < readIntervalMs) return Promise.resolve();
    if (tracked.source !== null) tracked.triedAtMs = clock.monotonicMs();
    return (tracked.reading = update(cluster, tracked)
      .catch((error: unknown) => void report(error))
      .finally(() => (tracked.reading = null)));
  }

  function judge(rules: JobRules, tracked: Tracked): NonNullable<Tracked["judged"]> {
    const marks = JSON.stringify([rules.importantJobs, rules.jobGroups]);
    if (tracked.judged?.marks === marks) return tracked.judged;
    const { active, ended, readAt, problem } = tracked;
    const runs = [...active, ...(ended ?? [])];
    // Before the first reading, stored runs say nothing about the time since the last of them.
    const knownUntilAt = readAt ?? runs.reduce((last, { endedAt }) => Math.max(last, endedAt ?? 0), 0);
    const reading = { readAt, problem, jobs: judgeJobs(runs, rules, knownUntilAt) };
    const findings = listJobFindings(reading.jobs, knownUntilAt);
    return (tracked.judged = { marks, reading, polled: { findings, important: listImportantJobs(reading.jobs) } });
  }

  return {
    notePoll: async (cluster, source, isOneShot) => {
      const tracked = open(cluster.clusterId);
      tracked.source = source;
      const isFirst = tracked.ended === null;
      const reading = deps.isWatching || isOneShot ? updateIfDue(cluster, tracked) : null;
      if (isOneShot || isFirst) await reading;
      const { polled } = judge(cluster, tracked);
      if (tracked.problem === null || clock.nowMs() - (tracked.readAt ?? 0) <= maxSilenceMs) return polled;
      // Without a source, the engine's own finding says why.
      const unread = source !== null && cluster.importantJobs !== undefined ? [describeUnread(tracked.problem)] : [];
      const important = polled.important.map((job) => ({ ...job, isStale: true }));
      return { important, findings: [...polled.findings, ...unread] };
    },
    read: async (cluster) => {
      const tracked = open(cluster.clusterId);
      await updateIfDue(cluster, tracked);
      return judge(cluster, tracked).reading;
    },
    readWholeError: async (cluster, id) => {
      const tracked = open(cluster.clusterId);
      await updateIfDue(cluster, tracked);
      const run = [...tracked.active, ...(tracked.ended ?? [])].find((one) => one.id === id);
      if (tracked.source === null) throw new ValueUnavailableError(createMessage("jobs/no-source"));
      if (run === undefined) throw new ValueUnavailableError(createMessage("jobs/none-found", { search: id }));
      return readWholeError(createReader(cluster, tracked), tracked.source, run);
    },
    close: () => void (isClosed = true),
  };
}
