import type { Probe } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import { livenessScript, parseLiveness, type Liveness } from "../shared/process-liveness";

/** Two arguments, which are read as one word from the process that has them, and from no shell that only quotes them. */
const mark = ["hdfs-balancer", "rounds"];

/** Clients may write as unevenly as it evens out, for ever. A round moves up to 10 GB a DataNode, unless configured otherwise. */
export const mostRounds = 200;

/**
 * The balancer of 3.4.3 dies at the beginning of its second round. It is started again after that, and only where the first one moved something.
 * ```
 * Dec 25, 2026, 1:04:39 AM          0                 2 MB            31.41 MB               2 MB                  2  hdfs://lab
 * org.apache.hadoop.metrics2.MetricsException: Metrics source Balancer-BP-1179706568-127.0.0.1-1798158863341 already exists!
 * ```
 */
export const rounds = [
  `log=$2 left=${mostRounds}; shift 2`,
  'trap "kill \\$!; wait; exit 143" TERM',
  'while :; do "$@" >"$log" 2>&1 & wait $!; code=$?',
  'grep -q "Metrics source Balancer-.* already exists" "$log" || exit $code',
  'grep -Eq " 0 +[0-9.,]+ [KMGTP]B .*hdfs://" "$log" || exit $code',
  `[ $((left -= 1)) -gt 0 ] || { echo "Not started again after ${mostRounds} rounds." >>"$log"; exit $code; }`,
  "done",
  // On one line: of a process's arguments no more is read.
].join("; ");

/** `$0` is `hdfs`. A balancer that finds another at work, on whatever host, ends within seconds: then its words and its code are the script's. */
export const startDetached = `log=$(mktemp /var/tmp/hdfs-balancer.XXXXXX) || exit 1
setsid ${quote(["/bin/sh", "-c", rounds, ...mark])} "$log" "$0" "$@" </dev/null >/dev/null 2>&1 &
echo "log: $log"
for second in 1 2 3 4 5 6 7 8 9 10; do
 sleep 1
 kill -0 $! 2>/dev/null || { tail -n 20 "$log"; wait $!; exit; }
done`;

/** The shell that keeps it going, else a balancer that somebody else started: whichever has to be ended to stop it. */
export const balancerProbe: Probe<Liveness> = {
  ask: {
    kind: "read",
    script: [
      livenessScript({ name: "sh", words: [mark.join("")], control: "" }),
      livenessScript({ name: "java", words: ["org.apache.hadoop.hdfs.server.balancer.Balancer"], control: "" }),
    ].join("\n"),
  },
  parse: parseLiveness,
  everyMs: 5_000,
};
