import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

/** A real local account that a test running as root creates and removes. */
export interface TestAccount {
  readonly name: string;
  readonly home: string;
  write(file: string, text: string): void;
  remove(): Promise<void>;
}

export const canMakeAccounts = process.getuid?.() === 0;

let made = 0;

export async function makeAccount(shell: string, password: string | null = null): Promise<TestAccount> {
  made += 1;
  const name = `evk-${process.pid}-${made}`;
  const home = `/home/${name}`;
  // `*` matches no password. `!` would lock the account, and sshd refuses locked accounts.
  await runWithRetries("useradd", ["-m", "-d", home, "-s", shell, "-p", "*", name]);
  if (password !== null) execFileSync("chpasswd", { input: `${name}:${password}\n` });
  return {
    name,
    home,
    write: (file, text) => {
      const path = join(home, file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
      execFileSync("chown", ["-R", `${name}:`, home]);
    },
    remove: async () => {
      // The account's shells may still be exiting, and userdel refuses while any of them is running.
      await runWithRetries("userdel", ["-f", name]);
      rmSync(home, { recursive: true, force: true });
    },
  };
}

/**
 * Retries the command, because other tests also change the account files and only one process can lock them at a time.
 */
async function runWithRetries(program: string, args: readonly string[]): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      execFileSync(program, args, { stdio: ["ignore", "ignore", "pipe"], encoding: "utf8" });
      return;
    } catch (error) {
      if (attempt === 40 || !/lock/.test(String((error as { stderr?: unknown }).stderr))) throw error;
      await pause(250);
    }
  }
}
