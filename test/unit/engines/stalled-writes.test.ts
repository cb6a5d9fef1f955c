import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { cassandra } from "../../../main/engines/cassandra";
import { etcd } from "../../../main/engines/etcd";
import { hdfs } from "../../../main/engines/hdfs";
import { kafka } from "../../../main/engines/kafka";
import { createBlockedThreadsProbe } from "../../../main/engines/shared/process/blocked-threads";
import { yarn } from "../../../main/engines/yarn";
import { zookeeper } from "../../../main/engines/zookeeper";
import { parseProbeResponse } from "../../../main/remote/probe/run-probes";
import { readResponse, replayCase } from "../../../tools/record/case";
import { assessMembers } from "../../../tools/record/evaluate-case";
import { editCase, listFindingLevels, readAdvice, type UntypedValue } from "../../support/field-cases";

/** A response (null for a timeout) and how long before the latest poll it arrived. */
type Sample = readonly [raw: string | null, agoMs: number];

/** Assesses the healthy recording, with the given earlier and current responses of one member. */
function assessWith(engine, member: string, samples: Record<string, readonly [Sample, Sample]>) {
  return engine.open((opened: UntypedValue) => {
    const members = replayCase(opened, "healthy").map((one: UntypedValue) => {
      if (one.memberConfig.member !== member) return one;
      const { evidence } = one.readings.liveness;
      const read = (at: 0 | 1) =>
        Object.fromEntries(
          Object.entries(samples).map(([name, { [at]: sample }]) => {
            const [raw, agoMs] = sample;
            const taken = { ...evidence, id: `${member}/${name}`, takenAt: evidence.takenAt - agoMs };
            const timeout = { kind: "failed", reason: createMessage("wire/silent"), evidence: taken };
            const probe = opened.reading.probes(one.memberConfig)[name];
            return [name, raw === null ? timeout : parseProbeResponse(probe, raw, () => taken)];
          }),
        );
      return { ...one, previous: { ...one.previous, ...read(0) }, readings: { ...one.readings, ...read(1) } };
    });
    return assessMembers(opened, "healthy", members);
  });
}

const sampleTwice = (before: string | null, now: string | null, agoMs = 15_000): [Sample, Sample] => [
  [before, agoMs],
  [now, 0],
];
const listStalls = (seen) => listFindingLevels(seen).filter((one) => one.endsWith("Stalled"));

describe("etcd", () => {
  const status = readResponse("etcd", "healthy", "e3", "status");
  const read = readResponse("etcd", "healthy", "e3", "quorumRead");
  const stalled = { status: sampleTwice(status, status, 4_000), quorumRead: sampleTwice(read, null) };
  const changeStatus = (field: string) => status.replace(new RegExp(`"${field}":"\\d+"`), `"${field}":"1"`);

  it("reports a leader that applies nothing and serves no linearizable read", () => {
    const seen = assessWith(etcd, "e3", stalled);
    expect(listStalls(seen)).toEqual(["critical etcd/WritesStalled"]);
    expect(readAdvice(seen)).toContain("e3 reports itself as the leader but has made no progress for 15");
  });

  it.each([
    ["is idle", { quorumRead: sampleTwice(read, read) }],
    ["is slow but applies entries", { status: sampleTwice(changeStatus("raftAppliedIndex"), status, 4_000) }],
    ["was elected again after a restart", { status: sampleTwice(changeStatus("raftTerm"), status, 4_000) }],
    ["timed out once after a long interval", { status: sampleTwice(status, status) }],
    ["has timed out for only a few seconds", { quorumRead: sampleTwice(read, null, 8_000) }],
  ])("does not report a leader that %s", (_case, change) => {
    expect(listStalls(assessWith(etcd, "e3", { ...stalled, ...change }))).toEqual([]);
  });

  it("is critical at once if no member serves a linearizable read", () => {
    const seen = editCase(etcd, "healthy").fail(/./, ["quorumRead"], "wire/silent").assess();
    expect(listFindingLevels(seen)).toContain("critical etcd/NoLeader");
  });
});

