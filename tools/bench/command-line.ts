import { rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { checkLabRequirements, startLab } from "../lab/start-lab";
import { runBuiltCli, runProgram } from "./built-cli";
import { createDataDirectory, discoverCluster, startBuiltWatch } from "./built-watch";
import { computeMedian, measure, printTable } from "./measure";

interface Peer {
  readonly title: string;
  readonly run: () => Promise<unknown>;
  /** How many times the peer's time the command may take. */
  readonly maxRatio?: number;
}

const bareNode: Peer = { title: "`node -e 0`", run: () => runProgram(process.execPath, ["-e", "0"]) };
const printPeakMemory = `--import=data:text/javascript,import{readFileSync as r}from"node:fs";process.on("exit",()=>console.error(r("/proc/self/status","utf8")))`;

/** Times the built command line, each run in turn with a run of its peer. Fails the benchmark if one exceeds its budget. */
export async function benchCommandLine(times: number): Promise<void> {
  const directory = createDataDirectory([]);
  try {
    const rows = [
      await compare("`--version`", ["--version"], { ...bareNode, maxRatio: 3 }, times),
      await compare("`--help`", ["--help"], bareNode, times),
      await compare("`list` of no clusters", ["list", "--data", directory], bareNode, times),
      ...(await compareOnPatroni(times)),
    ];
    printTable(["Command", "Time", "Peak memory", "Peer", "Its time", "Ratio", "Budget"], rows);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function compareOnPatroni(times: number): Promise<readonly (readonly string[])[]> {
  const skipReason = checkLabRequirements("patroni");
  if (skipReason !== null) return [[`\`status\` is skipped: ${skipReason}`]];
  const lab = await startLab("patroni");
  try {
    const cluster = await discoverCluster(lab.sshConfigPath, "t1", "patroni");
    const watch = await startBuiltWatch("command-line", lab.sshConfigPath, [cluster]);
    const args = [cluster.name, "--data", watch.directory, "--ssh-config", lab.sshConfigPath];
    const patronictl: Peer = {
      title: "`ssh HOST patronictl list`",
      run: () => runProgram("ssh", ["-F", lab.sshConfigPath, "t1", "patronictl -c /etc/patroni/config.yml list"]),
    };
    try {
      // A server that started less than a minute ago is polled twice, to see whether it keeps crashing.
      await pause(60_000);
      return [
        await compare("`list` of one cluster", ["list", ...args.slice(1)], bareNode, times),
        await compare(
          "`status` of three Patroni members, with logins",
          ["status", "--fresh", ...args],
          patronictl,
          times,
        ),
        await compare("`status` while `watch` runs", ["status", ...args], bareNode, times),
        await compare("`check` while `watch` runs", ["check", ...args], { ...bareNode, maxRatio: 5 }, times),
      ];
    } finally {
      await watch.stop();
    }
  } finally {
    await lab.stop();
  }
}

async function compare(title: string, args: readonly string[], peer: Peer, times: number): Promise<readonly string[]> {
  const peakKiB = Number(/VmHWM:\s*(\d+)/.exec(await runBuiltCli(args, [printPeakMemory]))?.[1]);
  const time = async (run: Peer["run"]): Promise<number> => computeMedian((await measure(title, 1, run)).wallMs);
  const pairs: { ownMs: number; peerMs: number }[] = [];
  while (pairs.length < times) pairs.push({ ownMs: await time(() => runBuiltCli(args)), peerMs: await time(peer.run) });
  const ratio = computeMedian(pairs.map(({ ownMs, peerMs }) => ownMs / peerMs));
  const isOverBudget = ratio > (peer.maxRatio ?? Infinity);
  if (isOverBudget) process.exitCode = 1;
  return [
    title,
    `${computeMedian(pairs.map(({ ownMs }) => ownMs)).toFixed(0)} ms`,
    `${(peakKiB / 1024).toFixed(0)} MiB`,
    peer.title,
    `${computeMedian(pairs.map(({ peerMs }) => peerMs)).toFixed(0)} ms`,
    ratio.toFixed(2),
    `${peer.maxRatio ?? ""}${isOverBudget ? ", exceeded" : ""}`,
  ];
}
