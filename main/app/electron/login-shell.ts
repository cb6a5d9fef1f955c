// Reads environment variables from the user's login shell on macOS. An app started from Finder or the Dock does not
// inherit them, and would not find a Homebrew ProxyCommand or a custom SSH agent.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { basename } from "node:path";

const importedNames = ["PATH", "SSH_AUTH_SOCK"] as const;

/** Returns `PATH` and `SSH_AUTH_SOCK` as an interactive login shell sets them. Rejects if the shell fails or hangs. */
export function readLoginShellEnvironment(
  shell: string,
  environment: NodeJS.ProcessEnv,
  timeoutMs: number,
): Promise<Record<string, string>> {
  // Print a random marker around each value, because shell startup files may print other text. The script is valid in
  // sh, fish and csh.
  const marker = randomUUID();
  const script = [...importedNames.map((name) => `echo ${marker}; /usr/bin/printenv ${name}`), `echo ${marker}`].join(
    "; ",
  );
  // Omit -l for csh and tcsh, which accept it only if it is the only option.
  const options = basename(shell).endsWith("csh") ? ["-i", "-c"] : ["-i", "-l", "-c"];
  return new Promise((resolve, reject) => {
    const child = spawn(shell, [...options, script], {
      env: environment,
      stdio: ["ignore", "pipe", "ignore"],
      detached: true,
    });
    const timer = setTimeout(() => {
      child.kill("SIGKILL");
      fail(new Error(`${shell} did not answer within ${timeoutMs} ms`));
    }, timeoutMs);
    function fail(error: Error): void {
      clearTimeout(timer);
      reject(error);
    }
    child.once("error", fail).once("close", () => fail(new Error(`${shell} exited without printing its environment`)));
    let output = "";
    // Resolve as soon as all values have arrived. The pipe may never close if a shell startup file launches an SSH
    // agent.
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      const values = output.split(marker).slice(1, -1);
      if (values.length < importedNames.length) return;
      clearTimeout(timer);
      const entries = importedNames.map((name, index) => [name, values[index]?.trim() ?? ""] as const);
      resolve(Object.fromEntries(entries.filter(([, value]) => value !== "")));
    });
  });
}