describe.each([
  { engine: kafka, id: "kafka", member: "k1" },
  { engine: hdfs, id: "hdfs", member: "h1:namenode" },
])("$id", ({ engine, id, member }) => {
  const blocked = "process\nblocked 412 9071\n";
  const assess = (before, now) => assessWith(engine, member, { blockedThreads: sampleTwice(before, now) });

  it("reports a thread that has not woken up since the previous sample", () => {
    const seen = assess(blocked, blocked);
    expect(listFindingLevels(seen)).toEqual([`critical ${id}/WritesStalled`]);
    expect(readAdvice(seen)).toContain("waiting for a disk for at least 15");
  });

  it.each([
    ["is idle", "process\n", "process\n"],
    ["has just begun to wait", "process\n", blocked],
    ["has a slow disk", "process\nblocked 412 9070\n", blocked],
    ["has restarted", "process\nblocked 207 9071\n", blocked],
    ["has recovered", blocked, "process\n"],
  ])("does not report a server that %s", (_case, before, now) => {
    expect(listFindingLevels(assess(before, now))).toEqual([]);
  });

  it("reports the stall when the server no longer returns its status", () => {
    const probes = id === "kafka" ? ["served", "layout"] : ["nameNode", "readiness"];
    const silent = Object.fromEntries(probes.map((name) => [name, sampleTwice(null, null)]));
    const seen = assessWith(engine, member, { ...silent, blockedThreads: sampleTwice(blocked, blocked) });
    expect(listStalls(seen)).toEqual([`critical ${id}/WritesStalled`]);
  });
});

it("does not report a standby NameNode as stalled", () => {
  const blockedThreads = sampleTwice("process\nblocked 4 9\n", "process\nblocked 4 9\n");
  expect(listStalls(assessWith(hdfs, "h2:namenode", { blockedThreads }))).toEqual([]);
});

it.runIf(process.platform === "linux")("lists a named thread only while it is in uninterruptible sleep", async () => {
  const child = spawn("sh", ["-c", "printf 'IPC Server hand' >/proc/$$/comm; echo; read -r _"]);
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-threads-"));
  onTestFinished(() => {
    child.stdin.end();
    rmSync(directory, { recursive: true });
  });
  await once(child.stdout, "data");
  const scan = (threadName: string, root = "/proc") => {
    const { ask, parse }: UntypedValue = createBlockedThreadsProbe(
      { name: "IPC Server hand", words: [], control: "" },
      [threadName],
    );
    const script = ask.script.replace("/proc/[0-9]*", `${root}/${child.pid}`);
    return [...parse(execFileSync("sh", ["-c", script], { encoding: "utf8" })).keys()];
  };
  expect(scan("IPC Server handler")).toEqual([]);
  // Blocking a thread needs a hung disk, so the state is changed in a copy of the real status file.
  const status = readFileSync(`/proc/${child.pid}/status`, "utf8").replace(/^State:.*/m, "State:\tD (disk sleep)");
  mkdirSync(`${directory}/${child.pid}/task/412`, { recursive: true });
  writeFileSync(`${directory}/${child.pid}/comm`, "IPC Server hand\n");
  writeFileSync(`${directory}/${child.pid}/task/412/status`, status);
  expect(scan("IPC Server handler", directory)).toEqual(["412"]);
  expect(scan("FSEditLogAsync", directory)).toEqual([]);
});

