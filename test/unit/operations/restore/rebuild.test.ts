import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { createOperationController } from "../../../../main/operations/shared/controller";
import { ParseError } from "../../../../main/remote/probe/probe";
import { composeRebuild } from "../../../../main/operations/restore/rebuild/compose";
import { listRemainingSteps } from "../../../../main/operations/restore/rebuild/finish";
import { createFileSurveyProbe } from "../../../../main/operations/restore/rebuild/member-files";
import { createRebuilds, outlineRebuild } from "../../../../main/operations/restore/rebuild/operation";
import { listCopyBlockers } from "../../../../main/operations/restore/rebuild/plan";
import { createFakeClock } from "../../../support/fake-clock";
import { createMemoryState } from "../../../support/stores";
import { createRecord, describeOperation } from "../../../../main/operations/shared/record";
import { isActive } from "../../../../contract/logic/operation";

const say = (code) => ({ code, facts: {} });
const disk = (device, freeBytes = 1_000) => ({ device, freeBytes });
const unreachable = { isDown: false, reachability: { state: "unreachable" } };

/** Each change is of one member, with `survey` for what its host reports. */
function compose(changes = {}, attestation = {}, leader = "a") {
  const members = ["a", "b", "c"].map((member) => ({
    ...{ member, node: member, isDown: true, reachability: { state: "reachable" }, data: { kind: "empty" } },
    ...{ blockers: [], stops: [], files: { dataDirectory: "/data", account: "db" }, conditions: {} },
    ...changes[member],
  }));
  const engine = {
    fenceAction: "fence",
    listBlockers: () => [],
    listMembers: () => members,
    prepareCopy: () => ({ steps: [{ title: say("login"), node: leader }] }),
    planLeader: (_snapshot, { followers }) => ({
      steps: [{ title: say(`start, then ${followers.join()}`), node: "a" }],
    }),
  };
  const usual = { isStartable: false, oldBytes: 0, dataDisk: disk("1"), parentDisk: disk("1"), copyDisk: disk("2") };
  const lookUp = (node) => {
    const { survey, reading = { kind: "value", value: { ...usual, ...survey } } } = changes[node] ?? {};
    return reading;
  };
  const copy = { dialect: "postgres", leader, pointAt: 5, dataBytes: 500, doubts: [], restored: { version: "15" } };
  const plan = composeRebuild(engine, null, { copy, areOthersGone: false, ...attestation }, lookUp);
  const steps = plan.steps.map(({ title, node }) => `${title.code.replace("restore/rebuild.step.", "")} ${node}`);
  return { ...plan, steps, blockers: plan.blockers.map(({ code }) => code) };
}

it("empties every member before it installs the copy, and states the recovery point as a loss", () => {
  const { steps, effects, blockers } = compose();
  expect([blockers, steps]).toEqual([
    [],
    ["set-aside b", "set-aside c", "set-aside a", "login a", "install a", "start, then b,c a"],
  ]);
  expect(effects).toEqual([
    { kind: "possible-loss", message: { code: "restore/rebuild.point", facts: { pointAt: 5 } } },
  ]);
});

it.each([
  ["runs, or cannot be shown to be down", { isDown: false }, "safety/total-loss.not-down"],
  [
    "is still being connected to",
    { isDown: false, reachability: { state: "connecting" } },
    "safety/total-loss.not-down",
  ],
  ["has data", { survey: { isStartable: true } }, "safety/total-loss.startable"],
  ["lacks its mount", { data: { kind: "unmounted", path: "/data" } }, "safety/start.unmounted"],
  ["cannot be inspected", { reading: { kind: "failed", reason: say("sudo") } }, "safety/total-loss.unread"],
])("is refused, whatever is attested, if a member %s", (_name, c, code) => {
  const { blockers, steps } = compose({ c }, { areOthersGone: true });
  expect([blockers[0], steps]).toEqual([code, []]);
});

it("needs an attestation for a host that does not respond, and fences it later", () => {
  expect(compose({ c: unreachable }).blockers).toEqual(["safety/total-loss.unreachable"]);
  const { blockers, steps, deferredFences, effects } = compose({ c: unreachable }, { areOthersGone: true });
  expect([blockers, steps.at(-1), deferredFences]).toEqual([
    [],
    "start, then b a",
    [{ action: "fence", member: "c", node: "c" }],
  ]);
  expect(effects.map(({ kind }) => kind)).toContain("second-leader");
});

