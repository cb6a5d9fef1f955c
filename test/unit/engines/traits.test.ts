import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { listTakeoverCandidates } from "../../../contract/logic/build-topology";
import { noCircumstances } from "../../../main/monitor/problems/circumstances";
import { expectFromRun } from "../../../main/monitor/problems/work/runs";
import { listRivalLeaders, listShownAgreementChecks } from "../../../contract/logic/statements/agreement";
import { hasRecoveryTrait, hasRoleTrait, isLeaderChange } from "../../../contract/logic/traits";
import { findFailoverOrSwitchover } from "../../../main/app/cli/subcommands/recover-commands";
import { findEngineById, hostMonitoringEngine } from "../../../main/engines/registry";
import { engines } from "../../../tools/setup/all-engines";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";
import { locateEngine } from "../../../tools/setup/engine-folders";

const assess = (id, name) => findEngineById(id).open((engine) => assessCase(engine, name));

describe("outside an engine's folder", () => {
  const ids = [hostMonitoringEngine, ...engines].map(({ id }) => id);
  const redis = ids.filter((id) => id.startsWith("redis-"));
  /** The paths that may name engines, and which. */
  const exceptions = {
    "main/base/migrations/format-4/stored-names.ts": ids,
    "main/base/migrations/format-4/settings.ts": ids,
    "contract/model/host-codes.ts": ["linux"],
    // Paths in container images.
    "main/engines/shared/start/next-start/known-programs.ts": ids,
    // Code that belongs to a family of engines.
    "main/engines/redis/server/": redis,
    "main/engines/postgresql/server/": ["postgresql", "patroni"],
    "main/engines/shared/client-routing/routing.ts": ["postgresql"],
    "main/engines/shared/hadoop/": ["hdfs", "yarn"],
    "main/engines/shared/yarn-applications/": ["yarn"],
    // Recognises servers of clusters that were never added, for which no engine runs.
    "main/operations/platform/dependents.ts": ["hbase", "hive"],
  };

  /** Finds an engine's code in a string or a pattern, and a comparison of `engine` with its ID. */
  function listNamedEngines(file, text) {
    const code = text.replace(/^\s*(?:\/\/|\/?\*).*$|from "[^"]+"/gm, "");
    const allowed = Object.entries(exceptions).flatMap(([path, some]) => (file.startsWith(path) ? some : []));
    return ids
      .filter((id) => !allowed.includes(id) && !file.startsWith(`${locateEngine(id)}/`))
      .filter((id) => {
        const inString = `["\`]${id}/`;
        const inPattern = String.raw`[\^:|]${id}(?:\|[\w|-]+)?\)?\\/`;
        const compared = String.raw`[eE]ngine(?:\.id)? [!=]== "${id}"`;
        return new RegExp([inString, inPattern, compared].join("|")).test(code);
      })
      .map((id) => `${file} names ${id}`);
  }

  it("no code names the engine or its codes", () => {
    const files = ["contract", "main", "preload", "renderer"]
      .flatMap((top) => readdirSync(top, { recursive: true }).map((path) => `${top}/${path.replaceAll("\\", "/")}`))
      .filter((file) => /\.tsx?$/.test(file));
    expect(files.flatMap((file) => listNamedEngines(file, readFileSync(file, "utf8")))).toEqual([]);
  });

  it.each([
    'const codes = ["spark/TwoActiveMasters"];',
    String.raw`/^(?:spark|other)\/failover/.test(action)`,
    'if (cluster.engine === "spark") return;',
  ])("the check rejects %s", (line) => {
    expect(listNamedEngines("contract/logic/level.ts", line)).toEqual(["contract/logic/level.ts names spark"]);
    expect(listNamedEngines("main/engines/spark/index.ts", line)).toEqual([]);
  });
});

