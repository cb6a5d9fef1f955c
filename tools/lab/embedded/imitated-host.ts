import { randomUUID } from "node:crypto";
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import type { NodeAccount } from "./account";
import type { EmbeddedNode } from "./node-layout";
import type { NodeSandbox } from "./sandbox";
import { createOwnedDirectory, writeOwnedFile } from "./streaming";

/**
 * Gives a node without namespaces its own name, boot ID, process list and /var/tmp. Evenkeel would otherwise find,
 * rightly, that the three nodes are one machine. Returns the command that the node's SSH server must force on every login.
 */
export function imitateHost(node: EmbeddedNode, account: NodeAccount, sandbox: NodeSandbox): string {
  const directory = join(node.dataDirectory, "..", "host");
  createOwnedDirectory(account, directory);
  createOwnedDirectory(account, join(directory, "var-tmp"));
  chmodSync(join(directory, "var-tmp"), 0o1777);
  writeOwnedFile(account, join(directory, "hostname"), `${node.name}\n`);
  writeOwnedFile(account, join(directory, "boot_id"), `${randomUUID()}\n`);
  // The node's account may be unable to read the checkout.
  for (const script of ["imitated-login.mjs", "list-own-processes.sh"])
    writeOwnedFile(account, join(directory, script), readFileSync(join(import.meta.dirname, script), "utf8"));
  const login = [process.execPath, join(directory, "imitated-login.mjs")];
  return `exec ${quoteShellArgs(["env", `HOME=${sandbox.environment["HOME"]}`, ...login])}`;
}
