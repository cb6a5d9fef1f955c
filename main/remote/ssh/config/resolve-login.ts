import type { AliasedLogin, KnownHost, Login } from "../../../../contract/model/inventory";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import { SshError } from "../ssh-error";
import { hasMatchFinalBlock, selectConfigBlocksForHost } from "./block-index";
import { parseProxyJump, parseSshPort } from "./jump-hops";
import {
  expandHome,
  getDefaultAgentSocket,
  getSystemSshPath,
  isWindowsNullDevice,
  normaliseAgentPath,
  type LocalEnvironment,
} from "./local-environment";
import { evaluateMatchCriteria, matchesPatternList, type SshMatchContext } from "./match-criteria";
import type { ResolvedLogin, KeywordRequiringSystemSsh, ProxyCommand, ReasonToUseSystemSsh } from "./resolved-login";
import { parseSshTimeToSeconds } from "./setting-problem";
import {
  createSshConfigError,
  type SshConfigBlock,
  type InvalidConfigEntry,
  type SshConfigBlockCondition,
  type SshConfigLocation,
  type SshConfigSetting,
  type SshConfig,
} from "./ssh-config";
import { pickMainReasonForSystemSsh } from "../transport";

/**
 * Lists every host alias in the config, excluding wildcard patterns. An alias that ssh could not use includes the
 * reason.
 */
export function listSshConfigHosts(config: SshConfig): readonly KnownHost[] {
  return listSshConfigAliases(config).map((alias) => resolveSshConfigAlias(config, alias, { host: alias }));
}

export function listSshConfigAliases(config: SshConfig): readonly string[] {
  const aliases = new Set(
    flattenBlocks(config.blocks)
      .flatMap(({ condition }) => (condition.kind === "host" ? condition.patterns : []))
      .filter((name) => !/[*?!]/.test(name)),
  );
  return [...aliases];
}

/**
 * Resolves a host's SSH settings for display. An invalid config line or jump host does not throw; the error is included
 * in the result, so that other hosts are unaffected.
 */
export function resolveSshConfigAlias(config: SshConfig, alias: string, login: Login): KnownHost {
  try {
    const { hostName, user, port } = resolveLogin(config, login);
    return { alias, hostName, user, port };
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    const { host, user = null, port = 22 } = login;
    return { alias, hostName: host, user, port, problem: error.sentence };
  }
}

/** Lists all config lines that ssh would reject, in file order, regardless of which hosts they apply to. */
export function listInvalidSshConfigLines({ blocks }: SshConfig): readonly InvalidConfigEntry[] {
  const all = flattenBlocks(blocks);
  const ignored = all.flatMap(({ entries }) =>
    entries.flatMap((entry) => (entry.kind === "setting" && entry.keyword === "ignoreunknown" ? entry.words : [])),
  );
  return all.flatMap(({ entries }) =>
    entries.filter((entry) => entry.kind === "broken").filter((entry) => !isIgnored(entry, ignored)),
  );
}

function isIgnored({ unknown }: InvalidConfigEntry, ignored: readonly string[]): boolean {
  const patterns = ignored.flatMap((list) => list.toLowerCase().split(","));
  return unknown !== null && matchesPatternList(patterns, unknown);
}

const maxJumpDepth = 8;

/**
 * Resolves a login to the settings that OpenSSH would use (`ssh -G`). Fields set on the login override the config.
 * Throws SshError.
 */
export function resolveLogin(config: SshConfig, login: AliasedLogin): ResolvedLogin {
  const { alias, ...own } = login;
  if (alias === undefined || !isConfiguredByAlias(config, own, alias))
    return resolveHop(config, own, { below: [getLoginKey(own)], isCarried: false });
  const named = { ...own, host: alias };
  return resolveHop(config, named, { below: [getLoginKey(named)], isCarried: false, hostName: own.host });
}

/**
 * OpenSSH selects the blocks of ssh_config by one name. That is the alias if it has settings that the address lacks, and the
 * address is no alias itself.
 */
function isConfiguredByAlias(config: SshConfig, login: Login, alias: string): boolean {
  const byAddress = collectSettings(config, login).found;
  if (byAddress.has("hostname")) return false;
  const byAlias = collectSettings(config, { ...login, host: alias }).found;
  return [...byAlias].some(([keyword, settings]) => settings.some((one) => !byAddress.get(keyword)?.includes(one)));
}

interface JumpContext {
  /** The target and jump hosts that are currently being resolved, used to detect ProxyJump loops. */
  readonly below: readonly string[];
  /**
   * True for every jump host after the first. Such a host is reached through the previous jump host, so its own
   * ProxyJump and ProxyCommand settings are ignored.
   */
  readonly isCarried: boolean;
  /** Takes precedence over the config, as `-o HostName` does. */
  readonly hostName?: string;
}

