// What is read from a host after an exit, and how the record outlasts a restart of Evenkeel.
import { describe, expect, it } from "vitest";
import { hostMetricNames } from "../../../../../contract/model/host-codes";
import { readExitEvidence } from "../../../../../main/monitor/problems/events/read-exit";
import { createEventTracker } from "../../../../../main/monitor/problems/events/tracker";
import { createFakeClock } from "../../../../support/fake-clock";

const at = (second) => 1_800_000_000_000 + second * 1_000;
const memberOf = (member, control = "systemd:db.service") => ({ member, node: member, settings: { control } });
const markOf = (mark) => ({ mark, pattern: new RegExp(mark) });

/** A host whose commands print the server's `log`, the unit's `journal` and the `unit`'s properties. */
function openHost({ log = "ready", journal = "Started", unit = "", marks = ["ready", "stop-request"] } = {}) {
  const commands = [];
  const entry = { __CURSOR: "c", __REALTIME_TIMESTAMP: `${at(0)}000`, _COMM: "systemd", _PID: "1", MESSAGE: journal };
  const outputs = {
    "print-log": `${new Date(at(0)).toISOString()} ${log}\n`,
    journalctl: `${JSON.stringify(entry)}\n`,
    systemctl: unit.replaceAll(" ", "\n"),
  };
  const run = (node, { argv }) => {
    commands.push(`${node}: ${argv.join(" ")}`);
    return Promise.resolve({ stdout: outputs[argv[0]] ?? "", stderr: "", ending: { kind: "exited", code: 0 } });
  };
  const connect = (node) => ({
    ...{ node, run: (command) => run(node, command), ready: () => Promise.resolve() },
    ...{ state: () => ({ state: "ready", isRoot: true }), shown: () => "" },
  });
  const logs = {
    sources: () => [{ kind: "command", command: { argv: ["print-log"] } }],
    ...{ parseTime: (line) => line.split(" ")[0], marks: marks.map(markOf), patterns: [], crashes: /got signal/ },
  };
  const getEngineForCluster = () => ({
    open: (use) => use({ settings: { control: { default: "" } }, health: { logs } }),
  });
  return { commands, deps: { clock: createFakeClock(), access: { node: connect }, getEngineForCluster } };
}

describe("the evidence of an exit", () => {
  function read(host, { control, uptimeMs } = {}) {
    const figures = [{ name: hostMetricNames.uptime, figure: { state: "known", value: uptimeMs } }];
    const assessment = { takenAt: at(60), nodes: [{ node: "a", figures }] };
    const server = { cluster: {}, member: memberOf("a", control), assessment, pid: null };
    return readExitEvidence(host.deps, server, { runningAtMs: at(0) });
  }

  it("has the server's log, the unit's journal and the unit's state, each read once", async () => {
    const unit = "ActiveState=failed SubState=failed Result=signal ExecMainCode=2 ExecMainStatus=9 Restart=no";
    const host = openHost({ log: "got signal 11", journal: "db.service: Failed", unit });
    expect(await read(host)).toMatchObject({
      lines: [{ text: expect.stringContaining("got signal 11") }, { text: "systemd[1]: db.service: Failed" }],
      ...{ crashPattern: /got signal/, logsStopRequests: true, processExit: "killed", unit: { reason: "crashed" } },
    });
    expect(host.commands.filter((one) => /print-log 1000|journalctl.* -n 300 |SubState/.test(one))).toHaveLength(3);
  });

  it("has only the log of a server that no unit runs", async () => {
    const evidence = await read(openHost({ marks: ["ready"] }), { control: "runit:/etc/sv/db" });
    expect(evidence).toMatchObject({ lines: [{ mark: "ready" }], unit: null, logsStopRequests: false });
  });

  it.each([
    [50_000, true],
    [70_000, false],
    [undefined, false],
  ])("tells from an uptime of %s ms whether the host has booted since", async (uptimeMs, hasHostRebooted) => {
    expect(await read(openHost(), { uptimeMs })).toMatchObject({ hasHostRebooted });
  });
});

describe("the record of a cluster", () => {
  const work = { runs: [], acceptances: [], windows: new Map() };

  function openTracker(host, store = {}) {
    const eventRecords = { find: () => store.value, note: (_clusterId, saved) => Object.assign(store, saved) };
    const tracker = createEventTracker({ ...host.deps, eventRecords, isWatching: false }, "c");
    /** `pids` has the process of each member, or null for one that is stopped. */
    function poll(second, pids, readings = {}) {
      const names = Object.keys(pids);
      const members = names.map((member) => ({
        ...{ member, node: member, role: { state: "known" } },
        roleTraits: pids[member] === null ? ["stopped"] : [],
      }));
      return tracker.notePoll(
        { members: names.map((member) => memberOf(member)) },
        { members, nodes: [], takenAt: at(second), tookMs: 0 },
        { processes: new Map(names.map((one) => [one, { pid: pids[one] }])), positions: [], ...readings },
        work,
      );
    }
    return { poll, noteDue: tracker.noteDue };
  }

  it("shows a crash that happened while Evenkeel was not running", async () => {
    const store = {};
    const host = openHost({ unit: "ActiveState=active Result=success ExecMainStatus=0 NRestarts=1 MainPID=8" });
    await openTracker(host, store).poll(0, { z: 1, a: 7 });
    const { crashes } = await openTracker(host, store).poll(5, { z: 1, a: 8 });
    expect(crashes).toMatchObject([{ member: "a", kind: "crashed" }]);
    expect(host.commands.filter((one) => !one.startsWith("a: "))).toEqual([]);
  });

  it("has a verdict for each exit, and reads no log twice", async () => {
    const host = openHost({ log: "stop-request" });
    const { poll } = openTracker(host);
    for (const [second, pid] of [7, 8, 8].entries()) await poll(second, { a: pid });
    expect((await poll(3, { a: 9 })).exits).toMatchObject([{ kind: "orderly", noticedAtMs: at(3) }]);
    expect(host.commands.filter((one) => one.includes("print-log"))).toHaveLength(2);
  });

  it("starts anew if the stored one is damaged, and takes in the canary's losses", async () => {
    const lostWrites = [{ member: "a", count: 2, fromMs: at(-2), untilMs: at(-1) }];
    const record = await openTracker(openHost(), { value: { servers: 1 } }).poll(0, { a: 7 }, { lostWrites });
    expect(record).toMatchObject({ exits: [], losses: [{ member: "a", canary: { count: 2 } }] });
  });

  it("is saved at once when an alert has reported an exit", async () => {
    const store = {};
    const tracker = openTracker(openHost(), store);
    await tracker.poll(0, { a: null });
    const { digest } = store;
    tracker.noteDue([{ alertLevel: "degraded", root: { level: "degraded" }, absentMembers: ["a"] }]);
    expect(store.value.exits).toMatchObject([{ isReported: true }]);
    expect(store.digest).not.toBe(digest);
  });
});
