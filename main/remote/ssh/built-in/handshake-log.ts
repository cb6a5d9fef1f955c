import type { Client } from "ssh2";

export interface HandshakeLog {
  /** The callback for ssh2's `debug` option. */
  readonly note: (line: string) => void;
  /** Returns true if both sides use strict key exchange. */
  isStrict(): boolean;
  /**
   * Returns the algorithm category that could not be negotiated, with each side's offer as a comma-separated list.
   * Returns null if no failure was logged.
   */
  disagreement(): { readonly what: string; readonly ours: string; readonly theirs: string } | null;
}

/**
 * Parses ssh2's debug output, which is the only place that shows the algorithms each side offered:
 * ```
 * Handshake: (local) KEX method: curve25519-sha256,ecdh-sha2-nistp256
 * Handshake: (remote) KEX method: sntrup761x25519-sha512@openssh.com
 * Handshake: no matching key exchange algorithm
 * Handshake: strict KEX mode enabled
 * ```
 */
export function createHandshakeLog(): HandshakeLog {
  const offers = new Map<string, { ours: string; theirs: string }>();
  let last = "";
  let failed = false;
  let strict = false;
  return {
    note: (line) => {
      const [, side, what, names] = /^Handshake: \((local|remote)\) ([^:]+): (.*)$/.exec(line) ?? [];
      if (side !== undefined && what !== undefined && names !== undefined) {
        last = what;
        const known = offers.get(what) ?? { ours: "", theirs: "" };
        offers.set(what, side === "local" ? { ...known, ours: names } : { ...known, theirs: names });
      }
      if (/^Handshake: no matching/i.test(line)) failed = true;
      if (line.startsWith("Handshake: strict KEX mode")) strict = true;
    },
    isStrict: () => strict,
    disagreement: () => {
      const offered = offers.get(last);
      return failed && offered !== undefined ? { what: last, ...offered } : null;
    },
  };
}

/** Turns off ssh2's debug output, which formats a line for every packet. ssh2 has no public way to turn it off. */
export function disableSsh2DebugLog(client: Client): void {
  const internals = client as unknown as { readonly _protocol?: { _debug?: unknown } };
  if (internals._protocol !== undefined) internals._protocol._debug = undefined;
}

/** Returns the software that the server announced, which ssh2 has no public way to read. */
export function getServerVersion(client: Client): string | undefined {
  return (client as unknown as { readonly _remoteVer?: string })._remoteVer;
}
