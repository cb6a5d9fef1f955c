// The steps that run an administrator's command on a host, and reboot it.
import { createMessage } from "../../../contract/i18n/message";
import type { Step } from "../../engines/api/recovery";
import { loadScript } from "../../remote/ssh/script";

/**
 * The timeout for a user's custom command. It is long because a package upgrade can take a long time to download and
 * unpack.
 */
const commandTimeoutMs = 3_600_000;
/** Matches a reboot command that is the last line, or that ends the last line after `&&` or `;`. */
const trailingRebootPattern =
  /(?:^|\n|&&|;)[ \t]*(?:sudo )?(?:\/usr)?(?:\/s?bin\/)?(?:reboot|systemctl reboot|shutdown -r now)$/;
const anyRebootPattern = /(?<![\w-])(?:reboot|poweroff|shutdown +(?:-\w+|now)|init 6)(?![\w.-])/;

/**
 * Nobody can answer a question, so Debian's tools take their defaults and keep edited configuration files, which hold
 * the servers' roles. DPKG_FORCE replaces dpkg's two default flags, so it repeats them. The command has no input.
 */
const unattended =
  "export DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 DPKG_FORCE=security-mac,downgrade,confdef,confold";

/** apt-get and zypper fail at once on a lock that is taken. dnf 4 and yum wait; dnf 5 has no known option for that. */
const lockWait = "export ZYPP_LOCK_TIMEOUT=1800 APT_CONFIG=/run/evenkeel-apt.conf";

/** Without an error mode, `apt-get update` exits with 0 if no mirror answers, and the upgrade then installs nothing. */
const aptSettings = `echo 'DPkg::Lock::Timeout "1800"; APT::Update::Error-Mode "any";' >"$APT_CONFIG"`;

const aptPreparation = loadScript(new URL("./prepare-apt.sh", import.meta.url));
const aptPattern = /\bapt(?:itude)?\b/;

/** A login's PATH may lack the directories of `reboot`, `ldconfig` and the like. */
export const adminPath = 'PATH="$PATH:/usr/sbin:/sbin"';

/** Separates a reboot at the end of a command, so that Evenkeel can wait for the host. `reboot` is empty if there is none. */
export function splitOffReboot(command: string): { readonly before: string; readonly reboot: string } {
  const found = trailingRebootPattern.exec(command);
  const isCommentedOut = /#[^\n]*$/.test(command);
  if (found === null || isCommentedOut) return { before: command, reboot: "" };
  return { before: command.slice(0, found.index).trim(), reboot: found[0].replace(/^[\s&;]+/, "") };
}

/** An earlier `exit` that may return 0 counts too: it looks as if it skipped the reboot, which is a step of its own. */
export function hasMisplacedReboot(command: string): boolean {
  const { before, reboot } = splitOffReboot(command);
  return anyRebootPattern.test(before) || (reboot !== "" && /\bexit\b(?! [1-9])/.test(before));
}

type CommandPlace = Pick<Step, "node" | "postconditions">;

export function buildRebootStep(after: CommandPlace, command: string, deadlineMs: number): Step {
  const title = createMessage("recovery/step.reboot", { node: after.node });
  return { ...buildShellStep(after, command), title, deadlineMs, reboots: true };
}

export function buildCommandStep(place: CommandPlace, command: string): Step {
  const preparation = aptPattern.test(command) ? `${aptPreparation}\n` : "";
  return buildShellStep(place, `${unattended} ${adminPath}; ${lockWait}; ${aptSettings}; ${preparation}${command}`);
}

function buildShellStep({ node, postconditions }: CommandPlace, command: string): Step {
  return {
    title: createMessage("recovery/step.command", { node }),
    task: { kind: "command" },
    node,
    // With `-e`, the shell exits at the first command that fails.
    effect: { kind: "run", command: { argv: ["/bin/sh", "-ec", command], runAs: "root", isUserWritten: true } },
    // Evenkeel cannot observe what a custom command does, so the step succeeds if the command exits without an error.
    changes: false,
    deadlineMs: commandTimeoutMs,
    preconditions: postconditions,
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("recovery/command-stays") },
  };
}
