import { spawn } from "node:child_process";
import { once } from "node:events";

/** A running ssh process and its captured output. */
export interface SshProcess {
  /** The process ID, which is also its process group ID. Null if the process could not be started. */
  readonly pid: number | null;
  stdout(): string;
  stderr(): string;
  /**
   * Resolves with the exit code, or with null if the process was killed by a signal or could not be started (see
   * `stderr`).
   */
  readonly ended: Promise<number | null>;
  /**
   * Terminates the process and its children, such as jump host clients, a ProxyCommand or an askpass helper. SIGKILL
   * follows after two seconds.
   */
  end(): void;
}

const maxOutputBytes = 64 * 1024;
const killGraceMs = 2_000;
const outputGraceMs = 250;

/**
 * Starts the OpenSSH client directly, without a shell. This is the only place where the core process starts ssh. The
 * client gets its own process group, so that it cannot prompt on a terminal and can be killed with all its children.
 */
export function startSsh(argv: readonly string[], environment: NodeJS.ProcessEnv): SshProcess {
  const child = spawn("ssh", argv, {
    env: { ...environment, LC_ALL: "C" },
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
    shell: false,
    windowsHide: true,
  });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout = (stdout + text).slice(-maxOutputBytes)));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr = (stderr + text).slice(-maxOutputBytes)));
  const ended = new Promise<number | null>((resolve) => {
    child.once("error", (error) => {
      stderr += error.message;
      resolve(null);
    });
    child.once("exit", (code) => {
      // Kill ssh's process group to stop any leftover jump host client or ProxyCommand. Although ssh has exited, its
      // group ID cannot be reused while any process in the group is alive.
      if (child.pid !== undefined) signalGroup(child.pid, "SIGKILL");
      // Output can still be unread at `exit`, so wait for `close`. The wait is limited, because a background process
      // started by the user's config may hold the pipes open forever.
      const timer = setTimeout(() => setImmediate(() => resolve(code)), outputGraceMs);
      child.once("close", () => {
        clearTimeout(timer);
        resolve(code);
      });
    });
  });
  let isEnding = false;
  return {
    pid: child.pid ?? null,
    stdout: () => stdout,
    stderr: () => stderr,
    ended,
    end: () => {
      const { pid } = child;
      if (isEnding || pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
      isEnding = true;
      signalGroup(pid, "SIGTERM");
      const timer = setTimeout(() => signalGroup(pid, "SIGKILL"), killGraceMs);
      child.once("exit", () => clearTimeout(timer));
    },
  };
}

export function signalGroup(pid: number, signal: "SIGTERM" | "SIGKILL"): void {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

/** Runs ssh to completion and returns its exit code and output. Returns null if it had to be killed at the timeout. */
export async function runSsh(
  argv: readonly string[],
  environment: NodeJS.ProcessEnv,
  limitMs: number,
): Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string } | null> {
  const sshProcess = startSsh(argv, environment);
  const wait = { isOver: false };
  const timer = setTimeout(() => {
    wait.isOver = true;
    sshProcess.end();
  }, limitMs);
  const code = await sshProcess.ended;
  clearTimeout(timer);
  return wait.isOver ? null : { code, stdout: sshProcess.stdout(), stderr: sshProcess.stderr() };
}

/**
 * A shell script that cleans up ssh processes after Evenkeel's core process exits for any reason, which it detects when
 * its stdin closes. It kills the process groups listed in the following files and then removes the directory:
 * ```
 * <directory>/<connection>/pid
 * ```
 */
const watchdogScript = `trap '' HUP INT
while IFS= read -r _; do :; done
groups=
for at in "$1"/*/pid; do
  read -r pid <"$at" || continue
  case $pid in *[!0-9]*) continue ;; esac
  kill -s TERM -- "-$pid" && groups="$groups -$pid"
done
rm -rf -- "$1"
[ -z "$groups" ] && exit 0
sleep 2
kill -s KILL -- $groups
`;

export interface SshWatchdog {
  /** Makes the watchdog kill any remaining ssh processes and delete their files. Resolves when it has finished. */
  release(): Promise<void>;
}

/**
 * Starts a watchdog shell that kills the ssh master processes if the core process is killed. Rejects if the shell
 * cannot be started.
 */
export async function startSshWatchdog(directory: string): Promise<SshWatchdog> {
  const child = spawn("/bin/sh", ["-c", watchdogScript, "sh", directory], {
    env: { PATH: "/usr/bin:/bin" },
    cwd: "/",
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  await once(child, "spawn");
  const ended = once(child, "exit");
  // Do not let the watchdog keep this process alive, because the watchdog is waiting for this process to exit.
  child.unref();
  child.stdin.on("error", () => undefined);
  return {
    release: async () => {
      child.ref();
      child.stdin.end();
      await ended;
    },
  };
}
