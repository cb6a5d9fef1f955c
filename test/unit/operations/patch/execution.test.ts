import { describe, expect, it, vi } from "vitest";
import "../../../../tools/setup/all-engines";
import { buildStep, cluster, createModel, names } from "./model";

vi.mock("../../../../main/operations/patch/read", async (importOriginal) => ({
  ...(await importOriginal()),
  viewCluster: (deps) => Promise.resolve(deps.view()),
  readScene: (deps) =>
    Promise.resolve(deps.model.readScene?.() ?? { observed: new Map(), failoverBlockers: new Map() }),
  readVersions: () => Promise.resolve({ kernel: "6", servers: [] }),
  readBootState: (deps, node) => Promise.resolve(deps.model.world.boot ?? deps.model.bootOf?.(node) ?? { kind: "up" }),
  readRebootNeed: (deps) => Promise.resolve(deps.model.world.needsReboot),
  findPackageLockHolder: (deps) => Promise.resolve(deps.model.world.lockHolder ?? null),
}));
vi.mock("../../../../main/operations/patch/mounts", async (importOriginal) => ({
  ...(await importOriginal()),
  readDataMounts: (_deps, _view, members) =>
    Promise.resolve(members.map((member) => ({ member, directory: "/data/db", point: "/data" }))),
  readLostMounts: (deps, { mounts }) => Promise.resolve(deps.model.world.isUnmounted ? mounts : []),
}));
vi.mock("../../../../main/operations/patch/interruptions", async (importOriginal) => {
  const runToEnd = async ({ deps }, _cluster, _detail, approve) => deps.runner.ended((await approve()).runId);
  return { ...(await importOriginal()), measureSwitchover: runToEnd, measureMovingLeads: runToEnd };
});

const listTurn = (host) => ["stop", "command", "reboot", "start"].map((verb) => `${verb} ${host}`);
const wholeNight = [...listTurn("b"), ...listTurn("c"), "move b", ...listTurn("a"), "move a"];
const listCodes = (notes) => notes.map(({ message }) => message.code);
const say = (code) => ({ code, facts: {} });
const dayMs = 86_400_000;

function failAt(model, ...failing) {
  model.onSend = (text) => (failing.includes(text) ? "fail" : undefined);
}

