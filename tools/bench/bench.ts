import { execFileSync, spawnSync } from "node:child_process";
import { cpus, loadavg, totalmem } from "node:os";
import { currentBuild, ensureEarlierBuild, type Build } from "./earlier-build";
import { benchFleet, fleetRecipes } from "./fleet/fleet";
import { benchFleetStatus, benchReadiness, readinessRecipes } from "./fleet/readiness";
import { benchLabCycles, buildLabImages, selectLabCycleBenchmarks } from "./lab-cycle";
import { benchLargeServers, largeServerRecipe } from "./large-server";
import { benchPatchNight, patchNightRecipe } from "./patch-night";
import { benchServerCost, serverCostRecipe } from "./server-cost";
import { selectVerifySubjects } from "./verify/subjects";
import { withSite, type Site } from "./waits/site";

/** A quiet host's processes are read this seldom, so a shorter measurement could miss them. */
const wholeRoundSeconds = 125;

const hasOption = (option: string): boolean => process.argv.includes(option);
const scale = (quick: number, full: number): number => (hasOption("--quick") ? quick : full);

/**
 * The benchmarks that run if no option selects any; docs/benchmarks.md describes them all. Each is imported when it runs,
 * so that its memory figures do not include the code of the later ones.
 */
const usualBenchmarks: Readonly<Record<string, () => unknown>> = {
  "--sweep": async () => {
    const hostCount = readNumberOption("--hosts", scale(20, 100));
    if (hostCount > 250) throw new Error("--hosts takes a number from 1 to 250");
    await (await import("./sweep")).benchSweep(hostCount, scale(9, 25));
  },
  "--cycle": async () => (await import("./cycle")).benchCycle(scale(10, 30)),
  "--cli": async () => (await import("./command-line")).benchCommandLine(scale(5, 11)),
  "--soak": async () => (await import("./soak")).benchSoak(readNumberOption("--soak", scale(50, 500))),
  "--window": async () => (await import("./window")).benchWindow(scale(12, 40)),
  "--tabs": () => benchTabs(scale(3, 9)),
  "--start": async () => (await import("./start")).benchStart(scale(3, 7)),
  "--kafka": async () => (await import("./kafka")).benchKafka(scale(2, 9)),
  "--cassandra": async () => (await import("./cassandra")).benchCassandra(scale(3, 15)),
  "--hdfs": async () => (await import("./hdfs")).benchHdfs(scale(3, 15)),
  "--hbase": async () => (await import("./hbase")).benchHbase(scale(3, 15)),
  "--patch": async () => (await import("./patch")).benchPatchPlanning(),
  "--yarn": async () => (await import("./yarn")).benchYarn(scale(3, 15)),
};

const allBenchmarks: typeof usualBenchmarks = {
  ...usualBenchmarks,
  "--jobs": async () => (await import("./jobs")).benchJobs(scale(3, 9)),
  "--flink": async () => (await import("./flink")).benchFlink(scale(10, 60)),
  "--spark": async () => (await import("./spark")).benchSpark(scale(10, 60)),
  "--elasticsearch": async () => (await import("./elasticsearch")).benchElasticsearch(scale(5, 15)),
  "--watch": async () =>
    (await import("./watch")).benchWatch(readNumberOption("--watch"), readNumberOption("--minutes")),
  "--attach": async () => (await import("./attach")).benchAttach(),
  "--restore": async () =>
    (await import("./restore")).benchRestore(readNumberOption("--size-mb", 1_000), readNumberOption("--passes", 5)),
  "--verify": async () => {
    const { benchVerification, defaultVerifySizeMb } = await import("./verify/verify");
    const [sizeMb, passes] = [readNumberOption("--size-mb", defaultVerifySizeMb), readNumberOption("--passes", 20)];
    if (sizeMb < 10) throw new Error("--size-mb takes at least 10");
    for (const subject of selectVerifySubjects(process.argv)) await benchVerification(subject, sizeMb, passes);
  },
  "--fleet": () =>
    benchFleet(readNumberList("--fleet"), {
      seconds: readNumberOption("--seconds", 60),
      isReplayed: hasOption("--replay"),
      isOverloaded: hasOption("--overload"),
      builds: listBuilds(),
    }),
  "--readiness": () => benchReadiness(readNumberOption("--clusters", scale(12, 100))),
  "--fleet-status": () => benchFleetStatus(readNumberOption("--clusters", scale(12, 100)), listBuilds()),
  "--large-server": () => benchLargeServers(readNumberOption("--seconds", 65)),
  "--waits": () =>
    onWaitsSite(async (site) => (await import("./waits/commands")).benchCommands(site, listBuilds(), scale(1, 3))),
  "--pages": () => onWaitsSite(async (site) => (await import("./waits/window")).benchPages(site, scale(1, 3))),
  "--alerts": () =>
    withSite("postgresql", 1, async (site) => (await import("./waits/alerts")).benchAlerts(site, scale(1, 5))),
  "--failover": () => benchFailover(scale(1, 5)),
  "--patch-night": () => benchPatchNight(readNumberOption("--passes", 3)),
  "--server-cost": () => benchServerCost(listBuilds(), readNumberOption("--seconds", wholeRoundSeconds)),
};

