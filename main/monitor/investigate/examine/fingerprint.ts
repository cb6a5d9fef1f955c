// A small description of what a server depends on. It holds no secrets, so that it can be stored.
import { X509Certificate } from "node:crypto";
import { z } from "zod";
import { isInside } from "../../../engines/shared/investigate/disk-usage";
import { parseKernelAddress } from "../../../engines/shared/investigate/check-clients";
import { ParseError } from "../../../remote/probe/probe";
import { parseSettingLines, settingLineSchema } from "./setting-lines";

const pathSchema = z.object({
  owner: z.string(),
  mode: z.string(),
  /** What the server's account may do, such as `rw`. */
  rights: z.string(),
  /** The size and age of a program or library. Empty for other files. */
  build: z.string(),
  /** By this computer's clock. */
  changedAtMs: z.number(),
});
export type PathFacts = z.infer<typeof pathSchema>;

const valuesSchema = z.record(z.string(), z.string());

/** Whatever could not be read is absent, and is then not compared. */
export const fingerprintSchema = z.object({
  takenAt: z.number(),
  pid: z.number().nullable(),
  files: z.record(z.string(), z.array(settingLineSchema)),
  /** Null for a path that does not exist. */
  paths: z.record(z.string(), pathSchema.nullable()),
  /** When each certificate file expires. */
  certificates: z.record(z.string(), z.number()),
  values: z.object({
    /** By directory: its mount point, the type of file system, and `rw` or `ro`. */
    mount: valuesSchema,
    limit: valuesSchema,
    /** By port: the addresses on which the server's account listens. */
    listener: valuesSchema,
    /** By host name: its address, or empty. */
    name: valuesSchema,
    package: valuesSchema,
  }),
  rules: z.object({ firewall: z.array(z.string()).optional(), route: z.array(z.string()).optional() }),
  clockOffsetMs: z.number().nullable(),
  /** The ports on which other accounts listen. */
  foreignPorts: z.array(z.string()).optional(),
});
export type Fingerprint = z.infer<typeof fingerprintSchema>;

export interface HostState extends Fingerprint {
  /** True if the service manager saw the server exit without a signal. A JVM answers SIGTERM with 143. */
  readonly hasFailed: boolean;
  readonly isStarting: boolean;
  /** The first files of other accounts in the server's directories. */
  readonly foreignFiles: Readonly<Record<string, PathFacts>>;
  readonly foreignPorts: string[];
  /** The paths that the login may not read. */
  readonly denied: readonly string[];
  readonly isFirewallDenied: boolean;
}

/** The kernel gives out higher ports at random, as to a JVM's management agent. */
const maxFixedPort = 32_767;

/**
 * ```
 * now 1798578000
 * unit Result=exit-code
 * account 104 redis ssl-cert
 * file /etc/redis/redis.conf
 * 87:bind 0.0.0.0
 * path 1798570000 1798570000 4096 drwxr-x--- 750 redis redis /var/lib/redis
 * missing /etc/redis/tls/r.crt
 * end
 * ```
 */
export function parseHostState(
  text: string,
  known: Pick<Fingerprint, "takenAt" | "pid" | "clockOffsetMs"> & { readonly account: string },
): HostState {
  const { account, ...rest } = known;
  const hostNowSeconds = /^now (\d+)$/m.exec(text)?.[1];
  if (hostNowSeconds === undefined || !/^end$/m.test(text)) throw new ParseError("the server's environment", "");
  const [, uid, groups = ""] = /^account (\d+) (.*)$/m.exec(text) ?? [];
  const files = Object.fromEntries(
    [...text.matchAll(/^file (.+)\n((?:\d+:.*\r?\n)*)/gm)].map(([, path = "", body = ""]) => [
      path,
      parseSettingLines(body),
    ]),
  );
  const reader = { account, groups: groups.split(" "), offsetMs: known.takenAt - Number(hostNowSeconds) * 1000 };
  const listRules = (kind: string): string[] | undefined =>
    text.includes(`\nread ${kind}\n`) ? listLines(text, kind).map((line) => line.trim()) : undefined;
  return {
    ...rest,
    files,
    paths: {
      ...parsePaths(listLines(text, "path"), reader),
      ...Object.fromEntries(listLines(text, "missing").map((path) => [path, null])),
    },
    certificates: parseCertificates(text),
    values: {
      mount: parseMounts(text),
      limit: parsePairs(text, /^limit (open files|processes|address space|file size|locked memory) +(\w+)/gm),
      listener: parseListeners(text, (owner) => owner === uid),
      name: parsePairs(text, /^name (\S+) (\S*)$/gm),
      package: parsePairs(text, /^package (\S+) (\S+)$/gm),
    },
    rules: { firewall: listRules("firewall"), route: listRules("route") },
    hasFailed: hasUnitFailed(text),
    isStarting: /^unit ActiveState=activating$/m.test(text),
    foreignFiles: parsePaths(listLines(text, "foreign"), reader),
    foreignPorts: Object.keys(parseListeners(text, (owner) => uid !== undefined && owner !== uid)),
    denied: [...listLines(text, "hidden"), ...listLines(text, "unreadable")],
    isFirewallDenied: /^denied firewall$/m.test(text),
  };
}

