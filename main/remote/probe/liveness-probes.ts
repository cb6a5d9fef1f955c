import type { Probe, Probes, ServiceCall } from "./probe";

/**
 * Builds lightweight probes that only check whether a server responds, such as `PING` or `select 1`. Each reuses the
 * name, connection and timeout of a regular probe. There is one for the first service in `probes`, and one for
 * PostgreSQL if present, because PostgreSQL can hang while Patroni still responds.
 */
export function buildLivenessProbes(probes: Probes): Probes {
  const routine = Object.entries(probes).flatMap(([name, probe]) => {
    const query = isRoutine(probe) ? toCheapestCall(probe) : null;
    const timeout = probe.deadlineMs === undefined ? {} : { deadlineMs: probe.deadlineMs };
    return query === null ? [] : [{ name, probe: { ask: query, ...timeout, parse: () => true } }];
  });
  const chosen = [routine[0], routine.find(({ probe }) => probe.ask.kind === "postgres")];
  return Object.fromEntries(chosen.flatMap((one) => (one === undefined ? [] : [[one.name, one.probe]])));
}

function isRoutine(probe: Probe<unknown>): boolean {
  return probe.asked === undefined && !("isNeeded" in probe) && !("endsSession" in probe.ask) && !probe.everyMs;
}

function toCheapestCall({ ask }: Probe<unknown>): ServiceCall | null {
  switch (ask.kind) {
    case "postgres":
      return { ...ask, statement: "select 1" };
    case "mysql":
      return { kind: "mysql", login: ask.login, statement: "SELECT 1" };
    case "redis":
      return { ...ask, command: ["PING"] };
    case "cql":
      return { ...ask, statement: "SELECT JSON key FROM system.local" };
    case "words":
      // Send ZooKeeper's `ruok`. Even if the command is not whitelisted, the error reply shows that the server is
      // responding.
      return { ...ask, word: "ruok" };
    case "http":
      // Request a single attribute from Hadoop's JMX servlet, because the full response can be megabytes.
      return ask.path.startsWith("/jmx") ? { ...ask, path: "/jmx?get=java.lang:type=Runtime::Uptime" } : ask;
    case "kafka":
      return ask.request === "DescribeCluster" ? ask : null;
    case "read":
    case "run":
    case "connect":
    case "znode":
    case "zookeeper":
    case "jmx":
    case "hadoop":
    case "hbase":
    case "hive":
    case "certificate":
      return null;
  }
}
