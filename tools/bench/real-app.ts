import { readFileSync } from "node:fs";
import type { CDPSession, ElectronApplication, Page } from "@playwright/test";
import type { RequestOutput, RequestReply, RequestName, RequestInput } from "../../contract/ipc/channels";

/** Sends a request to the core through the same API that the window uses. */
export async function requestFromCore<N extends RequestName>(
  page: Page,
  name: N,
  argument: RequestInput<N>,
): Promise<RequestOutput<N>> {
  const reply = await page.evaluate<RequestReply<N>>(`evenkeel.request["${name}"](${JSON.stringify(argument)})`);
  if (!reply.ok) throw new Error(`${name}: ${JSON.stringify(reply.sentence)}`);
  return reply.value;
}

export async function findCorePid(app: ElectronApplication): Promise<number> {
  const processes = await app.evaluate((electron) => electron.app.getAppMetrics());
  const core = processes.find(({ name }) => name === "Evenkeel core");
  if (core === undefined) throw new Error("the app has no core");
  return core.pid;
}

const tickMs = 10;

/**
 * Returns the CPU time of all threads and the resident memory of a process, read from /proc. `mostMB` is the peak
 * resident size. Throws if the process has exited.
 */
export function readProcessUsage(pid: number): {
  readonly cpuMs: number;
  readonly nowMB: number;
  readonly mostMB: number;
} {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const [user, system] = stat
    .slice(stat.lastIndexOf(")") + 2)
    .split(" ")
    .slice(11, 13);
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const size = (name: string): number =>
    Math.round((Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]) * 1024) / 1e6);
  return { cpuMs: (Number(user) + Number(system)) * tickMs, nowMB: size("VmRSS"), mostMB: size("VmHWM") };
}

export async function readPerformanceMetric(cost: CDPSession, metricName: string): Promise<number> {
  const { metrics } = await cost.send("Performance.getMetrics");
  return metrics.find(({ name }) => name === metricName)?.value ?? Number.NaN;
}
