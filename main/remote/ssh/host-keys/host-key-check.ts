import type { Prompter } from "../prompter";
import type { ResolvedLogin } from "../config/resolved-login";

/**
 * The result of checking a server's host key against known_hosts and, for an unknown key, asking the user. Only `match`
 * allows the connection.
 */
export type HostKeyVerdict =
  | { readonly kind: "match" }
  | { readonly kind: "unknown"; readonly fingerprint: string; readonly keyType: string }
  | {
      readonly kind: "changed";
      readonly fingerprint: string;
      readonly keyType: string;
      readonly known: string;
      readonly knownType: string;
      readonly where: string;
    }
  | { readonly kind: "revoked"; readonly fingerprint: string; readonly where: string }
  /**
   * known_hosts has only a certificate authority for this host, and the built-in client does not support host
   * certificates.
   */
  | { readonly kind: "certificate-needed"; readonly where: string }
  | { readonly kind: "unreadable"; readonly file: string; readonly problem: string };

export interface HostKeyCheck {
  /**
   * Returns the host key algorithms to offer, starting with the key types that known_hosts has for this host. In a
   * different order, the server might present a key that known_hosts does not list. Throws SshError.
   */
  offerOrder(login: ResolvedLogin): Promise<readonly string[]>;
  /**
   * Verifies a host key in SSH wire format. Prompts the user about an unknown key if StrictHostKeyChecking allows it.
   */
  verify(login: ResolvedLogin, key: Buffer, prompter: Prompter): Promise<HostKeyVerdict>;
}
