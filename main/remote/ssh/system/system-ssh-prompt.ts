import type { Prompter } from "../prompter";
import type { ResolvedLogin } from "../config/resolved-login";

type PromptRequest = Parameters<Prompter["ask"]>[0];

/** A parsed ssh prompt, with the information needed to build the response line. */
export interface ParsedSshPrompt {
  readonly asked: PromptRequest;
  /** The line to send if the user accepts. Null if the prompt expects a secret or a free-text reply. */
  readonly acceptance: string | null;
}

const keyTypes: Readonly<Record<string, string>> = { ED25519: "ssh-ed25519", RSA: "ssh-rsa", ECDSA: "ecdsa-sha2" };

/**
 * Parses a prompt from the OpenSSH client. `repeatCount` is the number of times the same prompt has already appeared,
 * and `authenticatedHops` is the number of hosts logged in to so far. Since OpenSSH 8.5, prompts from the server start
 * with `(user@host)`, so they cannot imitate the client's own. For example:
 * ```
 * The authenticity of host '[db-1]:2222 ([10.0.0.5]:2222)' can't be established.
 * ED25519 key fingerprint is SHA256:goqxbKKnct94Q0WgXNVhBtEggEzQCwAGUql74W11EwE.
 * This key is not known by any other names.
 * Are you sure you want to continue connecting (yes/no/[fingerprint])?
 * Enter passphrase for key '/home/a/.ssh/id_ed25519':
 * root@db-1's password:
 * (root@db-1) Password:
 * (root@db-1) Verification code:
 * Enter PIN for ED25519-SK key /home/a/.ssh/id_ed25519_sk:
 * ```
 */
export function parseSshPrompt(
  prompt: string,
  repeatCount: number,
  login: ResolvedLogin,
  authenticatedHops: number,
): ParsedSshPrompt {
  const attempt = repeatCount + 1;
  const host =
    /^The authenticity of host '(\S+)(?: \([^)]*\))?' can't be established\.\n(\S+) key fingerprint is (\S+?)\.\n/.exec(
      prompt,
    );
  if (host !== null) {
    const [, name = "", type = "", fingerprint = ""] = host;
    const address = toHostAndPort(name);
    const node = findNodeByAddress(address, login);
    const keyType = keyTypes[type] ?? type;
    // Accept by sending the fingerprint that the user saw, which ssh compares with the actual key.
    return { asked: { kind: "host-key-unknown", node, address, keyType, fingerprint }, acceptance: fingerprint };
  }
  const passphrase = /^Enter passphrase for (?:key )?'(.+)': ?$/.exec(prompt);
  if (passphrase !== null)
    return createSecretPrompt({ kind: "passphrase", node: login.host, identityFile: passphrase[1] ?? "", attempt });
  const serverPrompt = /^\((\S+)\) ([\s\S]*)$/.exec(prompt);
  const [title, text] = serverPrompt === null ? ["", prompt] : [serverPrompt[1] ?? "", serverPrompt[2] ?? ""];
  const userAtHost =
    serverPrompt === null
      ? /^(\S+@\S+)'s password: ?$/.exec(prompt)?.[1]
      : /^password(?: for \S+)?: ?$/i.test(text)
        ? title
        : undefined;
  const hop = userAtHost === undefined ? null : findPromptHop(userAtHost, login, authenticatedHops);
  // Treat this as a password prompt only if it names the target or a jump host. Otherwise it may come from another ssh,
  // such as a ProxyCommand, and is shown as a generic prompt.
  if (hop !== null) return createSecretPrompt({ kind: "password", node: hop.host, user: hop.user, attempt });
  return createSecretPrompt({
    kind: "prompts",
    node: login.host,
    title,
    instruction: "",
    prompts: [{ text, echo: false }],
  });
}

function createSecretPrompt(request: PromptRequest): ParsedSshPrompt {
  return { asked: request, acceptance: null };
}

// Converts a name such as `db-1` or `[db-1]:2222` to `host:port`.
function toHostAndPort(name: string): string {
  const withPort = /^\[(.+)\]:(\d+)$/.exec(name);
  return withPort === null ? `${name}:22` : `${withPort[1] ?? ""}:${withPort[2] ?? ""}`;
}

function findNodeByAddress(address: string, login: ResolvedLogin): string {
  const hop = login.jumps.find(
    ({ hostName, port, host }) => address === `${hostName}:${port}` || address.startsWith(`${host}:`),
  );
  return hop?.host ?? login.host;
}

/**
 * Finds the host (jump host or target) that a password prompt refers to, or returns null. The prompt gives the name in
 * lower case and without a port, and some ssh versions truncate it (`%.30s@%.128s`). If several hosts match, the first
 * that has not authenticated is chosen.
 */
function findPromptHop(
  userAtHost: string,
  login: ResolvedLogin,
  authenticatedHops: number,
): Pick<ResolvedLogin, "host" | "user"> | null {
  const at = userAtHost.lastIndexOf("@");
  const [user, name] = [userAtHost.slice(0, at), userAtHost.slice(at + 1).toLowerCase()];
  const hops = [...login.jumps, login];
  const named = hops.filter(
    (hop) =>
      [hop.user, hop.user.slice(0, 30)].includes(user) &&
      [hop.hostName, hop.host, hop.hostKeyAlias ?? ""].some(
        (one) => one.toLowerCase().slice(0, 128) === name.slice(0, 128),
      ),
  );
  const target = areNamesKnown(login) ? null : { host: login.host, user };
  return named.find((hop) => hops.indexOf(hop) >= authenticatedHops) ?? named[0] ?? target;
}

/**
 * Returns true if the host and user names that Evenkeel resolved are the ones that ssh will use. They may differ if the
 * SSH config has settings that only ssh can evaluate.
 */
function areNamesKnown({ needsSystemSsh: need }: ResolvedLogin): boolean {
  return need?.kind !== "setting" || !(need.keyword === "CanonicalizeHostname" || need.keyword.startsWith("Match "));
}
