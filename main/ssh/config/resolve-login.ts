import type { KnownHost, Login } from "../../../contract/model/inventory";
import { visible } from "../../../contract/logic/visible";
import { SshError } from "../ssh-error";
import { asksForFinalPass, selectBlocks } from "./block-index";
import { hopsOf, portOf } from "./jump-hops";
import { criteriaHold, matchesList, type Candidate } from "./match-criteria";
import type { ResolvedLogin, SystemSshKeyword, SystemSshNeed } from "./resolved-login";
import { secondsOf } from "./setting-problem";
import {
  expandHome,
  refused,
  type Block,
  type Broken,
  type Condition,
  type Desktop,
  type Place,
  type Setting,
  type SshConfig,
} from "./ssh-config";
import { deciding } from "../transport";

/** Every host alias a person could pick, without patterns; one that ssh could not log in to says why. */
export function listHosts(config: SshConfig): readonly KnownHost[] {
  const aliases = new Set(
    everyBlock(config.blocks)
      .flatMap(({ condition }) => (condition.kind === "host" ? condition.patterns : []))
      .filter((name) => !/[*?!]/.test(name)),
  );
  return [...aliases].map((alias) => knownHost(config, alias, { host: alias }));
}

/** One bad line of a config, or a jump that leads nowhere, is the matter of the hosts it speaks of. */
export function knownHost(config: SshConfig, alias: string, login: Login): KnownHost {
  try {
    const { hostName, user, port } = resolveLogin(config, login);
    return { alias, hostName, user, port };
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    const { host, user = null, port = 22 } = login;
    return { alias, hostName: host, user, port, problem: error.sentence };
  }
}

/** What ssh would refuse in a config, in the order in which it stands there, whomever it speaks of. */
export function brokenLines({ blocks }: SshConfig): readonly Broken[] {
  const all = everyBlock(blocks);
  const ignored = all.flatMap(({ entries }) =>
    entries.flatMap((entry) => (entry.kind === "setting" && entry.keyword === "ignoreunknown" ? entry.words : [])),
  );
  return all.flatMap(({ entries }) =>
    entries.filter((entry) => entry.kind === "broken").filter((entry) => !isIgnored(entry, ignored)),
  );
}

function isIgnored({ unknown }: Broken, ignored: readonly string[]): boolean {
  const patterns = ignored.flatMap((list) => list.toLowerCase().split(","));
  return unknown !== null && matchesList(patterns, unknown);
}

const deepestJump = 8;

/** What OpenSSH would use for this login (`ssh -G`); what the login itself names wins over every config line. Throws SshError. */
export function resolveLogin(config: SshConfig, login: Login): ResolvedLogin {
  return resolveHop(config, login, { below: [writtenAs(login)], isCarried: false });
}

interface Route {
  /** The target and the hops whose own jump hosts are being looked up, as they were written. */
  readonly below: readonly string[];
  /** Of a list of jump hosts only the first is reached as its own config says; each other one is reached through the one before it. */
  readonly isCarried: boolean;
}

function resolveHop(config: SshConfig, login: Login, way: Route): ResolvedLogin {
  const { desktop } = config;
  const { found, undecided } = collect(config, login);
  const one = (keyword: string): string | null => found.get(keyword)?.[0]?.words[0] ?? null;
  const user = login.user ?? one("user") ?? desktop.user;
  const hostName = hostNameIn(found, login);
  const port = login.port ?? portOf(one("port") ?? "") ?? 22;
  // A ProxyCommand that stands before ProxyJump keeps it from counting, also when it says `none`; not so the other way round.
  const firstProxy = [...found.keys()].find((keyword) => keyword === "proxyjump" || keyword === "proxycommand");
  const jump = login.jump ?? (firstProxy === "proxyjump" ? one("proxyjump") : null);
  const isDirect = way.isCarried || jump === null || jump.toLowerCase() === "none";
  const hasCommand = isDirect && !way.isCarried && (one("proxycommand") ?? "none").toLowerCase() !== "none";
  const expand = (path: string): string =>
    expandTokens(path, { desktop, host: hostName, original: login.host, user, port });
  const files = (keyword: string, standard: readonly string[]): readonly string[] => {
    const given = found.get(keyword)?.[0]?.words;
    return (given === undefined ? standard : given.filter((word) => word.toLowerCase() !== "none")).map(expand);
  };
  const standardKeys = ["id_rsa", "id_ecdsa", "id_ecdsa_sk", "id_ed25519", "id_ed25519_sk"].map(
    (name) => `~/.ssh/${name}`,
  );
  const namedBy = (keyword: string): readonly string[] =>
    (found.get(keyword) ?? []).map(({ words }) => words[0] ?? "").filter((word) => word !== "none");
  const areIdentitiesNamed = login.identityFile !== undefined || found.has("identityfile");
  const identityFiles =
    login.identityFile !== undefined
      ? [login.identityFile]
      : areIdentitiesNamed
        ? namedBy("identityfile")
        : standardKeys;
  const jumpAt = login.jump === undefined ? (found.get("proxyjump")?.[0]?.at ?? null) : null;
  const jumps = isDirect ? [] : jumpsOf(config, jump, jumpAt, way.below);
  return {
    host: login.host,
    hostName,
    port,
    user,
    identityFiles: identityFiles.map(expand),
    areIdentitiesNamed,
    certificateFiles: namedBy("certificatefile").map(expand),
    identitiesOnly: login.identityFile !== undefined || isOn(one("identitiesonly")),
    identityAgent: agentOf(one("identityagent"), desktop, expand),
    userKnownHostsFiles: files("userknownhostsfile", ["~/.ssh/known_hosts", "~/.ssh/known_hosts2"]),
    globalKnownHostsFiles: files("globalknownhostsfile", ["/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"]),
    hostKeyAlias: one("hostkeyalias"),
    strictHostKeyChecking: strictness(one("stricthostkeychecking")),
    revokedHostKeysFiles: files("revokedhostkeys", []),
    hashKnownHosts: isOn(one("hashknownhosts")),
    mayUseTicket: isOn(one("gssapiauthentication")),
    connectTimeoutMs: timeoutMs(one("connecttimeout")),
    jumps,
    needsSystemSsh: deciding([
      hasCommand ? needAt("ProxyCommand", found) : undecided,
      ...needsIn(found),
      ...jumps.map((hop) => hop.needsSystemSsh),
    ]),
  };
}