function resolveHop(config: SshConfig, login: Login, context: JumpContext): ResolvedLogin {
  const { desktop } = config;
  const { found, undecided } = collectSettings(config, login, context.hostName);
  const one = (keyword: string): string | null => found.get(keyword)?.[0]?.words[0] ?? null;
  const user = login.user ?? one("user") ?? desktop.user;
  const hostName = resolveHostName(found, login);
  const port = login.port ?? parseSshPort(one("port") ?? "") ?? 22;
  // Find out whether ProxyJump or ProxyCommand was set first, because OpenSSH uses the first of the two. `ProxyCommand
  // none` still disables a later ProxyJump, but `ProxyJump none` does not disable a later ProxyCommand.
  const firstProxy = [...found.keys()].find((keyword) => keyword === "proxyjump" || keyword === "proxycommand");
  const jump = login.jump ?? (firstProxy === "proxyjump" ? one("proxyjump") : null);
  const isDirect = context.isCarried || jump === null || jump.toLowerCase() === "none";
  const proxyCommand = isDirect && !context.isCarried ? findProxyCommand(found, login) : null;
  const expand = (path: string): string =>
    expandTokens(path, { desktop, host: hostName, original: login.host, user, port });
  const files = (keyword: string, defaults: readonly string[]): readonly string[] => {
    const configured = found.get(keyword)?.[0]?.words;
    const isFile = (word: string): boolean => word.toLowerCase() !== "none" && !isWindowsNullDevice(word, desktop);
    return (configured?.filter(isFile) ?? defaults).map(expand);
  };
  const defaultKeys = ["id_rsa", "id_ecdsa", "id_ecdsa_sk", "id_ed25519", "id_ed25519_sk"].map(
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
        : defaultKeys;
  const jumpAt = login.jump === undefined ? (found.get("proxyjump")?.[0]?.at ?? null) : null;
  const jumps = isDirect ? [] : resolveJumpHosts(config, jump, jumpAt, context.below);
  return {
    host: login.host,
    configName: login.host,
    hostName,
    port,
    user,
    identityFiles: identityFiles.map(expand),
    areIdentitiesNamed,
    certificateFiles: namedBy("certificatefile").map(expand),
    identitiesOnly: login.identityFile !== undefined || isOn(one("identitiesonly")),
    identityAgent: resolveAgentSocket(one("identityagent"), desktop, expand),
    userKnownHostsFiles: files("userknownhostsfile", ["~/.ssh/known_hosts", "~/.ssh/known_hosts2"]),
    globalKnownHostsFiles: files(
      "globalknownhostsfile",
      ["ssh_known_hosts", "ssh_known_hosts2"].map((name) => getSystemSshPath(name, desktop)),
    ),
    hostKeyAlias: one("hostkeyalias"),
    strictHostKeyChecking: parseStrictHostKeyChecking(one("stricthostkeychecking")),
    revokedHostKeysFiles: files("revokedhostkeys", []),
    hashKnownHosts: isOn(one("hashknownhosts")),
    mayUseTicket: isOn(one("gssapiauthentication")),
    connectTimeoutMs: parseConnectTimeoutMs(one("connecttimeout")),
    ...(proxyCommand && { proxyCommand }),
    ...(login.relay === true && { usesRelay: true }),
    jumps,
    needsSystemSsh: pickMainReasonForSystemSsh([
      undecided,
      proxyCommand && buildSystemSshNeed(isOn(one("proxyusefdpass")) ? "ProxyUseFdpass" : "ProxyCommand", found),
      ...listSystemSshNeeds(found),
      ...jumps.map((hop) => hop.needsSystemSsh),
    ]),
  };
}

function findProxyCommand(found: CollectedSettings["found"], { host: alias }: Login): ProxyCommand | null {
  const setting = found.get("proxycommand")?.[0];
  const template = setting?.words[0] ?? "none";
  if (setting === undefined || template.toLowerCase() === "none") return null;
  return { template, alias, where: `${setting.at.file}:${setting.at.line}` };
}

/**
 * Lists the ssh_config settings that require the system ssh client because ssh2 does not support them.
 * `GSSAPIAuthentication yes` alone is not listed, because Debian sets it for every host. `SecurityKeyProvider` is not
 * listed either, because it does not mean that a security key is used.
 */
function listSystemSshNeeds(found: CollectedSettings["found"]): readonly (ReasonToUseSystemSsh | null)[] {
  const one = (keyword: string): string => found.get(keyword)?.[0]?.words[0] ?? "";
  const isConfigured = (keyword: string): boolean => !["", "none"].includes(one(keyword).toLowerCase());
  const exchanges = one("kexalgorithms");
  // Detect a KexAlgorithms list that allows only post-quantum algorithms, which ssh2 may lack. A list that starts with +,
  // - or ^ does not count, because it only modifies OpenSSH's defaults.
  const isPostQuantum = exchanges !== "" && exchanges.split(",").every((name) => /^(?:sntrup|mlkem)\d+/.test(name));
  const methods = one("preferredauthentications").toLowerCase().split(",");
  const isKerberosFirst = methods[0]?.startsWith("gssapi-") === true && isOn(one("gssapiauthentication"));
  const hasOtherAuthMethods = methods.some((method) => builtInMethods.includes(method));
  return [
    isConfigured("pkcs11provider") ? buildSystemSshNeed("PKCS11Provider", found, true) : null,
    isConfigured("knownhostscommand") ? buildSystemSshNeed("KnownHostsCommand", found) : null,
    isPostQuantum ? buildSystemSshNeed("KexAlgorithms", found) : null,
    isKerberosFirst ? buildSystemSshNeed("PreferredAuthentications", found, hasOtherAuthMethods) : null,
  ];
}

const builtInMethods: readonly string[] = ["publickey", "keyboard-interactive", "password"];

/** Builds the record of a setting that requires the system ssh client, with its file and line. */
function buildSystemSshNeed(
  keyword: KeywordRequiringSystemSsh,
  found: CollectedSettings["found"],
  hasOtherAuthMethods = false,
): ReasonToUseSystemSsh | null {
  const at = found.get(keyword.toLowerCase())?.[0]?.at;
  return at === undefined ? null : { kind: "setting", keyword, ...at, hasOtherAuthMethods };
}

function isOn(value: string | null): boolean {
  return /^(?:yes|true)$/i.test(value ?? "");
}

function parseStrictHostKeyChecking(value: string | null): ResolvedLogin["strictHostKeyChecking"] {
  return isOn(value) ? "yes" : value?.toLowerCase() === "accept-new" ? "accept-new" : "ask";
}

const defaultConnectTimeoutMs = 10_000;
/** The upper limit for ConnectTimeout. It is needed because Node timers longer than about 24 days fire immediately. */
const maxConnectTimeoutMs = 86_400_000;

/**
 * Parses ConnectTimeout. For `none` or `0`, ssh waits for the system's TCP timeout, but Evenkeel uses a default so that
 * an unresponsive host is reported.
 */
function parseConnectTimeoutMs(value: string | null): number {
  const seconds = parseSshTimeToSeconds(value ?? "") ?? 0;
  return seconds === 0 ? defaultConnectTimeoutMs : Math.min(seconds * 1000, maxConnectTimeoutMs);
}

function resolveAgentSocket(
  value: string | null,
  desktop: LocalEnvironment,
  expand: (path: string) => string,
): string | null {
  if (value === null || value === "SSH_AUTH_SOCK") return getDefaultAgentSocket(desktop);
  if (value === "none") return null;
  return value.startsWith("$")
    ? (desktop.environment[value.slice(1)] ?? null)
    : normaliseAgentPath(expand(value), desktop);
}

function getLoginKey({ host, user = "", port = 0 }: Login): string {
  return JSON.stringify([host, user, port]);
}

/**
 * Resolves the jump hosts of a login. Throws SshError on invalid input, including a host that jumps through itself,
 * which would make ssh recurse forever.
 */
function resolveJumpHosts(
  config: SshConfig,
  value: string,
  at: SshConfigLocation | null,
  below: readonly string[],
): readonly ResolvedLogin[] {
  const location = at ?? { file: "ProxyJump", line: null };
  if (below.length > maxJumpDepth)
    throw createSshConfigError(location, "ssh/config.jumps-deep", { most: maxJumpDepth });
  const hops = parseProxyJump(value);
  if (hops === null)
    throw createSshConfigError(location, "ssh/config.jump-broken", { jump: escapeInvisibleChars(value) });
  return hops.flatMap((hop, index) => {
    const written = getLoginKey(hop);
    if (below.includes(written))
      throw createSshConfigError(location, "ssh/config.jump-loop", { jump: escapeInvisibleChars(hop.host) });
    const resolved = resolveHop(config, hop, { below: [...below, written], isCarried: index > 0 });
    return [...resolved.jumps, { ...resolved, jumps: [] }];
  });
}

type SettingOccurrence = Pick<SshConfigSetting, "words" | "at">;

interface CollectedSettings {
  readonly found: ReadonlyMap<string, readonly SettingOccurrence[]>;
  /**
   * An ssh_config setting that Evenkeel cannot evaluate and must leave to the system ssh client, such as `Match exec`.
   * Null if there is none.
   */
  readonly undecided: ReasonToUseSystemSsh | null;
}

/**
 * Collects the settings that apply to a login. The first value of each keyword wins, except that IdentityFile and
 * CertificateFile accumulate. `Match final` triggers a second pass over the config. Throws SshError at a line that ssh
 * would reject.
 */
function collectSettings(config: SshConfig, login: Login, givenHostName?: string): CollectedSettings {
  const found = new Map<string, SettingOccurrence[]>();
  if (givenHostName !== undefined) found.set("hostname", [{ words: [givenHostName], at: { file: "", line: 0 } }]);
  let undecided: ReasonToUseSystemSsh | null = null;
  const applyBlocks = (blocks: readonly SshConfigBlock[], isFinal: boolean): void => {
    const name = isFinal ? (found.get("hostname")?.[0]?.words[0] ?? login.host) : login.host;
    for (const { condition, at, entries } of selectConfigBlocksForHost(blocks, name)) {
      const hostName = found.get("hostname")?.[0]?.words[0]?.replaceAll("%h", login.host) ?? login.host;
      const user = login.user ?? found.get("user")?.[0]?.words[0] ?? config.desktop.user;
      // Take the values for testing the block's `Host` or `Match` condition once, at the start of the block, so that
      // settings inside the block do not affect the condition.
      const candidate = { original: login.host, hostName, user, localUser: config.desktop.user, isFinal };
      const matchResult = evaluateBlockCondition(condition, candidate);
      if (typeof matchResult === "string")
        undecided ??= { kind: "setting", keyword: matchResult, ...at, hasOtherAuthMethods: false };
      if (matchResult !== true) continue;
      for (const entry of entries) {
        if (entry.kind === "include") {
          applyBlocks(entry.blocks, isFinal);
          continue;
        }
        if (entry.kind === "broken") {
          if (isIgnored(entry, found.get("ignoreunknown")?.[0]?.words ?? [])) continue;
          throw createSshConfigError(entry.at, entry.problem, entry.facts);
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
  applyBlocks(config.blocks, false);
  if (hasMatchFinalBlock(config.blocks)) {
    // Record the resolved host name before the second pass over ssh_config, so that a `Match final` block cannot change
    // it. OpenSSH does this even if no HostName was set (see ssh.c in 9.2).
    const at = found.get("hostname")?.[0]?.at ?? { file: "", line: 0 };
    found.set("hostname", [{ words: [resolveHostName(found, login)], at }]);
    applyBlocks(config.blocks, true);
  }
  const canonical = found.get("canonicalizehostname")?.[0]?.words[0]?.toLowerCase() ?? "no";
  if (canonical !== "no" && canonical !== "false") undecided ??= buildSystemSshNeed("CanonicalizeHostname", found);
  return { found, undecided };
}

function resolveHostName(found: CollectedSettings["found"], login: Login): string {
  const configured = found.get("hostname")?.[0]?.words[0] ?? login.host;
  return configured.replaceAll("%h", login.host).replaceAll("%%", "%").toLowerCase();
}

function flattenBlocks(blocks: readonly SshConfigBlock[]): readonly SshConfigBlock[] {
  return blocks.flatMap((block) => [
    block,
    ...block.entries.flatMap((entry) => (entry.kind === "include" ? flattenBlocks(entry.blocks) : [])),
  ]);
}

/**
 * Returns whether a `Host` or `Match` block applies to a host. If that depends on a criterion that Evenkeel cannot
 * evaluate, such as `Match exec`, returns its keyword instead.
 */
function evaluateBlockCondition(
  condition: SshConfigBlockCondition,
  candidate: SshMatchContext,
): boolean | KeywordRequiringSystemSsh {
  switch (condition.kind) {
    case "always":
      return true;
    case "host":
      // In the second pass over the config, which `Match final` triggers, `Host` patterns are matched against the
      // resolved host name instead of the alias.
      return matchesPatternList(condition.patterns, candidate.isFinal ? candidate.hostName : candidate.original);
    case "match":
      return evaluateMatchCriteria(condition.criteria, candidate);
  }
}

function expandTokens(
  path: string,
  about: {
    readonly desktop: LocalEnvironment;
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
  const filled = path.replace(/%(.)/g, (match, token: string) => tokens[token] ?? match);
  const withEnvironment = filled.replace(
    /\$\{([A-Za-z_][A-Za-z0-9_]*)\}/g,
    (_match, name: string) => about.desktop.environment[name] ?? "",
  );
  return expandHome(withEnvironment, about.desktop);
}
