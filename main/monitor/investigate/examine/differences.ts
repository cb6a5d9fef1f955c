// Lists how a server's environment differs from an earlier state of its own, or from a peer's.
import { readFacts, readSubject } from "../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../contract/i18n/message";
import type { LineFacts } from "../../../../contract/model/message-facts";
import type { Facts } from "../../../engines/shared/investigate/causes";
import { isSafeToHandOver } from "../../../engines/shared/investigate/check-paths";
import { isInside } from "../../../engines/shared/investigate/disk-usage";
import { isLoopback } from "../../../engines/shared/network/loopback";
import type { Fingerprint, HostState, PathFacts } from "./fingerprint";
import type { SettingLine } from "./setting-lines";
import { listRestrictionErrors } from "./unit-restrictions";

export interface Difference {
  /** `<code>.remedy` says how to undo it. */
  readonly code: MessageCode;
  readonly facts: Facts;
  /** What a server's error would say if it were about this difference. */
  readonly words: readonly string[];
  /** What it can break: the server itself, or its connections. Absent if it takes nothing away. */
  readonly breaks?: "server" | "connections" | undefined;
  readonly atMs?: number | undefined;
  /** Set if the server has evidently run well with it, so that only an error can make it a suspect. */
  readonly isLongStanding?: boolean;
  /** Set if it is often harmless, as a dump of root beside the data is. It then counts only with such an error. */
  readonly requiredError?: RegExp;
  readonly undo?: readonly (readonly string[])[];
}

export interface Comparison {
  readonly before: Fingerprint;
  readonly now: Fingerprint;
  /** A peer has its own addresses and values, so fewer of its differences mean anything. */
  readonly isPeer: boolean;
}

const minClockShiftMs = 5_000;
const recentExpiryMs = 7 * 24 * 3_600_000;

export function listDifferences(comparison: Comparison): readonly Difference[] {
  const mounts = compareMounts(comparison);
  // Everything differs on another disk.
  const isOnSameDisk = ({ facts }: Difference): boolean =>
    !mounts.some((mount) => isInside(String(readSubject(facts).path), String(readSubject(mount.facts).path)));
  return [
    ...mounts,
    ...comparePaths(comparison).filter(isOnSameDisk),
    ...compareFiles(comparison),
    ...compareLimits(comparison),
    ...compareNames(comparison),
    ...compareListeners(comparison),
    ...comparePackages(comparison),
    ...compareRules(comparison, "firewall"),
    ...compareRules(comparison, "route"),
    ...compareClocks(comparison),
  ];
}

/** An expired certificate needs nothing to compare with. */
export function listExpiredCertificates({ certificates, takenAt }: Fingerprint): readonly Difference[] {
  return Object.entries(certificates)
    .filter(([, atMs]) => atMs < takenAt)
    .map(([path, atMs]) => ({
      code: "investigate/differs.certificate",
      facts: { path, at: atMs },
      words: [path, "certificate expired", "certificate has expired", "CertificateExpiredException"],
      breaks: "connections",
      isLongStanding: takenAt - atMs > recentExpiryMs,
      atMs,
    }));
}

/** A restore, or one start as root, leaves files that the server cannot use. Its data files are too many for a fingerprint. */
export function listForeignFiles(now: HostState, before: Fingerprint | null, account: string): readonly Difference[] {
  const denied = Object.entries(now.foreignFiles).filter(
    ([, { rights }]) => account !== "root" && !rights.includes("rw"),
  );
  return Object.keys(now.values.mount).flatMap((path): readonly Difference[] => {
    const files = denied.filter(([file]) => isInside(file, path));
    const [first] = files;
    if (first === undefined || !isSafeToHandOver(path)) return [];
    const atMs = Math.max(...files.map(([, { changedAtMs }]) => changedAtMs));
    return [
      {
        code: "investigate/differs.foreign-files",
        facts: { path, account, file: first[0], owner: first[1].owner },
        words: files.flatMap(([file]) => listPathWords(file)),
        breaks: "server",
        requiredError: /permission denied|AccessDenied|not permitted|must be writable|not (?:read|writ)able/i,
        isLongStanding: atMs < (before?.takenAt ?? 0),
        atMs,
        undo: [["chown", "-R", `${account}:`, path]],
      },
    ];
  });
}

export function listIgnoredFiles(
  now: Fingerprint,
  before: Fingerprint | null,
  paths: readonly string[],
): readonly Difference[] {
  return paths.flatMap((path): readonly Difference[] => {
    const { mode = "", changedAtMs: atMs } = now.paths[path] ?? {};
    if (!/[2367]$/.test(mode)) return [];
    return [
      {
        code: "investigate/differs.world-writable",
        facts: { path, mode },
        words: listPathWords(path),
        breaks: "server",
        isLongStanding: before?.paths[path]?.mode === mode,
        atMs,
        undo: [["chmod", "o-w", path]],
      },
    ];
  });
}

