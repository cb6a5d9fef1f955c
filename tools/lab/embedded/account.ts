import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";

/** The OS account that owns a node's servers and files and is used for SSH logins. */
export interface NodeAccount {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly shell: string;
  /**
   * The passwd and group files to mount over the machine's own inside a node, or null if the account already exists on
   * the machine.
   */
  readonly overlay: { readonly passwd: string; readonly group: string } | null;
}

/** How nodes are isolated. With namespaces, each node has its own process table, host name and account files. */
export type IsolationMode = "namespaces" | "user-namespaces" | "none";

const minRegularUid = 1000;
const nobodyUid = 65_534;
const unusableShells = ["/usr/sbin/nologin", "/sbin/nologin", "/bin/false", "/usr/bin/false", "/bin/sync"];

/** Detects which isolation this machine allows: plain namespaces for root, user namespaces for other users, or none. */
export function detectIsolationMode(): IsolationMode {
  if (process.platform !== "linux") return "none";
  if (process.getuid?.() === 0) return canUnshare(buildUnshareArguments("namespaces")) ? "namespaces" : "none";
  return canUnshare(buildUnshareArguments("user-namespaces")) ? "user-namespaces" : "none";
}

/**
 * Returns the `unshare` arguments that give a node its own namespaces. The network is shared, because Evenkeel must be
 * able to reach the node.
 */
export function buildUnshareArguments(seclusion: Exclude<IsolationMode, "none">): readonly string[] {
  const own = ["--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc"];
  // --keep-caps is needed because mounting and setting the host name require the user namespace's capabilities after
  // exec.
  return seclusion === "namespaces" ? own : ["--user", "--map-current-user", "--keep-caps", ...own];
}

function canUnshare(unshareArguments: readonly string[]): boolean {
  try {
    execFileSync("unshare", [...unshareArguments, "hostname", "keel-trial"], { stdio: "ignore" });
    return true;
  } catch {
    // The unshare program is missing, or the machine or container forbids it.
    return false;
  }
}

/**
 * Chooses the unprivileged account that runs everything on a node, because PostgreSQL refuses to run as root and a
 * non-root sshd can log in only its own account. This is normally the current user. For root, it is an account `keel`
 * that exists only inside the nodes, or an existing unprivileged account if namespaces are unavailable.
 */
export function chooseNodeAccount(seclusion: IsolationMode, directory: string): NodeAccount {
  const uid = process.getuid?.() ?? -1;
  if (uid !== 0) {
    const own = userInfo();
    return { name: own.username, uid: own.uid, gid: own.gid, shell: own.shell ?? "/bin/sh", overlay: null };
  }
  const passwd = readFileSync("/etc/passwd", "utf8");
  if (seclusion === "namespaces") return createOverlayAccount(passwd, directory);
  const found = findRegularAccount(passwd);
  if (found === null)
    throw new Error(
      "the embedded cluster cannot run as root here: PostgreSQL refuses root, the machine forbids new namespaces, " +
        "and /etc/passwd names no ordinary account with a usable shell; run it as an ordinary account",
    );
  return found;
}

function createOverlayAccount(passwd: string, directory: string): NodeAccount {
  const taken = new Set(passwd.split("\n").map((line) => Number(line.split(":")[2])));
  let uid = 20_000;
  while (taken.has(uid)) uid += 1;
  const home = join(directory, "home");
  const overlay = { passwd: join(directory, "passwd"), group: join(directory, "group") };
  const shell = existsSync("/bin/bash") ? "/bin/bash" : "/bin/sh";
  writeFileSync(overlay.passwd, `${passwd.trimEnd()}\nkeel:x:${uid}:${uid}:Evenkeel lab:${home}:${shell}\n`);
  writeFileSync(overlay.group, `${readFileSync("/etc/group", "utf8").trimEnd()}\nkeel:x:${uid}:\n`);
  return { name: "keel", uid, gid: uid, shell, overlay };
}

function findRegularAccount(passwd: string): NodeAccount | null {
  for (const line of passwd.split("\n")) {
    const [name = "", , uidText, gidText, , , shell = ""] = line.split(":");
    const uid = Number(uidText);
    if (uid < minRegularUid || uid === nobodyUid || unusableShells.includes(shell) || !existsSync(shell)) continue;
    return { name, uid, gid: Number(gidText), shell, overlay: null };
  }
  return null;
}
