import { fork } from "node:child_process";
import { once } from "node:events";
import { totalmem } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { openLabConsole, type LabConsole } from "../../lab/console";
import { startLab, type Lab } from "../../lab/start-lab";
import { listExceptions, verifyData } from "../../lab/verification";
import { computeMedian, measure, measureHeapMiB } from "../measure";
import { measureWriteLatency } from "./latency";
import type { VerifySubject } from "./subjects";

/** The lab keeps three copies of the data in memory, with their page caches. */
export const defaultVerifySizeMb = Math.min(5_000, Math.floor(totalmem() / 2 ** 20 / 10));
const loadBatchSize = 100_000;

export async function benchVerification(subject: VerifySubject, sizeMb: number, passes: number): Promise<void> {
  const lab = await startLab(subject.name, { extraDataMb: 2 * sizeMb });
  const client = openLabConsole(lab.sshConfigPath);
  try {
    await client.findAndKeep(lab.hosts[0]!.name, subject.engine);
    const fullCount = subject.countItems(sizeMb);
    let loadedCount = 0;
    for (const count of [fullCount / 10, fullCount]) {
      const isFull = count === fullCount;
      for (let first = loadedCount + 1; first <= count; first += loadBatchSize)
        await subject.load(lab, first, Math.min(count, first + loadBatchSize - 1));
      loadedCount = count;
      if (!isFull) await subject.plant(lab);
      await client.until(({ findings }) => !findings.some(({ code }) => code.endsWith("NotStreaming")));
      const writer = fork(new URL("writer.ts", import.meta.url), [
        subject.engine,
        lab.hosts[0]!.address,
        String(count),
      ]);
      writer.once("exit", (code) => code !== 0 && writer.emit("error", new Error("the writer failed")));
      const takeLatencies = async (): Promise<number[]> => {
        writer.send("take");
        return (await once(writer, "message"))[0];
      };
      try {
        await once(writer, "message");
        console.log(
          `\nVerification of ${subject.engine}, ${count} rows or keys on each of three servers, under writes`,
        );
        await measurePasses(subject, lab, client, isFull ? passes : Math.min(3, passes));
        if (isFull) await measureWriteLatency(client, takeLatencies);
      } finally {
        writer.disconnect();
      }
    }
  } finally {
    await client.close();
    await lab.stop();
  }
}

async function measurePasses(subject: VerifySubject, lab: Lab, client: LabConsole, passes: number): Promise<void> {
  const scope = { only: subject.planted.map((line) => line.replace(/ .*/, "")) };
  const [ownMs, otherMs]: [number[], number[]] = [[], []];
  let [exactCount, sizeBytes] = [0, 0];
  for (let pass = 0; pass < passes; pass += 1) {
    const startedMs = performance.now();
    const status = await verifyData(client, scope);
    ownMs.push(performance.now() - startedMs);
    sizeBytes = status.units.reduce((sum, unit) => sum + unit.sizeBytes, 0);
    if (listExceptions(status).join() === subject.planted.join()) exactCount += 1;
    else console.log(`  pass ${pass + 1} found: ${listExceptions(status).join("; ")}`);
    if (subject.runPtTableChecksum !== undefined && pass < 5)
      otherMs.push(...(await measure("", 1, () => subject.runPtTableChecksum!(lab))).wallMs);
  }
  const format = (values: readonly number[]): string =>
    `${(computeMedian(values) / 1_000).toFixed(1)} s (median of ${values.length})`;
  console.log(
    `  ${Math.round(sizeBytes / 2 ** 20)} MiB unthrottled: ${format(ownMs)}${otherMs.length === 0 ? "" : `; pt-table-checksum: ${format(otherMs)}`}`,
  );
  console.log(`  passes that found the three planted differences and nothing else: ${exactCount} of ${passes}`);
  if (exactCount < passes) process.exitCode = 1;
  // Collecting garbage takes time, so memory has a pass of its own.
  const ended = verifyData(client, scope).then(() => true);
  let heapMiB = 0;
  do heapMiB = Math.max(heapMiB, await measureHeapMiB());
  while (!(await Promise.race([ended, pause(1_000, false)])));
  console.log(`  largest live heap during a pass: ${heapMiB.toFixed(0)} MiB`);
}