/** A proxy may always have had the same port on another address, so only a new holder explains a failure without the server's error. */
export function listTakenPorts(now: HostState, before: Fingerprint | null): readonly Difference[] {
  return Object.keys(before?.values.listener ?? {})
    .filter((port) => now.foreignPorts.includes(port) && !(port in now.values.listener))
    .map((port) => ({
      code: "investigate/differs.port-taken",
      facts: { port },
      words: ["Address already in use"],
      breaks: now.hasFailed && before?.foreignPorts?.includes(port) === false ? "server" : "connections",
    }));
}

/** Pairs the values that both sides have, and that are not equal. */
function listChanged<T>(before: Record<string, T>, now: Record<string, T>): readonly (readonly [string, T, T])[] {
  return Object.entries(before).flatMap(([key, was]) => {
    const is = now[key];
    return is === undefined || is === was ? [] : [[key, was, is] as const];
  });
}

const getBaseName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/** A name without a dot, such as `data`, is in too many errors. */
const listPathWords = (path: string): string[] =>
  getBaseName(path).includes(".") ? [path, getBaseName(path)] : [path];

function comparePaths({ before, now, isPeer }: Comparison): readonly Difference[] {
  const changed = listChanged(before.paths, now.paths);
  const missing = changed.flatMap(([path, was, is]) => (was !== null && is === null ? [path] : []));
  return changed.flatMap(([path, was, is]): readonly Difference[] => {
    if (was === null) return [];
    if (is !== null) return comparePath(path, was, is, isPeer);
    // A server creates its own log.
    if (path.endsWith(".log") || missing.some((parent) => path.startsWith(`${parent}/`))) return [];
    return [{ code: "investigate/differs.missing", facts: { path }, words: listPathWords(path), breaks: "server" }];
  });
}

function comparePath(path: string, was: PathFacts, is: PathFacts, isPeer: boolean): readonly Difference[] {
  const common = { words: listPathWords(path), atMs: is.changedAtMs };
  if (was.owner === is.owner && was.mode === is.mode)
    return isPeer || was.build === is.build
      ? []
      : [{ ...common, code: "investigate/differs.program", facts: { path } }];
  const undo = [
    ...(was.owner === is.owner ? [] : [["chown", was.owner, path]]),
    ...(was.mode === is.mode ? [] : [["chmod", was.mode, path]]),
  ];
  const facts = { path, owner: is.owner, mode: is.mode, formerOwner: was.owner, formerMode: was.mode };
  const hasLostRights = was.rights.split("").some((right) => !is.rights.includes(right));
  return [{ ...common, code: "investigate/differs.rights", facts, undo, breaks: hasLostRights ? "server" : undefined }];
}

function compareFiles({ before, now, isPeer }: Comparison): readonly Difference[] {
  return Object.entries(now.files).flatMap(([path, lines]) => {
    const atMs = now.paths[path]?.changedAtMs;
    // An old file that the other side lacks was only not listed or not readable there.
    const isNew = !before.paths[path] && (isPeer || (atMs ?? 0) >= before.takenAt - 1_000);
    const former = before.files[path] ?? (isNew ? [] : lines);
    return compareLines(path, former, lines, isPeer).map((one) => ({ ...markRestriction(one, before), atMs }));
  });
}

function markRestriction(change: Difference, before: Fingerprint): Difference {
  const { path, line, text } = readFacts<LineFacts>(change.facts);
  const isInUnit = line !== undefined && String(path).includes("/systemd/");
  const words = isInUnit ? listRestrictionErrors(String(text), before.values.limit) : [];
  return words.length === 0 ? change : { ...change, words, breaks: "server" };
}

function compareLines(
  path: string,
  before: readonly SettingLine[],
  now: readonly SettingLine[],
  isPeer: boolean,
): readonly Difference[] {
  const subtract = (all: readonly SettingLine[], others: readonly SettingLine[]): readonly SettingLine[] => {
    const known = new Set(others.map(identifyLine));
    return all.filter((one) => !known.has(identifyLine(one)) && !/^\[.*\]$/.test(one.text));
  };
  const added = subtract(now, before);
  const malformed = added.find(({ isMalformed }) => isMalformed);
  // The settings that seem to have changed after such a line were only misread.
  if (malformed !== undefined) {
    const facts = { path, line: String(malformed.line) };
    return [{ code: "investigate/differs.line-malformed", facts, words: listPathWords(path) }];
  }
  const removed = subtract(before, now).filter(({ isMalformed }) => !isMalformed);
  const changes = added.flatMap((one): readonly Difference[] => {
    const former = removed.find(({ name }) => name === one.name);
    if (isPeer && former !== undefined) return [];
    const facts = { path, line: String(one.line), text: one.text, former: former?.text ?? "" } satisfies LineFacts;
    const words = [...listSettingWords(one), `line ${one.line}`];
    if (former === undefined) return [{ code: "investigate/differs.line-added", facts, words }];
    return [{ code: `investigate/differs.${former.text === one.text ? "line-secret" : "line-changed"}`, facts, words }];
  });
  const losses = removed
    .filter((one) => !added.some(({ name }) => name === one.name))
    .map(({ text, name }): Difference => ({
      code: "investigate/differs.line-removed",
      facts: { path, text } satisfies LineFacts,
      words: [name].filter(isTelling),
    }));
  return [...changes, ...losses];
}