describe("a patch", () => {
  it("takes each host in turn, returns the role, and marks every run", async () => {
    const model = createModel();
    const run = await model.follow(model.approve());
    expect([run.state, run.remains, model.sent, model.windows.size]).toEqual(["done", [], wholeNight, 0]);
    expect(new Set(model.runner.listStoredRuns().map(({ operationId }) => operationId))).toEqual(
      new Set([run.patchId]),
    );
  });

  it.each(wholeNight)("owes exactly what is not as before if “%s” fails, and then continues", async (failing) => {
    const model = createModel();
    const { world } = model;
    failAt(model, failing);
    const { patchId, state } = await model.follow(model.approve());

    const changed = [...world.stopped.map((one) => `server ${one}`), ...(world.leader === "a" ? [] : ["role a"])];
    expect([state, model.listOwed(patchId), model.windows.size]).toEqual(["stopped", changed, 0]);
    expect(changed.length > 0).toBe(failing.startsWith("start") || failing === "move a");

    failAt(model);
    const continued = await model.follow(model.reopening.resume(patchId, {}));
    expect([continued.state, continued.remains, world.leader, world.stopped]).toEqual(["done", [], "a", []]);
    const ofHosts = model.succeeded.filter((text) => /^(command|reboot)/.test(text));
    expect(ofHosts).toEqual(wholeNight.filter((text) => /^(command|reboot)/.test(text)));
  });

  it.each(wholeNight)("leaves every server running if it is paused during “%s”", async (step) => {
    const model = createModel();
    model.onSend = (text) =>
      text === step ? model.operations.requests["operation:pause"]({ operationId: "patch-0" }) : undefined;
    const { state } = await model.follow(model.approve());
    expect([state, model.world.stopped]).toEqual(["paused", []]);
    expect(model.listOwed("patch-0")).toEqual(model.world.leader === "a" ? [] : ["role a"]);
  });

  it("lets its command finish, and then stops, if somebody else runs a recovery", async () => {
    const model = createModel();
    model.onSend = (text) => (text === "command b" ? model.switchOverByHand("c") : undefined);
    const { state, problems } = await model.follow(model.approve());
    expect([state, listCodes(problems)]).toEqual(["stopped", ["operation/overtaken"]]);
    expect(model.succeeded).toEqual(["stop b", "move c", "command b", "start b"]);
  });

  it("only brings servers back once its approval has expired", async () => {
    const model = createModel();
    failAt(model, "command a", "start a");
    const { patchId } = await model.follow(model.approve(["a", "b"]));
    failAt(model);
    model.clock.pass(40 * dayMs);
    model.sent.length = 0;

    const { state, problems, remains } = await model.follow(model.reopening.resume(patchId, {}));

    expect([state, listCodes(problems), model.sent]).toEqual(["stopped", ["operation/expired"], ["start a"]]);
    expect(listCodes(remains)).toEqual(["operation/owes.role"]);
  });

  it("stops no server while a replica is behind, and does not call that replica's host done", async () => {
    const model = createModel();
    model.onSend = (text) => void (text === "start b" && model.world.behind.push("b"));
    const { hosts, problems } = await model.follow(model.approve());
    expect([hosts[0].state, listCodes(problems), model.sent]).toEqual([
      "unfinished",
      ["safety/catching-up"],
      listTurn("b"),
    ]);
  });

  it("names a mount that is gone after the reboot at once, and starts its server only when it is back", async () => {
    const model = createModel();
    model.onSend = (text) => void (model.world.isUnmounted = text === "reboot b");
    const { patchId, problems, approvedAt, updatedAt } = await model.follow(model.approve());
    expect(problems).toMatchObject([{ message: { code: "patch/mount-lost", facts: { member: "b", point: "/data" } } }]);
    expect([model.sent.at(-1), model.listOwed(patchId)]).toEqual(["reboot b", ["server b"]]);
    expect(updatedAt - approvedAt).toBeLessThan(5_000);

    model.world.isUnmounted = false;
    model.onSend = () => undefined;
    expect((await model.follow(model.reopening.resume(patchId, {}))).state).toBe("done");
  });

  it("reports a pause that the canary felt while a host was out, once", async () => {
    const model = createModel();
    model.onSend = (text) => {
      const fromMs = model.clock.nowMs();
      if (text === "stop b") model.episodes.push({ told: { kind: "pause" }, fromMs, untilMs: fromMs + 9_000 });
      model.clock.pass(10_000);
    };
    const { interruptions } = await model.follow(model.approve());
    expect(interruptions).toMatchObject([{ cause: { facts: { node: "b" } }, length: { durationMs: 9_000 } }]);
  });

  it("does not add the canary's pause to one that a run has measured", async () => {
    const model = createModel();
    const at = model.clock.nowMs() + dayMs;
    const length = { state: "measured", durationMs: 1, isBelowResolution: false, clientAddress: null };
    const interruptions = [{ name: "fake", at, cause: say("measured"), length }];
    model.episodes.push({ told: { kind: "pause" }, fromMs: at, untilMs: at + 9_000 });
    expect(await model.follow(model.approve(["b"], {}, { interruptions }))).toMatchObject({ interruptions });
  });

  it("reboots only a host that needs it, if asked so", async () => {
    const model = createModel();
    model.onSend = (text) => void (model.world.needsReboot = text === "command c");
    const { state, hosts } = await model.follow(model.approve(names, { rebootsIfNeeded: true }));
    expect([state, hosts.map((one) => one.needsNoReboot)]).toEqual(["done", [true, true, undefined]]);
    expect(model.sent.filter((text) => text.startsWith("reboot"))).toEqual(["reboot c"]);
  });
});

