import type { Prompter } from "../prompter";
import type { HostKeyCheck, HostKeyVerdict } from "./host-key-check";
import { addKnownHost, formatKnownHostName, lineMatchesHost, readKnownHosts, type KnownHostLine } from "./known-hosts";
import { findRevocationListWithKey } from "./revoked-keys";
import { computeKeyFingerprint, getKeyType } from "../keys/public-key";
import type { ResolvedLogin } from "../config/resolved-login";
import { SshError } from "../ssh-error";

/** The supported host key algorithms for each key type, in order of preference. */
const algorithmsByKeyType: Readonly<Record<string, readonly string[]>> = {
  "ssh-ed25519": ["ssh-ed25519"],
  "ecdsa-sha2-nistp256": ["ecdsa-sha2-nistp256"],
  "ecdsa-sha2-nistp384": ["ecdsa-sha2-nistp384"],
  "ecdsa-sha2-nistp521": ["ecdsa-sha2-nistp521"],
  "ssh-rsa": ["rsa-sha2-512", "rsa-sha2-256"],
};

/**
 * Checks host keys as OpenSSH does. The user is prompted about a new host, and a changed key is rejected without a
 * prompt.
 */
export const hostKeyCheck: HostKeyCheck = {
  async offerOrder(login) {
    const known = new Set((await readPreferredLines(login)).map((line) => line.keyType));
    const types = Object.keys(algorithmsByKeyType);
    return [...types.filter((type) => known.has(type)), ...types.filter((type) => !known.has(type))].flatMap(
      (type) => algorithmsByKeyType[type] ?? [],
    );
  },

  async verify(login, key, prompter) {
    try {
      const where = await findRevocationListWithKey(login.revokedHostKeysFiles, key);
      if (where !== null) return { kind: "revoked", fingerprint: computeKeyFingerprint(key), where };
      const verdict = evaluateHostKey(await readHostLines(login), key);
      return verdict.kind === "unknown" ? await handleUnknownKey(login, key, verdict, prompter) : verdict;
    } catch (error) {
      return { kind: "unreadable", file: getErrorPath(error, login), problem: (error as Error).message };
    }
  },
};

/** The host key algorithms grouped by key type, in the order offered to an unknown host. */
export const hostKeyAlgorithms: readonly (readonly string[])[] = Object.values(algorithmsByKeyType);

/**
 * Returns the host's own known_hosts lines, excluding @revoked and @cert-authority lines. Throws SshError if a file
 * cannot be read.
 */
export async function readKnownKeys(login: ResolvedLogin): Promise<readonly KnownHostLine[]> {
  return (await readHostLinesOrThrow(login)).own.filter((line) => line.marker === "plain");
}

/** Returns true if a host key has been revoked. Throws SshError if a file cannot be read. */
export async function isHostKeyRevoked(login: ResolvedLogin, key: Buffer): Promise<boolean> {
  const isListed =
    (await wrapReadError(login, () => findRevocationListWithKey(login.revokedHostKeysFiles, key))) !== null;
  return isListed || evaluateHostKey(await readHostLinesOrThrow(login), key).kind === "revoked";
}

async function readPreferredLines(login: ResolvedLogin): Promise<readonly KnownHostLine[]> {
  const { own, portless } = await readHostLinesOrThrow(login);
  const plain = (lines: readonly KnownHostLine[]): readonly KnownHostLine[] =>
    lines.filter((line) => line.marker === "plain");
  return plain(own).length > 0 ? plain(own) : plain(portless);
}

function readHostLinesOrThrow(login: ResolvedLogin): Promise<HostLines> {
  return wrapReadError(login, () => readHostLines(login));
}

async function wrapReadError<T>(login: ResolvedLogin, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    const problem = (error as Error).message;
    throw new SshError("known-hosts-unusable", login.host, { file: getErrorPath(error, login), problem }, error);
  }
}

