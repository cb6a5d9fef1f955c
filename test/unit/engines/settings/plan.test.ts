import { describe, expect, it } from "vitest";
import { formatMessage, listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { findRecordedChange, listRepairedSettings } from "../../../../contract/logic/setting-change";
import { catalogues } from "../../../../main/catalogue";
import { isSameValue } from "../../../../main/engines/shared/settings/check-value";
import { compareState } from "../../../../main/engines/shared/settings/conditions";
import { planPendingRestart, planSettingChange } from "../../../../main/engines/shared/settings/plan";
import { engines } from "../../../../tools/setup/all-engines";

const getComparison = (engine) => engines.find(({ id }) => id === engine).open((one) => one.verify);
const message = (code, facts = {}) => ({ code, facts });

const buildStep = (name, member, more) => ({
  title: message(name, { member }),
  node: member,
  effect: { kind: "run" },
  preconditions: [],
  postconditions: [],
  undo: { kind: "none" },
  ...more,
});
const restartOne = {
  action: "restart",
  blockers: () => [],
  targets: () => ["a", "b", "c"].map((target) => ({ target, blockers: [] })),
  plan: (_snapshot, member) => ({
    steps: [buildStep("stop", member, { stops: member }), buildStep("start", member, { starts: member })],
    warnings: [],
    assumptions: [],
    goal: [],
  }),
};

/** Server `a` leads. `values` has each server's `RUNNING` or `RUNNING>NEXT`, by setting. The rules are the engine's own. */
function createContext(values, { engine = "postgresql", state = {}, editor = {}, fileAnswer = "" } = {}) {
  const { settings: rules, editor: real } = getComparison(engine);
  const read =
    (at) =>
    ({ setting }) => {
      const [running, next = running] = values[setting][at].split(">");
      const needsRestart = setting.startsWith("max_");
      return {
        ...{ running, next, saved: next === running ? null : next, needsRestart, refusal: null, isSame: isSameValue },
        source: message("setting/source.file", { file: "/etc/late.conf" }),
        check: (value) => value,
        writes: [{ sets: needsRestart ? "saved" : "both", build: ({ saved }) => ({ saved }) }],
        restart: { buildFallback: (entries) => Object.fromEntries(entries), show: {} },
        ...state,
      };
    };
  const servers = ["a", "b", "c"].map((member, at) => ({ member, node: member, isLeader: at === 0, read: read(at) }));
  return {
    rules,
    editor: { ...real, isClusterWide: undefined, restartAction: "restart", listServers: () => servers, ...editor },
    recoveries: [restartOne],
    lookUp: (_node, { parse }) => ({ kind: "value", value: parse(fileAnswer) }),
  };
}

function change(setting, value, values, { members = [], restarts = false, ...options } = {}) {
  const context = createContext({ [setting]: values }, options);
  const plan = planSettingChange(context, { setting, value, topic: "", members, restarts });
  const texts = [...plan.blockers, ...plan.warnings, ...plan.goal, ...plan.steps.map(({ title }) => title)];
  const own = texts.filter(({ code }) => code.startsWith("setting/"));
  expect(own.flatMap((one) => listUnfilledPlaceholders(catalogues.en, one))).toEqual([]);
  return plan;
}

const listSteps = ({ steps }) => steps.map(({ title, node }) => `${title.code.replace("setting/step.", "")} ${node}`);
const listStarts = (plan) => plan.steps.flatMap(({ starts }) => starts ?? []);
const listBlockers = ({ blockers }) => blockers.map(({ code }) => code.replace("setting/", ""));
const same = (value) => [value, value, value];

describe("the order", () => {
  it("writes replicas first, passes over a server that has the value, and rolls all back on a failure", () => {
    const plan = change("work_mem", "16MB", ["4MB", "4MB", "16384kB"]);
    expect(listSteps(plan)).toEqual(["set b", "set a"]);
    expect(plan.steps.map(({ rollsBackOnFailure, undo }) => [rollsBackOnFailure, undo.effect])).toEqual([
      [true, { saved: null }],
      [true, { saved: null }],
    ]);
  });

  it("sends a cluster's entry once, and reads it back from every server", () => {
    const { steps } = change("work_mem", "16MB", same("4MB"), { editor: { isClusterWide: true } });
    expect(steps.map(({ postconditions }) => [...new Set(postconditions.map(({ facts }) => facts.member))])).toEqual([
      ["b", "c", "a"],
    ]);
  });

  it("gives no server a value before the one before it has started with it", () => {
    const plan = change("max_connections", "200", same("100"), { restarts: true });
    expect(listSteps(plan).slice(0, 5)).toEqual(["save b", "stop b", "start b", "read-back b", "save c"]);
    expect(listStarts(plan)).toEqual(["b", "c", "a"]);
    expect(plan.traits).toEqual(["pauses-writes"]);
  });

  it("restarts the leader first for a lower limit, and only for a limit", () => {
    expect(listStarts(change("max_connections", "50", same("100"), { restarts: true }))).toEqual(["a", "b", "c"]);
    expect(listStarts(change("max_files", "50", same("100"), { restarts: true }))).toEqual(["b", "c", "a"]);
  });

  it("refuses to leave a replica below its leader", () => {
    expect(listBlockers(change("max_connections", "200", same("100"), { members: ["a"] }))).toEqual([
      "below-leader",
      "below-leader",
    ]);
    expect(listBlockers(change("max_connections", "200", same("100"), { members: ["b"] }))).toEqual([]);
  });

  it("refuses a restart for one limit that rises and one that falls", () => {
    const context = createContext({ max_connections: same("100>200"), max_wal_senders: same("10>5") });
    expect(listBlockers(planPendingRestart(context, ["max_connections", "max_wal_senders"]))).toEqual([
      "opposite-orders",
    ]);
  });
});

describe("the way back", () => {
  it("restarts only the servers that wait, and falls back to the value with which they run", () => {
    const plan = planPendingRestart(createContext({ max_files: ["2", "1>2", "2"] }), ["max_files"]);
    expect(listSteps(plan)).toEqual(["stop b", "start b", "read-back b"]);
    expect(plan.steps[1].undo.effect).toEqual({ max_files: "1" });
    expect(plan.traits).toBeUndefined();
  });

  it("records each server's earlier entry, so that an undo removes the one that it added", () => {
    const { assumptions: origin, goal } = change("max_files", "9", ["1", "1>2", "9"]);
    const { before, values } = findRecordedChange({ origin, goal });
    expect(values).toEqual(["9"]);
    const undo = change("max_files", before, ["9", "9", "9"], {
      members: [...before.keys()],
      restarts: true,
      state: { saved: "9" },
    });
    expect(
      undo.steps.filter(({ effect }) => "saved" in effect).map(({ node, effect }) => [node, effect.saved]),
    ).toEqual([
      ["b", "2"],
      ["a", null],
    ]);
  });

  it("names the source that overrides a saved value", () => {
    const [, next] = change("work_mem", "16MB", same("4MB")).steps[0].postconditions;
    const state = createContext({ x: same("4MB") })
      .editor.listServers()[0]
      .read({ setting: "x" });
    expect(formatMessage(catalogues.en, "en", compareState(state, next))).toBe(
      "work_mem on b is still 4MB, not 16MB. It comes from /etc/late.conf.",
    );
  });
});

it.each([
  ["archive_command", "x", "refused.secret"],
  ["PRIMARY_CONNINFO", "x", "refused.secret"],
  ["log_line_prefix", "password=hunter2", "refused.secret"],
  ["listen_addresses", "*", "refused.identity"],
  ["synchronous_standby_names", "b", "refused.role"],
  ["hot_standby", "off", "refused.procedure"],
  ["a = 1; DROP", "1", "bad-name"],
  ["work_mem", "1\nfsync = off", "not-one-line"],
  ["work_mem", "1", "already-set"],
])("refuses %s = %j", (setting, value, blocker) => {
  const plan = change(setting, value, same("1"));
  expect(listBlockers(plan)).toEqual([blocker]);
  expect(JSON.stringify(plan)).not.toContain("hunter2");
});

it("keeps an old value that looks like a secret out of the plan", () => {
  expect(listBlockers(change("log_line_prefix", "%m", same("password=hunter2")))).toEqual(["refused.secret"]);
});

it("refuses a file that a configuration manager owns, and an unknown server", () => {
  const options = { state: { file: { path: "/etc/x.conf", owner: "" } }, fileAnswer: "Puppet\n", members: ["b"] };
  expect(listBlockers(change("work_mem", "2", same("1"), options))).toEqual(["refused.managed-file"]);
  expect(listBlockers(change("work_mem", "2", same("1"), { members: ["z"] }))).toEqual(["unknown-servers"]);
});

it.each([
  ["postgresql", "FSYNC", "on", "off", true],
  ["postgresql", "fsync", "off", "on", false],
  ["kafka", "retention.ms", "604800000", "1000", true],
  ["kafka", "retention.ms", "1000", "604800000", false],
  ["kafka", "retention.ms", "1000", "0", true],
  ["kafka", "retention.bytes", "-1", "1000", true],
  ["kafka", "retention.bytes", "1000", "-1", false],
  ["redis-cluster", "maxmemory", "0", "1gb", true],
  ["redis-cluster", "maxmemory", "1000", "0", false],
  ["redis-cluster", "maxmemory-policy", "noeviction", "allkeys-lru", true],
  ["redis-cluster", "maxmemory-policy", "allkeys-lru", "noeviction", false],
])("%s: %s from %s to %s may lose data: %s", (engine, setting, old, value, mayLose) => {
  expect(change(setting, value, same(old), { engine }).effects.length > 0).toBe(mayLose);
});

it("declares settings only for repairs that exist", () => {
  const declared = engines.flatMap((one) =>
    one.open(({ traits }) =>
      Object.keys(traits).filter((code) => traits[code].some((trait) => trait.startsWith("sets "))),
    ),
  );
  expect(declared.length).toBeGreaterThan(40);
  expect(declared.filter((code) => !(code in catalogues.en))).toEqual([]);
});

it("takes a repair's topic from its parameters", () => {
  const traits = engines.find(({ id }) => id === "kafka").open((one) => one.traits);
  expect(listRepairedSettings(traits, [message("kafka/content.topic.remedy", { name: "clicks" })])).toEqual([
    { name: "retention.ms", topic: "clicks" },
    { name: "retention.bytes", topic: "clicks" },
  ]);
});
