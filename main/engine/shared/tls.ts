import type { Tls } from "../../probe/probe";
import type { DiscoveryAsk, SettingFields, Site } from "../engine";

/** The TLS settings for connecting to a member. */
export const tlsSettings = {
  tls: { kind: "flag", default: false },
  /** The name that the server's certificate must match; empty to skip that check. */
  serverName: { kind: "text", default: "" },
  /** File paths on this computer, or on the member's host if prefixed with `host:`. Empty if unused. */
  caFile: { kind: "text", default: "" },
  certFile: { kind: "text", default: "" },
  keyFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type TlsSettings = Site<typeof tlsSettings>["settings"];

export function tlsOf({ tls, serverName, caFile, certFile, keyFile }: TlsSettings): Tls | null {
  return tls ? { serverName, caFile, certFile, keyFile } : null;
}

/**
 * Returns the initial settings for discovery: the user's certificate and key, with TLS off until the service requires
 * it.
 */
export function givenTls({ given }: DiscoveryAsk): TlsSettings {
  return { tls: false, serverName: "", caFile: "", certFile: given.certFile, keyFile: given.keyFile };
}

/**
 * Tries a plaintext connection first and retries with TLS if the service requires it. Throws the last attempt's error.
 */
export async function inClearOrTls<T>(ask: DiscoveryAsk, attempt: (tls: boolean) => Promise<T>): Promise<T> {
  try {
    return await attempt(false);
  } catch (error) {
    if (ask.reasonOf(error).code !== "wire/takes-tls") throw error;
    return attempt(true);
  }
}