/** A server that rewrites its own file puts quotes around the values. */
function identifyLine({ text, mark }: SettingLine): string {
  return `${text.replace(/ "(\S+)"$/, " $1")} ${mark}`;
}

function listSettingWords({ name, text }: SettingLine): readonly string[] {
  const value = text.slice(name.length).replace(/^[\s=:'"]+|['"]+$/g, "");
  return [name, value, text].filter(isTelling);
}

/** A plain number, or a short word such as `port`, is in too many errors. */
function isTelling(word: string): boolean {
  return !/^(?:\d*|[a-z]{1,5}|…)$/i.test(word);
}

function compareMounts({ before, now }: Comparison): readonly Difference[] {
  const changed = listChanged(before.values.mount, now.values.mount);
  const first = changed.filter(([, , is], at) => changed.findIndex((one) => one[2] === is) === at);
  return first.map(([path, former, value]) => ({
    code: "investigate/differs.mount",
    facts: { path, former, value },
    words: [path],
    breaks: "server",
  }));
}

function compareLimits({ before, now }: Comparison): readonly Difference[] {
  const toNumber = (limit: string): number => (limit === "unlimited" ? Infinity : Number(limit));
  // The default limit of processes follows a host's memory, and so differs a little.
  return listChanged(before.values.limit, now.values.limit)
    .filter(([, was, is]) => toNumber(is) < toNumber(was) / 2)
    .map(([name, former, value]) => ({
      code: "investigate/differs.limit",
      facts: { name, former, value },
      words: [name],
      breaks: "server",
    }));
}

function compareNames({ before, now, isPeer }: Comparison): readonly Difference[] {
  // Many hosts map their own name to a loopback address, and so disagree with their peers.
  return listChanged(before.values.name, now.values.name)
    .filter(([, was]) => was !== "" && !(isPeer && isLoopback(was)))
    .map(([name, former, value]) => ({
      code: `investigate/differs.${value === "" ? "name-lost" : "name"}`,
      facts: { name, former, value },
      words: value === "" ? ["UnknownHostException"] : [value],
      breaks: "connections",
    }));
}

/** A stopped server listens nowhere, which is no difference worth naming. */
function compareListeners({ before, now, isPeer }: Comparison): readonly Difference[] {
  const isLocal = (addresses: string): boolean => addresses.split(", ").every(isLoopback);
  if (now.pid === null) return [];
  return listChanged(before.values.listener, now.values.listener)
    .filter(([, was, is]) => !isPeer || (isLocal(is) && !isLocal(was)))
    .map(([port, former, value]) => ({
      code: "investigate/differs.listener",
      facts: { port, former, value },
      words: [],
      breaks: isLocal(value) ? "connections" : undefined,
    }));
}

function comparePackages({ before, now }: Comparison): readonly Difference[] {
  return listChanged(before.values.package, now.values.package).map(([name, former, value]) => ({
    code: "investigate/differs.package",
    facts: { name, former, value },
    words: [],
  }));
}

/** Other tools keep changing such rules, so one counts only if it shuts out a port or an address of the cluster. */
function compareRules({ before, now, isPeer }: Comparison, kind: "firewall" | "route"): readonly Difference[] {
  const [was, is] = [before.rules[kind], now.rules[kind]];
  if (was === undefined || is === undefined) return [];
  const own = [...Object.keys(before.values.listener), ...Object.values(before.values.name), "default"];
  const isOwn = (rule: string): boolean => rule.split(/[\s,{}/]+/).some((word) => word !== "" && own.includes(word));
  const shuts = (rule: string): boolean => /drop|reject|unreachable|blackhole|prohibit/i.test(rule);
  const added = is.filter((rule) => !was.includes(rule) && shuts(rule) && (isOwn(rule) || /policy|^-P/.test(rule)));
  const removed = isPeer ? [] : was.filter((rule) => !is.includes(rule) && !shuts(rule) && isOwn(rule));
  const common = { words: [], breaks: "connections" } as const;
  return [
    ...added.map((text): Difference => ({ ...common, code: `investigate/differs.${kind}-added`, facts: { text } })),
    ...removed.map((text): Difference => ({ ...common, code: `investigate/differs.${kind}-removed`, facts: { text } })),
  ];
}

function compareClocks({ before, now }: Comparison): readonly Difference[] {
  if (before.clockOffsetMs === null || now.clockOffsetMs === null) return [];
  const shiftMs = Math.abs(now.clockOffsetMs - before.clockOffsetMs);
  if (shiftMs < minClockShiftMs) return [];
  return [{ code: "investigate/differs.clock", facts: { shiftMs }, words: ["clock", "not yet valid"] }];
}
