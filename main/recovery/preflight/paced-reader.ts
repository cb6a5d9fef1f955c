import { createConcurrencyLimiter, type ConcurrencyLimiter } from "../../base/limiter";
import type { Probe, Reading } from "../../remote/probe/probe";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { Services } from "../../services";

const maxReadsPerHost = 3;
const maxSlotMs = 10_000;

/** Creates a reader that leaves SSH channels for the polls, although a host may have dozens of peers to try. */
export function createPacedReader(deps: Pick<Services, "access" | "wire" | "clock">) {
  const take = createProbeRunner(deps);
  const limiters = new Map<string, ConcurrencyLimiter>();
  return async (node: string, probe: Probe<unknown>): Promise<Reading<unknown>> => {
    const limiter = limiters.get(node) ?? createConcurrencyLimiter(maxReadsPerHost);
    limiters.set(node, limiter);
    const read = () => take(deps.access.node(node), "preflight", { request: probe }, new Map());
    const { request } = await limiter.run(read, maxSlotMs);
    if (request === undefined) throw new Error("the probe runner returned no reading");
    return request.reading;
  };
}
