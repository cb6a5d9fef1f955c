import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import { SshError } from "../ssh-error";
import { validateHostName, validateUserName } from "../system/system-ssh-config";
import type { ProxyCommand, ResolvedLogin } from "./resolved-login";

/** How to start a program, in the terms of Node's `spawn`. */
export interface ProgramLaunch {
  readonly file: string;
  readonly args: readonly string[];
  readonly argv0?: string;
}

/**
 * Replaces the tokens of a ProxyCommand as OpenSSH does. Throws SshError for an unknown token, and for a name with
 * shell syntax: discovery connects to names that servers report.
 */
export function expandProxyCommand({ template, alias, where }: ProxyCommand, hop: ResolvedLogin): string {
  return template.replace(/%(.?)/gs, (token, letter: string) => {
    switch (letter) {
      case "%":
        return "%";
      case "h":
        return validateHostName(hop.hostName);
      case "k":
        return hop.hostKeyAlias ?? validateHostName(alias);
      case "n":
        return validateHostName(alias);
      case "p":
        return String(hop.port);
      case "r":
        return validateUserName(hop.user);
      default:
        throw new SshError("config-unreadable", hop.host, {
          where,
          problem: "ssh/config.token-unknown",
          token: escapeInvisibleChars(token),
        });
    }
  });
}

/**
 * Matches the program at the start of a Windows command line: in quotes, a full path with spaces up to its extension,
 * or the first word.
 * ```
 * "C:\Program Files\Teleport\tsh.exe" proxy ssh ops@db-1:22
 * C:\Program Files\Amazon\AWSCLIV2\aws.exe ssm start-session --target i-0abc
 * ssh -W db-1:22 bastion
 * ```
 */
const windowsProgramPattern =
  /^(?:"([^"]+)"|'([^']+)'|([a-z]:[\\/][^":]*?\.(?:exe|com|bat|cmd))(?=\s|$)|(\S+))\s*(.*)$/is;

/**
 * OpenSSH gives the command to the user's shell. On Windows it uses no shell, and the program gets its arguments as
 * they were written.
 */
export function chooseProxyLaunch(
  command: string,
  platform: NodeJS.Platform,
  environment: NodeJS.ProcessEnv,
): ProgramLaunch {
  if (platform !== "win32") return { file: environment.SHELL || "/bin/sh", args: ["-c", `exec ${command}`] };
  const [, doubleQuoted, singleQuoted, path, word = "", rest = ""] = windowsProgramPattern.exec(command) ?? [];
  const file = doubleQuoted ?? singleQuoted ?? path ?? word;
  // Windows itself would pass a batch file to cmd.exe, but Node refuses to start one.
  if (/\.(?:bat|cmd)$/i.test(file))
    return { file: environment.ComSpec ?? "cmd.exe", args: ["/d", "/s", "/c", `""${file}" ${rest}"`] };
  return { file, argv0: `"${file}"`, args: rest === "" ? [] : [rest] };
}
