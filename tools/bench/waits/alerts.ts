// Times the way from a fault to its message on a webhook, with the default settings.
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../../lab/start-lab";
import { runBuiltCli } from "../built-cli";
import { isHealthy, startBuiltWatch, waitUntil } from "../built-watch";
import { computeMedian, printTable } from "../measure";
import type { Site } from "./site";

interface Fault {
  readonly name: string;
  begin(lab: Lab): Promise<unknown>;
  end(lab: Lab): Promise<unknown>;
}

const unit = "postgresql@15-main";
const faults: readonly Fault[] = [
  {
    name: "The primary hangs",
    begin: (lab) => lab.faults.hang("p1", unit),
    end: (lab) => lab.run("p1", `systemctl kill -s CONT ${unit}`),
  },
  {
    name: "A replica's host loses power",
    begin: (lab) => lab.faults.switchOff("p3"),
    end: (lab) => lab.faults.switchOn("p3"),
  },
];
const pollIntervalMs = 5_000;

export async function benchAlerts(site: Site, rounds: number): Promise<void> {
  const rows: string[][] = [];
  for (const fault of faults) {
    const timesMs: number[] = [];
    // Each round meets the polls at another moment.
    while (timesMs.length < rounds)
      timesMs.push(await timeAlert(site, fault, (timesMs.length / rounds) * pollIntervalMs));
    const cells = [computeMedian(timesMs), Math.max(...timesMs)].map((ms) => `${(ms / 1_000).toFixed(1)} s`);
    rows.push([fault.name, ...cells]);
  }
  printTable(["Fault", "To the alert, median", "Longest"], rows);
}

/** Each round has a new `watch`, because one would take the repeated fault for flapping. */
async function timeAlert(
  { lab, sshConfigPath, clusters: [cluster] }: Site,
  fault: Fault,
  delayMs: number,
): Promise<number> {
  const firedAtMs: number[] = [];
  const receiver = createServer((request, response) => {
    void text(request).then((body) => {
      const { events } = JSON.parse(body) as { events: { type: string }[] };
      if (events.some(({ type }) => type === "firing")) firedAtMs.push(performance.now());
      response.end();
    });
  });
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  const watch = await startBuiltWatch("alerts", sshConfigPath, [cluster]);
  try {
    const urlPath = join(watch.directory, "url");
    writeFileSync(urlPath, `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`);
    await runBuiltCli(["alerts", "add", "bench", "webhook", "--url", `file:${urlPath}`, "--data", watch.directory]);
    await waitUntil("a healthy cluster", () => isHealthy(watch.levels.get(cluster.name)));
    await pause(pollIntervalMs + delayMs);
    if (firedAtMs.length > 0) throw new Error("an alert was sent before the fault");
    const beganAtMs = performance.now();
    await fault.begin(lab);
    await waitUntil("the alert", () => firedAtMs.length > 0, 300_000);
    await fault.end(lab);
    return firedAtMs[0] - beganAtMs;
  } finally {
    await watch.stop();
    receiver.close();
  }
}
