// The real requests for copies, on hosts whose answers the test supplies and with a runner that only records.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { ValueUnavailableError } from "../../../../main/remote/probe/probe";
import { createRestoreHandlers } from "../../../../main/operations/restore/handlers";
import { formatLogTime } from "../../../../main/operations/restore/losses";
import { startCopyTracking } from "../../../../main/operations/restore/tracker";
import { createFakeClock } from "../../../support/fake-clock";
import { openStateIn } from "../../../support/stores";

export const hourMs = 3_600_000;
const startMs = createFakeClock().nowMs();
export const ago = (hours) => startMs - hours * hourMs;
export const logTime = (hours) => formatLogTime(ago(hours));
export const say = (code) => ({ code, facts: {} });
export const listCodes = (messages) => messages.map(({ code }) => code.replace("restore/", ""));

/** Writes records as a host does, from lines whose fields are separated by `|`. */
export const toRecords = (...lines) => lines.join("\n").replaceAll("|", "\t");

export const wal = { timeline: 1, startBytes: 0, endBytes: 0x100, reachedBytes: 3 << 24, missing: null };

export function buildBackup(label, hours, more = {}) {
  return { label, at: ago(hours), state: "usable", sizeBytes: 1_000, ...more };
}

/** `change` applies to the source. */
export function buildStatus(tool, backups, change = {}) {
  const own = { pgbackrest: { wal }, barman: { wal }, dump: { databases: ["shop"] } }[tool];
  return {
    source: { name: tool, tool, node: "n1", location: "/backups", account: "db", everyMs: 24 * hourMs, ...change },
    reading: { backups: backups ?? [buildBackup("new", 2, own), buildBackup("old", 26, own)] },
    problem: null,
  };
}

/** A row of the catalogue. */
export function buildTable(name, oid, more = {}) {
  const ids = { db_id: "5", relnamespace: "2200", oid, relfilenode: oid, parent: null };
  return {
    db: "shop",
    nspname: "public",
    name,
    row_count: "50",
    path: name,
    existed: null,
    kind: "table",
    ...ids,
    ...more,
  };
}

