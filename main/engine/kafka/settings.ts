import type { KafkaCall, KafkaLogin } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { tlsOf, tlsSettings } from "../shared/tls";

/** What is known of one server; discovery fills it in. */
export const kafkaSettings = {
  /** Where it listens for clients, or for brokers where it is a controller alone; as seen from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 9092 },
  ...tlsSettings,
  /** Who logs in, by SCRAM or PLAIN; empty where no login is wanted. */
  user: { kind: "text", default: "" },
  isBroker: { kind: "flag", default: true },
  /** Its cluster keeps its metadata there, and one of the brokers is the controller. */
  usesZooKeeper: { kind: "flag", default: false },
  /** Its `zookeeper.connect`; empty if ZooKeeper is not to be queried. */
  zooKeepers: { kind: "text", default: "" },
  /** Where it listens as a controller; 0 where it is none. */
  controllerPort: { kind: "number", default: 0 },
  controllerHost: { kind: "text", default: "127.0.0.1" },
  controllerTls: { kind: "flag", default: false },
  /** Who logs in where a broker listens as a controller too. */
  controllerUser: { kind: "text", default: "" },
  nodeId: { kind: "number", default: null },
  /** As its command line names it, which tells its process from others: `config/server.properties` where it was started beside it. */
  configFile: { kind: "text", default: "" },
  /** Where its copy of the cluster's metadata lies. */
  dataDirectory: { kind: "text", default: null },
  /** Where a broker keeps its partitions, with commas; empty in clusters that were found before this was asked. */
  logDirectories: { kind: "text", default: "" },
  account: { kind: "text", default: "kafka" },
  /** What starts and stops it, such as `systemd:kafka.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type KafkaSite = Site<typeof kafkaSettings>;

export function logDirectoriesOf({ settings: { logDirectories, dataDirectory } }: KafkaSite): readonly string[] {
  return (logDirectories === "" ? dataDirectory : logDirectories).split(",").map((path) => path.trim());
}

type Asked = Pick<KafkaCall, "request" | "body" | "wanted" | "ofEvery">;

export function callOf({ settings }: KafkaSite, asked: Asked): KafkaCall {
  return { kind: "kafka", login: loginTo(settings), ...asked };
}

export function controllerCall({ settings }: KafkaSite, asked: Asked): KafkaCall {
  const { controllerHost: host, controllerPort: port, controllerTls: tls, isBroker } = settings;
  const user = isBroker ? settings.controllerUser : settings.user;
  return { kind: "kafka", login: loginTo({ ...settings, host, port, tls, user }), ...asked };
}

function loginTo({ host, port, user, ...settings }: KafkaSite["settings"]): KafkaLogin {
  const login = { target: { kind: "tcp", host, port } as const, tls: tlsOf(settings) };
  return user === "" ? login : { ...login, user };
}