/**
 * What ssh2 cannot do. `GSSAPIAuthentication yes` alone decides nothing: Debian's own ssh_config says so for every host, also where
 * nobody has a ticket. Neither does `SecurityKeyProvider`, which only tells how a device's key is asked.
 */
function needsIn(found: Collected["found"]): readonly (SystemSshNeed | null)[] {
  const one = (keyword: string): string => found.get(keyword)?.[0]?.words[0] ?? "";
  const isGiven = (keyword: string): boolean => !["", "none"].includes(one(keyword).toLowerCase());
  const exchanges = one("kexalgorithms");
  // A list that begins with +, - or ^ keeps OpenSSH's own, and with them what is known here.
  const isPostQuantum = exchanges !== "" && exchanges.split(",").every((name) => /^(?:sntrup|mlkem)\d+/.test(name));
  const methods = one("preferredauthentications").toLowerCase().split(",");
  const isKerberosFirst = methods[0]?.startsWith("gssapi-") === true && isOn(one("gssapiauthentication"));
  const hasOtherWays = methods.some((method) => builtInMethods.includes(method));
  return [
    isGiven("pkcs11provider") ? needAt("PKCS11Provider", found, true) : null,
    isGiven("knownhostscommand") ? needAt("KnownHostsCommand", found) : null,
    isPostQuantum ? needAt("KexAlgorithms", found) : null,
    isKerberosFirst ? needAt("PreferredAuthentications", found, hasOtherWays) : null,
  ];
}

const builtInMethods: readonly string[] = ["publickey", "keyboard-interactive", "password"];

/** Where the setting stands that asks for it. */
function needAt(keyword: SystemSshKeyword, found: Collected["found"], hasOtherWays = false): SystemSshNeed | null {
  const at = found.get(keyword.toLowerCase())?.[0]?.at;
  return at === undefined ? null : { kind: "setting", keyword, ...at, hasOtherWays };
}

function isOn(value: string | null): boolean {
  return /^(?:yes|true)$/i.test(value ?? "");
}

function strictness(value: string | null): ResolvedLogin["strictHostKeyChecking"] {
  return isOn(value) ? "yes" : value?.toLowerCase() === "accept-new" ? "accept-new" : "ask";
}

const standardTimeoutMs = 10_000;
/** Timers cannot wait for longer than 24 days, and end at once where they should. */
const longestTimeoutMs = 86_400_000;

/** Without a limit (`none`, `0`) ssh waits for as long as the desktop's network does; here a host that is silent is told of. */
function timeoutMs(value: string | null): number {
  const seconds = secondsOf(value ?? "") ?? 0;
  return seconds === 0 ? standardTimeoutMs : Math.min(seconds * 1000, longestTimeoutMs);
}

function agentOf(value: string | null, desktop: Desktop, expand: (path: string) => string): string | null {
  if (value === null || value === "SSH_AUTH_SOCK") return desktop.environment.SSH_AUTH_SOCK ?? null;
  if (value === "none") return null;
  return value.startsWith("$") ? (desktop.environment[value.slice(1)] ?? null) : expand(value);
}

function writtenAs({ host, user = "", port = 0 }: Login): string {
  return JSON.stringify([host, user, port]);
}

