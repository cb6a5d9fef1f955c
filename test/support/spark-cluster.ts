import { readFileSync } from "node:fs";
import type { Assessment } from "../../contract/model/assessment";
import { spark } from "../../main/engines/spark";
import type { HttpCall, ProbeResultWithRawResponse } from "../../main/remote/probe/probe";
import { createProbeRunner, parseProbeResponse } from "../../main/remote/probe/run-probes";
import type { HostSshClient } from "../../main/remote/ssh/access";
import { readResponse, replayCase } from "../../tools/record/case";
import { assessMembers } from "../../tools/record/evaluate-case";
import { createFakeClock } from "./fake-clock";
import type { UntypedValue } from "./field-cases";

/** The bodies that Spark 4.3.0 sent in the lab after each of the summing job's faults, by the path that they answer. Only the first stage is kept. */
const captured: Record<string, UntypedValue> = JSON.parse(readFileSync("test/fixtures/spark-responses.txt", "utf8"));

/** Polls the recorded healthy cluster through the real probes, with the active master's and the drivers' responses open to edits. */
export function simulateSparkCluster(caseName = "healthy") {
  const clock = createFakeClock();
  const engine = spark.open((opened): UntypedValue => opened);
  const recorded: readonly UntypedValue[] = replayCase(engine, caseName, (raw) => raw);
  const leader = recorded.find(({ readings }) => readings.master?.value.state === "active");
  const { member, node } = leader.memberConfig;
  const master = JSON.parse(readResponse("spark", caseName, member, "master").replace(/^.*/, ""));
  const application = Object.assign(master.activeapps[0], { starttime: clock.nowMs() - 600_000 });
  const bodies = structuredClone(captured);
  const [stage, lostExecutor] = [
    bodies["/stages"][0],
    bodies["/allexecutors"].find((one: UntypedValue) => !one.isActive),
  ];
  bodies["/stages"] = [{ ...stage, numCompleteTasks: 0 }];
  bodies["/allexecutors"] = bodies["/allexecutors"].filter((one: UntypedValue) => one.isActive);
  const { gauges } = bodies["/metrics/json/"];
  for (const name of Object.keys(gauges)) if (/waitingBatches|inputRate/.test(name)) gauges[name].value = 0;

  const call = (_access: unknown, { path }: HttpCall): Promise<string> => {
    cluster.requests.push(path);
    const body =
      path === "/json/" ? master : Object.entries(bodies).find(([end]) => path.split("?")[0]?.endsWith(end))?.[1];
    if (body instanceof Error) return Promise.reject(body);
    return Promise.resolve(`HTTP/1.1 200 OK\n\n${typeof body === "string" ? body : JSON.stringify(body)}`);
  };
  const take = createProbeRunner({ clock, wire: { call } as UntypedValue });
  const formatTime = (agoMs: number): string => new Date(clock.nowMs() - agoMs).toISOString().replace("Z", "GMT");
  let memory: unknown;
  let previous = new Map<string, ProbeResultWithRawResponse>();

  const cluster = {
    master,
    application,
    leader,
    bodies,
    requests: [] as string[],
    silentWorkers: [] as number[],
    answer: (who: string, probe: string, raw: string) => {
      const { memberConfig, readings } = recorded.find((one) => one.memberConfig.member === who);
      readings[probe] = parseProbeResponse(
        engine.reading.probes(memberConfig)[probe],
        raw,
        () => readings[probe].evidence,
      );
    },
    loseExecutor: (removeReason: string, agoMs = 0) =>
      bodies["/allexecutors"].push({ ...lostExecutor, removeReason, removeTime: formatTime(agoMs) }),
    failStage: (failureReason: string) =>
      bodies["/stages"].push({ ...stage, status: "FAILED", failureReason, completionTime: formatTime(0) }),
    runStage: (forMs: number) => (bodies["/stages"] = [{ ...stage, submissionTime: formatTime(forMs) }]),
    setGauge: (end: string, value: number) =>
      (gauges[Object.keys(gauges).find((name) => name.endsWith(end)) ?? end] = { value }),
    /** Adds executors to the master's page of the application. */
    launch: (worker: number, ...states: readonly string[]) => {
      const row = /<tr>\s*<td>0<\/td>[^]*?<\/tr>/.exec(bodies["/app/"])?.[0] ?? "";
      for (const state of states)
        bodies["/app/"] += row
          .replace(">0<", `>${bodies["/app/"].split("<tr>").length}<`)
          .replace(/worker-[^<]+/, master.workers[worker].id)
          .replace("RUNNING", state);
    },
    poll: async (afterMs = 5_000): Promise<Assessment> => {
      for (const at of cluster.silentWorkers)
        if (memory === undefined) master.workers[at].lastheartbeat = clock.nowMs();
      clock.pass(afterMs);
      cluster.requests = [];
      for (const [at, worker] of master.workers.entries())
        if (!cluster.silentWorkers.includes(at)) worker.lastheartbeat = clock.nowMs();
      for (const one of master.activeapps) one.duration = clock.nowMs() - one.starttime;
      const probes = engine.reading.probes(leader.memberConfig);
      const taken = await take(
        { node } as HostSshClient,
        member,
        { master: probes.master, reports: probes.reports },
        previous,
      );
      previous = new Map(Object.values(taken).map((one) => [one.reading.evidence.id, one]));
      const members = recorded.map((one) => {
        const readings = Object.entries<UntypedValue>(one.readings).map(([name, reading]) => [
          name,
          (one === leader && taken[name]?.reading) || {
            ...reading,
            evidence: { ...reading.evidence, takenAt: clock.nowMs() },
          },
        ]);
        return { ...one, readings: Object.fromEntries(readings), memory };
      });
      memory = engine.reading.remember(engine.reading.snapshot(members)).value;
      return assessMembers(engine, caseName, members);
    },
  };
  return cluster;
}
