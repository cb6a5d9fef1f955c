import { describe, expect, it, vi } from "vitest";
import "../../../tools/setup/all-engines";
import { createModel, names } from "./model";

vi.mock("../../../main/patch/read", async (importOriginal) => ({
  ...(await importOriginal()),
  viewCluster: (deps) => Promise.resolve(deps.view()),
  readScene: () => Promise.resolve({ observed: new Map(), failoverBlockers: new Map() }),
  readVersions: () => Promise.resolve({ kernel: "6", servers: [] }),
  readBootState: () => Promise.resolve({ kind: "up" }),
  readRebootNeed: (deps) => Promise.resolve(deps.model.world.needsReboot),
  findPackageLockHolder: () => Promise.resolve(null),
}));
vi.mock("../../../main/patch/mounts", async (importOriginal) => ({
  ...(await importOriginal()),
  readDataMounts: (_deps, _view, members) =>
    Promise.resolve(members.map((member) => ({ member, directory: "/data/db", point: "/data" }))),
  readLostMounts: (deps, { mounts }) => Promise.resolve(deps.model.world.isUnmounted ? mounts : []),
}));
vi.mock("../../../main/patch/interruptions", async (importOriginal) => {
  const runToEnd = async ({ deps }, _cluster, _detail, approve) => deps.runner.ended((await approve()).runId);
  return { ...(await importOriginal()), measureSwitchover: runToEnd, measureMovingLeads: runToEnd };
});

const listTurn = (host) => ["stop", "command", "reboot", "start"].map((verb) => `${verb} ${host}`);
const wholeNight = [...listTurn("b"), ...listTurn("c"), "move b", ...listTurn("a"), "move a"];
const listCodes = (notes) => notes.map(({ message }) => message.code);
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
    model.onSend = (text) => (text === step ? model.operations.pause("patch-0") : undefined);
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
    await model.controller.saveSettled();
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
