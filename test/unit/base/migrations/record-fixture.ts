/**
 * Records the fixture of a release: `tsx test/unit/base/migrations/record-fixture.ts NAME CHECKOUT`.
 * NAME is its format, followed by its commit if that format already has a fixture, as in `3-9f25ed58`.
 * CHECKOUT is the built commit of that release. Its own core and command line write the data, against real clusters.
 */
import { execFileSync, fork, spawnSync } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import type { RequestOutput, RequestReply, RequestName, RequestInput } from "../../../../contract/ipc/channels";
import type { RunRecord } from "../../../../contract/model/recovery";
import { getDismissalCode } from "../../../../contract/logic/findings";
import { buildCaseAssessment, buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import type { MessageToElectron } from "../../../../main/base/ipc/process-protocol";
import { startEmbeddedCluster, type EmbeddedCluster } from "../../../../tools/lab/embedded/embedded-cluster";
import { superuser } from "../../../../tools/lab/embedded/streaming";
import { startLab } from "../../../../tools/lab/start-lab";
import { isolateNetwork } from "../../../../tools/setup/isolation/network";
import { listKeys } from "./json-keys";
import { recordFlags, recordScript } from "./record-script";

const [fixtureName = "", checkout] = process.argv.slice(2);
const format = Number.parseInt(fixtureName);
if (!Number.isInteger(format) || checkout === undefined) throw new Error("usage: record-fixture.ts NAME CHECKOUT");
if (process.env.EVENKEEL_FIXTURE_NETWORK === undefined) {
  const [program, ...args] = isolateNetwork([process.execPath, ...process.execArgv, ...process.argv.slice(1)]);
  const env = { ...process.env, EVENKEEL_FIXTURE_NETWORK: "own" };
  process.exit(spawnSync(program, args, { env, stdio: "inherit" }).status ?? 1);
}
const build = resolve(checkout, "out/main");
const fixture = join(import.meta.dirname, "../../../fixtures", `format-${fixtureName}`);
const preload = ["--require", join(import.meta.dirname, "released-process.cjs")];
// A fixed path, because it becomes part of the inventory and the journal.
const work = "/tmp/evenkeel-fixture";
const data = join(work, "data");
const sshConfigPath = join(work, "ssh_config");
const closedPortConfig = "Host *\n  HostName 127.0.0.1\n  Port 9\n  IdentityAgent none\n";

function startCore(watch: boolean) {
  const child = fork(join(build, "core-process.cjs"), { execArgv: preload });
  const events = new EventEmitter();
  child.on("message", (message: MessageToElectron) => {
    if (message.kind === "reply") events.emit(`reply ${message.id}`, message.reply);
    if (message.kind === "event") events.emit(message.name, message.payload);
    if (message.kind === "failed") throw new Error(message.problem);
  });
  const parts = { userDataDirectory: data, version: "0.1.0", electron: "none", sshConfigPath };
  child.send({ kind: "start", parts: { ...parts, interactive: false, watch, mayRecover: true } });
  let lastId = 0;
  async function ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> {
    lastId += 1;
    child.send({ kind: "request", id: lastId, name, argument });
    const [reply] = (await once(events, `reply ${lastId}`)) as [RequestReply<N>];
    if (!reply.ok) throw new Error(`${name}: ${JSON.stringify(reply.sentence)}`);
    return reply.value;
  }
  async function recover(
    planRequest: RequestInput<"recovery:plan">,
    reason: string,
    until: (run: RunRecord) => boolean,
  ) {
    const answer = await ask("recovery:plan", planRequest);
    if (answer.state === "refused") throw new Error(JSON.stringify(answer.objections));
    const { planId, fingerprint, confirmation } = answer.plan;
    const reached = new Promise<RunRecord>((done) =>
      events.on("run:changed", (run: RunRecord) => until(run) && done(run)),
    );
    const typed = confirmation.kind === "type" ? confirmation.text : "";
    await ask("recovery:approve", { planId, fingerprint, typed, reason });
    return reached;
  }
  async function end(how: "close" | "kill") {
    if (how === "kill") child.kill("SIGKILL");
    else child.send({ kind: "close" });
    await once(child, "exit");
  }
  return { ask, recover, end };
}

function runCommand(...argv: readonly string[]) {
  const line = [...preload, join(build, "cli.cjs"), ...argv, "--data", data, "--ssh-config", sshConfigPath];
  return spawnSync(process.execPath, line, { cwd: work, encoding: "utf8" });
}

function evenkeel(...argv: readonly string[]): string {
  const { status, stdout, stderr } = runCommand(...argv);
  if (status !== 0) throw new Error(`${argv.join(" ")}: ${stdout}${stderr}`);
  return stdout;
}

/** Stores a verification, an accepted difference between settings, a backup source and a report schedule. */
async function recordRoutineWork(cluster: EmbeddedCluster): Promise<void> {
  await cluster.psql("keel-1", "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)");
  await cluster.psql("keel-3", "ALTER SYSTEM SET work_mem = '12MB'");
  await cluster.psql("keel-3", "SELECT pg_reload_conf()");
  evenkeel("verify", "orders", "--unthrottled");
  evenkeel("verify", "orders", "--schedule", "30d");
  const { entries } = JSON.parse(runCommand("drift", "orders", "--json").stdout);
  const { code } = entries.find(({ setting }) => setting === "work_mem");
  evenkeel("accept", "orders", code, "--reason", "serves reports");

  const { binDirectory, socketDirectory, postgresPort } = cluster.nodes[1];
  const dump = `${binDirectory}/pg_dump -h ${socketDirectory} -p ${postgresPort} -U ${superuser} postgres`;
  execFileSync("ssh", ["-F", sshConfigPath, "keel-2", `${dump} >${socketDirectory}/orders-1.sql`]);
  evenkeel("backups", "add", "orders", "dump", "keel-2", `${socketDirectory}/orders-*.sql`, "--every", "12h");
  evenkeel("alerts", "add", "managers", "webhook", "--url", "env:FIXTURE_PAGER_URL", "--report", "weekly");
}

/** Stores an accepted warning and an accepted risk. */
function recordAcceptances(cluster: EmbeddedCluster): void {
  const dump = `${cluster.nodes[1].socketDirectory}/orders-1.sql`;
  execFileSync("ssh", ["-F", sshConfigPath, "keel-2", `touch -d '40 days ago' ${dump}`]);
  runCommand("backups", "orders");
  evenkeel("accept", "orders", "Overdue", "--reason", "dumps are paused", "--for", "90d");
  evenkeel("accept", "orders", "rehearsal", "--reason", "planned for spring", "--for", "180d");
}

/** Only JVM engines store dismissals. The request needs no running server, so the cluster is that of a recording. */
async function recordDismissal(): Promise<void> {
  writeFileSync(sshConfigPath, closedPortConfig);
  mkdirSync(data, { mode: 0o700 });
  const cluster = buildCaseCluster("flink/job-failed");
  const { clusterId } = cluster;
  const codes = buildCaseAssessment(clusterId, 0).findings.flatMap((one) => getDismissalCode(one) ?? []);
  writeFileSync(join(data, "inventory.json"), JSON.stringify([cluster]));
  const core = startCore(false);
  await core.ask("finding:dismiss", { clusterId, codes });
  await core.end("close");
  saveDataDirectory("dismissal");
  rmSync(data, { recursive: true });
}

/** PostgreSQL has no planned stop, so this uses the lab's etcd and a data directory of its own. */
async function recordPlannedStop(): Promise<void> {
  const cluster = await startLab("etcd");
  try {
    cpSync(cluster.sshConfigPath, sshConfigPath);
    evenkeel("add", "e1", "--name", "locks");
    const { plan } = JSON.parse(evenkeel("platform", "stop", "locks", "--dry-run", "--json"));
    evenkeel("platform", "stop", "locks", "--fingerprint", plan.fingerprint, "--reason", "power work");
  } finally {
    await cluster.stop();
  }
  saveDataDirectory("planned-stop");
  rmSync(data, { recursive: true });
}

function saveDataDirectory(part: string): void {
  rmSync(join(fixture, part), { recursive: true, force: true });
  for (const name of readdirSync(data, { recursive: true, encoding: "utf8" })) {
    // The reserve only holds disk space for the journal.
    if (!statSync(join(data, name)).isFile() || name.endsWith(".reserve")) continue;
    const path = join(fixture, part, `${name}.gz`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, gzipSync(readFileSync(join(data, name)), { level: 9 }));
  }
}

rmSync(work, { recursive: true, force: true });
mkdirSync(work, { mode: 0o755 });
// Verification, backups, incidents and platforms came in one release, which kept format 3.
const hasPlatforms = /^ {2}platform\b/m.test(runCommand("--help", "--all").stdout);
const hasReadiness = /^ {2}readiness\b/m.test(runCommand("--help", "--all").stdout);
// Later releases have one store for all acceptances.
if (fixtureName === "3-e70f0a1d") await recordDismissal();
if (hasPlatforms) await recordPlannedStop();
const lab = await startEmbeddedCluster({ directory: join(work, "hosts") });
try {
  cpSync(lab.sshConfigPath, sshConfigPath);
  writeFileSync(join(work, "hosts.csv"), "name,address,user,port,groups\ndb01,192.0.2.11,ops,22,db\n");
  evenkeel("import", "hosts.csv", "--accept");
  if (format >= 3) evenkeel("alerts", "add", "pager", "webhook", "--url", "env:FIXTURE_PAGER_URL");
  let core = startCore(true);
  const { clusters } = await core.ask("discovery:start", { discoveryId: "one", login: { host: "keel-1" } });
  const { clusterId } = await core.ask("discovery:keep", { name: "orders", cluster: clusters[0]! });
  await core.ask("preferences:write", { language: "en", colours: "dark", readOnly: false, cycleSeconds: 5 });
  await core.ask("logins:change", { clusterId, nodes: ["keel-3"], change: { transport: "built-in" } });
  if (format >= 2) {
    await core.ask("cluster:set-environment", { clusterId, environment: "staging" });
    await core.ask("automatic:allow", { clusterId, kind: "start", mode: "dry-run" });
    await core.ask("settings:change", { clusterId, members: ["keel-3"], change: { serverName: "keel-3.example" } });
  }
  if (hasPlatforms) await recordRoutineWork(lab);
  if (hasReadiness) recordAcceptances(lab);
  await pause(6_000);
  await lab.killPrimary();
  for (let poll = 0; poll < 3; poll += 1) await pause(1_500).then(() => core.ask("cluster:refresh", { clusterId }));
  const failover = await core.recover(
    { clusterId, action: "postgresql/failover", target: "keel-2" },
    "primary lost",
    (run) => run.endedAt !== null,
  );
  if (failover.state !== "done") throw new Error(`the failover ended as ${JSON.stringify(failover.verdict)}`);
  await core.ask("recovery:acknowledge", { runId: failover.runId, note: "checked" });
  await pause(6_000);
  if (format >= 2) await core.ask("maintenance:begin", { node: "keel-3", forMs: 3_600_000, reason: "kernel update" });
  // Muted only now, so that the failover has queued its alerts.
  if (format >= 2)
    await core.ask("cluster:mute", { clusterId, untilMs: Date.now() + 3_600_000, reason: "failover drill" });
  await core.end("close");
  if (hasPlatforms) evenkeel("incidents", "note", "last", "电源故障: the power supply failed");

  // Creates the in-doubt run: the core is killed after it sends a step, and the hosts are down when it restarts.
  core = startCore(false);
  await core.ask("cluster:refresh", { clusterId });
  await core.recover({ clusterId, action: "postgresql/rejoin-as-standby", target: "keel-1" }, "bring it back", (run) =>
    run.steps.some(({ state, step }) => state === "sent" && step.changes),
  );
  await core.end("kill");
} finally {
  await lab.stop();
}
writeFileSync(sshConfigPath, closedPortConfig);
const core = startCore(false);
const [{ clusterId } = { clusterId: "" }] = await core.ask("fleet:read", undefined);
const runs = await core.ask("recovery:runs", { clusterId });
await core.end("close");
if (runs.at(-1)?.state !== "in-doubt") throw new Error(`the second run is ${runs.at(-1)?.state}`);

if (format >= 3) evenkeel("automatic", "orders", "notice=20");
evenkeel("report", "orders", "--format", "json", "--out", "report.json");
const report = JSON.parse(readFileSync(join(work, "report.json"), "utf8"));
const csvHeaders = Object.fromEntries(
  (format >= 2 ? ["csv", "figures.csv"] : []).map((kind) => {
    evenkeel("report", "orders", "--format", kind, "--out", "report.csv");
    return [kind, readFileSync(join(work, "report.csv"), "utf8").split("\r\n")[0]];
  }),
);
const usage = evenkeel("--help", "--all");
const released = {
  commit: execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: checkout, encoding: "utf8" }).trim(),
  recordedAt: Date.now(),
  commands: [...usage.matchAll(/^ {2}([a-z][a-z-]+)\b/gm)].map(([, name]) => name),
  flags: [...new Set(usage.match(/--[a-z][a-z-]+/g))].sort(),
  journalHead: report.report.journalHead,
  runs: runs.map(({ action, target, state, steps }) => ({
    action,
    target,
    state,
    steps: steps.map((one) => one.state),
  })),
  csvHeaders,
  reportKeys: listKeys(report),
};

saveDataDirectory("data");
const answers = format >= 3 && {
  flagsByCommand: recordFlags(runCommand),
  script: recordScript(runCommand, runs[0]!.runId, runs[1]!.runId, hasPlatforms),
};
writeFileSync(join(fixture, "released.json"), `${JSON.stringify({ ...released, ...answers }, null, 2)}\n`);

// Writes the message codes with their parameter names, one per line.
const reader = startCore(false);
const catalogue = await reader.ask("catalogue:read", { language: "en" });
await reader.end("close");
const codes = Object.entries(catalogue).map(([code, text]) =>
  [code, ...new Set([...text.matchAll(/\{\{\s*(\w+)/g)].map(([, name]) => name))].join(" "),
);
writeFileSync(join(fixture, "message-codes.txt.gz"), gzipSync(`${codes.sort().join("\n")}\n`, { level: 9 }));
rmSync(work, { recursive: true, force: true });
