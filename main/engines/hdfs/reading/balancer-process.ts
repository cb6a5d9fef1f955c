import type { Probe } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import {
  buildForEachProcessScript,
  parseLiveness,
  processStatScript,
  uptimeScript,
  type ProcessRunningState,
} from "../../shared/process/process-liveness";

/**
 * Two extra arguments for the shell that runs the HDFS balancer, by which Evenkeel later finds that shell in the
 * process list. The search looks for them as separate arguments, so a command that merely contains the text
 * "hdfs-balancer rounds" does not match.
 */
const processMarker = ["hdfs-balancer", "rounds"];

/**
 * The maximum number of balancer iterations. Without a limit, client writes could keep the balancer running forever. By
 * default an iteration moves up to 10 GB per DataNode.
 */
export const maxBalancerIterations = 200;

/**
 * The Hadoop 3.4.3 balancer crashes at the start of its second round. This script restarts it after that crash. Like
 * the balancer itself, it gives up after five rounds in a row that moved nothing.
 * ```
 * Dec 25, 2026, 1:04:39 AM 0 2 MB 31.41 MB 2 MB 2 hdfs://lab
 * org.apache.hadoop.metrics2.MetricsException: Metrics source Balancer-BP-1179706568-127.0.0.1-1798158863341 already exists!
 * ```
 */
export const balancerLoopScript = [
  `log=$2 left=${maxBalancerIterations} idle=0; shift 2`,
  'trap "kill \\$!; wait; exit 143" TERM',
  'while :; do "$@" >"$log" 2>&1 & wait $!; code=$?',
  'grep -q "Metrics source Balancer-.* already exists" "$log" || exit $code',
  'if grep -Eq " 0 +[0-9.,]+ [KMGTP]B .*hdfs://" "$log"; then idle=0; else [ $((idle += 1)) -lt 5 ] || exit $code; fi',
  `[ $((left -= 1)) -gt 0 ] || { echo "Not started again after ${maxBalancerIterations} rounds." >>"$log"; exit $code; }`,
  "done",
  // The script must be a single line, because Evenkeel reads only the first line of a process's command line when it
  // looks for the running balancer.
].join("; ");

/**
 * Starts the balancer in the background; `$0` is the `hdfs` command. If a balancer is already running on any host, the
 * new one exits within seconds, and the script returns its output and exit code.
 */
export const startBalancerScript = `log=$(mktemp /var/tmp/hdfs-balancer.XXXXXX) || exit 1
setsid ${quoteShellArgs(["/bin/sh", "-c", balancerLoopScript, ...processMarker])} "$log" "$0" "$@" </dev/null >/dev/null 2>&1 &
echo "log: $log"
for second in 1 2 3 4 5 6 7 8 9 10; do
 sleep 1
 kill -0 $! 2>/dev/null || { tail -n 20 "$log"; wait $!; exit; }
done`;

/** Whether the HDFS balancer process is running, and its `-threshold` argument if it was started with one. */
export type BalancerProcess = ProcessRunningState & { readonly thresholdPercent?: number };

const wrapperProcess = { name: "sh", words: [processMarker.join("")], control: "" };
const javaProcess = { name: "java", words: ["org.apache.hadoop.hdfs.server.balancer.Balancer"], control: "" };

/**
 * A shell fragment that prints the balancer's `-threshold` value and none of its other arguments. It expects `$line` to
 * hold the process's arguments, joined without separators.
 */
const thresholdScript =
  'case $line in *-threshold[0-9]*) line=${line##*-threshold}; echo "threshold ${line%%[!0-9.]*}";; esac';

/**
 * Finds the running HDFS balancer process: the wrapper shell if Evenkeel started the balancer, otherwise the Java
 * process. Killing that process stops the balancer.
 */
export const balancerProcessProbe: Probe<BalancerProcess> = {
  ask: {
    kind: "read",
    script: [
      ...[wrapperProcess, javaProcess].map((process) =>
        buildForEachProcessScript(process, `${thresholdScript}; ${processStatScript}`),
      ),
      uptimeScript,
    ].join("\n"),
  },
  parse: (text) => {
    const threshold = /^threshold (\d+(?:\.\d+)?)$/m.exec(text)?.[1];
    return { ...parseLiveness(text), ...(threshold !== undefined && { thresholdPercent: Number(threshold) }) };
  },
  everyMs: 5_000,
};
