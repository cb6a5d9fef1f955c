import { spawnSync } from "node:child_process";
import { join } from "node:path";

/** Above the IDs that `useradd` gives out, and below those of systemd's dynamic users. */
const accountUid = 60_123;

/** Returns null if this process can run commands with `asOrdinaryAccount`, or else the reason. */
export function checkOrdinaryAccountRequirements(): string | null {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    return "only root on Linux can switch to another account";
  return spawnSync("unshare", ["--mount", "--net", "true"]).status === 0 ? null : "this machine forbids namespaces";
}

/**
 * Prefixes a Node command so that a temporary account runs it in this checkout, with only loopback for a network. With
 * `denied`, the account cannot create user namespaces, as on Ubuntu 24.04.
 */
export function asOrdinaryAccount(
  nodeArgs: readonly string[],
  userNamespaces: "allowed" | "denied",
  variables: Readonly<Record<string, string>> = {},
): readonly [string, ...string[]] {
  const wrapper = [join(import.meta.dirname, "ordinary-account.sh"), String(accountUid), userNamespaces];
  // The account sees the checkout under another path.
  const command = ["node", ...nodeArgs.map((word) => word.replace(`${process.cwd()}/`, ""))];
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return ["unshare", "--mount", "--net", "sh", ...wrapper, process.execPath, ...assignments, ...command];
}
