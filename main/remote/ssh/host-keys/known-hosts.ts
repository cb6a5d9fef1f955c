import { createHmac, randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { copyFile, mkdir, open, realpath, rename, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { retryWhileInUse } from "../../../base/files/file-in-use";
import { readFileBytes } from "../../../base/files/regular-file";
import { getKeyType, readPublicKey } from "../keys/public-key";

/** One line of a known_hosts file, with its host names and key. */
export interface KnownHostLine {
  readonly marker: "plain" | "revoked" | "cert-authority";
  /**
   * The first field of the known_hosts line, unparsed: a comma-separated list of host patterns, or one hashed host
   * name.
   */
  readonly names: string;
  readonly keyType: string;
  /** The key in base64. */
  readonly key: string;
  readonly file: string;
  readonly line: number;
}

/**
 * Parses known_hosts text as OpenSSH does. Comments, unknown formats and malformed lines are skipped, so a host listed
 * only on such a line is unknown. For example:
 * ```
 * db-1,10.0.0.5 ssh-ed25519 AAAAC3Nz… comment
 * [db-1]:2222 ecdsa-sha2-nistp256 AAAAE2Vj…
 * |1|F1E1KeoE/eEWhi10WpGv4OdiO6Y=|3988QV0VE8wmZL7suNrYQLITLCg= ssh-rsa AAAAB3Nz…
 * @revoked * ssh-rsa AAAAB3Nz…
 * ```
 */
function parseKnownHosts(text: string, file: string): readonly KnownHostLine[] {
  return text.split("\n").flatMap((raw, index) => {
    const line = parseKnownHostLine(raw);
    return line === null ? [] : [{ ...line, file, line: index + 1 }];
  });
}

function parseKnownHostLine(raw: string): Omit<KnownHostLine, "file" | "line"> | null {
  const fields = splitFields(raw);
  const key = fields === null ? null : readPublicKey(fields.typeName, fields.base64);
  if (fields === null || key === null) return null;
  return { marker: fields.marker, names: fields.names, keyType: getKeyType(key), key: key.toString("base64") };
}

interface LineFields extends Pick<KnownHostLine, "marker" | "names"> {
  readonly typeName: string;
  readonly base64: string;
}

/**
 * Splits a line into fields at spaces and tabs only. The carriage return of a Windows line ending stays in the last
 * field, where it is tolerated.
 */
function splitFields(raw: string): LineFields | null {
  const marked = splitMarker(raw.replace(/^[ \t]+/, ""));
  if (marked === null) return null;
  const [, names, typeName, base64] = /^([^ \t]+)[ \t]+([^ \t]+)[ \t]+([^ \t]+)/.exec(marked.rest) ?? [];
  if (names === undefined || typeName === undefined || base64 === undefined) return null;
  return names.startsWith("#") || typeName.startsWith("#") ? null : { marker: marked.marker, names, typeName, base64 };
}

const markers: Readonly<Record<string, KnownHostLine["marker"]>> = {
  "@cert-authority": "cert-authority",
  "@revoked": "revoked",
};

/**
 * Splits the optional `@cert-authority` or `@revoked` marker from a known_hosts line. Returns null if the marker is
 * unknown or there is more than one.
 */
function splitMarker(line: string): { readonly marker: KnownHostLine["marker"]; readonly rest: string } | null {
  if (!line.startsWith("@")) return { marker: "plain", rest: line };
  const space = line.indexOf(" ");
  const end = space < 0 ? line.indexOf("\t") : space;
  const marker = markers[line.slice(0, Math.max(0, end))];
  const rest = line.slice(end).replace(/^[ \t]+/, "");
  return marker === undefined || rest.startsWith("@") ? null : { marker, rest };
}

/** Returns a host's name in known_hosts, in lower case: the bare name for port 22, otherwise `[name]:port`. */
export function formatKnownHostName(host: string, port: number): string {
  const name = host.toLowerCase();
  return port === 22 ? name : `[${name}]:${port}`;
}

/** OpenSSH treats a whole pattern list as not matching if one pattern is longer than this. */
const maxPatternLength = 1022;

/** Returns true if a line applies to the host `name`. A matching negated pattern excludes the whole line. */
export function lineMatchesHost(line: Pick<KnownHostLine, "names">, name: string): boolean {
  if (line.names.startsWith("|")) return matchesHashed(line.names, name);
  let matched = false;
  for (const pattern of line.names.toLowerCase().split(",")) {
    const negated = pattern.startsWith("!");
    const bare = negated ? pattern.slice(1) : pattern;
    if (bare.length > maxPatternLength) return false;
    if (!matchesWildcardPattern(bare, name)) continue;
    if (negated) return false;
    matched = true;
  }
  return matched;
}

const saltBytes = 20;

// Matches a hashed host name, which has the form `|1|<base64 salt>|<base64 HMAC-SHA1 of the name, keyed with the salt>`
// and holds exactly one name.
function matchesHashed(hashed: string, name: string): boolean {
  const salt = Buffer.from(/^\|1\|([^|]+)\|/.exec(hashed)?.[1] ?? "", "base64");
  return salt.length === saltBytes && hashHostName(name, salt) === hashed;
}

function hashHostName(name: string, salt: Buffer): string {
  return `|1|${salt.toString("base64")}|${createHmac("sha1", salt).update(name).digest("base64")}`;
}

/** Matches a pattern with the ssh_config wildcards `*` and `?`, without exponential backtracking. */
export function matchesWildcardPattern(pattern: string, text: string): boolean {
  let at = 0;
  let from = 0;
  let star = -1;
  let starText = 0;
  while (from < text.length) {
    if (pattern[at] === "?" || (pattern[at] !== "*" && pattern[at] === text[from])) {
      at += 1;
      from += 1;
    } else if (pattern[at] === "*") {
      star = at;
      starText = from;
      at += 1;
    } else if (star >= 0) {
      at = star + 1;
      starText += 1;
      from = starText;
    } else return false;
  }
  while (pattern[at] === "*") at += 1;
  return at === pattern.length;
}

/**
 * Reads known_hosts files. A missing file is treated as empty; any other error is thrown so that the caller can refuse
 * the connection.
 */
export async function readKnownHosts(files: readonly string[]): Promise<readonly KnownHostLine[]> {
  const lists = await Promise.all(files.map(async (file) => parseKnownHosts(await readKnownHostsText(file), file)));
  return lists.flat();
}

const maxFileBytes = 64 * 2 ** 20;

/** Reads a file as Latin-1, because OpenSSH treats names as bytes and this preserves bytes that are not valid UTF-8. */
async function readKnownHostsText(file: string): Promise<string> {
  try {
    return (await readFileBytes(file, maxFileBytes)).toString("latin1");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}

/** The last queued write to each known_hosts file, used to run this process's writes one at a time. */
const pendingWrites = new Map<string, Promise<unknown>>();

function serializeWrite<T>(file: string, work: () => Promise<T>): Promise<T> {
  const write = (pendingWrites.get(file) ?? Promise.resolve()).then(work, work);
  const settled = write.catch(() => undefined);
  pendingWrites.set(file, settled);
  void settled.then(() => pendingWrites.get(file) === settled && pendingWrites.delete(file));
  return write;
}

/**
 * Appends a host key to a known_hosts file and syncs it to disk. Existing lines are never rewritten, so concurrent
 * appends by other programs are safe.
 */
export function addKnownHost(file: string, name: string, keyType: string, key: string, hashed: boolean): Promise<void> {
  return serializeWrite(file, async () => {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    const before = await readKnownHostsText(file);
    const handle = await open(file, constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT, 0o600);
    try {
      const line = `${hashed ? hashHostName(name, randomBytes(saltBytes)) : name} ${keyType} ${key}\n`;
      const bytes = Buffer.from(before === "" || before.endsWith("\n") ? line : `\n${line}`);
      // Append the line in a single write, so that it cannot interleave with another program's write. Check the byte
      // count, because a partial write on a full disk raises no error.
      const { bytesWritten } = await handle.write(bytes);
      if (bytesWritten < bytes.length) throw new Error("ssh/disk-took-part");
      await handle.sync();
    } finally {
      await handle.close();
    }
  });
}

/** The maximum number of attempts to rewrite a known_hosts file if another program changes it at the same time. */
const rewriteAttempts = 5;

/**
 * Removes a host's lines from a known_hosts file, like `ssh-keygen -R`, and returns their line numbers. `@revoked` and
 * `@cert-authority` lines are kept. A line that lists several hosts is removed entirely. The original file is saved as
 * `<file>.old`.
 */
export function removeKnownHost(file: string, name: string): Promise<readonly number[]> {
  return serializeWrite(file, async () => {
    for (let attempt = 1; attempt <= rewriteAttempts; attempt += 1) {
      const before = await readKnownHostsText(file);
      const lines = before.split("\n");
      const removedLines = lines.flatMap((raw, index) => (isPlainLineForHost(raw, name) ? [index + 1] : []));
      if (removedLines.length === 0) return [];
      const remaining = lines.filter((_raw, index) => !removedLines.includes(index + 1)).join("\n");
      if (await rewriteIfUnchanged(file, before, remaining)) return removedLines;
    }
    throw new Error("ssh/others-keep-changing");
  });
}

function isPlainLineForHost(raw: string, name: string): boolean {
  const fields = splitFields(raw);
  return fields !== null && fields.marker === "plain" && lineMatchesHost(fields, name);
}

/**
 * Replaces the file's content with `after`. Returns false and changes nothing if the content no longer equals `before`,
 * because another program has edited the file.
 */
async function rewriteIfUnchanged(file: string, before: string, after: string): Promise<boolean> {
  const target = await realpath(file);
  const { mode } = await stat(target);
  const next = `${target}.evenkeel-${randomBytes(6).toString("hex")}`;
  try {
    await writeNewFile(next, after, mode & 0o777);
    await copyFile(target, `${target}.old`);
    return await retryWhileInUse(async () => {
      if ((await readKnownHostsText(target)) !== before) return false;
      await rename(next, target);
      return true;
    });
  } finally {
    await rm(next, { force: true });
  }
}

async function writeNewFile(file: string, text: string, mode: number): Promise<void> {
  const handle = await open(file, "wx", mode);
  try {
    await handle.writeFile(text, "latin1");
    await handle.sync();
  } finally {
    await handle.close();
  }
}
