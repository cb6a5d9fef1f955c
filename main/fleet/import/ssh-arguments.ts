import { splitShellWords } from "../../../contract/logic/shell-words";

/** The login settings parsed from ssh command-line options, and the options that were not imported. */
export interface SshArguments {
  /** The jump host in ProxyJump syntax. `%r` stands for the target host's user. */
  readonly jump: string | null;
  readonly user: string | null;
  readonly port: string | null;
  readonly identityFiles: readonly string[];
  /** Identity files given for the jump host, which ProxyJump cannot express. */
  readonly jumpKeys: readonly string[];
  /** Recognized options that are deliberately ignored, such as disabling host key checks. */
  readonly notTaken: readonly string[];
  /** Unrecognized options. They might change the host or user, so the login cannot be determined. */
  readonly unread: readonly string[];
}

/** Options that do not affect the host, user or credentials of a login. */
const irrelevantOptions = new Set(
  (
    "batchmode compression connectionattempts connecttimeout controlmaster controlpath controlpersist loglevel " +
    "serveralivecountmax serveraliveinterval tcpkeepalive requesttty visualhostkey updatehostkeys forwardx11 " +
    "forwardx11trusted ipqos exitonforwardfailure"
  ).split(" "),
);
/**
 * The ssh options that the import ignores because Evenkeel applies its own host key, agent and authentication settings.
 */
const overriddenOptions = new Set(
  (
    "stricthostkeychecking userknownhostsfile globalknownhostsfile checkhostip forwardagent identitiesonly " +
    "passwordauthentication preferredauthentications pubkeyauthentication kbdinteractiveauthentication " +
    "gssapiauthentication addkeystoagent"
  ).split(" "),
);
const irrelevantFlags = "CqvTtnxk46";
const overriddenFlags = "AaXYK";
const flagsWithValue = "BbcDEeFIiJLlmOopQRSWw";
const longNames: Readonly<Partial<Record<string, string>>> = {
  J: "proxyjump",
  l: "user",
  p: "port",
  i: "identityfile",
};

interface Option {
  /** The option name in lower case, or the flag if it has no long name. */
  readonly name: string;
  readonly value: string;
  readonly shown: string;
}

interface CommandLine {
  readonly options: readonly Option[];
  readonly host: string | null;
  readonly command: readonly string[];
}

/**
 * Parses the arguments of `ssh`. Options may come before or after the host. The first non-option after the host starts
 * the remote command.
 */
function parseCommandLine(words: readonly string[]): CommandLine {
  const options: Option[] = [];
  let host: string | null = null;
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? "";
    if (!/^-[A-Za-z0-9]/.test(word)) {
      if (host !== null) return { options, host, command: words.slice(at) };
      host = word;
      continue;
    }
    for (let letterAt = 1; letterAt < word.length; letterAt += 1) {
      const flag = word[letterAt] ?? "";
      if (!flagsWithValue.includes(flag)) {
        options.push({ name: `-${flag}`, value: "", shown: `-${flag}` });
        continue;
      }
      const attached = word.slice(letterAt + 1);
      if (attached === "") at += 1;
      const value = attached === "" ? (words[at] ?? "") : attached;
      const parts = flag === "o" ? /^\s*([A-Za-z0-9]+)(?:\s*=\s*|\s+)([\s\S]*)$/.exec(value) : null;
      const name = flag === "o" ? (parts?.[1] ?? value).toLowerCase() : (longNames[flag] ?? `-${flag}`);
      const shown = flag === "o" ? `-o ${parts?.[1] ?? value}` : `-${flag}`;
      options.push({ name, value: flag === "o" ? stripQuotes(parts?.[2]?.trimEnd() ?? "") : value, shown });
      break;
    }
  }
  return { options, host, command: [] };
}

/** Collects ssh options. If an option is repeated, the first value wins, as in ssh. */
class SshOptionCollector {
  jump: string | null = null;
  user: string | null = null;
  port: string | null = null;
  readonly identityFiles: string[] = [];
  readonly jumpKeys: string[] = [];
  readonly notTaken: string[] = [];
  readonly unread: string[] = [];

  take({ name, value, shown }: Option): void {
    const isFlag = name.startsWith("-");
    if (name === "proxyjump") this.jump ??= value;
    else if (name === "user") this.user ??= value;
    else if (name === "port") this.port ??= value;
    else if (name === "identityfile") this.identityFiles.push(value);
    else if (name === "proxycommand") this.#takeCommand(value, shown);
    else if (isFlag ? overriddenFlags.includes(name.slice(1)) : overriddenOptions.has(name)) this.notTaken.push(shown);
    else if (isFlag ? !irrelevantFlags.includes(name.slice(1)) : !irrelevantOptions.has(name)) this.unread.push(shown);
  }

  #takeCommand(command: string, shown: string): void {
    if (this.jump !== null || command.toLowerCase() === "none") return;
    const through = parseProxyCommand(command);
    if (through === null) {
      this.unread.push(shown);
      return;
    }
    this.jump = through.jump;
    this.jumpKeys.push(...through.identityFiles, ...through.jumpKeys);
    this.notTaken.push(...through.notTaken);
  }
}

/**
 * Parses arguments such as `-J bastion -o StrictHostKeyChecking=no -oUser=ops -i key`. Returns null if a quote is not
 * closed.
 */
export function readSshArguments(text: string): SshArguments | null {
  const words = splitShellWords(text, false);
  if (words === null) return null;
  const { options, host, command } = parseCommandLine(words);
  const collector = new SshOptionCollector();
  for (const option of options) collector.take(option);
  // Report a host name or remote command among the ssh arguments as unsupported, because Ansible supplies the host
  // itself.
  collector.unread.push(...(host === null ? [] : [host]), ...command);
  return collector;
}

function stripQuotes(value: string): string {
  return /^"[^"]*"$/.test(value) ? value.slice(1, -1) : value;
}

/** Matches `nc -w 1 %h %p` and similar commands, which forward the connection from the jump host as `-W` does. */
const netcatPattern =
  /^(?:exec )?(?:\/\S*\/)?(?:nc|ncat|netcat)(?: -[A-Za-z]+(?: ?\d+)?)* %h %p(?: 2>\s?\/dev\/null)?$/;

/**
 * Converts a ProxyCommand to the equivalent ProxyJump, whatever the order of its arguments. Returns null if there is no
 * equivalent.
 * ```
 * ssh -q -o Port=2222 ops@bastion -W %h:%p
 * ssh -A ops@bastion nc %h %p
 * ```
 */
function parseProxyCommand(command: string): SshOptionCollector | null {
  const words = splitShellWords(command, false);
  if (words === null || !/^(?:\/\S*\/)?ssh$/.test(words[0] ?? "")) return null;
  const line = parseCommandLine(words.slice(1));
  const collector = new SshOptionCollector();
  let isForwarded = netcatPattern.test(line.command.join(" ").trim());
  for (const option of line.options) {
    if (option.name === "-W" && /^(?:%h|\[%h\]):%p$/.test(option.value)) isForwarded = true;
    else collector.take(option);
  }
  const [, ownUser = null, host = ""] = /^(?:([^@]+)@)?([^@,/\s%]+)$/.exec(line.host ?? "") ?? [];
  const user = collector.user ?? ownUser;
  if (!isForwarded || host === "" || collector.unread.length > 0 || !/^\d*$/.test(collector.port ?? "")) return null;
  const last = `${user === null ? "" : `${user}@`}${host}${collector.port === null ? "" : `:${collector.port}`}`;
  collector.jump = collector.jump === null ? last : `${collector.jump},${last}`;
  return collector;
}
