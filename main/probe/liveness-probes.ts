import type { Probe, Probes, ServiceCall } from "./probe";

/**
 * Builds the probes that only check whether a member answers. Each is the cheapest request on the connection of one of
 * the member's routine probes, and has that probe's name and timeout. The member's first service is checked, and so is
 * a PostgreSQL server behind it, because Patroni and its server hang independently.
 */
export function buildLivenessProbes(probes: Probes): Probes {
  const routine = Object.entries(probes).flatMap(([name, probe]) => {
    const ask = isRoutine(probe) ? toCheapestCall(probe) : null;
    const timeout = probe.deadlineMs === undefined ? {} : { deadlineMs: probe.deadlineMs };
    return ask === null ? [] : [{ name, probe: { ask, ...timeout, parse: () => true } }];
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
    case "redis":
      return { ...ask, command: ["PING"] };
    case "cql":
      return { ...ask, statement: "SELECT JSON key FROM system.local" };
    case "words":
      // A server that does not allow this word says so, which is also an answer.
      return { ...ask, word: "ruok" };
    case "http":
      // Hadoop's JMX servlet returns up to megabytes unless it is asked for one attribute.
      return ask.path.startsWith("/jmx") ? { ...ask, path: "/jmx?get=java.lang:type=Runtime::Uptime" } : ask;
    case "kafka":
      return ask.request === "DescribeCluster" ? ask : null;
    case "read":
    case "run":
    case "znode":
    case "jmx":
    case "hadoop":
    case "certificate":
      return null;
  }
}
