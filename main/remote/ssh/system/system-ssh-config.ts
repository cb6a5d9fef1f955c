import type { Login } from "../../../../contract/model/inventory";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import type { ResolvedLogin } from "../config/resolved-login";
import { SshError } from "../ssh-error";

/**
 * The ssh options that override the user's config for the target and every jump host. They disable agent, X11 and
 * Kerberos credential forwarding, tunnels and local commands, and turn on keepalives.
 */
const forcedSettings = [
  "ForwardAgent no",
  "ForwardX11 no",
  "GSSAPIDelegateCredentials no",
  "PermitLocalCommand no",
  "Tunnel no",
  "UpdateHostKeys no",
  "VisualHostKey no",
  "ControlMaster no",
  "ControlPath none",
  "NumberOfPasswordPrompts 2",
  "ServerAliveInterval 5",
  "ServerAliveCountMax 3",
  "LogLevel DEBUG1",
];

/**
 * The characters allowed in a host name. The set is restricted because names are written to a config file and may
 * appear in a jump host's command line.
 */
const safeHostPattern = /^[A-Za-z0-9_.:%+[\]][A-Za-z0-9_.:%+[\]-]*$/;

/**
 * Builds an ssh config file that lists Evenkeel's mandatory options first and then includes the user's config. The file
 * enforces host key checking for jump hosts only, because command-line options do that for the target. Throws SshError
 * if a host or user name contains special characters.
 */
export function buildControlMasterConfig(
  host: string,
  hops: readonly ResolvedLogin[],
  configFiles: readonly string[],
): string {
  const jumps = hops.map(({ configName: hop, strictHostKeyChecking }) => [
    `Host ${validateHostName(hop)}`,
    `  StrictHostKeyChecking ${strictHostKeyChecking}`,
  ]);
  const lines = [
    "Host *",
    ...forcedSettings.map((setting) => `  ${setting}`),
    ...jumps.flat(),
    `Host * !${validateHostName(host)}`,
    "  StrictHostKeyChecking ask",
    "Host *",
    ...configFiles.map((file) => `  Include "${validateIncludePath(file)}"`),
  ];
  return `${lines.join("\n")}\n`;
}

/** Throws SshError for a name that a shell or ssh would interpret. */
export function validateHostName(name: string): string {
  if (safeHostPattern.test(name)) return name;
  throw new SshError("config-unreadable", name, {
    where: "ssh_config",
    problem: "ssh/config.name-hostile",
    name: escapeInvisibleChars(name),
  });
}

/**
 * Rejects a user name that contains shell metacharacters, as OpenSSH does since 9.6. Commands in the user's SSH config
 * can contain `%r`, which ssh replaces with the user name.
 */
export function validateUserName(user: string): string {
  const isPlain = !user.startsWith("-") && !/['"`;&<>|(){}$\s\\\p{Cc}]/u.test(user);
  if (isPlain) return user;
  throw new SshError("config-unreadable", user, {
    where: "ssh_config",
    problem: "ssh/config.name-hostile",
    name: escapeInvisibleChars(user),
  });
}

// Validates a jump host such as `ops@bastion:2222`, `ssh://bastion` or `[2001:db8::1]:22`.
function validateJumpHop(hop: string): string {
  const [, scheme = "", user, address = ""] = /^(ssh:\/\/)?(?:(.*)@)?([^@]*)$/.exec(hop.trim()) ?? [];
  return `${scheme}${user === undefined ? "" : `${validateUserName(user)}@`}${validateHostName(address)}`;
}

function validateKeyPath(file: string): string {
  if (!/["\n\\]/.test(file)) return file;
  throw new SshError("key-unreadable", "", { file, problem: "ssh/config.file-hostile" });
}

function validateIncludePath(file: string): string {
  if (!/["*?[\]\\\n]/.test(file)) return file;
  throw new SshError("config-unreadable", "", { where: file, problem: "ssh/config.file-hostile" });
}

/**
 * Builds the ssh command-line arguments for a login: the host and any settings saved with the login. These override the
 * SSH config. `name` selects its blocks, and differs from the login's host for some imported hosts.
 */
export function buildLoginArgs(login: Login, name = login.host): readonly string[] {
  return [
    ...(name === login.host ? [] : ["-o", `HostName=${validateHostName(login.host).replaceAll("%", "%%")}`]),
    ...(login.user === undefined ? [] : ["-l", validateUserName(login.user)]),
    ...(login.port === undefined ? [] : ["-p", String(login.port)]),
    ...(login.jump === undefined ? [] : ["-J", login.jump.split(",").map(validateJumpHop).join(",")]),
    ...(login.identityFile === undefined
      ? []
      : ["-o", `IdentityFile="${validateKeyPath(login.identityFile)}"`, "-o", "IdentitiesOnly=yes"]),
    "--",
    validateHostName(name),
  ];
}

/** Builds the arguments that start ssh as a control master with no session, used only through its control socket. */
export function buildControlMasterArgs(options: {
  readonly configPath: string;
  readonly controlPath: string;
  readonly strictHostKeyChecking: string;
  readonly connectTimeoutMs: number;
}): readonly string[] {
  const settings = [
    "ControlMaster=yes",
    `ControlPath=${options.controlPath}`,
    "ControlPersist=no",
    "SessionType=none",
    "RemoteCommand=none",
    "RequestTTY=no",
    "ForkAfterAuthentication=no",
    "ClearAllForwardings=yes",
    `StrictHostKeyChecking=${options.strictHostKeyChecking}`,
    `ConnectTimeout=${Math.max(1, Math.ceil(options.connectTimeoutMs / 1000))}`,
  ];
  return ["-F", options.configPath, ...settings.flatMap((setting) => ["-o", setting])];
}

/**
 * Returns the value of one keyword from the output of `ssh -G`. For example:
 * ```
 * hostname 127.0.0.1
 * stricthostkeychecking false
 * ```
 */
function getResolvedSetting(printed: string, keyword: string): string | null {
  const line = printed.split("\n").find((one) => one.startsWith(`${keyword} `));
  return line === undefined ? null : line.slice(keyword.length + 1).trim();
}

/**
 * Reads StrictHostKeyChecking from `ssh -G` output. `no` and `off` are treated as `ask`, because host key checking
 * cannot be disabled.
 */
export function getHostKeyStrictness(printed: string): "yes" | "ask" | "accept-new" {
  const value = getResolvedSetting(printed, "stricthostkeychecking");
  return value === "true" || value === "yes" ? "yes" : value === "accept-new" ? "accept-new" : "ask";
}
