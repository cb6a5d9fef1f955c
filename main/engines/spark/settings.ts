import type { HttpLogin } from "../../remote/probe/probe";
import type { MemberDependencies } from "../api/parts/platform";
import type { MemberConfig, SettingFields } from "../api/member";
import { buildSpnegoOption } from "../shared/hadoop/account";
import { resourceManagerMainClass } from "../shared/hadoop/yarn-layout";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";
import type { ProcessMatcher } from "../shared/process/process-liveness";

export const sparkMainClasses = {
  master: "org.apache.spark.deploy.master.Master",
  worker: "org.apache.spark.deploy.worker.Worker",
  history: "org.apache.spark.deploy.history.HistoryServer",
} as const;

export type SparkDaemonKind = keyof typeof sparkMainClasses;

/** A `yarn` member has no process. It reads the Spark applications through its host's ResourceManager. */
export type SparkMemberKind = SparkDaemonKind | "yarn";

export const serviceNames = {
  master: "Master",
  worker: "Worker",
  history: "HistoryServer",
  yarn: "ResourceManager",
} as const;

/** The settings of one member, filled in by discovery. Lists are separated by commas. */
export const sparkSettings = {
  kind: { kind: "text", default: null },
  /** The web server, as seen from the member's host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: null },
  ...tlsSettings,
  /** The names and addresses by which the other daemons may know this one's host. */
  addresses: { kind: "text", default: "" },
  rpcPort: { kind: "number", default: 7077 },
  /** What the masters' names resolve to on this host, such as `spark-master=10.0.0.5`. */
  resolvedNames: { kind: "text", default: "" },
  /** The options on the command line, separated by spaces. They stand in for those of a stopped daemon. */
  launchOptions: { kind: "text", default: "" },
  zooKeepers: { kind: "text", default: "" },
  electionPath: { kind: "text", default: "" },
  eventLogDirectory: { kind: "text", default: "" },
  /** A worker's work directory, followed by its directories for shuffle data. */
  workDirectories: { kind: "text", default: "" },
  configurationDirectory: { kind: "text", default: "" },
  configFile: { kind: "text", default: "" },
  readsDrivers: { kind: "flag", default: true },
  kerberos: { kind: "flag", default: false },
  keytab: { kind: "text", default: "" },
  account: { kind: "text", default: "spark" },
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type SparkMemberConfig = MemberConfig<typeof sparkSettings>;

export function getMemberKind({ settings: { kind } }: SparkMemberConfig): SparkMemberKind {
  return kind === "master" || kind === "history" || kind === "yarn" ? kind : "worker";
}

export function buildWebLogin(memberConfig: SparkMemberConfig): HttpLogin {
  const { settings } = memberConfig;
  return {
    service: serviceNames[getMemberKind(memberConfig)],
    target: { kind: "tcp", host: settings.host, port: settings.port },
    tls: getTlsOptions(settings),
    ...buildSpnegoOption(settings),
  };
}

export function listSparkDependencies({
  settings: { kind, zooKeepers, eventLogDirectory },
}: SparkMemberConfig): MemberDependencies {
  const hdfs = /^hdfs:(?:\/\/([^/]*))?/.exec(eventLogDirectory);
  return {
    ...(zooKeepers !== "" && { zookeeper: zooKeepers }),
    ...((hdfs !== null || kind === "yarn") && { hdfs: hdfs?.[1] ?? "" }),
    ...(kind === "yarn" && { yarn: "localhost" }),
  };
}

export function buildProcessMatcher(memberConfig: SparkMemberConfig): ProcessMatcher {
  const kind = getMemberKind(memberConfig);
  return {
    name: "java",
    words: [kind === "yarn" ? resourceManagerMainClass : sparkMainClasses[kind]],
    control: memberConfig.settings.control,
  };
}
