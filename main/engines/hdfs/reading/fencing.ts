import { createMessage, type Message } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe, type Reading } from "../../../remote/probe/probe";
import { splitCommaList, parseHadoopConfiguration, equalsIgnoreCase } from "../../shared/hadoop/configuration";
import { buildReadFencingConfigScript } from "./fencing-script";
import type { HdfsMemberConfig } from "../settings";

/** The failover and fencing setup, read from the files on one NameNode's host. */
export interface FencingConfig {
  readonly isAutomatic: boolean;
  /**
   * The fencing methods that this host's failover controller tries, in order, to stop the other NameNode from writing.
   * Shell methods include only the program name, because power switch tools take passwords as arguments.
   */
  readonly methods: readonly string[];
  /** The types of this host's SSH host keys, such as `ed25519`. */
  readonly hostKeys: readonly string[];
  /** True if no key file is configured for `sshfence`, or a configured file is known to be missing. */
  readonly lacksKey: boolean;
  /** The public key for each `sshfence` key file; null if its .pub file could not be read. */
  readonly publicKeys: readonly (string | null)[];
  /** The keys authorized for the HDFS account on this host. `areAll` is true if sshd has no other source of keys. */
  readonly authorized: { readonly keys: readonly string[]; readonly areAll: boolean };
  /** The value of `dfs.namenode.handler.count` (the NameNode's client RPC threads); null if it is not a number. */
  readonly handlers: number | null;
}

export const sshFenceKeyFilesSetting = "dfs.ha.fencing.ssh.private-key-files";

/**
 * How often the fencing configuration is read. Once a minute is enough, because it changes only when an administrator
 * edits it.
 */
const everyMs = 60_000;
const defaultHandlers = 10;

export function createFencingConfigProbe({ settings }: HdfsMemberConfig): Probe<FencingConfig> {
  const parse = (text: string): FencingConfig => parseFencing(settings, text);
  return { ask: { kind: "read", script: buildReadFencingConfigScript(settings) }, parse, everyMs };
}

/**
 * Parses the output of the fencing script, for example:
 * ```
 * key /etc/ssh/ssh_host_ed25519_key.pub
 * public /home/hdfs/.ssh/id_ecdsa AAAAE2VjZHNh…
 * home seen
 * authorized AAAAE2VjZHNh…
 * <property><name>dfs.ha.fencing.methods</name><value>sshfence
 * shell(/bin/true)</value></property>
 * ```
 */
