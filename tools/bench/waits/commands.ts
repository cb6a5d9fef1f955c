// Times the common commands, alone and through `watch`, beside one login with OpenSSH.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { plainEnvironment, runProgram } from "../built-cli";
import type { Build } from "../earlier-build";
import { computeMedian, measure, printTable } from "../measure";
import type { Site } from "./site";

/** The first polls of a `watch` also read logs, settings and backups. */
const settleMs = 15_000;

function listCommands({ clusters: [cluster] }: Site, directory: string): readonly (readonly string[])[] {
  const hosts = cluster.nodes.map(({ node }) => node);
  const reads = [
    "status",
    "activity",
    "logs",
    "drift",
    "show",
    "backups",
    "clients",
    "incidents",
    "actions",
    "readiness",
  ];
  return [
    ...reads.map((command) => [command, cluster.name]),
    ["report", cluster.name, "--since", "30d", "--out", join(directory, "report.html")],
    ["may-stop", hosts[0]],
    ["switchover", cluster.name, hosts.at(-1), "--dry-run"],
    ["patch", ...hosts, "--command", "true", "--dry-run"],
  ];
}

export async function benchCommands(site: Site, builds: readonly Build[], times: number): Promise<void> {
  const login = () => runProgram("ssh", ["-F", site.sshConfigPath, site.lab.hosts[0].name, "true"]);
  const loginMs = computeMedian((await measure("login", 5, login)).wallMs);
  const columns: Map<string, number>[] = [];
  for (const build of builds) columns.push(...(await timeBuild(site, build, times)));
  const format = (ms: number | undefined): string =>
    ms === undefined ? "" : `${(ms / 1_000).toFixed(2)} s (${(ms / loginMs).toFixed(1)})`;
  console.log(`\n${site.title}: one login takes ${loginMs.toFixed(0)} ms. The figures in brackets are logins.`);
  printTable(
    ["Command", ...builds.flatMap(({ name }) => [`Alone, ${name}`, `Through \`watch\`, ${name}`])],
    [...columns[0].keys()].map((name) => [`\`${name}\``, ...columns.map((column) => format(column.get(name)))]),
  );
}

/** Returns the medians by command, alone and through `watch`. */
async function timeBuild(site: Site, { cliPath }: Build, times: number): Promise<Map<string, number>[]> {
  const directory = await site.createDirectory();
  const start = (words: readonly string[], data = directory) =>
    spawn(process.execPath, [cliPath, ...words, "--data", data, "--ssh-config", site.sshConfigPath], {
      env: plainEnvironment,
    });
  const timeAll = async (): Promise<Map<string, number>> => {
    const medians = new Map<string, number>();
    for (const words of listCommands(site, directory)) {
      const { wallMs } = await measure(words[0], times, () => awaitAnswer(start(words)));
      medians.set(words[0], computeMedian(wallMs));
    }
    return medians;
  };
  const add = ["add", site.lab.hosts[0].name, "--no-start-check"];
  let count = 0;
  const added = await measure("add", times, () => awaitAnswer(start(add, join(directory, `add-${(count += 1)}`))));
  const alone = new Map([["add", computeMedian(added.wallMs)], ...(await timeAll())]);
  const watch = start(["watch"]);
  try {
    for (const stream of [watch.stdout, watch.stderr]) stream.resume();
    await pause(settleMs);
    return [alone, await timeAll()];
  } finally {
    watch.kill();
    await once(watch, "exit");
  }
}

/** An exit code may be a verdict, but a command that failed would be fast, and ends the benchmark. */
async function awaitAnswer(child: ReturnType<typeof spawn>): Promise<void> {
  let output = "";
  child.stdout?.on("data", (chunk) => (output += String(chunk)));
  child.stderr?.resume();
  await once(child, "close");
  if (/^EVENKEEL UNKNOWN - (Invalid|Internal|Evenkeel|There is no)/.test(output) || output === "")
    throw new Error(`${child.spawnargs.slice(2).join(" ")}: ${output}`);
}