function readSettings({ stdin }) {
  const lines = stdin.slice(0, stdin.indexOf("max_search_seconds=")).split("\n").slice(0, -1);
  return Object.fromEntries(lines.map((line) => line.replace(/\\?'|[()]/g, "").split(/=(.*)/, 2)));
}

function answerSql(site, { statement }) {
  if (statement.includes("datallowconn")) return [{ datname: "shop" }];
  if (statement.includes("AS total")) return site.counts;
  return statement.includes("AS locale") ? site.serverSettings : site.tables;
}

/** Null stands for a host or server that does not respond. */
function answer(site, node, ask) {
  if (site.silentNodes.includes(node)) return null;
  if (ask.kind === "read") return site.records;
  if (ask.statement !== undefined) {
    const rows = answerSql(site, ask);
    return rows && JSON.stringify(rows);
  }
  const { command } = ask;
  const [program, , script, name, verb] = command.argv;
  if (name === "evenkeel-copy") return `${site[verb](node, readSettings(command))}\nexit 0`;
  if (name === "evenkeel-rebuild")
    return toRecords("data-disk|1|9000", "parent-disk|1|9000", "copy-disk|1|9000", site.files);
  if (program === "/bin/bash") return site.dumpHead;
  return script.includes("zoneinfo") ? site.zone(node, command.runAs) : site.fileTimes;
}

function read(site, node, { ask, parse }) {
  site.asked.push(ask);
  const text = answer(site, node, ask);
  if (text === null) return { kind: "failed", reason: say("ssh/unreachable") };
  try {
    return { kind: "value", value: parse(text) };
  } catch (error) {
    if (!(error instanceof ValueUnavailableError)) throw error;
    return { kind: "unavailable", reason: error.sentence };
  }
}

function createRunner(site, engine, lookUp) {
  const plans = [];
  return {
    barred: () => site.barred,
    explainReadOnly: () => site.readOnly,
    isRecoveryActive: () => site.isRecovering,
    listStoredRuns: () => [],
    plan: (_scope, recovery, target) => {
      const { steps, blockers = [], ...rest } = recovery.plan(engine, null, lookUp);
      const objections = [...site.objections, ...blockers];
      if (objections.length > 0) return Promise.resolve({ state: "refused", objections });
      const own = { planId: `${plans.length}`, action: recovery.action, target, fingerprint: "f" };
      const reached = steps.map((step) => ({ ...step, reachedAs: site.route }));
      plans.push({ ...rest, ...own, steps: reached, expiresAt: site.clock.nowMs() + hourMs });
      return Promise.resolve({ state: "planned", plan: plans.at(-1) });
    },
    approve: (planId, _fingerprint, _typed, _reason, { isAutomatic }) => {
      site.sent.push(`${plans[planId].action.replace("restore/", "")}${isAutomatic ? " automatically" : ""}`);
      site.onSend();
      return Promise.resolve({ runId: `run-${planId}` });
    },
    ended: (runId) => Promise.resolve({ runId, ...site.outcome }),
  };
}

/** Two servers, with the primary on n1. The test may change any field of the result. */
export function createSite(dialect, change = {}) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-restores-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const schema = dialect === "mysql" ? { nspname: "" } : {};
  const site = {
    clock: createFakeClock(),
    statuses: [buildStatus(dialect === "mysql" ? "mariadb-backup" : "pgbackrest")],
    reference: { leaderNode: "n1", [dialect]: { node: "n1", login: { database: "postgres" } } },
    tables: [buildTable("orders", "100", schema), buildTable("", "2200", { ...schema, kind: "schema" })],
    counts: [{ total: "7", later: "2" }],
    serverSettings: [],
    survey: (_node) => toRecords("space|1000000000|0"),
    search: (_node, _settings) => "later",
    zone: (_node, _account) => "Asia/Shanghai\nCST-8",
    ...{ records: "", files: "", fileTimes: "", dumpHead: "", route: "direct", silentNodes: [], objections: [] },
    ...{ barred: null, readOnly: null, dataBlocker: null, isRecovering: false, rebuild: undefined, neighbours: [] },
    ...{ sent: [], onSend: () => undefined, outcome: { state: "done" }, polled: [], readSources: [] },
    ...{ asked: [], noted: [], operations: [] },
    ...change,
  };
  const names = ["n1", "n2"];
  const cluster = {
    ...{ clusterId: "c", name: "orders", engine: dialect },
    nodes: names.map((node) => ({ node, login: { host: node } })),
    members: names.map((node) => ({ member: node, node, settings: { dataDirectory: `/data/${node}`, account: "db" } })),
    backups: site.statuses.map(({ source }) => source),
  };
  const engine = { backups: { dialect, rebuild: site.rebuild } };
  const deps = {
    ...{ clock: site.clock, operator: "operator", core: { watch: false }, state: openStateIn(directory) },
    getDataPath: (name) => join(directory, name),
    inventory: { read: () => [cluster, ...site.neighbours] },
    hosts: { read: () => [] },
    fleet: { syncLogins: () => undefined },
    findCluster: (id) => (id === "c" ? cluster : null),
    findDataBlocker: () => site.dataBlocker,
    getEngineForCluster: () => ({ open: (use) => use(engine) }),
    monitor: {
      refresh: (id) => Promise.resolve(site.polled.push(id)),
      latest: () => ({}),
      observe: () => Promise.resolve({ snapshot: null }),
    },
    activity: {
      readMarkers: ({ member }) => Promise.resolve((site.markers ?? []).filter((one) => one.member === member)),
    },
    runner: createRunner(site, engine, (node, probe) => read(site, node, probe)),
    backups: {
      access: { ask: (node, _name, probe) => Promise.resolve({ reading: read(site, node, probe) }) },
      listForPoll: () => Promise.resolve({ sources: site.statuses }),
      tracker: {
        read: ({ backups }) => Promise.resolve(site.readSources.push(...backups.map(({ name }) => name))),
        getReference: () => site.reference,
        listStatuses: () => site.statuses,
      },
    },
  };
  deps.copies = startCopyTracking(deps);
  deps.operations = {
    deps,
    register: () => undefined,
    requests: { "operation:list": () => Promise.resolve(site.operations) },
  };
  const note = (_cluster, _subject, changes) => site.noted.push(...changes);
  const handlers = createRestoreHandlers(deps, { getCluster: () => cluster, note });
  const ask = async (name, request = {}) => await handlers[`restore:${name}`]({ clusterId: "c", ...request });

  /** Returns the codes of the refusal, or the plan with its notes and the settings of its program. */
  async function plan(purpose, request = {}) {
    const { objections, plan: made } = await ask("plan", { purpose, ...request });
    if (objections !== undefined) return { refused: listCodes(objections), objections };
    const { command } = made.steps[0].effect;
    return { ...made, node: made.target, notes: listCodes(made.warnings), settings: readSettings(command) };
  }

  const start = async (purpose, request) => ask("approve", await plan(purpose, request));
  const readCopy = async () => (await ask("read")).copies[0];
  return Object.assign(site, { deps, cluster, ask, plan, start, readCopy });
}

export const test = { kind: "test" };
export const copyOf = (moment) => ({ kind: "copy", keepMs: hourMs, moment });
export const latest = copyOf({ kind: "latest" });
