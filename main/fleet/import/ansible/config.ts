import { stat } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";
import { runFileOperationWithTimeout } from "../../../base/files/directory-queue";
import { decodeText } from "../../../base/files/decode-text";
import { readFileBytes } from "../../../base/files/regular-file";
import type { AnsibleValue, AnsibleVariables } from "./value";

/** The settings in an ansible.cfg that affect SSH logins. */
export interface AnsibleConfig {
  readonly file: string;
  /** Default values for variables that the inventory does not set. */
  readonly variables: AnsibleVariables;
  /** The absolute paths of the inventories that Ansible would read. Empty if the file lists none. */
  readonly inventories: readonly string[];
}

const maxConfigBytes = 2 ** 20;
/**
 * How many parent directories are searched for ansible.cfg. Ansible runs in the directory of that file, and the
 * inventory is often a few levels below it.
 */
const maxParentLevels = 4;

/** Maps "section setting" names in ansible.cfg to the host variables for which they provide defaults. */
const variablesBySetting: Readonly<Record<string, string>> = {
  "defaults remote_user": "ansible_user",
  "defaults remote_port": "ansible_port",
  "defaults private_key_file": "ansible_ssh_private_key_file",
  "ssh_connection ssh_args": "ansible_ssh_args",
  "ssh_connection ssh_common_args": "ansible_ssh_common_args",
  "ssh_connection ssh_extra_args": "ansible_ssh_extra_args",
};

/**
 * Finds the ansible.cfg that applies to an inventory: the nearest one in its directory or a parent, then the user's,
 * then the system's. World-writable directories are skipped, as in Ansible. Returns null if there is none, and rejects
 * if the file cannot be read.
 */
export async function findAnsibleConfig(inventory: string, encoding: string): Promise<AnsibleConfig | null> {
  const above = [dirname(inventory)];
  while (above.length <= maxParentLevels && dirname(above.at(-1) ?? "") !== above.at(-1))
    above.push(dirname(above.at(-1) ?? ""));
  for (const directory of above) {
    const file = join(directory, "ansible.cfg");
    if ((await isExistingFile(file)) && !(await isWorldWritable(directory))) return readAnsibleConfig(file, encoding);
  }
  for (const file of [join(homedir(), ".ansible.cfg"), "/etc/ansible/ansible.cfg"])
    if (await isExistingFile(file)) return readAnsibleConfig(file, encoding);
  return null;
}

/** Reads an ansible.cfg. Rejects if the file cannot be read. */
export async function readAnsibleConfig(file: string, encoding: string): Promise<AnsibleConfig> {
  const settings = parseSettings(decodeText(await readFileBytes(file, maxConfigBytes), file, encoding).text);
  const variables = new Map<string, AnsibleValue>();
  for (const [name, variable] of Object.entries(variablesBySetting)) {
    const found = settings.get(name);
    if (found === undefined || found.text === "") continue;
    const value = variable === "ansible_ssh_private_key_file" ? resolveConfigPath(file, found.text) : found.text;
    variables.set(variable, { kind: "plain", value, at: { file, line: found.line } });
  }
  const named = settings.get("defaults inventory")?.text ?? "";
  const inventories = named
    .split(",")
    .map((one) => one.trim())
    .filter((one) => one !== "")
    .map((one) => resolveConfigPath(file, one.replace(/^~(?=\/)/, homedir())));
  return { file, variables, inventories };
}

/**
 * Resolves a path relative to the config file's directory. A path that starts with `~/` is left for the SSH login to
 * expand.
 */
function resolveConfigPath(file: string, path: string): string {
  return isAbsolute(path) || path.startsWith("~/") ? path : join(dirname(file), path);
}

interface Setting {
  readonly text: string;
  readonly line: number;
}

/**
 * Parses the settings of an ansible.cfg, keyed by section and name.
 * ```
 * [defaults]
 * remote_user = root ; a comment
 * private_key_file: ~/.ssh/ops
 * ```
 */
function parseSettings(text: string): ReadonlyMap<string, Setting> {
  const found = new Map<string, Setting>();
  let section = "";
  for (const [index, raw] of text.split(/\r?\n/).entries()) {
    const line = raw.replace(/(?:^|\s);.*$/, "").trimEnd();
    if (line.trim() === "" || line.trimStart().startsWith("#")) continue;
    const head = /^\[([^\]]+)\]/.exec(line)?.[1];
    const [, name, value = ""] = /^([^\s=:][^=:]*?)\s*[=:]\s*(.*)$/.exec(line) ?? [];
    if (head !== undefined) section = head;
    else if (name !== undefined)
      found.set(`${section} ${name.toLowerCase()}`, { text: value.replace(/^(["'])(.*)\1$/, "$2"), line: index + 1 });
  }
  return found;
}

function isExistingFile(path: string): Promise<boolean> {
  return runFileOperationWithTimeout(path, () =>
    stat(path).then(
      (about) => about.isFile(),
      () => false,
    ),
  );
}

function isWorldWritable(directory: string): Promise<boolean> {
  // Skip the check on Windows, where Node reports every directory that is not read-only as world-writable.
  if (process.platform === "win32") return Promise.resolve(false);
  return runFileOperationWithTimeout(join(directory, "."), async () => ((await stat(directory)).mode & 0o002) !== 0);
}