describe.each(engines.map(({ id }) => id))("the traits of %s", (id) => {
  const engine = findEngineById(id).open((opened) => opened);
  const listCodes = (trait) => Object.keys(engine.traits).filter((code) => engine.traits[code].includes(trait));

  it("make a leader change of whatever promotes or replaces its target", () => {
    const snapshots = listCaseNames(id).map((name) => engine.reading.snapshot(replayCase(engine, name)));
    for (const recovery of engine.recovery.actions) {
      const targets = snapshots.flatMap((snapshot) => recovery.targets(snapshot));
      const changesLeader = targets.some((one) => (one.promotes ?? one.replacesByElection) !== undefined);
      const declared = { action: recovery.action, traits: recovery.traits ?? [] };
      if (changesLeader) expect(isLeaderChange(declared), recovery.action).toBe(true);
      if (recovery.automatic?.kind === "fail-over") expect(declared.traits).toContain("failover");
    }
  });

  it("name only findings that it raises, including some that a run causes", () => {
    const raised = engine.health.rules.map(({ code }) => code);
    expect([...listCodes("split-brain"), ...listCodes("run-effect")].filter((code) => !raised.includes(code))).toEqual(
      [],
    );
    expect(listCodes("run-effect")).not.toEqual([]);
  });

  it("give a healthy cluster a leader if it can change one, and a way to start", () => {
    const { members, recoveries } = assess(id, "healthy");
    if (recoveries.some(isLeaderChange)) expect(members.some((one) => hasRoleTrait(one, "leads"))).toBe(true);
    expect(recoveries.filter((one) => hasRecoveryTrait(one, "cluster-start"))).toHaveLength(1);
    expect(recoveries.some((one) => hasRecoveryTrait(one, "start"))).toBe(true);
  });
});

it.each([
  ["patroni", "failover", "switchover"],
  ["postgresql", "failover", "switchover"],
  ["mysql", "failover", "switchover"],
  ["etcd", undefined, "move-leader"],
  ["kafka", undefined, "demote-broker"],
  ["hdfs", "make-active", "failover"],
  ["yarn", "failover", "failover"],
  ["flink", undefined, undefined],
  ["spark", "failover", "failover"],
  ["cassandra", undefined, undefined],
  ["zookeeper", undefined, "move-leadership"],
  ["redis-cluster", "forced-failover", "failover"],
  ["redis-sentinel", "failover-after-loss", "failover"],
  ["redis-replication", "failover", "switchover"],
])("in %s, `failover` runs %s and `switchover` runs %s", (id, ...expected) => {
  const { recoveries } = assess(id, "healthy");
  expect(
    ["failover", "switchover"].map((command) => findFailoverOrSwitchover(recoveries, command)?.action.split("/")[1]),
  ).toEqual(expected);
});

it.each([
  ["etcd", ["e1", "e3"]],
  ["zookeeper", ["z1", "z3"]],
])("names the rivals in a split brain of %s, whose finding gives their terms too", (id, rivals) => {
  expect(listRivalLeaders(assess(id, "split-view")).map(({ member }) => member)).toEqual(rivals);
});

it("names the rivals in a Spark split brain, and ticks neither side", () => {
  const assessment = assess("spark", "split-view");
  expect(listRivalLeaders(assessment).map(({ member }) => member)).toEqual(["sp1:master", "sp2:master"]);
  const broken = listShownAgreementChecks(assessment).filter(({ verdict }) => verdict === "broken");
  expect(broken).not.toEqual([]);
  expect(broken.flatMap(({ witnesses }) => witnesses.filter(({ agrees }) => agrees))).toEqual([]);
});

it.each([
  "hdfs/make-active",
  "hdfs/force-active",
  "hdfs/take-over",
  "postgresql/failover-on-attestation",
  "mysql/failover-on-attestation",
  "redis-sentinel/failover-after-loss",
])("%s is a leader change", (action) => {
  expect(findEngineById(action.split("/")[0]).listRecoveryTraits(action)).toContain("failover");
});

it.each([
  ["hdfs", "both-standby", ["h1:namenode", "h2:namenode"]],
  ["postgresql", "primary-host-gone", ["p2", "p3"]],
])("lists who can take over in %s/%s", (id, name, candidates) => {
  expect(listTakeoverCandidates(assess(id, name))).toEqual(candidates);
});

it.each([
  "hdfs/DataNodeNotRegistered",
  "yarn/NodeManagerNotRegistered",
  "flink/TaskManagerNotRegistered",
  "spark/WorkerNotRegistered",
  "cassandra/ClientPortClosed",
])("%s is expected only on the member that a run restarts", (code) => {
  const traits = findEngineById(code.split("/")[0]).open((engine) => engine.traits[code]);
  const step = { changes: true, node: "h1", title: { code: "", facts: { member: "m1" } } };
  const steps = [{ step, startedAt: 1, endedAt: null }];
  const run = { action: "", traits: ["start"], state: "running", approvedAt: 0, endedAt: null, steps };
  const causes = ["m1", "m2"].map((member) => {
    const finding = {
      code,
      traits,
      kind: "other",
      level: "degraded",
      subject: { kind: "member", member },
      firstSeenAt: 2,
    };
    return expectFromRun(finding, [], { ...noCircumstances, runs: [run], assessment: { takenAt: 3 } })?.during;
  });
  expect(causes).toEqual(["run", undefined]);
});
