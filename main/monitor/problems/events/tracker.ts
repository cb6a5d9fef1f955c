// Keeps one cluster's record of events up to date, and reads the log of each server that has exited.
import type { Assessment } from "../../../../contract/model/assessment";
import type { Cluster } from "../../../../contract/model/inventory";
import { logUnlessClosed } from "../../poll/peer-check";
import type { ServerReadings } from "../../poll/server-readings";
import { settlesWithin } from "../../../base/settles-within";
import type { Circumstances } from "../circumstances";
import type { DueProblem } from "../due";
import { noteCountedLosses } from "./counted-losses";
import { noteCrashes, noteExitKind, noteProcesses, noteReported } from "./exits";
import { judgeExit } from "./judge-exit";
import { noteLosses, noteLostWrites } from "./losses";
import { readExitEvidence, type ExitReaderDeps } from "./read-exit";
import { emptyEventRecord, eventRecordSchema, type EventRecord, type ServerExit } from "./record";
import { followStanding } from "./standing";
import { noteUnreadData } from "./unread";

export interface EventStore {
  find(clusterId: string): unknown;
  /** A change of `digest` is saved at once, and any other within a minute. */
  note(clusterId: string, record: { readonly value: unknown; readonly digest: string }): void;
}

export interface TrackerDeps extends ExitReaderDeps {
  readonly eventRecords: EventStore;
  readonly isWatching: boolean;
  /** Asks for a poll, which publishes a verdict that came late. */
  readonly refresh: (clusterId: string) => void;
}

type Work = Pick<Circumstances, "runs" | "windows" | "acceptances">;

export interface EventTracker {
  notePoll(cluster: Cluster, assessment: Assessment, readings: ServerReadings, work: Work): Promise<EventRecord>;
  noteDue(problems: readonly DueProblem[]): void;
  /** Returns the assessment with the starts of the findings that stood before Evenkeel was started. */
  noteStanding(assessment: Assessment): Assessment;
}

/** How long a poll waits for the log, so that a slow disk delays no failover. A command that polls once has no next poll. */
const waitMs = { watching: 500, once: 5_000 };
/** An exit counts as orderly while its log is read, so that must end soon. */
const maxPendingMs = 5_000;

export function createEventTracker(deps: TrackerDeps, clusterId: string): EventTracker {
  let record = eventRecordSchema.safeParse(deps.eventRecords.find(clusterId)).data ?? emptyEventRecord;
  const ages = followStanding(record.standing ?? []);
  const reads = new Map<string, Promise<unknown>>();

  async function readKind(cluster: Cluster, assessment: Assessment, exit: ServerExit): Promise<void> {
    const member = cluster.members.find((one) => one.member === exit.member);
    if (member === undefined) return;
    const pid = record.servers.find((one) => one.member === exit.member)?.pid ?? null;
    const evidence = await readExitEvidence(deps, { cluster, member, assessment, pid }, exit);
    record = noteExitKind(record, exit, judgeExit(exit, evidence));
  }

  /** A read that fails or takes too long leaves the exit unknown. Its verdict still counts if it comes later. */
  async function settleKind(cluster: Cluster, assessment: Assessment, exit: ServerExit): Promise<void> {
    await settlesWithin(readKind(cluster, assessment, exit).catch(logUnlessClosed), maxPendingMs);
    const current = record.exits.find((one) => one.member === exit.member && one.noticedAtMs === exit.noticedAtMs);
    if (current?.kind === "pending") record = noteExitKind(record, exit, "unknown");
  }

  /** Each server has one read at a time, however quickly it keeps exiting. */
  async function readPendingExits(cluster: Cluster, assessment: Assessment): Promise<void> {
    for (const exit of record.exits.filter(({ kind, member }) => kind === "pending" && !reads.has(member)))
      reads.set(
        exit.member,
        settleKind(cluster, assessment, exit).finally(() => reads.delete(exit.member)),
      );
    if (reads.size === 0) return;
    const all = Promise.all(reads.values());
    const isRead = await settlesWithin(all, deps.isWatching ? waitMs.watching : waitMs.once);
    if (!isRead && deps.isWatching) void all.then(() => deps.refresh(clusterId));
  }

  function save(): void {
    const { servers, exits, crashes, losses } = record;
    const digest = JSON.stringify([servers.map(({ pid, isReported }) => [pid, isReported]), exits, crashes, losses]);
    deps.eventRecords.note(clusterId, { value: record, digest });
  }

  return {
    notePoll: async (cluster, assessment, { processes, positions, unread = [], lostWrites = [] }, work) => {
      record = noteProcesses(noteCountedLosses(record, work.runs), assessment, processes);
      await readPendingExits(cluster, assessment);
      record = noteLostWrites(noteLosses(record, assessment, positions, work), lostWrites, assessment.takenAt, work);
      record = noteUnreadData(record, unread, assessment.takenAt);
      record = noteCrashes(record, assessment, work);
      save();
      return record;
    },
    noteDue: (problems) => {
      const before = record;
      record = noteReported(record, problems);
      if (record !== before) save();
    },
    noteStanding: (polled) => {
      const { assessment, standing } = ages.note(polled);
      if (standing.length > 0 || (record.standing ?? []).length > 0) {
        record = { ...record, standing };
        save();
      }
      return assessment;
    },
  };
}
