import { createFakeClock } from "../../../support/fake-clock";
import { createRecord } from "../../../../main/operations/shared/record";

/** An execution whose runner records its calls. Each approval ends as the next of `results`. */
export function createExecution(results = [], change = {}) {
  const clock = createFakeClock();
  const calls = [];
  const runner = {
    ...{ listStoredRuns: () => [], runs: () => results, ended: () => Promise.resolve(results.shift()) },
    approve: (_planId, _fingerprint, typed) => Promise.resolve({ runId: calls.push(`approve ${typed}`) }),
    acknowledge: (runId) => calls.push(`acknowledge ${runId}`),
    stop: (runId) => calls.push(`stop ${runId}`),
  };
  const core = new AbortController();
  const refresh = (clusterId) => void calls.push(`refresh ${clusterId}`);
  const deps = { clock, runner, refresh, pause: clock.pause, closing: core.signal };
  const record = {
    ...createRecord({ operationId: "own", clusterIds: ["c"], operator: "", reason: "", approvedAt: 0 }),
    expiresAt: Infinity,
    ...change.record,
  };
  const write = () => Promise.resolve(void calls.push(`write ${record.state}`));
  const close = () => core.abort(new Error("closed"));
  return { deps, calls, write, close, clusterIds: ["c"], ...change, record };
}
