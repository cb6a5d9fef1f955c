// Compares the downtime and the losses that a canary records with those of the drill's client.
import { setTimeout as pause } from "node:timers/promises";
import { dataLostCode } from "../../../contract/logic/findings";
import type { LabConsole } from "../../lab/console";
import { createDice } from "../dice";
import type { DrillTarget } from "../drill-target";
import { listFailures, type DrillKind, type RoundOutcome } from "../kind";
import { addCluster, installCanary } from "../operator";
import { selectFaults, type RoundOptions } from "../options";
import { readStoredIds } from "../reader";
import type { Stage } from "../stage";
import { drillTargets } from "../targets";
import { requireWrite, writeIntervalMs, type Writer } from "../writer";
import type { AcknowledgedWrite } from "../writes";
import { canaryFaults } from "./faults";
import { summarizePeriod } from "../../../contract/logic/history/period";
import { describeHistory } from "../evidence";

const toleranceMs = 2_000;
const settleMs = 5_000;
const patienceMs = 120_000;

function drawFault(seed: number, options: RoundOptions): string {
  return createDice(seed).takeInTurn("fault", selectFaults(options, Object.keys(canaryFaults)));
}

export const canaryDrill: DrillKind = {
  // The client writes to one shard of Redis Cluster, and the canary to all.
  clusters: Object.keys(drillTargets).filter((cluster) => cluster !== "redis-cluster"),
  flags: ["fault"],
  describeRound: (_cluster, seed, options) => drawFault(seed, options),
  prepare: async ({ lab, cluster, options }) => {
    await drillTargets[cluster].prepare(lab);
    return (stage, seed) => playRound(stage, drillTargets[cluster], drawFault(seed, options));
  },
};

async function playRound(stage: Stage, target: DrillTarget, fault: string): Promise<RoundOutcome> {
  const { lab } = stage;
  const evenkeel = stage.openConsole();
  const clusterId = await addCluster(evenkeel, target);
  await installCanary(evenkeel, clusterId);
  const writer = stage.startWriter(target);
  const first = await waitUntilSettled(evenkeel, writer);
  const others = (target.unitHosts ?? target.hosts).filter((host) => host !== first);
  const [startMs, fromMs] = [performance.now(), Date.now()];
  await canaryFaults[fault]({ lab, unit: target.unit, hosts: [first, ...others] });
  const last = await waitUntilSettled(evenkeel, writer);
  const [endMs, untilMs] = [performance.now(), Date.now()];
  const { findings, clientCheck } = await evenkeel.read();
  const intervalMs = clientCheck?.canary?.intervalMs ?? 0;

  const history = await evenkeel.ask("past:read", { clusterId, fromMs, untilMs });
  stage.addEvidence("history", () => describeHistory(history));
  const { partialMs, unavailableMs, suspectedMs } = summarizePeriod(history, []);
  const recordedMs = partialMs + unavailableMs + suspectedMs;
  const clientMs = sumPausesMs(writer.writes, startMs, endMs, target.writeIntervalMs ?? writeIntervalMs);

  const acknowledged = [...writer.writes];
  const storedIds = await readStoredIds(lab, target, last);
  const lost = acknowledged.filter(({ id }) => !storedIds.has(id));
  const lostSpanMs = (lost.at(-1)?.acknowledgedAt ?? 0) - (lost[0]?.acknowledgedAt ?? 0);
  const isReported = findings.some(
    (one) => one.code === dataLostCode && Number(one.facts["canaryCount"]) > 0 && one.firstSeenAt >= fromMs,
  );
  return {
    failures: listFailures({
      "the recorded downtime is not the client's": Math.abs(recordedMs - clientMs) > Math.max(toleranceMs, intervalMs),
      "a loss was reported, and the client lost nothing": isReported && lost.length === 0,
      "the client's loss was not reported": !isReported && lostSpanMs > intervalMs,
    }),
    counts: { "writes lost": lost.length, "losses reported": Number(isReported) },
    timesMs: { [`${fault}: the client's downtime`]: clientMs, [`${fault}: recorded downtime`]: recordedMs },
    remarks: [`the client waited ${Math.round(clientMs)} ms, and Evenkeel recorded ${Math.round(recordedMs)} ms`],
  };
}

/** Resolves to the host that acknowledges writes once the client, the canary and every server are back. */
async function waitUntilSettled(evenkeel: LabConsole, writer: Writer): Promise<string> {
  await evenkeel.until(({ members, clientCheck }) => {
    const isUp = members.every(
      ({ role, roleTraits }) => role.state === "known" && roleTraits?.includes("stopped") !== true,
    );
    return isUp && clientCheck?.canary?.state === "writing";
  }, patienceMs);
  await pause(settleMs);
  return requireWrite(writer, patienceMs);
}

/** An outage begins at any moment of the client's own pause between two writes, so half of that pause is no downtime. */
function sumPausesMs(writes: readonly AcknowledgedWrite[], fromMs: number, untilMs: number, rhythmMs: number): number {
  const timesMs = writes.map(({ acknowledgedAt }) => acknowledgedAt).filter((atMs) => atMs <= untilMs);
  const gapsMs = timesMs.slice(1).flatMap((atMs, at) => (atMs > fromMs ? atMs - timesMs[at] : []));
  return gapsMs.filter((ms) => ms - rhythmMs >= toleranceMs / 2).reduce((sum, ms) => sum + ms - rhythmMs / 2, 0);
}