function parseFencing(
  { nameservice, nameNodeId, fencingKeys }: HdfsMemberConfig["settings"],
  text: string,
): FencingConfig {
  if (/^closed$/m.test(text)) throw new ValueUnavailableError(createMessage("hdfs/fencing-closed"));
  const { setting, unread } = parseHadoopConfiguration(text);
  const readSetting = (name: string): string =>
    setting(`${name}.${nameservice}.${nameNodeId}`) ?? setting(`${name}.${nameservice}`) ?? setting(name) ?? "";
  const keys = splitCommaList(setting(sshFenceKeyFilesSetting) ?? fencingKeys);
  const lines = text.split("\n");
  const isConfigured =
    readSetting("dfs.ha.fencing.methods") !== "" && readSetting("dfs.ha.automatic-failover.enabled") !== "";
  const mayLackKeys = keys.length === 0 && readSetting("dfs.ha.fencing.methods").includes("sshfence");
  const automatic = readSetting("dfs.ha.automatic-failover.enabled");
  // True if one of Hadoop's configuration files could not be read. A fencing setting that was not found may be in the
  // unread file.
  const isPartial = lines.includes("core closed") || unread.length > 0;
  if (
    (isPartial && (!isConfigured || mayLackKeys)) ||
    `${automatic}${readSetting("dfs.ha.fencing.methods")}`.includes("${")
  )
    throw new ValueUnavailableError(createMessage("hdfs/fencing-closed"));
  const after = (words: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${words} `)).map((line) => line.slice(words.length + 1).trim());
  const sources = after("source").flatMap((line) => line.split(/\s+/));
  const files = sources.filter((one) => one !== "command" && one !== "closed");
  const handlers = Number(setting("dfs.namenode.handler.count") ?? defaultHandlers);
  return {
    handlers: handlers > 0 ? handlers : null,
    publicKeys: keys.map((key) => after(`public ${key}`).find((one) => one.startsWith("AAAA")) ?? null),
    authorized: {
      keys: files.length === 0 || files.some(isInHome) ? after("authorized") : [],
      areAll: lines.includes("home seen") && sources.every(isInHome),
    },
    lacksKey: keys.length === 0 || keys.some((key) => lines.includes(`absent ${key}`)),
    isAutomatic: equalsIgnoreCase(automatic, "true"),
    methods: readSetting("dfs.ha.fencing.methods")
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line !== "" && !line.startsWith("#")),
    hostKeys: [...text.matchAll(/^key .*\/ssh_host_(\w+)_key\.pub$/gm)].map((found) => found[1] ?? ""),
  };
}

export type SshFenceProblem = "own-key" | "host-key" | "not-listed";

const isInHome = (file: string): boolean => /^(?:%h\/)?\.ssh\/authorized_keys2?$/.test(file);
const isSsh = (method: string): boolean => /^sshfence\b/.test(method);
const isNoOpMethod = (method: string): boolean => /^shell\((?:(?:\/usr)?\/bin\/)?(?:true|:|exit 0)\)$/.test(method);

/**
 * Returns the reason why `sshfence` cannot log in to the other NameNode's host, or null. In Hadoop 3.4, `sshfence` uses
 * a Java SSH client that fails if any configured key file is missing and does not support ed25519 host keys.
 */
export function findSshFenceProblem(
  { lacksKey }: FencingConfig,
  other: Reading<FencingConfig>,
): SshFenceProblem | null {
  if (lacksKey) return "own-key";
  const hostKeys = other.kind === "value" ? other.value.hostKeys : [];
  return hostKeys.length > 0 && hostKeys.every((kind) => kind === "ed25519") ? "host-key" : null;
}

/**
 * Returns false if `sshfence` is the only configured fencing method. In that case an SSH failure prevents the standby
 * NameNode from taking over.
 */
export function canFenceWithoutSsh({ methods }: FencingConfig): boolean {
  return methods.length === 0 || !methods.every(isSsh);
}

/**
 * Detects fencing that only pretends to stop the other NameNode. Returns the first usable fencing method if that method
 * is a no-op such as `shell(/bin/true)`, otherwise null.
 */
export function findNoOpFencingMethod(own: FencingConfig, other: Reading<FencingConfig>): string | null {
  const first = own.methods.find((method) => !isSsh(method) || findSshFenceProblem(own, other) === null);
  return first !== undefined && isNoOpMethod(first) ? first : null;
}

export const usesSshFence = ({ methods }: FencingConfig): boolean => methods.some(isSsh);

/**
 * Returns whether an `sshfence` key is in authorized_keys on the other NameNode's host, or a message if the files are
 * inconclusive. Only an actual login would prove that the key works.
 */
export function checkSshFenceKeyAuthorized(
  { methods, publicKeys }: FencingConfig,
  { fencing, memberConfig }: { readonly fencing: Reading<FencingConfig>; readonly memberConfig: HdfsMemberConfig },
): boolean | Message {
  if (fencing.kind !== "value") return fencing.reason;
  // A method may name another user, as in `sshfence(root:22)`.
  const sshUsers = methods.flatMap((method) => /^sshfence\(([^:)]+)/.exec(method)?.[1] ?? []);
  const account = sshUsers.find((one) => one !== memberConfig.settings.account) ?? memberConfig.settings.account;
  const unreadableReason = createMessage("hdfs/authorized-keys-unread", { account, node: memberConfig.node });
  if (account !== memberConfig.settings.account) return unreadableReason;
  const { keys, areAll } = fencing.value.authorized;
  if (publicKeys.some((key) => key !== null && keys.includes(key))) return true;
  if (publicKeys.length === 0 || publicKeys.includes(null)) return createMessage("hdfs/public-key-unread");
  return areAll ? false : unreadableReason;
}
