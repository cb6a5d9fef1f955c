import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { VerificationStatus } from "../../../contract/model/verification";
import type { StoredDocument } from "../../base/store/state";
import { isLockHeld, tryAcquireLock } from "../../base/store/lock";
import {
  markRepaired,
  markRepairedCopies,
  summarizeVerification,
  updateDifferences,
  verificationRunSchema,
  type VerificationRun,
} from "./run-state";
import { RequestError } from "../../base/ipc/request-error";
import { createAbortController, type ComparisonDeps } from "./deps";
import { continueVerification, explainStop } from "./run-verification";

export interface VerificationOptions {
  /** An omitted option keeps the value of the run that is resumed. */
  readonly only?: readonly string[] | undefined;
  readonly isThrottled?: boolean | undefined;
  readonly restarts?: boolean | undefined;
}

/** Starts, pauses and saves verifications. A lock file gives each cluster one at a time among all local processes. */
export interface Verifier {
  start(cluster: Cluster, options: VerificationOptions): Promise<void>;
  pause(clusterId: string): Promise<void>;
  /** Ends a verification of this process at once, to make way for a recovery. */
  yieldToRecovery(clusterId: string): void;
  /** Starts the unfinished run again when it is resumed, because a copy has been replaced. */
  discardProgress(clusterId: string): Promise<void>;
  read(clusterId: string): VerificationStatus;
  isBusy(): boolean;
  close(): Promise<void>;
}

type Ending = Pick<VerificationRun, "state" | "reason">;

interface ActiveRun {
  readonly run: VerificationRun;
  readonly end: (ending: Ending) => void;
  readonly ended: Promise<void>;
}

const maxHistoryLength = 30;
const superviseEveryMs = 250;
const minSaveIntervalMs = 5_000;
/** The whole file is written each time, so a cluster with many units is saved less often. */
const saveIntervalPerUnitMs = 3;
const paused: Ending = { state: "paused", reason: null };
const yielded: Ending = { state: "stopped", reason: createMessage("verify/stopped.recovery") };

export function createVerifier(deps: ComparisonDeps): Verifier {
  const { comparisons, clock } = deps;
  const active = new Map<string, ActiveRun>();
  const openFile = (clusterId: string) => comparisons.openDetails(clusterId, "data", verificationRunSchema);
  return {
    start: async (cluster, options) => {
      const { clusterId, name } = cluster;
      if (deps.runner.isRecoveryActive(clusterId))
        throw new RequestError("refused", createMessage("verify/stopped.recovery"));
      const file = openFile(clusterId);
      const lock = tryAcquireLock(comparisons.getLockPath(clusterId), randomUUID());
      if (lock.kind === "busy") throw new RequestError("refused", createMessage("verify/already-running", { name }));
      try {
        const run = prepareRun(file.read(), options, clock.nowMs());
        await file.write(run);
        await comparisons.update(clusterId, () => ({ wanted: "running" }));
        const { end, ended } = superviseRun(deps, cluster, run, file);
        const released = ended
          .catch((error: unknown) => console.error(`${name}: the verification was not saved: ${String(error)}`))
          .finally(() => {
            active.delete(clusterId);
            lock.release();
          });
        active.set(clusterId, { run, end, ended: released });
      } catch (error) {
        lock.release();
        throw error;
      }
    },
    pause: async (clusterId) => {
      await comparisons.update(clusterId, ({ wanted }) => ({ wanted: wanted && "paused" }));
      active.get(clusterId)?.end(paused);
      await active.get(clusterId)?.ended;
    },
    yieldToRecovery: (clusterId) => active.get(clusterId)?.end(yielded),
    discardProgress: async (clusterId) => {
      const file = openFile(clusterId);
      const saved = file.read();
      if (saved !== null && saved.state !== "done") await file.write({ ...saved, units: [], elapsedMs: 0 });
    },
    read: (clusterId) => {
      const isRunning = active.has(clusterId) || isLockHeld(comparisons.getLockPath(clusterId));
      const { history: ended, everyMs, wanted, differences } = comparisons.read(clusterId);
      const history = ended.map((one, at) => (at === 0 ? markRepaired(one, differences) : one));
      const run = active.get(clusterId)?.run ?? openFile(clusterId).read();
      if (run === null) return { current: null, units: [], history, everyMs };
      const state = isRunning
        ? "running"
        : wanted === "paused"
          ? "paused"
          : run.state === "running"
            ? "interrupted"
            : run.state;
      const summary = summarizeVerification({ ...run, state });
      // A run that has not ended may not have saved its differences yet.
      if (state !== "done" && state !== "stopped")
        return { current: summary, units: run.units.map(({ result }) => result), history, everyMs };
      const units = run.units.map((unit) => markRepairedCopies(unit, differences));
      return { current: markRepaired(summary, differences), units, history, everyMs };
    },
    isBusy: () => active.size > 0,
    close: async () => {
      for (const { end } of active.values()) end({ state: "interrupted", reason: null });
      await Promise.all([...active.values()].map(({ ended }) => ended));
    },
  };
}

