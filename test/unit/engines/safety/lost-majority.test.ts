// The shared plans for a cluster that cannot come back by itself, with an engine that supplies only titles.
import { describe, expect, it } from "vitest";
import { planBootstrap } from "../../../../main/engines/shared/start/cold-start/bootstrap";
import { createLostMemberFence } from "../../../../main/engines/shared/start/cold-start/fence-lost";
import { createContinueAction } from "../../../../main/engines/shared/start/cold-start/lost-majority";

const say = (code, facts = {}) => ({ code, facts });
const listCodes = (messages = []) => messages.map(({ code }) => code.replace(/.*\//, ""));
const listSteps = ({ steps = [] }) => steps.map(({ title, node }) => `${title.code.replace(/.*step\./, "")} ${node}`);
const upTo = (end, clusterId = "ours") => ({ kind: "present", clusterId, end: [end] });
const unread = { kind: "unread", reason: say("denied") };
const oneStep = (code, { node }) => ({ steps: [{ title: say(code), node, effect: {} }] });

function createServer(member, kind, data = upTo(1), reason) {
  const isLost = kind === "unseen" && reason === undefined;
  return {
    ...{ member, node: member, data, reachability: { state: isLost ? "unreachable" : "reachable" } },
    memberState: { kind, ...(reason && { reason: say(reason) }) },
    memberConfig: { settings: { control: "systemd:db.service", account: "db" } },
    liveness: { kind: "value", value: kind === "stopped" ? { kind: "gone" } : { kind: "running", pid: 7 } },
  };
}

const [lost, stopped, runs] = ["unseen", "stopped", "waiting"].map(
  (kind) => (member, data) => createServer(member, kind, data),
);
const othersLost = (...survivors) => [...survivors, ...["x", "y", "z"].map((member) => lost(member))];

describe("going on without the lost members", () => {
  function open(voters, change = {}) {
    return createContinueAction({
      ...{
        engine: "db",
        answers: [],
        readData: ({ data }) => data,
        listDataDirectories: () => ["/var/data"],
        outage: () => say("down"),
      },
      describeQuorum: () => ({ voters, neededCount: 3, isServing: change.isServing === true }),
      planContinuation: (_snapshot, [best]) => oneStep("force", best),
      ...change,
    });
  }
  const answer = (text) => () => ({ kind: "value", value: `${text}\ncomplete` });
  const plan = (voters, change = {}, lookUp = answer("space 100 1000"), options = {}) =>
    open(voters, change).plan(null, "all", options, lookUp);

  it.each([
    ["is offered without a majority", othersLost(runs("a")), {}, [[]]],
    ["but not while the cluster serves", othersLost(runs("a")), { isServing: true }, []],
    ["nor while a majority can be reached", [runs("a"), stopped("b"), stopped("c"), lost("d")], {}, []],
    [
      "unless the stopped voters may have lost their data",
      [runs("a"), stopped("b"), stopped("c")],
      { needsDataToVote: true },
      [[]],
    ],
    ["needs a survivor", othersLost(), {}, [["no-survivor"]]],
    [
      "and none that only turns Evenkeel away",
      othersLost(createServer("a", "refusing", upTo(1), "wire/denied")),
      {},
      [["not-read", "denied"]],
    ],
    ["or cannot be seen", othersLost(createServer("a", "unseen", upTo(1), "ssh/denied")), {}, [["not-read", "denied"]]],
    [
      "but accepts one whose port is closed",
      othersLost(createServer("a", "refusing", upTo(1), "ssh/port-closed")),
      {},
      [[]],
    ],
  ])("%s", (_, voters, change, blockers) => {
    expect(
      open(voters, change)
        .targets(null)
        .map((one) => listCodes(one.blockers)),
    ).toEqual(blockers);
  });

  it("stops and copies the survivors, forces the one with the latest data, and fences the others later", () => {
    const planned = plan([runs("a", upTo(1)), stopped("b", upTo(2)), stopped("c", { kind: "empty" }), lost("x")]);
    expect([planned.blockers, listSteps(planned)]).toEqual([[], ["stop a", "copy b", "copy a", "force b"]]);
    expect(planned.deferredFences.map(({ member }) => member)).toEqual(["x"]);
    expect(planned.effects).toMatchObject([
      { kind: "second-leader", message: { facts: { members: "x" } } },
      { kind: "possible-loss", message: { facts: { members: "c, x", survivors: "b, a" } } },
    ]);
    expect(planned.warnings.filter(({ code }) => code.startsWith("outage/data."))).toMatchObject([
      { facts: { members: "b", position: "2" } },
      { facts: { members: "a", position: "1" } },
      { code: "outage/data.empty", facts: { members: "c" } },
    ]);
  });

  it("neither stops nor fences anything if running replicas take over", () => {
    const planned = plan(othersLost(runs("a")), {
      readData: undefined,
      listSuccessors: () => [runs("r"), runs("s"), runs("t")],
    });
    expect([planned.blockers, listSteps(planned), planned.deferredFences ?? []]).toEqual([
      [],
      ["copy r", "copy s", "copy t", "force r"],
      [],
    ]);
    expect(planned.effects[1].message.facts.members).toBe("x, y, z");
  });

  it.each([
    ["no survivor has data", [stopped("a", { kind: "empty" })], "no-survivor"],
    ["a majority has its data", [stopped("a"), stopped("b"), stopped("c")], "majority-survives"],
    [
      "a survivor lacks its mount",
      [stopped("a"), stopped("b", { kind: "unmounted", path: "/var" })],
      "start.unmounted",
    ],
    ["a survivor's data cannot be read", [stopped("a"), stopped("b", unread)], "denied"],
    [
      "one of two has no position",
      [stopped("a"), stopped("b", { kind: "present", clusterId: "ours" })],
      "position-needed",
    ],
    ["they are of different clusters", [stopped("a"), stopped("b", upTo(9, "theirs"))], "several-histories"],
  ])("is refused if %s", (_, survivors, code) => {
    expect(listCodes(plan(othersLost(...survivors)).blockers)[0]).toBe(code);
  });

  it.each([
    ["has room", "/var/data", "space 100 120", "", []],
    ["lacks room", "/var/data", "space 100 119", "", ["copy-lacks-space"]],
    ["is not permitted", "/var/data", "closed\nspace 100 1000", "", ["copy-impossible"]],
    ["cannot be measured", "/var/data", "space", "", ["copy-impossible"]],
    ["has a relative destination", "/var/data", "space 100 1000", "copies", ["copy-impossible"]],
    ["has no known source", null, "space 100 1000", "", ["start.path-unknown"]],
  ])("needs a copy of the only survivor, which %s", (_, path, text, copyDirectory, blockers) => {
    const planned = plan(
      othersLost(stopped("a", { kind: "present" })),
      { listDataDirectories: () => [path] },
      answer(text),
      { copyDirectory },
    );
    expect(listCodes(planned.blockers)).toEqual(blockers);
  });

  it.each([
    ["", "/var/data.copy"],
    ["/mnt", "/mnt/data.copy"],
  ])("copies into %j, and goes on only if the host confirms that", (copyDirectory, start) => {
    const [{ effect }] = plan(othersLost(stopped("a")), {}, undefined, { copyDirectory }).steps;
    expect(effect.command.argv.at(-1).split("-")[0]).toBe(start);
    expect([effect.readResult(""), effect.readResult("changed /copy")?.value]).toEqual([null, "/copy"]);
  });
});

describe("a lost member that returns", () => {
  const view = (viewer, ...members) => ({ viewer, members });
  const outside = [view("a", "a")];
  const open = (server, views, isLocked = false) =>
    createLostMemberFence({
      ...{ engine: "db", listMembers: () => [runs("a"), server], listViews: () => views },
      ...{ isLocked: () => isLocked, planLock: (one) => oneStep("lock", one) },
    });

  it.each([
    ["is locked and then stopped", runs("x"), outside, false, ["lock x", "stop x"], [], ["x"]],
    ["even if it was locked before", runs("x"), outside, true, ["lock x", "stop x"], [], ["x"]],
    ["or has not started yet", stopped("x"), outside, false, ["lock x", "stop x"], [], []],
    ["is left alone if it is stopped and locked", stopped("x"), outside, true, [], [], []],
    ["or has rejoined", runs("x"), [view("a", "a", "x")], false, [], [], []],
    ["or has been removed", runs("b"), [view("a", "a", "b")], false, [], [], []],
    ["is not touched if no member says whose it is", runs("x"), [], false, [], ["side-unknown"], []],
    ["nor while it cannot be seen", lost("x"), outside, false, [], ["side-unknown"], []],
  ])("%s", (_, server, views, isLocked, steps, blockers, targets) => {
    const fence = open(server, views, isLocked);
    const planned = fence.planDeferredFence(null, "x", "a");
    expect([listSteps(planned), listCodes(planned.blockers), fence.targets(null).map(({ target }) => target)]).toEqual([
      steps,
      blockers,
      targets,
    ]);
  });
});

describe("the founding of a cluster", () => {
  const at = (text) => ({ kind: "known", text });
  const later = (node) => ({
    kind: "later",
    steps: ["prepare", "recover"].flatMap((code) => oneStep(code, { node }).steps),
    parse: (output) => output || null,
  });
  const plan = (...members) =>
    planBootstrap({
      ...{
        members,
        preparation: {},
        readPosition: ({ data }) => data,
        expectFounded: (member) => say("founded", { member }),
      },
      compare: (texts) => texts.map((text) => upTo(Number.parseInt(text, 10), text.replace(/\d/g, ""))),
      planFounding: (one) => oneStep("found", one),
      planJoin: (one) => (one.member === "masked" ? { blockers: [say("masked")] } : oneStep("join", one)),
    });

  it("begins with the latest member, and leaves out only one that cannot join", () => {
    const planned = plan(
      stopped("a", at("1")),
      stopped("b", at("2")),
      stopped("c", { kind: "empty" }),
      stopped("masked", at("1")),
    );
    expect(listSteps(planned)).toEqual(["found b", "wait-for-founder b", "join a", "join c"]);
    expect(planned.warnings[0]).toMatchObject({ code: "outage/data.empty", facts: { members: "c" } });
    expect(listCodes(planned.warnings).slice(-2)).toEqual(["left-stopped", "masked"]);
  });

  it.each([
    [lost("b", at("1")), "may-still-run"],
    [stopped("b", { kind: "unmounted", path: "/var" }), "start.unmounted"],
    [stopped("b", unread), "position-needed"],
    [stopped("b", at("1x")), "several-histories"],
  ])("is refused unless every member can be compared: %#", (other, code) => {
    const planned = plan(stopped("a", at("2")), other);
    expect([listCodes(planned.blockers)[0], listSteps(planned)]).toEqual([code, []]);
  });

  it("is refused if no member has data", () => {
    expect(listCodes(plan(stopped("a", { kind: "empty" })).blockers)).toEqual(["no-data"]);
  });

  it("chooses during the run if a position must be recovered first", () => {
    const { steps, warnings } = plan(stopped("a", at("1")), stopped("b", later("b")));
    const [prepare, recover, choose, ...rest] = steps.map(({ effect }) => effect);
    expect([listCodes(warnings), prepare.readResult, recover.readResult("5").value]).toEqual([
      ["first.chosen-later"],
      undefined,
      "5",
    ]);
    expect([recover.readResult(""), choose.readResult("position 1 end\n")]).toMatchObject(
      Array(2).fill({ problem: { code: "outage/position-needed" } }),
    );
    expect(choose.readResult("position 1 end\nposition 5 end\n").value).toBe("b");
    const ifFirstIsB = steps
      .slice(3)
      .filter((_, index) => (rest[index].onlyIf.values[1] === "b") === rest[index].onlyIf.isEqual);
    expect(ifFirstIsB.map(({ title, node }) => `${title.code} ${title.facts.act} ${node}`)).toEqual([
      "outage/step.if-first found b",
      "outage/step.if-first outage/step.wait-for-founder b",
      "outage/step.unless-first join a",
    ]);
  });
});
