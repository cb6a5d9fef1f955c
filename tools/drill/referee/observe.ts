// The comparisons that several events share.
import { getShownClusterLevel, isFindingSeenOnlyOnce } from "../../../contract/logic/findings";
import { summarizeFindings } from "../../lab/console";
import { readUntil } from "../reader";
import { harms } from "./harms";
import { noHarm, someHarm } from "./judge";
import type { Scene } from "./scene";
import { interpretHealth } from "./statements";

/** How long the health may lag behind what the client sees. */
const healthGraceMs = 45_000;

export async function compareHealth(scene: Scene, moment: string, isUntouched = false): Promise<void> {
  const { evenkeel, client, target } = scene;
  const look = async () => {
    const [seen, host] = await Promise.all([evenkeel.read(), client.waitForWrite(target.patienceMs / 5)]);
    return { seen, isRefused: host === null, claim: interpretHealth(getShownClusterLevel(seen), isUntouched) };
  };
  const { seen, isRefused, claim } = await readUntil(
    look,
    (one) => {
      if (one.seen.findings.some(isFindingSeenOnlyOnce)) return false;
      if (one.isRefused) return one.claim !== noHarm;
      return isUntouched ? one.claim === noHarm : one.claim !== someHarm || scene.weaknesses.length > 0;
    },
    healthGraceMs,
  );
  const harm = harms.refusedAt(moment);
  const said = [getShownClusterLevel(seen), ...summarizeFindings(seen)].join(", ");
  scene.quote({ source: "health", said, about: [harm], claim, mayOverstate: !isUntouched });
  scene.observe(harm, isRefused);
}

/** Lists what worked before the event and does not come back, apart from what is on the `failed` hosts. */
export function listBrokenParts(scene: Scene, failed: readonly string[], withinMs: number): Promise<readonly string[]> {
  const expected = scene.before.parts.filter((part) => !failed.some((host) => part.includes(host)));
  const listBroken = async () => {
    const working = await scene.client.listWorkingParts();
    return expected.filter((part) => !working.includes(part));
  };
  return readUntil(listBroken, ({ length }) => length === 0, withinMs);
}

/** Records what a run has left. Returns the host that takes writes, if any does. */
export async function observeAfterRun(scene: Scene, failed: readonly string[] = []): Promise<string | null> {
  const { client, before, target } = scene;
  const leader = await client.waitForWrite();
  if (before.isServed) scene.observe(harms.refusedAfterRun, leader === null);
  if (leader === null) return null;
  scene.observe(harms.rowsLostByRun, await client.countMissingRows(leader));
  scene.observe(harms.oldDataLostByRun, await client.countMissingRows(leader, before.atMs));
  const broken = await listBrokenParts(scene, failed, target.patienceMs);
  scene.observe(harms.serverLeftBehind, broken.length > 0, broken.join(", "));
  for (const weakness of scene.weaknesses) {
    if (weakness.hasData) scene.observe(harms.otherDataLost, !(await weakness.hasData(scene, leader)));
    if (weakness.isWorking && failed.length === 0) scene.observe(harms.workEnded, !(await weakness.isWorking(scene)));
  }
  return leader;
}