describe("a role that a patch owes", () => {
  async function leaveRoleOwed() {
    const model = createModel();
    failAt(model, "command a", "move a");
    const { patchId } = await model.follow(model.approve(["a"]));
    expect(model.listOwed(patchId)).toEqual(["role a"]);
    failAt(model);
    return { model, patchId };
  }

  it("is returned by the next patch", async () => {
    const { model, patchId } = await leaveRoleOwed();
    expect((await model.follow(model.approve(["c"]))).state).toBe("done");
    expect([model.world.leader, model.reopening.find(patchId).state, model.listOwed(patchId)]).toEqual([
      "a",
      "replaced",
      [],
    ]);
  });

  it("is returned when the patch is abandoned, and the command is not", async () => {
    const { model, patchId } = await leaveRoleOwed();
    model.sent.length = 0;
    const { endedBy, remains } = await model.follow(model.reopening.abandon(patchId, true));
    expect([endedBy, remains, model.sent]).toEqual(["abandonment", [], ["move a"]]);
  });

  it("stays owed if the patch is abandoned too late, until the operator gives it up", async () => {
    const { model, patchId } = await leaveRoleOwed();
    model.clock.pass(dayMs);
    await model.follow(model.reopening.abandon(patchId, true));
    expect(model.listOwed(patchId)).toEqual(["role a"]);

    const { remains } = await model.follow(model.reopening.abandon(patchId, false));
    expect([model.listOwed(patchId), listCodes(remains)]).toEqual([[], ["operation/owes.role"]]);
  });

  it("is void once its cluster has been removed", async () => {
    const { model, patchId } = await leaveRoleOwed();
    model.isRemoved = true;
    expect(model.listOwed(patchId)).toEqual([]);
  });

  it("does not restart its failed patch when Evenkeel starts", async () => {
    const { model, patchId } = await leaveRoleOwed();
    const [{ state }, sent] = [model.reopening.find(patchId), [...model.sent]];
    await model.controller.resumeInterrupted();
    expect([model.reopening.find(patchId).state, model.sent]).toEqual([state, sent]);
  });

  it("is void once somebody has chosen another leader", async () => {
    const { model, patchId } = await leaveRoleOwed();
    await model.switchOverByHand("c");
    expect(model.listOwed(patchId)).toEqual([]);
    await model.follow(model.approve(["b"]));
    expect(model.world.leader).toBe("c");
  });
});

describe("a take-out", () => {
  it("ends when its server runs again, and its return still moves the role back", async () => {
    const model = createModel();
    const { patchId, state } = await model.follow(
      model.approve(["a"], { command: "", reboots: false, outForMs: 60_000 }),
    );
    expect([state, model.listOwed(patchId)]).toEqual(["out", ["server a", "role a"]]);

    model.world.stopped = [];
    await model.operations.saveSettled();
    expect(model.reopening.find(patchId)).toMatchObject({ state: "done", endedBy: "start" });
    expect(model.listOwed(patchId)).toEqual(["role a"]);

    const returned = await model.follow(model.reopening.returnHost("a", true));
    expect([returned.patchId, returned.state, model.world.leader, model.windows.size]).toEqual([
      patchId,
      "done",
      "a",
      0,
    ]);
  });
});

describe("a worker that can be drained", () => {
  async function patchWorker(onSend) {
    const model = createModel();
    model.world.workers = ["b", "c"];
    model.onSend = (text) => onSend(text, model);
    const { state, patchId } = await model.follow(model.approve(["b"]));
    return [state, model.sent, model.listOwed(patchId)];
  }

  it("exits after its drain, and is admitted again before its host's work", async () => {
    expect(await patchWorker(() => undefined)).toEqual([
      "done",
      ["drain b", "admit b", "command b", "reboot b", "start b"],
      [],
    ]);
  });

  it("is put back if its turn fails after the drain", async () => {
    const failOnce = (text, { sent }) => (text === "admit b" && sent.length === 2 ? "fail" : undefined);
    expect(await patchWorker(failOnce)).toEqual(["stopped", ["drain b", "admit b", "admit b", "start b"], []]);
  });
});

describe("a patch that Evenkeel's exit has interrupted", () => {
  const handover = { from: "a", to: "b" };
  const step = (state) => ({ state, reason: null, startedAt: 0, step: { deadlineMs: 1 } });

  it.each([
    ["goes on after a run that turns out to be done", { state: "done" }, true, "done"],
    ["or was stopped before it sent a step", { state: "stopped", handover, steps: [step("skipped")] }, true, "done"],
    ["or was stopped without moving a leader", { state: "stopped" }, true, "done"],
    ["or whose failure somebody has seen", { state: "in-doubt" }, false, "done"],
    ["stops after a failure that nobody has seen", { state: "failed" }, true, "stopped"],
    ["or a run that stays in doubt", { state: "in-doubt", steps: [step("unknown")] }, true, "stopped"],
    ["or half a switchover", { state: "stopped", handover }, true, "stopped"],
  ])("%s", async (_, outcome, needsAcknowledgement, state) => {
    const model = createModel();
    const own = {
      runId: "earlier",
      operationId: "patch-0",
      action: "fake/restart",
      target: "b",
      clusterName: "fake",
      verdict: null,
    };
    const earlier = { ...own, state: "in-doubt", steps: [step("kept")], needsAcknowledgement };
    vi.spyOn(model.runner, "runs").mockReturnValueOnce([earlier]);
    vi.spyOn(model.runner, "resolve").mockResolvedValue({ ...earlier, needsAcknowledgement: false, ...outcome });
    const run = await model.follow(model.approve(["b"]));
    expect([run.state, model.sent]).toEqual([state, state === "done" ? listTurn("b") : []]);
    expect(model.runner.resolve).toHaveBeenCalledWith("earlier");
  });
});

