import type { HttpLogin } from "../../remote/probe/probe";
import type { MemberConfig, SettingFields } from "../api/member";
import type { ProcessMatcher } from "../shared/process/process-liveness";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/**
 * A standalone cluster consists of JobManagers and TaskManagers. On YARN these processes move between hosts, so the
 * members are the application as each ResourceManager's host sees it.
 */
export type FlinkMemberKind = "jobmanager" | "taskmanager" | "application";

/** The main classes of a standalone cluster's processes. */
export const flinkMainClasses = {
  session: "org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint",
  application: "org.apache.flink.container.entrypoint.StandaloneApplicationClusterEntryPoint",
  taskManager: "org.apache.flink.runtime.taskexecutor.TaskManagerRunner",
} as const;

/** The settings of one member, filled in by discovery. */
export const flinkSettings = {
  /** `jobmanager`, `taskmanager` or `application`. */
  kind: { kind: "text", default: null },
  /** A JobManager's mode: `session` or `application`. */
  mode: { kind: "text", default: "session" },
  /** The address of a JobManager's REST API, or on YARN of the ResourceManager's, as seen from the member's host. */
  host: { kind: "text", default: "127.0.0.1" },
  /** The REST port. For a TaskManager it is the RPC port, or 0 if the TaskManager picks one at each start. */
  port: { kind: "number", default: 0 },
  /** The RPC port of a JobManager without high availability, which identifies its cluster; 0 if unknown. */
  rpcPort: { kind: "number", default: 0 },
  /** The TLS settings of Flink's REST API. */
  ...tlsSettings,
  /** The host name that the process gives to its peers; empty if Flink chooses the name. */
  name: { kind: "text", default: "" },
  /** A TaskManager's `taskmanager.resource-id`; empty if the ID changes at each start. */
  resourceId: { kind: "text", default: "" },
  /** `none`, `zookeeper`, or the name of another high availability service. */
  highAvailability: { kind: "text", default: "none" },
  zooKeepers: { kind: "text", default: "" },
  /** The cluster's znode, such as `/flink/default`. */
  electionPath: { kind: "text", default: "" },
  /** The file systems that hold checkpoints and high availability data, such as `hdfs://nn1:8020`, separated by commas. */
  storage: { kind: "text", default: "" },
  applicationId: { kind: "text", default: "" },
  applicationName: { kind: "text", default: "" },
  /** True if a later YARN application with the same name and user counts as the same cluster. */
  followsName: { kind: "flag", default: true },
  /** True if the ResourceManager's web server uses TLS. */
  yarnTls: { kind: "flag", default: false },
  kerberos: { kind: "flag", default: false },
  keytab: { kind: "text", default: "" },
  /** The codes of the job findings that the operator has dismissed. Every member's list applies to the whole cluster. */
  dismissedJobs: { kind: "text", default: "" },
  /** Submits a job that a planned stop has ended. The first member that has one speaks for the cluster. */
  resumeCommand: { kind: "text", default: "" },
  /** The directory that contains `bin/flink`, as the process sees it; empty if unknown. */
  home: { kind: "text", default: "" },
  configurationDirectory: { kind: "text", default: "" },
  /** The account that runs the process, or that submitted the YARN application. */
  account: { kind: "text", default: "flink" },
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type FlinkMemberConfig = MemberConfig<typeof flinkSettings>;

export interface NetworkAddress {
  readonly host: string;
  readonly port: number;
}

export function getMemberKind({ settings: { kind } }: FlinkMemberConfig): FlinkMemberKind {
  return kind === "jobmanager" || kind === "application" ? kind : "taskmanager";
}

/** Builds the login for a JobManager's REST API. On YARN, pass the JobManager's current address. */
export function buildRestLogin({ settings }: FlinkMemberConfig, { host, port }: NetworkAddress = settings): HttpLogin {
  return { service: "JobManager", target: { kind: "tcp", host, port }, tls: getTlsOptions(settings) };
}

export function buildProcessMatcher(memberConfig: FlinkMemberConfig): ProcessMatcher {
  const { mode, control } = memberConfig.settings;
  const jobManagerClass = flinkMainClasses[mode === "application" ? mode : "session"];
  const mainClass = getMemberKind(memberConfig) === "jobmanager" ? jobManagerClass : flinkMainClasses.taskManager;
  return { name: "java", words: [mainClass], control };
}
