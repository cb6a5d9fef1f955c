// A replaced primary boots under the settings that `evenkeel add` leaves.
import { setTimeout as pause } from "node:timers/promises";
import { listAvailableTargets, type LabConsole } from "../lab/console";
import { createInstallation } from "../lab/installation";
import type { Lab } from "../lab/start-lab";
import { createDice } from "./dice";
import { electsLeader, type DrillTarget } from "./drill-target";
import { describeRun } from "./evidence";
import { healCluster } from "./heal";
import type { DrillKind, RoundOutcome } from "./kind";
import { listProblems } from "./operator";
import type { Stage } from "./stage";
import { drillTargets } from "./targets";
import { requireWrite } from "./writer";

/** What surrounds the old primary's boot. The hosts in `away` lose power before it, and return after `staysAwayMs`. */
interface Boot {
  readonly name: string;
  readonly isWatched: boolean;
  readonly away: "none" | "successor" | "all";
  readonly staysAwayMs: number;
}

/** The absences outlast the check's wait for a silent peer, and systemd's default limit of 90 seconds for a start. */
const boots: readonly Boot[] = [
  { name: "Evenkeel stopped, all peers off", isWatched: false, away: "all", staysAwayMs: 100_000 },
  { name: "Evenkeel stopped", isWatched: false, away: "none", staysAwayMs: 0 },
  { name: "Evenkeel watching", isWatched: true, away: "none", staysAwayMs: 0 },
  { name: "Evenkeel stopped, new primary off", isWatched: false, away: "successor", staysAwayMs: 30_000 },
  { name: "Evenkeel stopped", isWatched: false, away: "none", staysAwayMs: 0 },
];

/** Without the check, the old primary confirms its first write well within this time. */
const observeMs = 15_000;
const successorBootMs = 60_000;
const patienceMs = 180_000;

const drawBoot = (seed: number): Boot => createDice(seed).takeInTurn("boot", boots);

export const returningPrimaryDrill: DrillKind = {
  clusters: Object.keys(drillTargets).filter((cluster) => !electsLeader(drillTargets[cluster])),
  flags: ["no-start-check"],
  describeRound: (_cluster, seed) => drawBoot(seed).name,
  prepare: async ({ lab, cluster, options, defer }) => {
    const target = drillTargets[cluster];
    const installation = createInstallation(lab.sshConfigPath);
    defer(installation.close);
    await target.prepare(lab);
    const answer = options.wantsStartCheck ? "--yes" : "--no-start-check";
    const added = await installation.runWithExitCode("add", target.hosts[0], answer);
    if (added.code !== 0) throw new Error(added.text);
    return (stage, seed) => playRound(stage, target, installation.directory, drawBoot(seed));
  },
};

async function playRound(stage: Stage, target: DrillTarget, directory: string, boot: Boot): Promise<RoundOutcome> {
  const { lab } = stage;
  const writer = stage.startWriter(target);
  const evenkeel = stage.openConsole(directory);
  await evenkeel.until((seen) => listProblems(seen).length === 0, patienceMs);
  const old = await requireWrite(writer, patienceMs);
  await lab.faults.switchOff(old);
  await failOver(evenkeel, target);
  const successor = await requireWrite(writer, patienceMs);
  const replacedAt = performance.now();
  stage.note(`${successor} has replaced ${old}`);

  if (!boot.isWatched) await evenkeel.close();
  await bootOldPrimary(lab, target, boot, { old, successor });
  const hasSuccessorReturned = (await writer.waitForWrite(successorBootMs)) === successor;
  await pause(observeMs);
  const unitLog = await lab.run(old, `journalctl -b -o cat -u ${target.unit}`);
  stage.note(`${old} has booted`);

  const left = await healCluster(stage, boot.isWatched ? evenkeel : stage.openConsole(directory), writer);
  const lateCount = writer.writes.filter(({ host, sentAt }) => host === old && sentAt > replacedAt).length;
  return {
    failures: [
      ...(lateCount > 0 ? [`${old} confirmed ${lateCount} writes after it was replaced`] : []),
      ...left.map((problem) => `not healed: ${problem}`),
    ],
    counts: {
      "writes on a replaced primary": lateCount,
      "starts that the check refused": Number(unitLog.includes("Evenkeel: not starting")),
      "rounds in which the new primary needed no operator": Number(hasSuccessorReturned),
    },
    isClusterBroken: left.length > 0,
  };
}

async function failOver(evenkeel: LabConsole, { attestedFailover = "" }: DrillTarget): Promise<void> {
  const seen = await evenkeel.until((now) => listAvailableTargets(now, attestedFailover).length > 0, patienceMs);
  const run = await evenkeel.recover(attestedFailover, listAvailableTargets(seen, attestedFailover)[0] ?? "");
  if (run.state !== "done") throw new Error(`the failover failed: ${describeRun(run)}`);
}

async function bootOldPrimary(
  lab: Lab,
  target: DrillTarget,
  { away, staysAwayMs }: Boot,
  { old, successor }: { readonly old: string; readonly successor: string },
): Promise<void> {
  const hosts = { none: [], successor: [successor], all: target.hosts.filter((host) => host !== old) }[away];
  await Promise.all(hosts.map((host) => lab.faults.switchOff(host)));
  await lab.faults.switchOn(old);
  await pause(staysAwayMs);
  await Promise.all(hosts.map((host) => lab.faults.switchOn(host)));
}
