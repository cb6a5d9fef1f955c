import { setTimeout as pause } from "node:timers/promises";
import type { LabConsole } from "../../lab/console";
import { getClusterId, waitForVerification } from "../../lab/verification";

/** The machine's own delays come in spells, so many short windows share them out better than a few long ones. */
const windowMs = 5_000;
const windowCount = 24;
/** Chunks start small, and would flatter the first seconds. */
const rampUpMs = 2_000;

const findP99 = (windows: readonly number[][]): number => {
  const sorted = windows.flat().sort((one, other) => one - other);
  return sorted[Math.floor(0.99 * sorted.length)] ?? NaN;
};
const formatChange = (before: number, after: number): string => `${(100 * (after / before - 1)).toFixed(0)}%`;

/** Alternates between windows without and with a throttled verification, so that both see the same machine. */
export async function measureWriteLatency(client: LabConsole, takeLatencies: () => Promise<number[]>): Promise<void> {
  const clusterId = await getClusterId(client);
  const measureWindow = async (): Promise<number[]> => {
    await takeLatencies();
    await pause(windowMs);
    return takeLatencies();
  };
  const readDoneBytes = async (): Promise<number> => {
    const { current, units } = await waitForVerification(client, () => true);
    // A window in which the verification had ended would show no effect.
    if (current?.state !== "running") throw new Error(`the verification is ${current?.state}; use a larger --size-mb`);
    return current.progress * units.reduce((sum, unit) => sum + unit.sizeBytes, 0);
  };
  const [alone, beside]: [number[][], number[][]] = [[], []];
  let readBytes = 0;
  for (let window = 0; window < windowCount; window += 1) {
    alone.push(await measureWindow());
    await client.ask("verify:start", { clusterId, isThrottled: true });
    await pause(rampUpMs);
    readBytes -= await readDoneBytes();
    beside.push(await measureWindow());
    readBytes += await readDoneBytes();
    await client.ask("verify:pause", { clusterId });
  }
  const [before, during] = [findP99(alone), findP99(beside)];
  const [even = NaN, odd = NaN] = [0, 1].map((parity) => findP99(alone.filter((_, at) => at % 2 === parity)));
  console.log(`  throttled: ${(readBytes / 2 ** 20 / ((windowCount * windowMs) / 1_000)).toFixed(2)} MiB/s`);
  console.log(
    `  writer's 99th percentile: ${before.toFixed(2)} ms alone, ${during.toFixed(2)} ms while throttled (${formatChange(before, during)})`,
  );
  console.log(`  noise, as the change between the even and the odd windows alone: ${formatChange(even, odd)}`);
}