function getErrorPath(error: unknown, login: ResolvedLogin): string {
  return (error as NodeJS.ErrnoException).path ?? login.userKnownHostsFiles[0] ?? "";
}

interface HostLines {
  /** The lines that match the host's full known_hosts name. */
  readonly own: readonly KnownHostLine[];
  /**
   * The lines that match the host name without its port. Used only if the port is not 22 and there is no HostKeyAlias.
   */
  readonly portless: readonly KnownHostLine[];
}

/**
 * Checks a host key against the host's known_hosts lines; a revoked key is always rejected. As in OpenSSH, lines
 * without a port are used if no line names the host with its port. If the host is known, any unlisted key counts as a
 * changed key, even one of a new type, because an attacker can choose the type.
 */
function evaluateHostKey({ own, portless }: HostLines, key: Buffer): HostKeyVerdict {
  const presented = key.toString("base64");
  const fingerprint = computeKeyFingerprint(key);
  const keyType = getKeyType(key);
  const revoked = [...own, ...portless].find((line) => line.marker === "revoked" && line.key === presented);
  if (revoked !== undefined) return { kind: "revoked", fingerprint, where: formatLineLocation(revoked) };
  const plain = own.filter((line) => line.marker === "plain");
  if (plain.some((line) => line.key === presented)) return { kind: "match" };
  const other = plain.find((line) => line.keyType === keyType) ?? plain[0];
  if (other !== undefined) {
    const known = computeKeyFingerprint(Buffer.from(other.key, "base64"));
    return { kind: "changed", fingerprint, keyType, known, knownType: other.keyType, where: formatLineLocation(other) };
  }
  if (portless.some((line) => line.marker === "plain" && line.key === presented)) return { kind: "match" };
  const authority = own.find((line) => line.marker === "cert-authority");
  if (authority !== undefined) return { kind: "certificate-needed", where: formatLineLocation(authority) };
  return { kind: "unknown", fingerprint, keyType };
}

function formatLineLocation(line: KnownHostLine): string {
  return `${line.file}:${line.line}`;
}

async function handleUnknownKey(
  login: ResolvedLogin,
  key: Buffer,
  verdict: HostKeyVerdict & { kind: "unknown" },
  prompter: Prompter,
): Promise<HostKeyVerdict> {
  if (login.strictHostKeyChecking === "yes") return verdict;
  if (login.strictHostKeyChecking === "ask") {
    const { keyType, fingerprint } = verdict;
    const address = `${login.hostName}:${login.port}`;
    const response = await prompter.ask({ kind: "host-key-unknown", node: login.host, address, keyType, fingerprint });
    if (response.kind !== "accept") return verdict;
  }
  const file = login.userKnownHostsFiles[0];
  if (file === undefined) return verdict;
  await addKnownHost(file, getHostKeyName(login), verdict.keyType, key.toString("base64"), login.hashKnownHosts);
  // Check the key against known_hosts again after adding it, to make sure that the next connection will accept it.
  return evaluateHostKey(await readHostLines(login), key);
}

async function readHostLines(login: ResolvedLogin): Promise<HostLines> {
  const lines = await readKnownHosts([...login.userKnownHostsFiles, ...login.globalKnownHostsFiles]);
  const findLines = (name: string): readonly KnownHostLine[] => lines.filter((line) => lineMatchesHost(line, name));
  const isPortless = login.hostKeyAlias !== null || login.port === 22;
  return {
    own: findLines(getHostKeyName(login)),
    portless: isPortless ? [] : findLines(formatKnownHostName(login.hostName, 22)),
  };
}

/** Returns the name under which OpenSSH stores this host's key in known_hosts. */
export function getHostKeyName(login: Pick<ResolvedLogin, "hostKeyAlias" | "hostName" | "port">): string {
  return login.hostKeyAlias?.toLowerCase() ?? formatKnownHostName(login.hostName, login.port);
}
