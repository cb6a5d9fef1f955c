import type { RedisLogin } from "../../../probe/probe";
import type { SettingFields, Site } from "../../engine";
import { tlsOf, tlsSettings } from "../tls";
import { controlOf, controlText, type ServiceControl } from "../service-control";
import { findContainer } from "../control/container";

/** What is known of every server or sentinel, whatever it belongs to; discovery fills it in. */
export const redisServerSettings = {
  /** The address it is reached at on its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: null },
  /** An ACL user; empty for the default one. */
  user: { kind: "text", default: "" },
  ...tlsSettings,
  /** The account its process runs as. */
  account: { kind: "text", default: "redis" },
  /** What starts and stops it, as `systemd:redis-server.service`; empty where that is not known. */
  control: { kind: "text", default: "" },
  pidFile: { kind: "text", default: "" },
  /** Empty where it logs to its service's journal. */
  logFile: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** /proc is mounted with `hidepid`, so the process is looked for through sudo. */
  hidesProcesses: { kind: "flag", default: false },
  /** Where redis-cli is. */
  programDirectory: { kind: "text", default: "/usr/bin" },
} as const satisfies SettingFields;

export type RedisServerSite = Pick<Site<typeof redisServerSettings>, "member" | "node" | "settings">;

export function loginOf({ settings }: RedisServerSite): RedisLogin {
  const { host, port, user } = settings;
  const tls = tlsOf(settings);
  return {
    // Sentinels are members of another kind, and their passwords are often others.
    ...("kind" in settings && settings.kind === "sentinel" && { service: "Redis Sentinel" }),
    target: { kind: "tcp", host, port },
    user,
    ...(tls !== null && { tls }),
  };
}

/** Null where it is not known, and nothing can be started or stopped. */
export function controlOfServer({ settings }: RedisServerSite): ServiceControl | null {
  return controlOf(settings.control);
}

/** The port inside the server's container, which may differ from the published one. */
export function findOwnPort(site: RedisServerSite): number {
  const { port } = site.settings;
  return findContainer(controlOfServer(site))?.ports.find(({ hostPort }) => hostPort === port)?.port ?? port;
}

/** Earlier releases stored `/` as the start directory of a hand-started server. With `dir ./` it would start empty there. */
export function repairControl<S extends RedisServerSite>(site: S): S {
  const control = controlOfServer(site);
  const { settings } = site;
  if (control?.kind !== "plain" || control.environment !== undefined || control.workingDirectory !== "/") return site;
  const needsMode = "kind" in settings && settings.kind === "sentinel" && !control.argv[0].endsWith("-sentinel");
  const argv = [...control.argv, ...(needsMode ? ["--sentinel"] : [])] as const;
  const repaired = controlText({ ...control, argv, workingDirectory: settings.dataDirectory });
  return { ...site, settings: { ...settings, control: repaired } };
}
