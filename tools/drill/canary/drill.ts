// `npm run drill:canary CLUSTER...` exits with 1 if the recorded downtime or losses differ from a client's. See docs/development/drill.md.
import { loadavg } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { dataLostCode } from "../../../contract/logic/findings";
import type { EventHistory } from "../../../contract/model/history/event-history";
import { summarizePeriod } from "../../../contract/model/history/period";
import { openLabConsole, type LabConsole } from "../../lab/console";
import { startLab, type Lab } from "../../lab/start-lab";
import { addCluster, installCanary } from "../operator";
import { continueInIsolation } from "../processes";
import { readUntil } from "../referee/client";
import { password } from "../targets";
import { startWriter, type Writer } from "../writer";
import type { AcknowledgedWrite } from "../writes";
import { canaryFaults } from "./faults";
import { canaryTargets, type CanaryTarget } from "./targets";

interface Site {
  readonly lab: Lab;
  readonly target: CanaryTarget;
  readonly evenkeel: LabConsole;
  readonly clusterId: string;
  readonly writer: Writer;
}

const toleranceMs = 2_000;
const settleMs = 5_000;
const patienceMs = 120_000;

const { values, positionals: recipes } = parseArgs({
  allowPositionals: true,
  options: { fault: { type: "string", multiple: true, default: Object.keys(canaryFaults) } },
});
if (recipes.length === 0 || recipes.some((recipe) => !(recipe in canaryTargets)))
  throw new Error(`name one or more of: ${Object.keys(canaryTargets).join(", ")}`);
if (values.fault.some((name) => !(name in canaryFaults)))
  throw new Error(`the faults are: ${Object.keys(canaryFaults).join(", ")}`);
await continueInIsolation(recipes);
for (const recipe of recipes) await runRounds(recipe, canaryTargets[recipe]);

async function runRounds(recipe: string, target: CanaryTarget): Promise<void> {
  const lab = await startLab(recipe);
  const evenkeel = openLabConsole(lab.sshConfigPath, password, true);
  let writer: Writer | undefined;
  try {
    await target.prepare(lab);
    const clusterId = await addCluster(evenkeel, target, recipe);
    await installCanary(evenkeel, clusterId);
    writer = startWriter(lab, { ...target, connect: (address) => target.connect(address, lab) });
    for (const fault of values.fault) {
      const result = await playRound({ lab, target, evenkeel, clusterId, writer }, fault);
      console.log(JSON.stringify({ recipe, fault, ...result, load: Math.round(loadavg()[0]) }));
      if (!result.isRight) process.exitCode = 1;
    }
  } finally {
    await writer?.stop();
    await evenkeel.close();
    await lab.stop();
  }
}

/** Resolves to the host that acknowledges writes once the client, the canary and every server are back. */
async function waitUntilSettled({ evenkeel, writer }: Site): Promise<string> {
  await evenkeel.until(({ members, clientCheck }) => {
    const isUp = members.every(
      ({ role, roleTraits }) => role.state === "known" && roleTraits?.includes("stopped") !== true,
    );
    return isUp && clientCheck?.canary?.state === "writing";
  }, patienceMs);
  await pause(settleMs);
  const host = await writer.waitForWrite(patienceMs);
  if (host === null) throw new Error("the client cannot write");
  return host;
}

async function playRound(site: Site, fault: string) {
  const { lab, target, evenkeel, clusterId, writer } = site;
  const first = writer.writes.at(-1)?.host ?? (await waitUntilSettled(site));
  const [startMs, fromMs] = [performance.now(), Date.now()];
  await canaryFaults[fault]({
    lab,
    unit: target.unit,
    hosts: [first, ...(target.unitHosts ?? target.hosts).filter((host) => host !== first)],
  });
  const host = await waitUntilSettled(site);
  const [endMs, untilMs] = [performance.now(), Date.now()];
  const { findings, clientCheck } = await evenkeel.read();
  const intervalMs = clientCheck?.canary?.intervalMs ?? 0;

  const history = await evenkeel.ask("past:read", { clusterId, fromMs, untilMs });
  const { partialMs, unavailableMs, suspectedMs } = summarizePeriod(history, []);
  const recordedMs = partialMs + unavailableMs + suspectedMs;
  const clientMs = sumPausesMs(writer.writes, startMs, endMs, target.writeIntervalMs ?? 200);

  const lost = await listLostWrites(site, host, startMs);
  const isReported = findings.some(
    (one) => one.code === dataLostCode && Number(one.facts["canaryCount"]) > 0 && one.firstSeenAt >= fromMs,
  );
  const lostSpanMs = (lost.at(-1)?.acknowledgedAt ?? 0) - (lost[0]?.acknowledgedAt ?? 0);
  const isLossRight = isReported ? lost.length > 0 : lostSpanMs <= intervalMs;
  const isRight = isLossRight && Math.abs(recordedMs - clientMs) <= Math.max(toleranceMs, intervalMs);
  if (!isRight) printHistory(history);
  return {
    isRight,
    clientMs: Math.round(clientMs),
    recordedMs: Math.round(recordedMs),
    lostRows: lost.length,
    isReported,
  };
}

function printHistory({ episodes, fromMs }: EventHistory): void {
  for (const { told, ...span } of episodes) {
    const what = told.kind === "finding" ? told.finding.code : JSON.stringify(told);
    console.error(`  ${span.fromMs - fromMs} to ${span.untilMs - fromMs} ms: ${what}`);
  }
}

/** An outage begins at any moment of the client's own pause between two writes, so half of that pause is no downtime. */
function sumPausesMs(writes: readonly AcknowledgedWrite[], fromMs: number, untilMs: number, rhythmMs: number): number {
  const timesMs = writes.map(({ acknowledgedAt }) => acknowledgedAt).filter((atMs) => atMs <= untilMs);
  const gapsMs = timesMs.slice(1).flatMap((atMs, at) => (atMs > fromMs ? atMs - timesMs[at] : []));
  return gapsMs.filter((ms) => ms - rhythmMs >= toleranceMs / 2).reduce((sum, ms) => sum + ms - rhythmMs / 2, 0);
}

/** Lists the rows of this round, and of the seconds before it, that the cluster acknowledged and no longer has. */
async function listLostWrites(
  { lab, target, writer }: Site,
  host: string,
  fromMs: number,
): Promise<readonly AcknowledgedWrite[]> {
  if (target.isWriteOnly) return [];
  const acknowledged = writer.writes.filter(({ acknowledgedAt }) => acknowledgedAt > fromMs - settleMs);
  const read = () => target.connect(lab.host(host).address, lab).then((one) => one.read().finally(() => one.close()));
  const contents = await readUntil(() => read().catch(() => null), Boolean, patienceMs);
  if (contents === null) throw new Error(`${host} took a write, but its rows cannot be read`);
  return acknowledged.filter(({ id }) => !contents.ids.has(id));
}