/** Throws SshError, also where a host is to be reached through itself: ssh would start itself again and again, without end. */
function jumpsOf(
  config: SshConfig,
  value: string,
  at: Place | null,
  below: readonly string[],
): readonly ResolvedLogin[] {
  const place = at ?? { file: "ProxyJump", line: null };
  if (below.length > deepestJump) throw refused(place, "ssh/config.jumps-deep", { most: deepestJump });
  const hops = hopsOf(value);
  if (hops === null) throw refused(place, "ssh/config.jump-broken", { jump: visible(value) });
  return hops.flatMap((hop, index) => {
    const written = writtenAs(hop);
    if (below.includes(written)) throw refused(place, "ssh/config.jump-loop", { jump: visible(hop.host) });
    const resolved = resolveHop(config, hop, { below: [...below, written], isCarried: index > 0 });
    return [...resolved.jumps, { ...resolved, jumps: [] }];
  });
}

type Found = Pick<Setting, "words" | "at">;

interface Collected {
  readonly found: ReadonlyMap<string, readonly Found[]>;
  /** What in the config only ssh itself can decide; null where all was decided. */
  readonly undecided: SystemSshNeed | null;
}

/** Throws SshError at a line that ssh would refuse. The first value of each keyword wins; IdentityFile and CertificateFile collect all. `Match final` asks for a second pass over the whole config. */
function collect(config: SshConfig, login: Login): Collected {
  const found = new Map<string, Found[]>();
  let undecided: SystemSshNeed | null = null;
  const take = (blocks: readonly Block[], isFinal: boolean): void => {
    const name = isFinal ? (found.get("hostname")?.[0]?.words[0] ?? login.host) : login.host;
    for (const { condition, at, entries } of selectBlocks(blocks, name)) {
      const hostName = found.get("hostname")?.[0]?.words[0]?.replaceAll("%h", login.host) ?? login.host;
      const user = login.user ?? found.get("user")?.[0]?.words[0] ?? config.desktop.user;
      // Decided once, where the block begins: what it sets does not undo it.
      const candidate = { original: login.host, hostName, user, localUser: config.desktop.user, isFinal };
      const held = holds(condition, candidate);
      if (typeof held === "string") undecided ??= { kind: "setting", keyword: held, ...at, hasOtherWays: false };
      if (held !== true) continue;
      for (const entry of entries) {
        if (entry.kind === "include") {
          take(entry.blocks, isFinal);
          continue;
        }
        if (entry.kind === "broken") {
          if (isIgnored(entry, found.get("ignoreunknown")?.[0]?.words ?? [])) continue;
          throw refused(entry.at, entry.problem, entry.facts);
        }
        const { keyword, words } = entry;
        const earlier = found.get(keyword);
        if (earlier === undefined) found.set(keyword, [entry]);
        else if (
          /^(?:identity|certificate)file$/.test(keyword) &&
          !earlier.some((known) => known.words[0] === words[0])
        )
          earlier.push(entry);
      }
    }
  };
  take(config.blocks, false);
  if (asksForFinalPass(config.blocks)) {
    // The name found in the first pass is settled by then, also where it is the one that was asked for (ssh.c, 9.2).
    const at = found.get("hostname")?.[0]?.at ?? { file: "", line: 0 };
    found.set("hostname", [{ words: [hostNameIn(found, login)], at }]);
    take(config.blocks, true);
  }
  const canonical = found.get("canonicalizehostname")?.[0]?.words[0]?.toLowerCase() ?? "no";
  if (canonical !== "no" && canonical !== "false") undecided ??= needAt("CanonicalizeHostname", found);
  return { found, undecided };
}

function hostNameIn(found: Collected["found"], login: Login): string {
  const given = found.get("hostname")?.[0]?.words[0] ?? login.host;
  return given.replaceAll("%h", login.host).replaceAll("%%", "%").toLowerCase();
}

function everyBlock(blocks: readonly Block[]): readonly Block[] {
  return blocks.flatMap((block) => [
    block,
    ...block.entries.flatMap((entry) => (entry.kind === "include" ? everyBlock(entry.blocks) : [])),
  ]);
}

/** A text names what only ssh itself can decide; everything else in the condition holds then. */
function holds(condition: Condition, candidate: Candidate): boolean | SystemSshKeyword {
  switch (condition.kind) {
    case "always":
      return true;
    case "host":
      // In the final pass `Host` is compared with the name that was found.
      return matchesList(condition.patterns, candidate.isFinal ? candidate.hostName : candidate.original);
    case "match":
      return criteriaHold(condition.criteria, candidate);
  }
}

function expandTokens(
  path: string,
  about: {
    readonly desktop: Desktop;
    readonly host: string;
    readonly original: string;
    readonly user: string;
    readonly port: number;
  },
): string {
  const tokens: Readonly<Record<string, string>> = {
    "%": "%",
    d: about.desktop.homeDirectory,
    h: about.host,
    n: about.original,
    p: String(about.port),
    r: about.user,
    u: about.desktop.user,
  };
  const filled = path.replace(/%(.)/g, (whole, token: string) => tokens[token] ?? whole);
  const withEnvironment = filled.replace(
    /\$\{([A-Za-z_][A-Za-z0-9_]*)\}/g,
    (_whole, name: string) => about.desktop.environment[name] ?? "",
  );
  return expandHome(withEnvironment, about.desktop);
}