/** A unit has no result during an automatic restart, or if its start was skipped for a condition such as a missing file. */
function hasUnitFailed(text: string): boolean {
  const unit = parsePairs(text, /^unit (\w+)=(.*)$/gm);
  const { Result: result = "success", ExecMainStatus: status = "" } = unit;
  if (unit["ConditionResult"] === "no" && Number(unit["ConditionTimestampMonotonic"]) > 0) return true;
  if (result === "success") return unit["ActiveState"] === "activating" && Number(unit["NRestarts"]) > 0;
  return result !== "oom-kill" && !["9", "15", "137", "143"].includes(status);
}

function listLines(text: string, word: string): string[] {
  return text.split("\n").flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
}

function parsePairs(text: string, pattern: RegExp): Record<string, string> {
  return Object.fromEntries([...text.matchAll(pattern)].map(([, name = "", value = ""]) => [name, value]));
}

function parsePaths(
  lines: readonly string[],
  { account, groups, offsetMs }: { account: string; groups: readonly string[]; offsetMs: number },
): Record<string, PathFacts> {
  const rows = [...lines.join("\n").matchAll(/^(\d+) (\d+) (\d+) ([-d]\S{9})\S* (\d+) (\S+) (\S+) (.+)$/gm)];
  return Object.fromEntries(
    rows.map(([, changed, modified, size, letters = "", mode = "", owner, group = "", path = ""]) => {
      const start = owner === account ? 1 : groups.includes(group) ? 4 : 7;
      const rights = letters
        .slice(start, start + 3)
        .replace(/[st]/, "x")
        .replace(/[^rwx]/g, "");
      const isProgram = letters.startsWith("-") && (letters.includes("x") || path.endsWith(".jar"));
      const build = isProgram ? `${size} ${modified}` : "";
      return [
        path,
        { owner: `${owner}:${group}`, mode, rights, build, changedAtMs: Number(changed) * 1000 + offsetMs },
      ];
    }),
  );
}

/** Parses lines such as `certificate MIIBhTCC… /etc/redis/tls/r.crt`. A file that holds only a key has no such text. */
function parseCertificates(text: string): Record<string, number> {
  const rows = [...text.matchAll(/^certificate (\S+) (.+)$/gm)].flatMap(([, base64 = "", path = ""]) => {
    try {
      return [[path, Date.parse(new X509Certificate(Buffer.from(base64, "base64")).validTo)] as const];
    } catch {
      // A damaged certificate has no end date. Its server reports the damage itself.
      return [];
    }
  });
  return Object.fromEntries(rows);
}

/** Joins `directory REAL-PATH PATH` with lines such as `mount /dev/vdb /var/lib/redis ext4 rw,relatime 0 0`. */
function parseMounts(text: string): Record<string, string> {
  const mounts = [...text.matchAll(/^mount \S+ (\S+) (\S+) (\w+)/gm)].map(([, point = "", type, access]) => ({
    point,
    text: `${point} (${type}, ${access})`,
  }));
  const rows = [...text.matchAll(/^directory (\S+) (\S+)$/gm)].flatMap(([, real = "", path = ""]) => {
    // A later mount hides an earlier one at the same point.
    const holding = mounts.filter(({ point }) => isInside(real, point));
    const mount = holding.toSorted((one, other) => one.point.length - other.point.length).at(-1);
    return mount === undefined ? [] : [[path, mount.text] as const];
  });
  return Object.fromEntries(rows);
}

/** Parses lines such as `listens 0100007F:18EB 104`, whose last number is the socket's owner. */
function parseListeners(text: string, isWanted: (uid: string) => boolean): Record<string, string> {
  const byPort = new Map<number, Set<string>>();
  for (const [, address = "", hex = "", owner = ""] of text.matchAll(/^listens (\w+):(\w+) (\d+)$/gm)) {
    const port = Number.parseInt(hex, 16);
    if (isWanted(owner) && port <= maxFixedPort)
      byPort.set(port, new Set([...(byPort.get(port) ?? []), parseKernelAddress(address)]));
  }
  return Object.fromEntries([...byPort].map(([port, addresses]) => [port, [...addresses].toSorted().join(", ")]));
}