it("is refused for the leader's lack of space, but only leaves a replica out", () => {
  const small = { survey: { dataDisk: disk("1", 499) } };
  expect(compose({ a: small }).blockers).toEqual(["restore/rebuild.no-space"]);
  expect(compose({ a: { survey: { ...small.survey, copyDisk: disk("1") } } }).blockers).toEqual([]);
  const { blockers, steps, warnings } = compose({ b: small });
  expect([blockers, steps]).toEqual([[], ["set-aside c", "set-aside a", "login a", "install a", "start, then c a"]]);
  expect(warnings.map(({ code }) => code)).toContain("restore/rebuild.no-space");
  const mounted = { survey: { oldBytes: 2_000, parentDisk: disk("0") } };
  expect(compose({ a: mounted }).blockers).toEqual(["restore/rebuild.no-space-aside"]);
});

it.each([
  ["are only renamed", { oldBytes: 2_000 }],
  ["fit on the parent's file system", { oldBytes: 900, parentDisk: disk("0") }],
])("has room for old files that %s", (_, survey) => {
  expect(compose({ a: { survey } }).blockers).toEqual([]);
});

it("can be drafted before a host has been inspected", () => {
  expect(compose({ a: { reading: null } }).steps).toContain("install a");
});

it("installs the copy on the member whose host has it, and nowhere else if that host is gone", () => {
  expect(compose({}, {}, "b").steps.slice(0, 5)).toEqual([
    "set-aside a",
    "set-aside c",
    "set-aside b",
    "login b",
    "install b",
  ]);
  expect(compose({ a: unreachable }, { areOthersGone: true })).toMatchObject({
    blockers: ["recovery/target-unknown"],
    steps: [],
  });
});

it("announces the other members' runs only if there are any", () => {
  const findNote = ({ warnings }) => warnings.find(({ code }) => code === "restore/rebuild.then-others")?.facts;
  expect(findNote(compose())).toEqual({ leader: "a", members: "b, c" });
  expect(findNote(compose({ b: unreachable, c: unreachable }, { areOthersGone: true }))).toBeUndefined();
});

it.each(["", "data-disk\t65024", "data-disk\t\t9000"])("does not guess a disk from %j", (line) => {
  const { parse } = createFileSurveyProbe({ files: { dataDirectory: "/data", account: "db" } }, { dialect: "mysql" });
  expect(() => parse(`${line}\nparent-disk\t1\t9000\ncopy-disk\t1\t9000`)).toThrow(ParseError);
});

it("refuses a copy whose timeline an archive already has", () => {
  expect(listCopyBlockers([["timeline", "3"]], 2)).toEqual([]);
  expect(listCopyBlockers([["timeline", "3"]], 3)).toMatchObject([{ code: "restore/rebuild.timeline-taken" }]);
});

it("owes the members that an interrupted rebuild has not reached, until they run", async () => {
  const steps = ["b", "a"].map((member) => ({ step: { task: { kind: "set-aside", member } } }));
  const first = {
    runId: "1",
    operationId: "op",
    clusterId: "c",
    target: "a",
    state: "done",
    steps,
    endedAt: 1,
    needsAcknowledgement: true,
  };
  const describe = async (roleTraits) => {
    const state = createMemoryState();
    const record = createRecord({ operationId: "op", clusterIds: ["c"], operator: "", reason: "", approvedAt: 0 });
    state.kinds.set("operation/rebuild", new Map([["op", record]]));
    const operations = createOperationController({
      ...{
        state,
        clock: createFakeClock(),
        runner: { listStoredRuns: () => [first] },
        findCluster: () => ({ name: "c" }),
      },
      findAssessment: () => ({
        takenAt: 9,
        tookMs: 1,
        members: [{ member: "b", role: { state: "known" }, roleTraits }],
      }),
    });
    createRebuilds({ operations });
    return (await operations.requests["operation:list"]())[0];
  };
  expect(await describe(["stopped"])).toMatchObject({
    state: "interrupted",
    owes: [{ message: { facts: { member: "b" } } }],
  });
  expect(await describe(["replica"])).toMatchObject({ state: "replaced", owes: [], actions: [] });
});

