import type { Message } from "../../../contract/i18n/message";
import { markSavedWrites } from "../../../contract/logic/saved-writes";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Clock } from "../../base/clock";
import { createConcurrencyLimiter } from "../../base/limiter";
import { applyTrials, describeSituation, findDueTrial, getTrialKey, listUrgentFindings, type Trial } from "./trials";

/** Plans each recommended recovery on trial, because some refusals need a look at the hosts that no poll takes. */
export interface SuggestionChecker {
  /** Withdraws the recommendations that are known to be refused. */
  apply(assessment: Assessment): Assessment;
  /**
   * Makes the trials that are due, and resolves to true if there were any. `isFresh` is for a person who waits: it repeats
   * the refused ones, and does not queue behind other clusters.
   */
  check(assessment: Assessment, isFresh?: boolean): Promise<boolean>;
}

export interface SuggestionCheckerDeps {
  readonly clock: Clock;
  /** Set if every poll is followed by `check`. Otherwise an untried recommendation stands. */
  readonly watch: boolean;
  readonly isReadOnly: (clusterId: string) => boolean;
  /** Returns null if the cluster is gone, or if no recovery can start on it now. */
  readonly findIdleCluster: (clusterId: string) => Cluster | null;
  readonly listRuns: (clusterId: string) => readonly RunRecord[];
  /** Returns the reasons for which the plan is refused. */
  readonly rehearse: (cluster: Cluster, trial: Trial) => Promise<readonly Message[]>;
}

interface ClusterTrials {
  readonly situation: string;
  readonly results: Map<string, readonly Message[]>;
  /** The refused trials are repeated at growing intervals, because an operator may have removed the cause. */
  retryAtMs: number;
  retryPauseMs: number;
  checking: Promise<boolean> | null;
  /** The latest assessment, while the cluster waits for its turn. */
  queued: Assessment | null;
}

const firstRetryPauseMs = 10_000;
const maxRetryPauseMs = 3_600_000;
const maxConcurrentClusters = 4;
/** A trial that waits for a password has no timeout, and must not hold up others. */
const maxHoldMs = 90_000;

export function createSuggestionChecker(deps: SuggestionCheckerDeps): SuggestionChecker {
  const byCluster = new Map<string, ClusterTrials>();
  const limiter = createConcurrencyLimiter(maxConcurrentClusters);

  function recall(assessment: Assessment): ClusterTrials {
    const { clusterId } = assessment;
    const situation = describeSituation(assessment, deps.listRuns(clusterId).length);
    const known = byCluster.get(clusterId);
    if (known?.situation === situation) return known;
    const retryAtMs = deps.clock.monotonicMs() + firstRetryPauseMs;
    const fresh = {
      situation,
      results: new Map(),
      retryAtMs,
      retryPauseMs: firstRetryPauseMs,
      checking: null,
      queued: null,
    };
    byCluster.set(clusterId, fresh);
    return fresh;
  }

  async function makeTrials(assessment: Assessment, known: ClusterTrials, repeatsRefused: boolean): Promise<boolean> {
    // The earlier refusals stay in force until their trials have been repeated.
    const valid = new Map([...known.results].filter(([, reasons]) => !repeatsRefused || reasons.length === 0));
    for (let count = 0; ; count += 1) {
      const [trial, cluster] = [findDueTrial(assessment, valid), deps.findIdleCluster(assessment.clusterId)];
      if (trial === undefined || cluster === null || byCluster.get(assessment.clusterId) !== known) return count > 0;
      const reasons = await deps.rehearse(cluster, trial);
      for (const results of [valid, known.results]) results.set(getTrialKey(trial), reasons);
    }
  }

  function startTrials(assessment: Assessment, known: ClusterTrials, isFresh: boolean): Promise<boolean> {
    if (known.checking !== null) return known.checking;
    const isRetryDue = deps.clock.monotonicMs() >= known.retryAtMs;
    if (isRetryDue) {
      known.retryPauseMs = Math.min(2 * known.retryPauseMs, maxRetryPauseMs);
      known.retryAtMs = deps.clock.monotonicMs() + known.retryPauseMs;
    }
    known.checking = makeTrials(assessment, known, isFresh || isRetryDue).finally(() => (known.checking = null));
    return known.checking;
  }

  function enqueue(assessment: Assessment, known: ClusterTrials): Promise<boolean> {
    if (known.checking !== null) return known.checking;
    const isQueued = known.queued !== null;
    known.queued = assessment;
    if (isQueued) return Promise.resolve(false);
    return limiter.run(() => {
      const latest = known.queued ?? assessment;
      known.queued = null;
      return startTrials(latest, known, false);
    }, maxHoldMs);
  }

  return {
    apply: (assessment) => {
      if (listUrgentFindings(assessment).length === 0) {
        byCluster.delete(assessment.clusterId);
        return assessment;
      }
      const { results } = recall(assessment);
      const isChecked = (deps.watch || results.size > 0) && !deps.isReadOnly(assessment.clusterId);
      const tried = isChecked ? applyTrials(assessment, results) : assessment;
      return markSavedWrites(tried, deps.listRuns(assessment.clusterId));
    },
    check: (assessment, isFresh = false) => {
      if (listUrgentFindings(assessment).length === 0) return Promise.resolve(false);
      const known = recall(assessment);
      return isFresh ? startTrials(assessment, known, true) : enqueue(assessment, known);
    },
  };
}