/** Older progress is discarded, because the result would pass for newer than it is. */
const maxResumeAgeMs = 7 * 86_400_000;

function prepareRun(
  saved: VerificationRun | null,
  { only, isThrottled, restarts }: VerificationOptions,
  nowMs: number,
): VerificationRun {
  const running = { state: "running", reason: null, updatedAt: nowMs } as const;
  const resumes =
    saved !== null &&
    saved.state !== "done" &&
    restarts !== true &&
    nowMs - saved.updatedAt < maxResumeAgeMs &&
    JSON.stringify(only ?? saved.only) === JSON.stringify(saved.only);
  return resumes
    ? { ...saved, ...running, isThrottled: isThrottled ?? saved.isThrottled }
    : {
        ...running,
        startedAt: nowMs,
        only: [...(only ?? [])],
        isThrottled: isThrottled ?? true,
        notes: [],
        elapsedMs: 0,
        units: [],
      };
}

function superviseRun(
  deps: ComparisonDeps,
  cluster: Cluster,
  run: VerificationRun,
  file: StoredDocument<VerificationRun | null>,
): Omit<ActiveRun, "run"> {
  const { comparisons, clock } = deps;
  const { clusterId } = cluster;
  const controller = createAbortController();
  let ending: Ending | null = null;
  const end = (how: Ending): void => {
    ending ??= how;
    controller.abort();
  };

  async function save(): Promise<void> {
    if (deps.findCluster(clusterId) === null) return;
    await file.write(run);
    const hasEnded = run.state === "done" || run.state === "stopped";
    const { differences: known } = comparisons.read(clusterId);
    if (!hasEnded && JSON.stringify(updateDifferences(known, run)) === JSON.stringify(known)) return;
    await comparisons.update(clusterId, ({ differences, history }) => ({
      differences: updateDifferences(differences, run),
      ...(hasEnded && {
        wanted: null,
        history: [summarizeVerification(run), ...history.filter(({ startedAt }) => startedAt !== run.startedAt)].slice(
          0,
          maxHistoryLength,
        ),
      }),
    }));
    if (deps.core.watch) deps.monitor.expeditePoll(clusterId);
  }

  async function supervise(): Promise<void> {
    const originMs = clock.monotonicMs() - run.elapsedMs;
    let savedAtMs = clock.monotonicMs();
    while (ending === null) {
      await pause(superviseEveryMs, undefined, { signal: controller.signal });
      Object.assign(run, { updatedAt: clock.nowMs(), elapsedMs: clock.monotonicMs() - originMs });
      // Another process may have paused the verification, removed the cluster or started a recovery.
      if (comparisons.read(clusterId).wanted !== "running") end(paused);
      if (deps.runner.isRecoveryActive(clusterId)) end(yielded);
      if (clock.monotonicMs() - savedAtMs < minSaveIntervalMs + saveIntervalPerUnitMs * run.units.length) continue;
      await save();
      savedAtMs = clock.monotonicMs();
    }
  }

  // After `end`, both tasks reject because they are aborted, and the first ending stands.
  const fail = (error: unknown): void => end({ state: "stopped", reason: explainStop(error, cluster) });
  void continueVerification(deps, cluster, run, controller.signal).then(
    () => end({ state: "done", reason: null }),
    fail,
  );
  const ended = supervise()
    .catch(fail)
    .then(() => {
      Object.assign(run, ending, { updatedAt: clock.nowMs() });
      return save();
    });
  return { end, ended };
}
