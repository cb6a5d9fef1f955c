import type { SettingFields, MemberConfig } from "../../api/member";

/**
 * Settings for the address that applications use to reach the leader. The operator must enter them, because they are
 * not discovered.
 */
export const clientAddressSettings = {
  /**
   * The virtual IP, proxy or DNS name that applications use to reach the leader. In every poll, Evenkeel tests it by
   * connecting from this member's host.
   */
  clientHost: { kind: "text", default: "" },
  /** The port at the client address; 0 means the same port as the member's server. */
  clientPort: { kind: "number", default: 0 },
  /** The user for logging in at the client address; empty means the user that Evenkeel uses for the member. */
  clientUser: { kind: "text", default: "" },
  clientTls: { kind: "flag", default: false },
} as const satisfies SettingFields;

export const clientDatabaseSettings = {
  /**
   * The database to use at the client address, because a connection pooler may offer only some. Empty means the
   * member's own database setting.
   */
  clientDatabase: { kind: "text", default: "" },
} as const satisfies SettingFields;

/** Settings for the operator's shell commands that run before and after a replica is promoted. */
export const promotionCommandSettings = {
  /**
   * The operator's shell command to run on this member's host before Evenkeel makes any change to promote a replica.
   */
  beforePromotionCommand: { kind: "text", default: "" },
  /** A command that runs on this member's host once the new leader accepts writes. */
  afterPromotionCommand: { kind: "text", default: "" },
} as const satisfies SettingFields;

export const fenceSettings = {
  /**
   * The operator's shell command that powers off this member's host if that host is unreachable during a failover. The
   * command runs on the new leader's host.
   */
  fenceCommand: { kind: "text", default: "" },
} as const satisfies SettingFields;

/**
 * A member's client routing settings. The client address settings are always present; the others depend on the engine.
 */
export type RoutingSettings = MemberConfig<typeof clientAddressSettings>["settings"] &
  Partial<
    MemberConfig<typeof clientDatabaseSettings & typeof promotionCommandSettings & typeof fenceSettings>["settings"]
  >;

export interface ClientTarget {
  readonly host: string;
  readonly port: number;
  readonly usesTls: boolean;
  /** Empty for the member's own. */
  readonly database: string;
}

/** Returns a member's client address, or null if it has none. An engine's own type of settings lacks these fields. */
export function findClientTarget(settings: object, serverPort: number): ClientTarget | null {
  const {
    clientHost = "",
    clientPort = 0,
    clientTls = false,
    clientDatabase = "",
  } = settings as Partial<RoutingSettings>;
  return clientHost === ""
    ? null
    : { host: clientHost, port: clientPort || serverPort, usesTls: clientTls, database: clientDatabase };
}
