/** An ssh_config keyword that only the system ssh client supports, spelled as in ssh_config(5). */
export type KeywordRequiringSystemSsh =
  /** The built-in client can run it too. The system client is preferred, because it passes on the command's prompts. */
  | "ProxyCommand"
  | "ProxyUseFdpass"
  | "CanonicalizeHostname"
  /** A `Match` criterion that only ssh itself can evaluate. */
  | `Match ${string}`
  /** Uses a key on a smart card, which the built-in client cannot access. */
  | "PKCS11Provider"
  | "KnownHostsCommand"
  /** This keyword requires the system ssh client if it lists only post-quantum key exchange algorithms. */
  | "KexAlgorithms"
  /** This keyword requires the system ssh client if it makes Kerberos the preferred authentication method. */
  | "PreferredAuthentications";

/** The reason that a login requires the system ssh client. */
export type ReasonToUseSystemSsh =
  | {
      readonly kind: "setting";
      readonly keyword: KeywordRequiringSystemSsh;
      readonly file: string;
      /** The line number, starting at 1. */
      readonly line: number;
      /**
       * True if this ssh_config setting affects only one authentication method, so the built-in client may still log in
       * with another.
       */
      readonly hasOtherAuthMethods: boolean;
    }
  /** The login needs a FIDO security key. `key` is its file path or its name in the agent. */
  | { readonly kind: "security-key"; readonly key: string }
  /** The host can be verified only by a host certificate. */
  | { readonly kind: "certificates" }
  /** The host accepts Kerberos, and this computer has a ticket. */
  | { readonly kind: "ticket" };

export interface ProxyCommand {
  /** The command with its tokens, such as `%h`. */
  readonly template: string;
  /** The value of `%n`: the host as it was given to ssh_config. */
  readonly alias: string;
  /** The file and line of the setting. */
  readonly where: string;
}

/** A login with all its ssh_config settings applied, as `ssh -G` would print them. */
export interface ResolvedLogin {
  /** What messages call the host. For a saved host, the pool puts its name here. */
  readonly host: string;
  /** The alias, host name or address that selects the blocks of ssh_config. */
  readonly configName: string;
  readonly hostName: string;
  readonly port: number;
  readonly user: string;
  /** The absolute paths of the identity files, in the order to try them. */
  readonly identityFiles: readonly string[];
  /** True if the config or the login specifies the identity files; false if they are OpenSSH's defaults. */
  readonly areIdentitiesNamed: boolean;
  /** The absolute paths of user certificates. If any are set, certificates next to the key files are ignored. */
  readonly certificateFiles: readonly string[];
  /** If true, only `identityFiles` are offered, and not every key in the agent. */
  readonly identitiesOnly: boolean;
  /** Path of the agent's socket, or null for none. */
  readonly identityAgent: string | null;
  readonly userKnownHostsFiles: readonly string[];
  readonly globalKnownHostsFiles: readonly string[];
  /** Files of revoked host keys, each a plain list or a key revocation list (KRL). */
  readonly revokedHostKeysFiles: readonly string[];
  /** The name used to look up the host key. If null, `hostName` is used, with the port unless it is 22. */
  readonly hostKeyAlias: string | null;
  /**
   * The StrictHostKeyChecking setting. The value `no` is treated as `ask`, because Evenkeel never skips host key
   * checking.
   */
  readonly strictHostKeyChecking: "yes" | "ask" | "accept-new";
  readonly hashKnownHosts: boolean;
  /** True if OpenSSH would try Kerberos authentication (`GSSAPIAuthentication yes`). */
  readonly mayUseTicket: boolean;
  readonly connectTimeoutMs: number;
  /** Only the first hop of a route can have one. */
  readonly proxyCommand?: ProxyCommand;
  /** Set if the user chose the relay instead of SSH forwarding. */
  readonly usesRelay?: true;
  /** The jump hosts, starting with the one nearest to this computer. */
  readonly jumps: readonly ResolvedLogin[];
  /**
   * The reason that this host or one of its jump hosts needs the system ssh client, or null if the built-in ssh2 client
   * can be used.
   */
  readonly needsSystemSsh: ReasonToUseSystemSsh | null;
}
