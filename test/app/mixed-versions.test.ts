// This build and each of the last two releases, one as the client of the other's `watch`. It needs the repository's history.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { readControlInfo } from "../../main/ipc/control-client";
import { builtCli } from "../../tools/bench/built-cli";
import { discoverCluster, startBuiltWatch } from "../../tools/bench/built-watch";
import { ensureEarlierBuild } from "../../tools/bench/earlier-build";
import { describeMissingPrerequisite, startEmbeddedCluster } from "../../tools/lab/embedded/embedded-cluster";
import { changePattern, listArguments } from "../live/planted/outputs";
import { listDifferences } from "./schema-differences";

const releases = { first: "e70f0a1d", previous: "e4b0ebf6" };
const patiently = { timeout: 120_000, interval: 1_000 };
const builds = {};

async function loadBuild(cliPath) {
  const load = (path) => import(resolve(cliPath, "../../..", path));
  const files = ["contract/ipc/channels.ts", "contract/ipc/roles.ts", "main/attach/server-session.ts", "package.json"];
  return Object.assign({ cliPath }, ...(await Promise.all(files.map(load))));
}

beforeAll(async () => {
  for (const [name, commit] of Object.entries(releases))
    builds[name] = await loadBuild(ensureEarlierBuild(commit).cliPath);
  builds.new = await loadBuild(builtCli);
});

function compareSchemas(client, server) {
  const listShared = (table) => Object.keys(client[table]).filter((name) => name in server[table]);
  const ofRequests = listShared("ipcRequests").flatMap((name) => {
    const [ours, theirs] = [client.ipcRequests[name], server.ipcRequests[name]];
    return [
      ...listDifferences(ours.takes, theirs.takes, true).map((one) => `${name} argument${one}`),
      ...listDifferences(theirs.gives, ours.gives).map((one) => `${name} reply${one}`),
    ];
  });
  const ofEvents = listShared("ipcEvents").flatMap((name) =>
    listDifferences(server.ipcEvents[name], client.ipcEvents[name]).map((one) => `${name} event${one}`),
  );
  return [...ofRequests, ...ofEvents];
}

it("every request and event differs from the previous release only in ways that are handled", () => {
  // The old client answers a reply that does not fit with the side to upgrade.
  expect
    .soft(compareSchemas(builds.previous, builds.new))
    .toEqual([
      "logs:read reply.lines[].mark may be monitoring",
      "logs:read reply.sources[].cursor.additional is refused",
      "log-patterns:read reply.patterns[].kind may be monitoring",
      "past:read reply.episodes[].told.level may be missing",
      "past:read reply.episodes[].told.kind may be pause",
    ]);
  // `askOtherBuild` names the side for what is refused, and must know each key that is ignored.
  expect(compareSchemas(builds.new, builds.previous).filter((one) => !/ argument.* is refused$/.test(one))).toEqual([
    // The old server refuses this kind, and the two keys belong to it.
    "restore:plan argument.purpose.kind may be rebuild",
    "restore:plan argument.purpose.areOthersGone is ignored",
    "restore:plan argument.purpose.replicationUser is ignored",
  ]);
});

const toServer = { advice: "attach/upgrade-server", adviceText: /Upgrade Evenkeel there/ };
const toClient = { advice: "attach/upgrade-client", adviceText: /Upgrade it on this computer/ };

