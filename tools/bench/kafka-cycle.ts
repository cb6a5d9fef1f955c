import { startLab, whyNoLab } from "../lab/start-lab";
import { openConsole, verdict } from "../lab/console";
import { measure, median } from "./measure";

/**
 * Lists each shell started by sshd with the page fault count of its finished children. Every new process causes page
 * faults, so an unchanged count means that the shell started none.
 */
const shellsScript = "for p in $(pgrep -x sh -P $(pgrep -d, -x sshd)); do cut -d' ' -f1,11 /proc/$p/stat; done";

/**
 * Polls three real brokers and three controllers through the full core. Reports the client's cost per cycle and the
 * number of hosts on which a process was started.
 */
export async function benchKafkaCycle(cycles: number): Promise<void> {
  const why = whyNoLab("kafka");
  if (why !== null) return console.log(`The Kafka cycle is left out: ${why}`);
  const beganAt = performance.now();
  const lab = await startLab("kafka");
  console.log(
    `\nKafka, three brokers and three controllers, healthy after ${Math.round((performance.now() - beganAt) / 1000)} s:`,
  );
  const desk = openConsole(lab.sshConfigPath);
  try {
    const [cluster] = (await desk.discover("k1")).clusters;
    if (cluster === undefined) throw new Error("no cluster was found");
    await desk.keep(cluster, "bench");
    await desk.until((seen) => verdict(seen).length === 0);
    // Warm up with the equivalent of ten minutes of monitoring. Before that, much of the time is spent in the JIT
    // compiler.
    for (let warm = 0; warm < 120; warm += 1) await desk.read();
    const shells = () => Promise.all(cluster.nodes.map(({ node }) => lab.run(node, shellsScript)));
    const before = await shells();
    if (before.includes("")) throw new Error("the shell of a host was not found");
    const { wallMs, cpuMs } = await measure("Kafka cycle", cycles, () => desk.read());
    const forked = (await shells()).filter((told, at) => told !== before[at]).length;
    console.log(
      `  ${median(wallMs).toFixed(1)} ms a cycle, client CPU ${median(cpuMs ?? []).toFixed(1)} ms, medians of ${cycles}`,
    );
    console.log(`  hosts whose shell started a process meanwhile: ${forked}`);
  } finally {
    await desk.close();
    await lab.stop();
  }
}
