import { getFileStem, parseEngineAndRow, type LabScenario } from "./scenario";

/** The real recovery that CI always runs for each engine: a file under test/live, and the row of its first scenario to match. */
const requiredRecoveries: Readonly<Record<string, readonly [file: string, row: string]>> = {
  postgresql: ["postgresql", "switchover"],
  patroni: ["patroni", "switchover"],
  mysql: ["mysql/recoveries", "switchover"],
  "redis-cluster": ["redis-cluster", "failover"],
  "redis-replication": ["redis-replication", "switchover"],
  "redis-sentinel": ["redis-sentinel", "failover"],
  etcd: ["etcd", "move-leader"],
  zookeeper: ["zookeeper", "leader-killed"],
  cassandra: ["cassandra", "hints"],
  hdfs: ["hdfs", "failover"],
  yarn: ["yarn", "failover"],
  hbase: ["hbase", "failover"],
  hive: ["hive", "restart-daemon"],
  flink: ["flink", "restart-job"],
  spark: ["spark", "failover"],
  elasticsearch: ["elasticsearch", "move-master"],
};

/** By default a killed member is started, a scenario that `npm run new-engine` writes. */
function getRequiredRecovery(engine: string): readonly [file: string, row: string] {
  return requiredRecoveries[engine] ?? [engine, "member-killed"];
}

/** Any change can break the bundle or what the package contains, so this always runs. */
export const packagedStartFile = "test/app/packaged-start.spec.ts";
/** Debian's Chromium changes although the project does not. */
const chromiumFile = "test/app/chromium.test.ts";

/**
 * Returns each engine's recovery, with the discovery and the check of the healthy cluster that precede it, the start
 * of the packaged app, and the pages in Chromium.
 */
export function findRequiredTests<T extends LabScenario>(all: readonly T[], engines: readonly string[]): readonly T[] {
  const recoveries = engines.map(getRequiredRecovery).flatMap(([stem, recovery]) => {
    const inFile = all.filter(({ file }) => file === `test/live/${stem}.test.ts`);
    return ["A", "B", recovery].flatMap((row) => inFile.find((one) => parseEngineAndRow(one)?.row === row) ?? []);
  });
  return [...recoveries, ...all.filter(({ file }) => file === packagedStartFile || file === chromiumFile)];
}

/** The files of the server and app suites that guard recoveries and logins. */
const coreFiles = [
  "test/app/midway.spec.ts",
  "test/app/recovery.spec.ts",
  "test/integration/core/main-job.test.ts",
  "test/integration/core/terminal-recovery.test.ts",
  "test/integration/ssh/durable.test.ts",
  "test/integration/ssh/host-keys.test.ts",
  "test/integration/ssh/lease.test.ts",
];

/**
 * Rows whose scenarios are core for every engine. Discovery (row A) comes first in each engine's
 * main test file, and later scenarios use the cluster that it found.
 */
const commonRows = ["A", "B", "leader-killed", "node-killed", "member-killed", "split-view"];

/**
 * Split-brain scenarios: a leader that only appears to be down must not be replaced, and a returning leader must not
 * run alongside its successor.
 */
const leaderRows = ["leader-hung", "leader-slow", "leader-unseen", "leader-alone", "leader-restarts"];

/**
 * The scenarios that CI runs first in a changed area, by file under test/live and by row: the main recovery, and those
 * that guard against two leaders or lost writes. A scenario can also be tagged: `it("…", { tags: ["core"] }, …)`. A
 * core scenario must pass when only the core scenarios of its file run.
 */
const coreScenarioRows: Readonly<Record<string, readonly string[]>> = {
  postgresql: [
    ...leaderRows,
    "switchover",
    "failover",
    "failover-on-attestation",
    "start-primary",
    "majority-partition",
  ],
  patroni: [...leaderRows, "switchover", "failover", "leader-changed", "end-second-primary", "store-lost-midway"],
  "redis-cluster": [...leaderRows, "failover", "forced-failover", "takeover", "majority-partition"],
  "redis-replication": ["switchover", "leader-killed"],
  "redis-sentinel": [...leaderRows, "failover", "failover-after-loss"],
  etcd: ["move-leader", "lone-member", "replace-member"],
  zookeeper: ["move-leadership", "serves-alone"],
  kafka: ["two-brokers-killed", "elect-unclean"],
  cassandra: ["hints"],
  hdfs: ["failover", "force-active", "take-over", "leader-slow", "leader-unseen", "leader-alone"],
  yarn: ["failover"],
  flink: ["restart-job", "resubmit-job"],
  hbase: ["failover"],
  hive: ["restart-daemon"],
  spark: ["failover"],
  elasticsearch: ["move-master"],
  "kept-down": ["kept-down"],
  "planned-work": ["by-itself", "fence-old-leader"],
};

export function isCoreScenario(scenario: LabScenario, engines: readonly string[]): boolean {
  if (coreFiles.includes(scenario.file) || scenario.tags.includes("core")) return true;
  const stem = getFileStem(scenario.file);
  const row = parseEngineAndRow(scenario)?.row;
  if (row === undefined || scenario.file !== `test/live/${stem}.test.ts`) return false;
  return (engines.includes(stem) && commonRows.includes(row)) || (coreScenarioRows[stem]?.includes(row) ?? false);
}

/**
 * Lists entries of `coreScenarioRows` that match no scenario, and engines without their recovery, so that a rename cannot
 * silently remove a scenario from CI.
 */
export function findStaleCoreRows(scenarios: readonly LabScenario[], engines: readonly string[]): readonly string[] {
  const existing = new Set(scenarios.map((one) => `${one.file} ${parseEngineAndRow(one)?.row ?? ""}`));
  const required = [
    ...engines.map((engine) => [engine, "A"] as const),
    ...engines.map(getRequiredRecovery),
    ...Object.entries(coreScenarioRows).flatMap(([stem, rows]) => rows.map((row) => [stem, row] as const)),
  ];
  return required
    .filter(([stem, row]) => !existing.has(`test/live/${stem}.test.ts ${row}`))
    .map(([stem, row]) => `test/live/${stem}.test.ts has no scenario "${row}", which core-scenarios.ts expects`);
}
