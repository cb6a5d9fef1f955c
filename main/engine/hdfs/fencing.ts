import { sentence, type Sentence } from "../../../contract/i18n/message";
import { NotThere, type Probe, type Reading } from "../../probe/probe";
import { listOf, parseConfiguration, isWord } from "../shared/hadoop/configuration";
import { fencingScript } from "./fencing-script";
import type { HdfsSite } from "./settings";

/** What a failover rests on, by the files of one NameNode's host. */
export interface Fencing {
  readonly isAutomatic: boolean;
  /**
   * How this host's failover controller makes sure that the other NameNode writes no more, in the order in which it tries. Of a command the
   * program alone: power switches are given their passwords as arguments.
   */
  readonly methods: readonly string[];
  /** Kinds of the keys that this host's sshd shows, as `ed25519`. */
  readonly hostKeys: readonly string[];
  /** No key file is named for `sshfence`, or one that is proven not to be there. */
  readonly lacksKey: boolean;
  /** Of each key of `sshfence`; null where no .pub file beside it could be read. */
  readonly publicKeys: readonly (string | null)[];
  /** With which the account of HDFS is let in here; `areAll` where sshd has no other source. */
  readonly authorized: { readonly keys: readonly string[]; readonly areAll: boolean };
  /** For the calls of clients, which stands in the same files; null where it is no number. */
  readonly handlers: number | null;
}

export const keyFilesSetting = "dfs.ha.fencing.ssh.private-key-files";

/** Of a file that changes when somebody edits it. */
const everyMs = 60_000;
const defaultHandlers = 10;

export function fencingProbe({ settings }: HdfsSite): Probe<Fencing> {
  const parse = (text: string): Fencing => parseFencing(settings, text);
  return { ask: { kind: "read", script: fencingScript(settings) }, parse, everyMs };
}

/**
 * ```
 * key /etc/ssh/ssh_host_ed25519_key.pub
 * public /home/hdfs/.ssh/id_ecdsa AAAAE2VjZHNh…
 * home seen
 * authorized AAAAE2VjZHNh…
 * <property><name>dfs.ha.fencing.methods</name><value>sshfence
 * shell(/bin/true)</value></property>
 * ```
 */
function parseFencing({ nameservice, nameNodeId, fencingKeys }: HdfsSite["settings"], text: string): Fencing {
  if (/^closed$/m.test(text)) throw new NotThere(sentence("hdfs/fencing-closed"));
  const { setting, unread } = parseConfiguration(text);
  const told = (name: string): string =>
    setting(`${name}.${nameservice}.${nameNodeId}`) ?? setting(`${name}.${nameservice}`) ?? setting(name) ?? "";
  const keys = listOf(setting(keyFilesSetting) ?? fencingKeys);
  const lines = text.split("\n");
  const isTold = told("dfs.ha.fencing.methods") !== "" && told("dfs.ha.automatic-failover.enabled") !== "";
  const mayLackKeys = keys.length === 0 && told("dfs.ha.fencing.methods").includes("sshfence");
  const automatic = told("dfs.ha.automatic-failover.enabled");
  // A setting may be in a file that was not read, or refer to a variable of the daemon's own process.
  const isPartial = lines.includes("core closed") || unread.length > 0;
  if ((isPartial && (!isTold || mayLackKeys)) || `${automatic}${told("dfs.ha.fencing.methods")}`.includes("${"))
    throw new NotThere(sentence("hdfs/fencing-closed"));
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
    isAutomatic: isWord(automatic, "true"),
    methods: told("dfs.ha.fencing.methods")
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line !== "" && !line.startsWith("#")),
    hostKeys: [...text.matchAll(/^key .*\/ssh_host_(\w+)_key\.pub$/gm)].map((found) => found[1] ?? ""),
  };
}

export type SshFault = "own-key" | "host-key" | "not-listed";

const isInHome = (file: string): boolean => /^(?:%h\/)?\.ssh\/authorized_keys2?$/.test(file);
const isSsh = (method: string): boolean => /^sshfence\b/.test(method);
const doesNothing = (method: string): boolean => /^shell\((?:(?:\/usr)?\/bin\/)?(?:true|:|exit 0)\)$/.test(method);

/** Why `sshfence` cannot log in to the other's host: it is a Java client that wants every key file, and knows no ed25519 host key (Hadoop 3.4). */
export function whyNoSsh({ lacksKey }: Fencing, other: Reading<Fencing>): SshFault | null {
  if (lacksKey) return "own-key";
  const hostKeys = other.kind === "value" ? other.value.hostKeys : [];
  return hostKeys.length > 0 && hostKeys.every((kind) => kind === "ed25519") ? "host-key" : null;
}

/** Without another method after an `sshfence` that fails nobody ever takes over. */
export function worksWithoutSsh({ methods }: Fencing): boolean {
  return methods.length === 0 || !methods.every(isSsh);
}

/** The first method that can succeed, where it does so without having ended anybody. */
export function idleMethod(own: Fencing, other: Reading<Fencing>): string | null {
  const first = own.methods.find((method) => !isSsh(method) || whyNoSsh(own, other) === null);
  return first !== undefined && doesNothing(first) ? first : null;
}

export const usesSsh = ({ methods }: Fencing): boolean => methods.some(isSsh);

/** Whether a key of `sshfence` stands in the authorized_keys of the other's host, or why files do not tell. Only a login would prove more. */
export function isKeyListed(
  { methods, publicKeys }: Fencing,
  { fencing, site }: { readonly fencing: Reading<Fencing>; readonly site: HdfsSite },
): boolean | Sentence {
  if (fencing.kind !== "value") return fencing.reason;
  // `sshfence(root:22)`
  const named = methods.flatMap((method) => /^sshfence\(([^:)]+)/.exec(method)?.[1] ?? []);
  const account = named.find((one) => one !== site.settings.account) ?? site.settings.account;
  const unread = sentence("hdfs/authorized-keys-unread", { account, node: site.node });
  if (account !== site.settings.account) return unread;
  const { keys, areAll } = fencing.value.authorized;
  if (publicKeys.some((key) => key !== null && keys.includes(key))) return true;
  if (publicKeys.length === 0 || publicKeys.includes(null)) return sentence("hdfs/public-key-unread");
  return areAll ? false : unread;
}
