// Compares the downtime in an exported report with the pauses between the client's writes, without a canary.
import { setTimeout as pause } from "node:timers/promises";
import { listOutageEpisodes } from "../../../contract/logic/history/episodes";
import { describeHistory } from "../evidence";
import { createDice } from "../dice";
import type { DrillTarget } from "../drill-target";
import { healCluster } from "../heal";
import { listFailures, type DrillKind, type RoundOutcome } from "../kind";
import { addCluster } from "../operator";
import { selectFaults, type RoundOptions } from "../options";
import { waitForLeader } from "../reader";
import type { Stage } from "../stage";
import { drillTargets } from "../targets";
import { requireWrite, writeIntervalMs } from "../writer";
import { readReportedDowntime, type ReportedDowntime } from "./read-report";
import { listStories, stories } from "./stories";

/** The default interval, and the time that a poll takes. */
const pollMs = 6_000;
/** A report rounds both ends of a range outwards, to whole seconds. */
const roundingMs = 2_000;
/** A shorter pause between two writes is slowness. */
const shortestPauseMs = 2_500;
/** Evenkeel needs 40 seconds to learn what is usual. */
const calmMs = 55_000;
const settleMs = 20_000;
const patienceMs = 120_000;

function drawStory(cluster: string, seed: number, options: RoundOptions): string {
  return createDice(seed).takeInTurn("story", selectFaults(options, listStories(drillTargets[cluster])));
}

export const reportDrill: DrillKind = {
  clusters: ["postgresql", "patroni", "mariadb", "redis-replication", "redis-sentinel", "etcd"],
  flags: ["fault"],
  describeRound: drawStory,
  prepare: async ({ lab, cluster, options }) => {
    await drillTargets[cluster].prepare(lab);
    return (stage, seed) => {
      const lastsMs = createDice(seed).choose("length", [20_000, 23_000, 27_000, 31_000, 34_000, 38_000]);
      return playRound(stage, drillTargets[cluster], drawStory(cluster, seed, options), lastsMs);
    };
  },
};

async function playRound(stage: Stage, target: DrillTarget, name: string, lastsMs: number): Promise<RoundOutcome> {
  const story = stories[name];
  const leader = await waitForLeader(stage.lab, target);
  const writers = [stage.startWriter(story.isClientPinned ? { ...target, hosts: [leader] } : target)];
  const evenkeel = stage.openConsole();
  const clusterId = await addCluster(evenkeel, target);
  await pause(calmMs);

  const [startMs, fromMs] = [performance.now(), Date.now()];
  const others = target.hosts.filter((host) => host !== leader);
  const redirectClient = (): void => void writers.unshift(stage.startWriter(target));
  const scene = { stage, target, evenkeel, leader, others, lastsMs, redirectClient };
  await story.play(scene);
  await requireWrite(writers[0], patienceMs);
  await pause(settleMs);

  const timesMs = writers.flatMap(({ writes }) => writes.map(({ acknowledgedAt }) => acknowledgedAt));
  const pausesMs = listPausesMs(timesMs, startMs);
  const reported = await readReportedDowntime(evenkeel, clusterId, fromMs);
  const history = await evenkeel.ask("past:read", { clusterId, fromMs, untilMs: Date.now() });
  stage.addEvidence("history", () => describeHistory(history));

  await story.cleanUp?.(scene);
  const left = await healCluster(stage, evenkeel, writers[0]);
  return { ...judgeReport(reported, pausesMs), isClusterBroken: left.length > 0 };
}

function listPausesMs(timesMs: readonly number[], fromMs: number): readonly number[] {
  const sorted = timesMs.toSorted((one, other) => one - other);
  const gapsMs = sorted.slice(1).flatMap((atMs, at) => (atMs > fromMs ? atMs - sorted[at] - writeIntervalMs : []));
  return gapsMs.filter((ms) => ms >= shortestPauseMs);
}

/** A pause that is shorter than a poll can lie between two of them, so the report may lack it. */
function judgeReport(reported: ReportedDowntime, pausesMs: readonly number[]): RoundOutcome {
  const { downMs, minMs, maxMs, slowMs, doubtMs, outages } = reported;
  const clientMs = pausesMs.reduce((sum, ms) => sum + ms, 0);
  const longMs = pausesMs.filter((ms) => ms > pollMs).reduce((sum, ms) => sum + ms, 0);
  const episodeCount = outages.flatMap(({ episodes }) => listOutageEpisodes(episodes)).length;
  const seconds = (ms: number): string => (ms / 1_000).toFixed(1);
  return {
    failures: listFailures({
      "the client's outage is longer than the reported range": longMs > maxMs,
      "the client's outage is shorter than the reported range": clientMs < minMs,
      "the range is wider than two polls": maxMs - minMs > 2 * pollMs * episodeCount + roundingMs,
    }),
    counts: { outages: pausesMs.length, "slow periods reported": Number(slowMs > 0) },
    remarks: [
      `the client waited ${pausesMs.map(seconds).join(" + ") || 0} s; the report has ${seconds(downMs)} s ` +
        `(${seconds(minMs)} to ${seconds(maxMs)}), ${seconds(slowMs)} s slow and ${seconds(doubtMs)} s in doubt`,
    ],
  };
}
