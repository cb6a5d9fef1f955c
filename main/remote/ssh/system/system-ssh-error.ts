import type { MessageParam } from "../../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import type { ResolvedLogin } from "../config/resolved-login";
import { SshError, type SshErrorKind } from "../ssh-error";

interface ErrorMatch {
  readonly kind: SshErrorKind;
  readonly facts?: Readonly<Record<string, string | number>>;
}
type ErrorPattern = readonly [RegExp, (found: readonly string[]) => ErrorMatch];

/**
 * Patterns for the OpenSSH client's error messages (LC_ALL=C, tested with 9.2). The first match wins. `Host key
 * verification failed.` and exit code 255 do not identify a cause on their own. For example:
 * ```
 * ssh: connect to host 127.0.0.1 port 1: Connection refused
 * ssh: Could not resolve hostname nope.invalid: Name or service not known
 * Certificate invalid: name is not a listed principal
 * Offending ED25519 key in /home/a/.ssh/known_hosts:1
 * Timeout, server 127.0.0.1 not responding.
 * root@127.0.0.1: Permission denied (publickey,password,keyboard-interactive).
 * bad line 3: Bad port 'abc'.
 * bad: line 2: Bad configuration option: bogus
 * ```
 */
export const sshErrorPatterns: readonly ErrorPattern[] = [
  [
    /^(\S.*?):? line (\d+): ((?:Bad|Unsupported|invalid|missing|extra|keyword|no argument|Missing|garbage|Invalid).*)$/m,
    ([, file = "", line = "0", problem = ""]) => ({
      kind: "config-unreadable",
      facts: { where: `${file}:${line}`, problem },
    }),
  ],
  [
    /^Bad owner or permissions on (.+)$/m,
    ([, file = ""]) => ({
      kind: "config-unreadable",
      facts: { where: file, problem: "ssh/config.others-write" },
    }),
  ],
  [/^Certificate invalid: (.+)$/m, ([, problem = ""]) => ({ kind: "host-certificate-refused", facts: { problem } })],
  // Matches `Host key ED25519 SHA256:goqx… revoked by file /etc/ssh/revoked`.
  [/^Host key .* revoked by file (.+)$/m, ([, where = ""]) => ({ kind: "host-key-revoked", facts: { where } })],
  [
    /^Error checking host key .* in revoked keys file ([^:]+): (.+)$/m,
    ([, file = "", problem = ""]) => ({ kind: "known-hosts-unusable", facts: { file, problem } }),
  ],
  [/REVOKED HOST KEY DETECTED/, () => ({ kind: "host-key-revoked", facts: { where: "known_hosts" } })],
  [
    /^Offending (?:(\S+) key|key for IP) in (.+):(\d+)$/m,
    ([, knownType = "–", file = "", line = ""]) => ({
      kind: "host-key-changed",
      facts: { where: `${file}:${line}`, known: "–", knownType },
    }),
  ],
  [
    /HOST IDENTIFICATION HAS CHANGED/,
    () => ({ kind: "host-key-changed", facts: { where: "known_hosts", known: "–", knownType: "–" } }),
  ],
  [/host key is known for .* and you have requested strict checking/, () => ({ kind: "host-key-unknown" })],
  [/^Host key verification failed/m, () => ({ kind: "host-key-unknown" })],
  [
    /Could not resolve hostname (\S+): (.+)$/m,
    ([, address = "", problem = ""]) => ({ kind: "unresolvable", facts: { address, problem } }),
  ],
  [
    /connect to (?:host|address) (\S+) port (\d+): Connection refused/,
    ([, address = "", port = ""]) => ({ kind: "connection-refused", facts: { address, port: Number(port) } }),
  ],
  [
    /connect to (?:host|address) (\S+) port (\d+): (.+)$/m,
    ([, address = "", port = "", problem = ""]) => ({
      kind: "unreachable",
      facts: { address, port: Number(port), problem: problem.trim() },
    }),
  ],
  // A jump host's client prints `channel 0: open failed: administratively prohibited: open failed`.
  [/^channel \d+: open failed: administratively prohibited/m, () => ({ kind: "jump-forbidden" })],
  [/^Unable to negotiate with .*?: (.+)$/m, ([, problem = ""]) => ({ kind: "nothing-agreed", facts: { problem } })],
  [/Connection timed out during banner exchange/, () => ({ kind: "silent", facts: { stage: "ssh/stage.login" } })],
  [/^Timeout, server .* not responding/m, () => ({ kind: "silent", facts: { stage: "ssh/stage.keepalive" } })],
  // The next pattern matches a connection that the server closed or reset before key exchange. sshd does this, without
  // giving a reason, when it is over its connection limit.
  [
    /^kex_exchange_identification: (Connection closed .+|read: Connection reset .+)$/m,
    ([, problem = ""]) => ({ kind: "dropped", facts: { problem } }),
  ],
  [
    /^(kex_exchange_identification: (?!Connection closed|read: ).+|Bad remote protocol version identification.*|ssh_dispatch_run_fatal: .+)$/m,
    ([, problem = ""]) => ({ kind: "not-ssh", facts: { problem } }),
  ],
  [
    /Permission denied \((.*)\)/,
    ([, methods = ""]) => ({ kind: "login-refused", facts: { methods: methods.replaceAll(",", ", "), said: "–" } }),
  ],
  [
    /Too many authentication failures/,
    ([errorText = ""]) => ({ kind: "login-refused", facts: { methods: "–", said: errorText } }),
  ],
];

