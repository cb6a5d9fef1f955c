// The master's list is built here, because a driver's end cannot be timed against its application's on demand.
import { expect, it } from "vitest";
import { listStandaloneRuns } from "../../../../main/engines/spark/jobs/standalone";

const memberConfig = { settings: { kind: "worker", host: "w1", port: 8081, tls: false, kerberos: false, keytab: "" } };
const daemon = { node: "w1", memberConfig, answer: { kind: "value" } };
const application = {
  id: "app-1-0",
  name: "billing",
  user: "etl",
  state: "FINISHED",
  startedAtMs: 9_000,
  elapsedMs: 5_000,
};
const linking = "INFO StandaloneSchedulerBackend: Connected to Spark cluster with app ID app-1-0";

async function list({ state, log = linking, applications = [application], workerState = "ALIVE", earlier = [] }) {
  const driver = { id: "driver-1", name: "Billing", state, startedAtMs: 1_000, workerId: "worker-1" };
  const [drivers, endedDrivers] = state === "RUNNING" ? [[driver], []] : [[], [driver]];
  const status = { applications: [], drivers, ended: { applications, drivers: endedDrivers } };
  const snapshot = { leader: null, workers: [{ id: "worker-1", host: "w1", state: workerState, daemon }] };
  const response = `HTTP/1.1 200 OK\n\n==== Bytes 0-99 of 99 of stderr ====\n${log}`;
  const ask = (_node, probe) => Promise.resolve({ kind: "value", value: probe.parse(response) });
  const runs = await listStandaloneRuns(snapshot, status, { ask, sinceMs: 0, earlier });
  return runs.map(({ name, outcome, sign }) => [name, outcome, sign ?? []].flat().join(" "));
}

it.each([
  ["has the outcome of its driver", { state: "FINISHED" }, ["billing succeeded"]],
  ["fails with its driver", { state: "FAILED" }, ["billing failed"]],
  ["lasts as long as its driver", { state: "RUNNING" }, ["billing running"]],
  ["is not guessed to belong to a driver", { state: "FAILED", log: "" }, ["billing unknown", "Billing failed"]],
  ["may never have been made (SPARK-2260)", { state: "FAILED", log: "", applications: [] }, ["Billing failed"]],
  [
    "keeps its driver when the log is lost with the worker",
    { state: "ERROR", log: "", workerState: "DEAD", earlier: [{ id: "app-1-0", driverId: "driver-1", endedAt: null }] },
    ["billing failed lost-node"],
  ],
])("an application %s", async (_what, site, expected) => {
  expect(await list(site)).toEqual(expected);
});