it.each([
  ["running", { endedAt: null }, { actions: ["pause"] }],
  ["running", { needsAcknowledgement: false }, { actions: ["pause"] }],
  ["pausing", { needsAcknowledgement: false }, { actions: [] }],
  ["done", { needsAcknowledgement: false }, { actions: [] }],
  ["done", { verdict: say("verified") }, { problems: [] }],
  ["stopped", {}, { actions: ["abandon"] }],
  ["stopped", { state: "failed", verdict: say("failed") }, { problems: [{ message: say("failed") }] }],
])("shows a rebuild of one server that is %s after the run %j", (state, change, more) => {
  const run = { target: "a", state: "done", steps: [], endedAt: 1, needsAcknowledgement: true, ...change };
  const record = { ...createRecord({ approvedAt: 0 }), state };
  expect(describeOperation("rebuild", record, outlineRebuild(record, [run], 0), [])).toMatchObject({ state, ...more });
});

/** Rebuilds a, then b and c. `failing` is the member whose run fails, and `change` applies to each later plan. A run fails once. */
async function rebuild({ failing, stuck, isApprovedTwice, change = {}, install = "broken" }) {
  const clock = createFakeClock();
  const steps = ["b", "c", "a"].map((member) => ({
    step: { task: { kind: "set-aside", member } },
  }));
  steps.push({ state: install, step: { task: { kind: "install", version: "15" } } });
  const runs = [{ runId: "old", clusterId: "other", target: "c", state: "done", traits: [], steps: [] }];
  const findRun = (runId) => runs.findLast((run) => run.runId === runId);
  const runner = {
    ...{ listStoredRuns: () => runs, runs: () => runs, ended: (runId) => Promise.resolve(findRun(runId)) },
    plan: (_cluster, _action, planId) =>
      Promise.resolve({
        state: "planned",
        plan: { planId, target: planId, steps: [], confirmation: {}, ...change },
      }),
    acknowledge: (runId) =>
      runs.filter((run) => run.runId === runId).forEach((run) => (run.needsAcknowledgement = false)),
    approve: (target, _fingerprint, _typed, _reason, { operationId }) => {
      const outcome =
        target === failing && findRun(target) === undefined
          ? { state: "failed", verdict: say("failed") }
          : { state: "done" };
      const own = {
        runId: target,
        target,
        operationId,
        operator: "ann",
        clusterId: "c",
        approvedAt: clock.nowMs(),
        endedAt: clock.nowMs(),
        acts: [],
        needsAcknowledgement: true,
      };
      runs.push({
        ...own,
        ...outcome,
        ...(target === "a" ? { traits: ["rebuilds-from-backup"], steps } : { traits: [], steps: [] }),
      });
      return Promise.resolve(runs.at(-1));
    },
  };
  // A poll finds a member a replica once it has had its run.
  let members = [];
  const refresh = () => {
    const isReplica = (member) => member !== stuck && findRun(member)?.state === "done";
    members = ["b", "c"].map((member) => ({
      ...{ member, role: { state: "known" } },
      roleTraits: isReplica(member) ? ["replica"] : [],
    }));
    return Promise.resolve();
  };
  const operations = createOperationController({
    clock,
    runner,
    pause: clock.pause,
    closing: new AbortController().signal,
    refresh,
    state: createMemoryState(),
    findAssessment: () => ({ takenAt: 0, tookMs: 0, members }),
    findCluster: () => ({ name: "c" }),
  });
  const start = createRebuilds({
    operations,
    findAssessment: () => ({ takenAt: 0, tookMs: 0, members }),
    getCluster: () => ({ clusterId: "c", name: "c" }),
    getRefillAction: () => "refill",
  });
  const approve = () => start({ cluster: { clusterId: "c", name: "c" }, plan: { planId: "a" } }, { reason: "" });
  const { operationId } = await approve();
  const second = isApprovedTwice && (await approve().catch((error: unknown) => error));
  while (isActive((await operations.requests["operation:list"]())[0])) await turn();
  const describe = async () => {
    const [{ state, parts, problems, actions }] = await operations.requests["operation:list"]();
    return [state, parts.map(({ stage }) => stage).join(), problems.map(({ message }) => message.code), actions];
  };
  const resume = async () => {
    await operations.requests["operation:continue"]({ operationId });
    while (isActive((await operations.requests["operation:list"]())[0])) await turn();
    return runs.slice(1).map(({ target }) => target);
  };
  return {
    describe,
    resume,
    runner,
    clock,
    runs,
    second,
    abandon: () => operations.requests["operation:abandon"]({ operationId }),
  };
}