/** Determines from its stderr why an ssh master process exited. If no pattern matches, the last line is reported. */
export function parseSshError(stderr: string, login: ResolvedLogin): SshError {
  const output = stripDebugLines(stderr);
  for (const pattern of sshErrorPatterns) {
    const found = pattern[0].exec(output);
    if (found === null) continue;
    const error = createSshErrorFromPattern(pattern, found, stderr, login);
    return (["dropped", "silent"].includes(error.kind) ? findProxyFailure(stderr, login) : null) ?? error;
  }
  const lines = output.split("\n").filter((line) => line.trim() !== "");
  return new SshError(
    "link-lost",
    login.host,
    escapeParams({ ...getDefaultErrorParams(stderr, login), problem: lines.at(-1) ?? "ssh/system-ssh.wordless" }),
  );
}

/**
 * Returns the error of a ProxyCommand that printed something and reached no SSH server. ssh shares its stderr with the
 * command, and adds:
 * ```
 * kex_exchange_identification: Connection closed by remote host
 * Connection closed by UNKNOWN port 65535
 * ```
 */
function findProxyFailure(stderr: string, login: ResolvedLogin): SshError | null {
  const proxy = (login.jumps[0] ?? login).proxyCommand;
  if (proxy === undefined || parseServerVersion(stderr) !== undefined) return null;
  const ownLine =
    /^(?:OpenSSH_\d|kex_exchange_identification: |Connection timed out during banner|$)| UNKNOWN port 65535/;
  const printed = stripDebugLines(stderr)
    .split("\n")
    .filter((line) => !ownLine.test(line));
  if (printed.length === 0) return null;
  return new SshError(
    "proxy-failed",
    login.host,
    escapeParams({ where: proxy.where, problem: printed.join(" ").slice(-1_000) }),
  );
}

export function createSshErrorFromPattern(
  [, read]: ErrorPattern,
  found: readonly string[],
  stderr: string,
  login: ResolvedLogin,
): SshError {
  const { kind, facts } = read(found);
  const problem = found[0]?.trim() ?? "";
  return new SshError(kind, login.host, escapeParams({ ...getDefaultErrorParams(stderr, login), problem, ...facts }));
}

function getDefaultErrorParams(stderr: string, login: ResolvedLogin): Readonly<Record<string, MessageParam>> {
  return { address: login.hostName, port: login.port, user: login.user, ...parsePresentedKey(stderr) };
}

/** Escapes control characters in message parameters, because ssh's output can include text from the server. */
function escapeParams(params: Readonly<Record<string, MessageParam>>): Readonly<Record<string, MessageParam>> {
  return Object.fromEntries(
    Object.entries(params).map(([name, param]) => [
      name,
      typeof param === "string" ? escapeInvisibleChars(param) : param,
    ]),
  );
}

/**
 * Removes debug lines and harmless warnings about options that this ssh build does not support, such as:
 * ```
 * /home/a/.ssh/config line 2: Unsupported option "afstokenpassing"
 * ```
 */
function stripDebugLines(stderr: string): string {
  return stderr
    .split("\n")
    .map((line) => line.replace(/\r$/, ""))
    .filter((line) => !/^(debug\d|Transferred|Bytes per second): | line \d+: Unsupported option "/.test(line))
    .join("\n");
}

// Extracts the host key from a line such as `debug1: Server host key: ssh-ed25519
// SHA256:goqxbKKnct94Q0WgXNVhBtEggEzQCwAGUql74W11EwE`.
function parsePresentedKey(stderr: string): { readonly keyType: string; readonly fingerprint: string } {
  const [, keyType = "", fingerprint = ""] =
    [...stderr.matchAll(/^debug1: Server host key: (\S+) (SHA256:\S+)/gm)].at(-1) ?? [];
  return { keyType, fingerprint };
}

// The target is the last server in lines such as `debug1: Remote protocol version 2.0, remote software version
// OpenSSH_7.4`.
export function parseServerVersion(stderr: string): string | undefined {
  return [...stderr.matchAll(/^debug1: Remote protocol version \S+ remote software version (\S+)/gm)].at(-1)?.[1];
}

// ssh reports a successful login with lines such as these:
// debug1: Authentication succeeded (publickey).
// Authenticated to 127.0.0.1 ([127.0.0.1]:2222) using "publickey".
// Authenticated to db-1 (via proxy) using "keyboard-interactive".
/**
 * Counts the successful password logins to a host in ssh's stderr. Hosts are matched by name only, because ssh prints
 * no port for a host behind a proxy.
 */
export function countAcceptedPasswords(stderr: string, hostName: string): number {
  const accepted = [...stderr.matchAll(/^Authenticated to (\S+) \(.*\) using "(?:password|keyboard-interactive)"/gm)];
  return accepted.filter(([, name = ""]) => name.toLowerCase() === hostName.toLowerCase()).length;
}

/** Counts the hosts (jump hosts and target) that ssh has logged in to so far, based on its stderr. */
export function countAuthenticatedHops(stderr: string): number {
  return [...stderr.matchAll(/^Authenticated to /gm)].length;
}
