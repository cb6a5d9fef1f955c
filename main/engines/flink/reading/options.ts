import type { JobManagerConfiguration } from "../model/types";

/** The names of each option that Evenkeel reads, newest first. Flink falls back to the older names in this order. */
export const optionNames = {
  rpcHost: ["jobmanager.rpc.address"],
  rpcPort: ["jobmanager.rpc.port"],
  restBindHost: ["rest.bind-address", "web.address", "jobmanager.web.address"],
  restBindPort: ["rest.bind-port", "rest.port", "web.port", "jobmanager.web.port"],
  restTls: ["security.ssl.rest.enabled", "security.ssl.enabled"],
  taskManagerHost: ["taskmanager.host", "taskmanager.hostname"],
  taskManagerPort: ["taskmanager.rpc.port"],
  resourceId: ["taskmanager.resource-id"],
  highAvailability: ["high-availability.type", "high-availability", "recovery.mode"],
  zooKeepers: ["high-availability.zookeeper.quorum", "recovery.zookeeper.quorum"],
  zooKeeperRoot: ["high-availability.zookeeper.path.root", "recovery.zookeeper.path.root"],
  clusterId: ["high-availability.cluster-id", "high-availability.zookeeper.path.namespace"],
  sessionTimeout: ["high-availability.zookeeper.client.session-timeout"],
  highAvailabilityDirectory: ["high-availability.storageDir", "high-availability.zookeeper.storageDir"],
  checkpointDirectory: ["execution.checkpointing.dir", "state.checkpoints.dir", "state.backend.fs.checkpointdir"],
  savepointDirectory: [
    "execution.checkpointing.savepoint-dir",
    "state.savepoints.dir",
    "savepoints.state.backend.fs.dir",
  ],
  yarnAttempts: ["yarn.application-attempts"],
} as const;

export type FlinkOptions = ReadonlyMap<string, string>;

export function getOption(options: FlinkOptions, option: keyof typeof optionNames): string | null {
  return optionNames[option].map((name) => options.get(name) ?? "").find((value) => value !== "") ?? null;
}

/** Reads where the leader election takes place. A path after the last ZooKeeper server is a chroot. */
export function readHighAvailability(
  options: FlinkOptions,
): Pick<JobManagerConfiguration, "highAvailability" | "zooKeepers" | "electionPath" | "clusterId"> {
  const service = getOption(options, "highAvailability") ?? "none";
  const lowerCase = service.toLowerCase();
  const highAvailability =
    lowerCase === "standalone" ? "none" : ["none", "zookeeper"].includes(lowerCase) ? lowerCase : service;
  const clusterId = getOption(options, "clusterId") ?? "/default";
  if (highAvailability !== "zookeeper") return { highAvailability, zooKeepers: "", electionPath: "", clusterId };
  const [zooKeepers = "", ...chroot] = (getOption(options, "zooKeepers") ?? "").replaceAll(/\s/g, "").split("/");
  const parts = [...chroot, getOption(options, "zooKeeperRoot") ?? "/flink", clusterId].flatMap((part) =>
    part.split("/"),
  );
  return { highAvailability, zooKeepers, electionPath: `/${parts.filter((part) => part !== "").join("/")}`, clusterId };
}

const unitsMs: readonly (readonly [RegExp, number])[] = [
  [/^(?:|ms|millis?|milliseconds?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1_000],
  [/^(?:m|min|minutes?)$/, 60_000],
  [/^(?:h|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
];

/** Parses a duration such as `60000` or `1 min`. Returns null for any other text. */
export function parseDurationMs(text: string): number | null {
  const [, amount, unit = ""] = /^(\d+) *([a-z]*)$/.exec(text.trim().toLowerCase()) ?? [];
  const unitMs = unitsMs.find(([pattern]) => pattern.test(unit))?.[1];
  return amount === undefined || unitMs === undefined ? null : Number(amount) * unitMs;
}

/** Returns true for the adaptive scheduler, except in reactive mode, where a job has no parallelism of its own. */
export function shrinksJobsToFit(options: FlinkOptions | undefined): boolean {
  return options?.get("jobmanager.scheduler")?.toLowerCase() === "adaptive" && !options.has("scheduler-mode");
}
