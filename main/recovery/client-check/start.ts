// Connects the client check to the monitor and the recovery runner.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { leadsTo } from "../../../contract/logic/consequences";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import type { ClientCheckPort } from "../../monitor/poll/client-check-port";
import { wasStepSent } from "../runner/journal/run-state";
import { describeCanaryFailure, findRegression, type Work } from "./gate";
import { startMeasuring, type CanaryMeasurement } from "./interruption/by-canary";
import { openClusterCheck, type ClientCheckDeps, type OpenCheck } from "./open-check";

export interface ClientCheck extends ClientCheckPort {
  /** Tries the cluster as a client would, and returns a check that it passed before the work and fails now. */
  findRegression(this: void, clusterId: string, work: Work): Promise<Message | null>;
  /** Returns why a run that has reached its goal is not done. `isServing` is what the engine's own rules say. */
  checkRun(run: RunRecord, isServing: boolean): Promise<Message | null>;
  /** Resolves to null if the cluster has no canary. */
  startMeasuring(this: void, clusterId: string): Promise<CanaryMeasurement | null>;
  close(): void;
}

/** A finding is a reason to try the ports for this long. */
const newFindingMs = 60_000;

export function startClientCheck(
  deps: ClientCheckDeps & { readonly findLeftovers: (cluster: Cluster) => Promise<Message | null> },
): ClientCheck {
  const checks = new Map<string, { readonly hosts: string; readonly check: OpenCheck }>();

  function remove(clusterId: string): void {
    checks.get(clusterId)?.check.close();
    checks.delete(clusterId);
  }

  /** A check outlasts a change of settings, so that the canary's record has no gap. */
  function getCheck(cluster: Cluster): OpenCheck {
    const hosts = JSON.stringify(cluster.nodes);
    const known = checks.get(cluster.clusterId);
    if (known?.hosts === hosts) return known.check;
    remove(cluster.clusterId);
    const check = openClusterCheck(deps, cluster);
    checks.set(cluster.clusterId, { hosts, check });
    return check;
  }

  async function checkInstallation(check: OpenCheck): Promise<Message | null> {
    const canary = check.findCanary(true);
    if (canary === null) return createMessage("access/canary.none");
    await canary.tryNow();
    const status = canary.getStatus();
    return status.state === "writing" ? null : describeCanaryFailure(status);
  }

  return {
    noteSnapshot: (cluster, engine, snapshot) => {
      const check = getCheck(cluster);
      check.noteScene(check.buildScene(engine, snapshot));
    },
    subtractOwnRequests: (cluster, servers) => servers.map((one) => getCheck(cluster).requestCounts.addTo(one)),
    notePoll: (cluster, { servers, leaders, processes, previous }) => {
      const nowMs = deps.clock.nowMs();
      const findings = previous?.findings ?? [];
      return getCheck(cluster).notePoll({
        servers,
        leaders,
        startTimesMs: new Map([...processes].map(([member, { startedAtMs }]) => [member, startedAtMs])),
        isReplicationBroken: findings.some((one) => leadsTo(one, "replication-stops now")),
        hasNewFinding: findings.some(
          ({ firstSeenAt, level }) => level !== "watch" && nowMs - firstSeenAt < newFindingMs,
        ),
        nowMs,
      });
    },
    remove,
    findRegression: async (clusterId, work) => {
      const check = checks.get(clusterId)?.check;
      return check === undefined ? null : findRegression(check, work);
    },
    checkRun: async (run, isServing) => {
      const [cluster, check] = [deps.findCluster(run.clusterId), checks.get(run.clusterId)?.check];
      if (cluster === null || check === undefined || hasRecoveryTrait(run, "cluster-stop")) return null;
      if (hasRecoveryTrait(run, "installs-canary")) return checkInstallation(check);
      if (hasRecoveryTrait(run, "removes-canary")) return deps.findLeftovers(cluster);
      const nodes = run.steps.filter((one) => wasStepSent(one) && one.step.changes).map(({ step }) => step.node);
      return findRegression(check, { sinceMs: run.approvedAt, nodes, isServing });
    },
    startMeasuring: async (clusterId) => {
      const canary = checks.get(clusterId)?.check.findCanary() ?? null;
      return canary && startMeasuring(canary);
    },
    measureSilenceMs: (clusterId, tester, node) => checks.get(clusterId)?.check.measureSilenceMs(tester, node) ?? 0,
    close: () => [...checks.keys()].forEach(remove),
  };
}
