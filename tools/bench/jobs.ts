// Measures a YARN cluster that runs 10,000 applications a day, from the ResourceManager's response to the Jobs tab.
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Cluster } from "../../contract/model/inventory";
import type { JobsOverview } from "../../contract/model/jobs";
import type { AskHost } from "../../main/engines/api/jobs";
import { createYarnJobSource } from "../../main/engines/shared/yarn-applications/runs";
import { parseYarnRestResponse } from "../../main/engines/yarn/reading/web-service";
import { buildJobsOverview } from "../../main/monitor/jobs/overview";
import { createJobTracker } from "../../main/monitor/jobs/tracker";
import type { HttpLogin, Probe, Reading } from "../../main/remote/probe/probe";
import { createJobRunStore } from "../../main/base/store/job-runs";
import { buildFrameUrl, withGallery } from "../gallery/open-gallery";
import { measureCpuMs, openTab } from "./cluster-tabs";
import { computeMedian, measure } from "./measure";
import { openHistory } from "../../main/base/store/history";

const gapMs = 8_640;
/** Enough to reach the limit of stored runs. */
const storedCount = 30_000;
const cluster = { clusterId: "large", importantJobs: [{ name: "load-1 *" }] } as Cluster;
const login: HttpLogin = { service: "ResourceManager", target: { kind: "tcp", host: "rm", port: 8088 }, tls: null };

/** Two of three belong to one of 200 regular jobs, and the others are queries, of which some fail. */
function buildApplication(number: number): object {
  const isQuery = number % 3 === 0;
  const startedTime = number * gapMs;
  return {
    ...{ id: `application_1798000000000_${number}`, user: isQuery ? "ann" : "etl", queue: "default" },
    name: isQuery ? `select * from t${number.toString(36)}x where id = 7` : `load-${number % 300} ${startedTime}`,
    ...{ state: "FINISHED", finalStatus: number % 30 === 0 ? "FAILED" : "SUCCEEDED", applicationType: "TEZ" },
    ...{ startedTime, launchTime: startedTime + 900, finishedTime: startedTime + gapMs, memorySeconds: 123_456 },
    diagnostics: number % 30 === 0 ? "java.lang.OutOfMemoryError: Java heap space" : "",
  };
}

function createResourceManager(): { nowMs: number; listedCount: number; readonly ask: AskHost } {
  const server = {
    nowMs: Date.now(),
    listedCount: 0,
    ask: <T>(_node: string, probe: Probe<T>) => {
      const since = probe.ask.kind === "http" ? /finishedTimeBegin=(\d+)/.exec(probe.ask.path)?.[1] : undefined;
      const last = Math.floor(server.nowMs / gapMs) - 1;
      const count = since === undefined ? 0 : Math.min(storedCount, last + 2 - Math.ceil(Number(since) / gapMs));
      const app = Array.from({ length: count }, (_, age) => buildApplication(last - age));
      server.listedCount = count;
      const value = probe.parse(`HTTP/1.1 200 OK\n\n${JSON.stringify({ apps: { app } })}`);
      return Promise.resolve({ kind: "value", value } as Reading<T>);
    },
  };
  return server;
}

export async function benchJobs(times: number): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-jobs-"));
  const server = createResourceManager();
  const nowMs = (): number => server.nowMs;
  const database = openHistory({ directory, nowMs });
  const store = createJobRunStore({ database, nowMs });
  const tracker = createJobTracker({
    ...{ clock: { nowMs, monotonicMs: nowMs }, isWatching: true, ask: server.ask },
    ...{ listArchives: () => [], listProblemsAt: () => Promise.resolve([]) },
    load: (clusterId) => store.list(clusterId),
    save: (...change) => store.save(...change),
    failed: (error) => {
      throw error;
    },
  });
  const source = createYarnJobSource({ resourceManager: { node: "rm", login }, parseResponse: parseYarnRestResponse });
  const poll = (): Promise<unknown> => {
    server.nowMs += 20_000;
    return tracker.notePoll(cluster, source, true);
  };
  const readOverview = async (): Promise<JobsOverview> => buildJobsOverview(await tracker.read(cluster));
  const print = (what: string, cpuMs: readonly number[] | null): void =>
    console.log(`  ${computeMedian(cpuMs ?? []).toFixed(0)} ms of CPU ${what}`);
  try {
    console.log(`\nJobs, 10,000 applications a day, medians of ${times}:`);
    print(`for the first reading, of ${storedCount} applications`, (await measure("", 1, poll)).cpuMs);
    const { cpuMs } = await measure("", times, poll);
    print(`for a later one, which lists ${server.listedCount}`, cpuMs);
    print(
      "in the core for the tab",
      (await measure("", times, async () => JSON.stringify(await readOverview()))).cpuMs,
    );
    print("in the window for the tab", await measureTab(await readOverview(), times));
    await database.close();
    const bytes = readdirSync(directory).reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
    console.log(`  ${(bytes / 2 ** 20).toFixed(1)} MiB on disk`);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function measureTab(overview: JobsOverview, times: number): Promise<readonly number[]> {
  const spentMs: number[] = [];
  await withGallery(
    async (page, address) => {
      const clusterId = "yarn/healthy";
      const options = { language: "en", colours: "light", clusterIds: [clusterId], run: null };
      await page.goto(buildFrameUrl(address, options, { kind: "cluster", clusterId, page: "overview" }));
      await page.getByRole("tab", { name: "Jobs" }).waitFor();
      await page.evaluate((json) => {
        (window as unknown as { given: Record<string, unknown> }).given["jobs:read"] = JSON.parse(json);
      }, JSON.stringify(overview));
      const session = await page.context().newCDPSession(page);
      await session.send("Performance.enable", { timeDomain: "threadTicks" });
      for (let round = 0; round <= times; round += 1) {
        spentMs.push(
          await measureCpuMs(session, async () => {
            await openTab(page, "Jobs");
            await page.getByText("load-1 *").waitFor();
          }),
        );
        await openTab(page, "Balance");
      }
    },
    { clock: "real" },
  );
  // The first round loads the tab's code.
  return spentMs.slice(1);
}