const labCycles = selectLabCycleBenchmarks(process.argv);
const requested = Object.keys(allBenchmarks).filter(hasOption);
const selected = requested.length + labCycles.length > 0 ? requested : Object.keys(usualBenchmarks);

async function runBenchmarks(): Promise<void> {
  const processors = cpus();
  console.log(
    `${processors.length} processors (${processors[0]?.model ?? "unknown"}), ${Math.round(totalmem() / 2 ** 30)} GiB, Node ${process.versions.node}, load ${loadavg()[0]?.toFixed(1) ?? "unknown"} before`,
  );
  for (const option of selected) await allBenchmarks[option]?.();
  if (labCycles.length > 0)
    await benchLabCycles(labCycles, listBuilds(), readNumberOption("--seconds", wholeRoundSeconds));
}

function getWaitsRecipe(): string {
  return hasOption("--cluster") ? (process.argv[process.argv.indexOf("--cluster") + 1] ?? "") : "postgresql";
}

function onWaitsSite(use: (site: Site) => Promise<void>): Promise<void> {
  return withSite(getWaitsRecipe(), readNumberOption("--scale", 1), use);
}

/** The drill has the referee that knows when writes return, and whether any were lost. */
function benchFailover(rounds: number): void {
  const common = ["--rounds", String(rounds), "--lasts", "28", "--fencing"];
  for (const words of [
    ["postgresql", "patroni", "--fault", "leader-killed"],
    ["postgresql", "patroni", "--fault", "host-rebooted"],
    ["postgresql", "--fault", "host-rebooted", "--canary"],
  ])
    execFileSync(process.execPath, [...process.execArgv, "tools/drill/drill.ts", "faults", ...words, ...common], {
      stdio: "inherit",
    });
}

async function benchTabs(times: number): Promise<void> {
  const { benchClusterTabs, buildManyServers } = await import("./cluster-tabs");
  const { assessLargeKafka } = await import("./kafka");
  if (hasOption("--servers")) {
    const count = readNumberOption("--servers");
    return benchClusterTabs(`a cluster of ${count} servers`, buildManyServers(count), times);
  }
  await benchClusterTabs("a cluster of 12 servers", buildManyServers(12), times);
  await benchClusterTabs("a cluster of 200 servers", buildManyServers(200), times);
  await benchClusterTabs("a Kafka cluster of 40,000 partitions", assessLargeKafka(), times);
}

/** Returns this checkout's build, and with `--against COMMIT` that commit's too. */
function listBuilds(): readonly Build[] {
  if (!hasOption("--against")) return [currentBuild];
  return [currentBuild, ensureEarlierBuild(process.argv[process.argv.indexOf("--against") + 1] ?? "")];
}

function readNumberList(option: string): readonly number[] {
  const given = (process.argv[process.argv.indexOf(option) + 1] ?? "").split(",").map(Number);
  if (!hasOption(option) || !given.every((one) => Number.isInteger(one) && one > 0))
    throw new Error(`${option} takes a number`);
  return given;
}

function readNumberOption(option: string, fallback?: number): number {
  return fallback === undefined || hasOption(option) ? Number(readNumberList(option)[0]) : fallback;
}

function isInNetworkNamespace(): boolean {
  return process.env["EVENKEEL_BENCH_NETWORK"] === "own";
}

/** Runs this script again in new network and mount namespaces, so that its servers are exposed on no real interface. */
function rerunInNamespace(): number {
  const line = 'ip link set lo up && exec "$@"';
  const ended = spawnSync(
    "unshare",
    ["--net", "--mount", "sh", "-c", line, "sh", process.execPath, ...process.execArgv, ...process.argv.slice(1)],
    {
      stdio: "inherit",
      env: { ...process.env, EVENKEEL_BENCH_NETWORK: "own" },
    },
  );
  return ended.status ?? 1;
}

if (process.getuid?.() === 0 && !isInNetworkNamespace()) {
  // Nothing can be downloaded inside the namespace.
  await buildLabImages([
    ...[...labCycles, ...selectVerifySubjects(process.argv)].map(({ name }) => name),
    ...(selected.includes("--cli") || selected.includes("--failover") ? ["patroni"] : []),
    ...(hasOption("--cluster") ? [getWaitsRecipe()] : []),
    ...(selected.includes("--restore") ? ["postgresql-backups"] : []),
    ...(selected.includes("--fleet") ? fleetRecipes : []),
    ...(selected.includes("--readiness") || selected.includes("--fleet-status") ? readinessRecipes : []),
    ...(selected.includes("--large-server") ? [largeServerRecipe] : []),
    ...(selected.includes("--patch-night") ? [patchNightRecipe] : []),
    ...(selected.includes("--server-cost") ? [serverCostRecipe] : []),
  ]);
  process.exitCode = rerunInNamespace();
} else await runBenchmarks();