describe("the gates of a patch", () => {
  const finding = (level, traits = []) => ({
    code: "fake/Fault",
    level,
    subject: { kind: "cluster" },
    facts: {},
    traits,
  });
  const noLimits = { harms: [], outages: [], stayingLeaders: [] };

  /** Changes the world when `step` is sent, or from the start. `isWatched` shows the cluster to the gates. */
  async function patchWith(step, change, { order = ["b"], work = {}, patch = {}, isWatched = false } = {}) {
    const model = createModel();
    const observe = () => ({
      cluster,
      assessment: model.assess(),
      dependencies: [],
      unmonitored: [],
      predictImpacts: () => [],
    });
    if (isWatched) model.readScene = () => ({ observed: new Map([["fake", observe()]]), failoverBlockers: new Map() });
    if (step === null) Object.assign(model.world, change);
    model.onSend = (text) => void (text === step && Object.assign(model.world, change));
    const run = await model.follow(model.approve(order, work, patch));
    return { model, run, outcome: [run.state, ...listCodes(run.problems)] };
  }

  it.each([
    ["another server is down", { stopped: ["c"] }, {}, "patch/server-stopped"],
    ["a new fault lasts", { findings: [finding("degraded")] }, { isWatched: true }, "fake/Fault"],
    ["a client check has begun to fail", { regression: say("client-check/failed") }, {}, "client-check/failed"],
    ["a package manager runs", { lockHolder: "apt" }, {}, "patch/package-lock"],
    [
      "the server would not start again",
      { bootRemarks: [{ kind: "start-fails", message: say("no-unit") }] },
      {},
      "no-unit",
    ],
    ["the set-up has changed", {}, { patch: { setup: "other" } }, "patch/setup-changed"],
  ])("stop nothing, and send a notice, if %s", async (_, change, options, code) => {
    const { model, outcome } = await patchWith(null, change, options);
    expect([outcome, model.sent, model.notices, model.windows.size]).toEqual([["stopped", code], [], [code], 0]);
  });

  const knownFaults = [JSON.stringify(["fake", "fake/Fault", "critical"])];
  it.each([
    ["a fault that the plan showed", { findings: [finding("critical")] }, { patch: { knownFaults }, isWatched: true }],
    ["a warning", { findings: [finding("watch")] }, { isWatched: true }],
    ["a failed job", { findings: [finding("degraded", ["about-job"])] }, { isWatched: true }],
    ["a boot that never ends", { boot: { kind: "booting" } }, {}],
  ])("let it go on despite %s", async (_, change, options) => {
    const { model, outcome } = await patchWith(null, change, options);
    expect([outcome, model.sent, model.notices]).toEqual([["done"], listTurn("b"), []]);
  });

  const lost = { boot: { kind: "unreachable", reason: say("ssh/silent"), needsOperator: false } };
  it.each([
    [
      "breaks the server's unit",
      "command b",
      { bootRemarks: [{ kind: "start-fails", message: say("no-unit") }] },
      ["stop b", "command b", "start b"],
      "patch/not-rebooted",
    ],
    [
      "sees another server fail",
      "command b",
      { stopped: ["b", "c"] },
      ["stop b", "command b", "start b"],
      "patch/server-stopped",
    ],
    ["loses its host", "reboot b", lost, ["stop b", "command b", "reboot b"], "ssh/silent"],
  ])("end a turn that %s", async (_, step, change, sent, code) => {
    const { model, run } = await patchWith(step, change, { order: ["b", "c"], isWatched: true });
    expect([run.state, listCodes(run.problems)[0], model.sent]).toEqual(["stopped", code, sent]);
    expect(run.hosts.map(({ state }) => state)).toEqual(["unfinished", "waiting"]);
  });

  describe("when clients do not follow the leader", () => {
    const findings = [{ ...finding("critical"), code: "access/ClientsNotMoved" }];

    it("finish the leader's turn, and return its role", async () => {
      const { model, outcome } = await patchWith("move b", { findings }, { order: ["b", "a"], isWatched: true });
      expect([outcome, model.sent]).toEqual([["done"], [...listTurn("b"), "move b", ...listTurn("a"), "move a"]]);
    });

    it("begin no further wave, and return the role", async () => {
      const { model, outcome } = await patchWith("reboot a", { findings }, { order: ["a", "b", "c"], isWatched: true });
      expect([outcome, model.sent.slice(1)]).toEqual([
        ["stopped", "access/ClientsNotMoved"],
        [...listTurn("a"), "move a"],
      ]);
    });

    it("stop nothing if the patch did not move that leader", async () => {
      const { model, outcome } = await patchWith(null, { findings }, { isWatched: true });
      expect([outcome, model.sent]).toEqual([["stopped", "access/ClientsNotMoved"], []]);
    });
  });

  it("accept a fault once the operator has continued after it, and no other", async () => {
    const { model, run } = await patchWith(null, { findings: [finding("degraded")] }, { isWatched: true });
    model.world.findings.push({ ...finding("degraded"), code: "fake/Other" });
    expect(listCodes((await model.follow(model.reopening.resume(run.patchId, {}))).problems)).toEqual(["fake/Other"]);
    expect((await model.follow(model.reopening.resume(run.patchId, {}))).state).toBe("done");
    await expect(model.reopening.resume(run.patchId, {})).rejects.toMatchObject({ sentence: { code: "patch/ended" } });
  });

  it("begin no wave after the last start, until the operator continues", async () => {
    const model = createModel();
    model.onSend = (text) => void (text === "command b" && model.clock.pass(120_000));
    const run = await model.follow(model.approve(["b", "c"], { lastStartAt: model.clock.nowMs() + 60_000 }));
    expect([run.state, listCodes(run.problems), model.sent]).toEqual(["paused", ["patch/too-late"], listTurn("b")]);
    expect((await model.follow(model.reopening.resume(run.patchId, {}))).state).toBe("done");
  });

  it("wait for no package manager without a command, and start no server that the boot has started", async () => {
    const { model, outcome } = await patchWith("reboot b", { stopped: [] }, { work: { command: "" } });
    expect([outcome, model.sent]).toEqual([["done"], ["stop b", "reboot b"]]);
    expect((await patchWith(null, { lockHolder: "apt" }, { work: { command: "" } })).outcome).toEqual(["done"]);
  });

  it("leave an operator's window open, and open those of the hosts behind a jump host", async () => {
    const model = createModel();
    const seen = [];
    model.windows.add("b");
    model.onSend = (text) => void (text === "reboot b" && seen.push(...model.windows));
    const jumps = [
      { node: "b", hosts: ["c"] },
      { node: "x", hosts: ["a"] },
    ];
    await model.follow(model.approve(["b"], {}, { limits: { ...noLimits, jumps } }));
    expect([seen, [...model.windows]]).toEqual([["b", "c"], ["b"]]);
  });

  it("restart a leader in its role if that was approved, and report the outage and what else went down", async () => {
    const limits = {
      harms: [],
      stayingLeaders: [{ clusterId: "fake", member: "a" }],
      outages: [{ clusterId: "fake", node: "a" }],
      casualties: ["a", "c"].map((node) => ({ node, name: `proxy on ${node}`, message: say("patch/reboot-of") })),
    };
    const { model, run } = await patchWith(null, {}, { order: ["b", "a"], patch: { limits } });
    expect([model.sent, run.interruptions.map(({ name }) => name)]).toEqual([
      [...listTurn("b"), ...listTurn("a")],
      ["proxy on a", "fake"],
    ]);
  });

  it("move a leader to the planned successor, and leave it there if asked so", async () => {
    const moves = [
      { clusterId: "other", name: "other", from: "a", to: "b" },
      { clusterId: "fake", name: "fake", from: "a", to: "c" },
    ];
    const waves = [{ hosts: [{ node: "a", clusters: ["fake"] }], moves }];
    const { model, run } = await patchWith(null, {}, { order: ["a"], work: { returnsRoles: false }, patch: { waves } });
    expect([run.state, model.sent, listCodes(run.remains)]).toEqual([
      "done",
      ["move c", ...listTurn("a")],
      ["operation/owes.role"],
    ]);
  });

  it("return a leader's role although another cluster has a leader of that name", async () => {
    const limits = { ...noLimits, stayingLeaders: [{ clusterId: "other", member: "a" }] };
    const { model } = await patchWith(null, {}, { order: ["a"], patch: { limits } });
    expect(model.sent).toEqual(["move b", ...listTurn("a"), "move a"]);
  });

  it("are not held up by a remark that does not prevent the server's return", async () => {
    const { outcome } = await patchWith(null, { bootRemarks: [{ kind: "returns-changed", message: say("changed") }] });
    expect(outcome).toEqual(["done"]);
  });

  it("ignore what only a boot would break, unless the host reboots", async () => {
    const bootRemarks = [{ kind: "start-fails", message: say("not-enabled") }];
    expect((await patchWith(null, { bootRemarks }, { work: { reboots: false } })).outcome).toEqual(["done"]);
  });

  it("do not start a patch again that is continued while it runs", async () => {
    const model = createModel();
    const { patchId } = await model.approve(["b"]);
    expect([(await model.follow(model.reopening.resume(patchId, {}))).state, model.sent]).toEqual([
      "done",
      listTurn("b"),
    ]);
  });

  it("admit one patch at a time, and none of a read-only cluster", async () => {
    const model = createModel();
    const first = await model.approve(["b"]);
    await expect(model.approve(["c"])).rejects.toMatchObject({ sentence: { code: "operation/busy" } });
    await model.follow(first);
    vi.spyOn(model.runner, "explainReadOnly").mockReturnValue(say("recovery/read-only"));
    await expect(model.approve(["c"])).rejects.toMatchObject({ sentence: { code: "recovery/read-only" } });
  });

  it("only renew a take-out that is continued, and start nothing on a host that was not out", async () => {
    const { model, run } = await patchWith(null, {}, { work: { command: "", reboots: false, outForMs: 60_000 } });
    const renewed = await model.follow(model.reopening.resume(run.patchId, { forMs: 120_000 }));
    expect([renewed.state, renewed.work.outForMs, renewed.remains, model.sent]).toEqual([
      "out",
      120_000,
      [],
      ["stop b"],
    ]);
    expect((await model.follow(model.reopening.returnHost("b", true))).state).toBe("done");
    expect([(await model.follow(model.reopening.returnHost("c", true))).state, model.sent]).toEqual([
      "done",
      ["stop b", "start b"],
    ]);
  });

  it("let the next patch start a server that an earlier one has left stopped", async () => {
    const model = createModel();
    failAt(model, "start b");
    const { patchId } = await model.follow(model.approve(["b"]));
    failAt(model);
    model.sent.length = 0;
    const { state } = await model.follow(model.approve(["c"]));
    expect([state, model.sent, model.listOwed(patchId)]).toEqual(["done", ["start b", ...listTurn("c")], []]);
  });
});

