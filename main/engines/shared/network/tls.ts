import type { TlsOptions } from "../../../remote/probe/probe";
import type { DiscoveryContext } from "../../api/discovery";
import type { SettingFields, MemberConfig } from "../../api/member";

/** The TLS settings for connecting to a member. */
export const tlsSettings = {
  tls: { kind: "flag", default: false },
  /** The name that the server's certificate must match; empty to skip that check. */
  serverName: { kind: "text", default: "" },
  /**
   * The path of the CA certificate file; empty if unused. This and the other TLS file paths refer to this computer, or
   * to the member's host if prefixed with `host:`.
   */
  caFile: { kind: "text", default: "" },
  certFile: { kind: "text", default: "" },
  keyFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type TlsSettings = MemberConfig<typeof tlsSettings>["settings"];

export function getTlsOptions({ tls, serverName, caFile, certFile, keyFile }: TlsSettings): TlsOptions | null {
  return tls ? { serverName, caFile, certFile, keyFile } : null;
}

/**
 * Returns the initial settings for discovery: the user's certificate and key, with TLS off until the service requires
 * it.
 */
export function getInitialTlsSettings({ given }: DiscoveryContext): TlsSettings {
  return { tls: false, serverName: "", caFile: "", certFile: given.certFile, keyFile: given.keyFile };
}

/**
 * Tries a plaintext connection first and retries with TLS if the service requires it. Throws the last attempt's error.
 */
export async function tryPlaintextThenTls<T>(
  context: DiscoveryContext,
  attempt: (tls: boolean) => Promise<T>,
): Promise<T> {
  try {
    return await attempt(false);
  } catch (error) {
    if (context.describeReason(error).code !== "wire/takes-tls") throw error;
    return attempt(true);
  }
}
