import { loadScript } from "../script";
import { leaseShellFunctions } from "./lease-script";
import { sudoAuthShellFunction } from "./sudo";

/**
 * The script that runs a mutating command on a node at most once. Its text is constant; values are passed as files and
 * arguments. It needs POSIX sh, /proc, and setsid, flock, mkfifo, dd and wc (from util-linux and coreutils, or
 * busybox). Each command has a directory, `<base>/<id>`, whose files show its state:
 * ```
 * (nothing)     none: the command was never started on this node
 * effect, spec  claimed: mkdir succeeds only once, so a second caller just reports the state
 * refused       the reason that the command did not run and never will
 * go/, started  the supervisor's PID, start time and boot ID, always written before the command starts
 * session       the PID, start time and boot ID of the command's session
 * out, dropped  the output up to the limit, and the number of bytes beyond it
 * rc            the exit code and `-`, `late` or `cancelled`, written to a temporary file and renamed
 * ```
 * Space for `session`, `rc` and `refused` is reserved when the command is claimed, so they can be written even if the
 * disk fills up later. A process opens the pipe after its other redirections, because that open can block and must not
 * hold the node's lock. The script has one statement per line, so that tests can interrupt it before each one.
 */
export const detachedCommandRunnerScript = [
  "# Evenkeel: runs one command once. Each state is a file here.",
  sudoAuthShellFunction,
  leaseShellFunctions,
  loadScript(new URL("./durable-runner.sh", import.meta.url)),
].join("\n");