describe("a patch whose host never comes back", () => {
  const reset = buildStep("reset", "a", "runs", { independentPart: "cluster settings", postconditions: [] });
  const half = (member) => ({ member, start: buildStep("start", member, "runs"), afterStart: [reset] });
  const owe = (node) => ({
    stopped: [{ clusterId: "fake", node, at: 0, halves: [half(node)], hasFailed: false, isInherited: true }],
  });
  const unreachable = { kind: "unreachable", reason: say("ssh/silent"), needsOperator: true };

  it("resets the cluster's setting once, and then owes only the server", async () => {
    const model = createModel();
    Object.assign(model.world, { stopped: ["b"], boot: unreachable });
    const { patchId } = await model.follow(model.approve(["c"], {}, owe("b")));
    expect([model.sent, model.listOwed(patchId)]).toEqual([["reset a"], ["server b"]]);
  });

  it("does not hold up later patches once the host has been removed", async () => {
    const model = createModel();
    model.bootOf = (node) => (node === "gone" ? unreachable : undefined);
    const debts = { ...owe("gone"), draining: [{ clusterId: "fake", member: "gone" }] };
    const run = await model.follow(model.approve(["c"], {}, debts));
    expect([run.state, model.sent, model.listOwed(run.patchId)]).toEqual(["done", ["reset a", ...listTurn("c")], []]);
  });
});