describe
  .skipIf(describeMissingPrerequisite() !== null)
  .each([
    ...Object.keys(releases).map((server) => ({ client: "new", server, ...toServer })),
    ...Object.keys(releases).map((client) => ({ client, server: "new", ...toClient })),
  ])("the $client client of the $server watch", ({ client, server, advice, adviceText }) => {
  let lab, watch, clusterId;
  const listIncidents = async () => (await watch.ask("incidents:list", { clusterId, fromMs: 0 })).incidents;

  function run(line) {
    const args = [
      builds[client].cliPath,
      ...line.split(" "),
      "--data",
      watch.directory,
      "--ssh-config",
      lab.sshConfigPath,
    ];
    return new Promise((done) => execFile(process.execPath, args, (_error, out, err) => done(out + err)));
  }
  const runAttached = (line) => run(`${line} --server localhost${watch.directory}`);

  beforeAll(async () => {
    lab = await startEmbeddedCluster();
    const cluster = { ...(await discoverCluster(lab.sshConfigPath, "keel-1", "postgresql")), name: "orders" };
    clusterId = cluster.clusterId;
    watch = await startBuiltWatch("test", lab.sshConfigPath, [cluster], builds[server].cliPath);
    await watch.ask("cluster:refresh", { clusterId, takesSamples: true });
    await lab.killPrimary();
    await vi.waitFor(async () => expect(await listIncidents()).toHaveLength(1), patiently);
  });
  afterAll(async () => {
    await watch?.stop();
    await lab?.stop();
  });

  it("shows the outage, and fails over through the same data directory", async () => {
    for (const text of [await run("check orders"), await runAttached("check orders")]) {
      expect(text).toMatch(/^EVENKEEL CRITICAL - orders/);
      expect(text.split("\n")[0].includes("code that has been replaced")).toBe(server === "first");
    }
    expect(JSON.parse((await run("status --json")).split("\n")[0]).clusters[0].service).not.toBe("all");
    const { fingerprint, target } = JSON.parse(await run("failover orders --dry-run --json")).plan;
    const text = await run(`failover orders ${target} --fingerprint ${fingerprint}`);
    expect((await lab.primary())?.name, text).toBe(target);
  });

  it("gets a reply that fits its schema, or the side to upgrade, for every request that changes nothing", async () => {
    const { startServerSession, ipcRequests, requestRoles, version } = builds[client];
    const { address, token } = readControlInfo(watch.directory);
    const shell = { chooseSavePath: () => join(watch.directory, "saved"), printPdf: (html) => html };
    const session = await startServerSession(
      { version, shell },
      "ops-1",
      { stream: connect(address), token },
      () => {},
    );
    const window = { fromMs: Date.now() - 3_600_000, untilMs: Date.now() };
    const [{ runId }] = await watch.ask("recovery:runs", { clusterId });
    const [{ incidentId }] = await listIncidents();
    const [{ id: evidenceId }] = (await watch.ask("cluster:read", { clusterId })).evidence;
    const given = {
      ...{ clusterId, runId, incidentId, evidenceId, window, ...window, atMs: Date.now(), discoveryId: "again" },
      ...{ node: "keel-2", member: "keel-2", nodes: ["keel-2"], otherNodes: [], login: { host: "keel-2" } },
      ...{ action: "postgresql/rejoin-as-standby", target: "keel-1", name: "ops", purpose: { kind: "test" } },
      ...{ command: "true", rebootTimeoutMs: 60_000, lastStartAt: null, includes: [], maxParallel: 1 },
      ...{ forMs: 60_000, periodMs: 3_600_000, maxAgeMs: 0, mostLines: 100, series: [], rows: [] },
      // An attached client handles this option itself.
      isForFirstPage: undefined,
    };
    const values = Object.fromEntries(Object.entries(given).map(([field, value]) => [field, [value]]));
    const outcomes = {};
    for (const [name, { gives }] of Object.entries(ipcRequests)) {
      const isLacking = !(name in builds[server].ipcRequests);
      if (requestRoles[name] === "client" || (changePattern.test(name) && !isLacking)) continue;
      const reply = await session.handle(name, isLacking ? {} : listArguments(name, values, ipcRequests)[0]);
      const outcome = reply.ok ? (gives.safeParse(reply.value).error?.message ?? "works") : reply.sentence.code;
      // An old client cannot show all of a plan, and an old server does not know every option of a patch.
      const mayBePartial = client === "new" ? name === "patch:plan" : name.includes(":plan");
      const allowed = isLacking ? [advice] : ["works", ...(mayBePartial ? [advice] : [])];
      if (!allowed.includes(outcome)) outcomes[name] = outcome;
    }
    await session.close();
    expect(outcomes).toEqual({ "alerts:test": "alerts/channel-unknown" });
  });

  it.each([
    ["status orders", /^orders +postgresql/m],
    ["incidents", / orders +\S/],
    ["incidents show last", /keel-1/],
    ["runs", / orders +done/],
    ["actions orders", /rejoin-as-standby/],
    ["readiness --last", /^EVENKEEL (WARNING|CRITICAL)/],
    ["maintenance keel-3 --for 5m --reason disk", /^keel-3 is in maintenance.*\n$/],
    ["may-stop keel-2", server === "first" ? adviceText : /^EVENKEEL \w+ - keel-2/],
    [
      "recover orders rejoin-as-standby keel-1 --dry-run",
      { first: adviceText, previous: /^Plan for orders/ }[client] ??
        (server === "first" ? /may be longer than stated/ : /^Plan for orders/),
    ],
    ...(server === "first" ? [["backups add orders dump keel-2 /dumps/* --binary-logs /logs", adviceText]] : []),
  ])("%s", async (line, pattern) => {
    const text = await runAttached(line);
    expect(text).toMatch(pattern);
    expect(text).not.toMatch(/Internal error|undefined|NaN|\(not reported\)|[a-z]\/[\w.-]+ \{["}]/);
  });

  if (server === "first")
    it("shows an assistant nothing, because that watch cannot lower a client's role", async () => {
      for (const more of [[], ["--server", `localhost${watch.directory}`]]) {
        const child = spawn(process.execPath, [builtCli, "mcp", "--data", watch.directory, ...more]);
        const request = { jsonrpc: "2.0", id: 1, method: "tools/call", params: { name: "status", arguments: {} } };
        child.stdin.write(`${JSON.stringify(request)}\n`);
        const { result } = JSON.parse(String(await once(child.stdout, "data")));
        child.stdin.end();
        expect(result).toMatchObject({ isError: true, content: [{ text: expect.stringMatching(adviceText) }] });
      }
    });
});