describe("cassandra", () => {
  const buildPool = (active: number, done: number) =>
    JSON.stringify([{ active_tasks: active, pending_tasks: 0, completed_tasks: done }]);
  const assess = (before, now, agoMs = 1_000) =>
    assessWith(cassandra, "cs1", { writeProgress: sampleTwice(before, now, agoMs) });

  it("reports writes that wait while none completes", () => {
    const seen = assess(buildPool(1, 40), buildPool(3, 40));
    expect(listFindingLevels(seen)).toEqual(["critical cassandra/WritesStalled"]);
    expect(readAdvice(seen)).toContain("3 writes are waiting");
  });

  it.each([
    ["is idle", buildPool(0, 40), buildPool(0, 40), 1_000],
    ["has just received a write", buildPool(0, 40), buildPool(1, 40), 1_000],
    ["is slow", buildPool(32, 40), buildPool(32, 41), 1_000],
    ["has not written yet", "[]", "[]", 1_000],
    ["has restarted", buildPool(1, 0), buildPool(1, 0), 86_400_000],
  ])("does not report a node that %s", (_case, before, now, agoMs) => {
    expect(listFindingLevels(assess(before, now, agoMs))).toEqual([]);
  });

  it("reports queued writes that are read over JMX", () => {
    const queue = (raw: string) =>
      raw.replace(/("name":"[^"]*(?=[^"]*MutationStage)[^"]*","Value":)\d+/g, (_all, head) => `${head}5`);
    const recording = editCase(cassandra, "healthy-3", queue);
    expect(listStalls(recording.assess())).toEqual([]);
    for (const probe of ["local", "pools", "loadByJmx"]) recording.persist(/ct1/, probe, 30_000);
    expect(listStalls(recording.age(/ct1/, 600_000).assess())).toEqual(["critical cassandra/WritesStalled"]);
  });
});

describe("yarn", () => {
  const listApps = (state: string, elapsedTime: number, ...ids: number[]) => {
    const app = ids.map((id) => ({ id: `application_1_${id}`, queue: "default", state, elapsedTime, launchTime: 0 }));
    return `HTTP/1.1 200 OK\n\n${JSON.stringify({ apps: { app } })}`;
  };
  const assess = (before, now) => assessWith(yarn, "y1:resourcemanager", { waiting: sampleTwice(before, now) });

  it("reports applications that the state store does not save", () => {
    const seen = assess(listApps("NEW_SAVING", 50_000, 1), listApps("NEW_SAVING", 65_000, 1, 2));
    expect(listStalls(seen)).toEqual(["critical yarn/WritesStalled"]);
    expect(readAdvice(seen)).toContain("2 applications are in the state NEW_SAVING");
  });

  it.each([
    ["wait for resources", listApps("ACCEPTED", 50_000, 1), listApps("ACCEPTED", 65_000, 1)],
    ["are saved slowly", listApps("NEW_SAVING", 50_000, 1, 2), listApps("NEW_SAVING", 65_000, 2)],
    ["have waited briefly", listApps("NEW_SAVING", 1_000, 1), listApps("NEW_SAVING", 16_000, 1)],
  ])("does not report applications that %s", (_case, before, now) => {
    expect(listStalls(assess(before, now))).toEqual([]);
  });
});

describe("a standalone ZooKeeper server", () => {
  const buildMntr = (changes: Record<string, number | string | null> = {}) =>
    Object.entries<number | string | null>({
      server_state: "standalone",
      outstanding_requests: 2,
      uptime: 600_000,
      ...changes,
    }).reduce(
      (text, [name, value]) =>
        text.replace(new RegExp(`^zk_${name}\\t.*\\n`, "m"), value === null ? "" : `zk_${name}\t${value}\n`),
      readResponse("zookeeper", "healthy", "z1", "mntr"),
    );
  const assess = (before, now) =>
    listStalls(assessWith(zookeeper, "z1", { mntrSample: sampleTwice(buildMntr(before), buildMntr(now)) }));
  const noCounters = { cnt_readlatency: null, sum_readlatency: null, cnt_updatelatency: null, sum_updatelatency: null };

  it("is stalled if requests wait and none completes", () => {
    expect(assess({}, {})).toEqual(["critical zookeeper/StandaloneStalled"]);
  });

  it.each([
    ["is idle", { outstanding_requests: 0 }, { outstanding_requests: 0 }],
    ["has just received a request", { outstanding_requests: 0 }, {}],
    ["serves only reads", {}, { cnt_readlatency: 9_999 }],
    ["writes slowly", {}, { cnt_updatelatency: 9_999 }],
    ["has restarted", {}, { uptime: 3_000 }],
    ["is older than 3.6", noCounters, noCounters],
  ])("is not stalled if it %s", (_case, before, now) => expect(assess(before, now)).toEqual([]));
});