const lossOf = (kind) => ({ change: { effects: [{ kind, message: say("loss") }] } });

it.each([
  ["refills each member after the leader", lossOf("possible-loss"), ["done", "done,done,done", [], []]],
  ["stops if the leader's run fails", { failing: "a" }, ["stopped", "begun,waiting,waiting", ["failed"], ["abandon"]]],
  ["stops at a member whose run fails", { failing: "b" }, ["stopped", "done,begun,waiting", ["failed"], ["abandon"]]],
  [
    "stops at one that does not become a replica",
    { stuck: "b" },
    ["stopped", "done,done,waiting", ["restore/rebuild.not-replica"], ["abandon"]],
  ],
  [
    "overwrites no data that a member has got since",
    lossOf("known-loss"),
    ["stopped", "done,waiting,waiting", ["loss"], ["abandon"]],
  ],
])("a rebuild %s", async (_, setup, described) => {
  expect(await (await rebuild(setup)).describe()).toEqual(described);
});

it("a rebuild acknowledges each of its runs before the next, and leaves the last to the operator", async () => {
  const { runs } = await rebuild({});
  expect(runs.filter((run) => run.needsAcknowledgement).map(({ target }) => target)).toEqual(["c"]);
});

it("a cluster has one rebuild at a time", async () => {
  const { second } = await rebuild({ isApprovedTwice: true });
  expect(second).toMatchObject({ sentence: { code: "operation/busy" } });
});

it.each([
  ["a", ["a", "a", "b", "c"]],
  ["b", ["a", "b", "b", "c"]],
  ["c", ["a", "b", "c", "c"]],
])("a rebuild whose data is in place continues after the run of %s has failed", async (failing, targets) => {
  const { describe, resume, runner } = await rebuild({ failing, install: "kept" });
  runner.acknowledge(failing);
  expect((await describe()).at(-1)).toEqual(["continue", "abandon"]);
  expect(await resume()).toEqual(targets);
  expect(await describe()).toEqual(["done", "done,done,done", [], []]);
});

it("a continued rebuild sends the leader no command that was not approved", async () => {
  const change = { steps: [{ node: "a", shown: "another start" }] };
  const { describe, resume } = await rebuild({ failing: "a", install: "kept", change });
  expect(await resume()).toEqual(["a"]);
  expect((await describe())[2]).toEqual(["restore/rebuild.rest-differs"]);
});

it("a rebuild cannot be continued once its approval has expired", async () => {
  const { resume, clock } = await rebuild({ failing: "a", install: "kept" });
  await clock.pause(13 * 3_600_000);
  await expect(resume()).rejects.toMatchObject({ sentence: { code: "operation/cannot-continue" } });
});

it.each([
  [[], ["start", "promote", "save"]],
  [["runs"], ["promote", "save"]],
  [["leads"], ["save"]],
])("the rest of a leader's start, while %j holds, is %j", (holding, rest) => {
  const steps = Object.entries({ start: ["runs"], promote: ["leads"], save: [] });
  const planned = steps.map(([title, postconditions]) => ({ title, postconditions }));
  expect(listRemainingSteps(planned, (one) => holding.includes(one)).map(({ title }) => title)).toEqual(rest);
});

it("a rebuild that has stopped can be abandoned", async () => {
  const { describe, abandon } = await rebuild({ failing: "b" });
  await abandon();
  expect(await describe()).toEqual(["abandoned", "done,begun,waiting", ["failed"], []]);
});

it.each([
  [10, "last"],
  [500, "gap"],
])("judges a rebuilt server's first binary log by its first transaction, here %i after 9", (number, kind) => {
  const id = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  const log = `evenkeel-file binlog.000001
#250301 14:32:07 server id 1  end_log_pos 157 CRC32 0x1 	Previous-GTIDs
# [empty]
#250301 14:32:08 server id 1  end_log_pos 236 CRC32 0x1 	GTID	last_committed=0
SET @@SESSION.GTID_NEXT= '${id}:${number}'/*!*/;
`;
  const scripts = ["series", "binary-log-events"].map((name) =>
    readFileSync(`main/operations/restore/host/${name}.sh`, "utf8"),
  );
  const program = `${scripts.join("\n")}\nposition=${id}:1-9 summarize_events`;
  const kinds = execFileSync("bash", ["-c", program], { input: log, encoding: "utf8" }).match(/^(gap|last)\b/gm);
  expect(kinds).toEqual([kind]);
});
