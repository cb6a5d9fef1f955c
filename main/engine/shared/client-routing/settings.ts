import type { SettingFields, MemberConfig } from "../../api/member";

/** How applications reach the leader. Discovery never fills these in. */
export const clientAddressSettings = {
  /** A virtual IP, proxy or DNS name. This member's host connects to it in every poll. */
  clientHost: { kind: "text", default: "" },
  /** 0 for the port of the member's own server. */
  clientPort: { kind: "number", default: 0 },
  /** Empty for the account that Evenkeel uses on the member itself. */
  clientUser: { kind: "text", default: "" },
  clientTls: { kind: "flag", default: false },
} as const satisfies SettingFields;

export const clientDatabaseSettings = {
  /** A pooler offers only the databases that it lists. Empty for the member's own setting. */
  clientDatabase: { kind: "text", default: "" },
} as const satisfies SettingFields;

/** Shell commands that become steps of a promotion. */
export const promotionCommandSettings = {
  /** Runs on this member's host before any other change. */
  beforePromotionCommand: { kind: "text", default: "" },
  /** Runs on this member's host when the new leader accepts writes. */
  afterPromotionCommand: { kind: "text", default: "" },
} as const satisfies SettingFields;

export const fenceSettings = {
  /** Powers this member's host off. It runs on the candidate's host, because this one is unreachable by then. */
  fenceCommand: { kind: "text", default: "" },
} as const satisfies SettingFields;

/** Every routed engine has a client address; its adapter declares which of the other settings it supports. */
export type RoutingSettings = MemberConfig<typeof clientAddressSettings>["settings"] &
  Partial<
    MemberConfig<typeof clientDatabaseSettings & typeof promotionCommandSettings & typeof fenceSettings>["settings"]
  >;
