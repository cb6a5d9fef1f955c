import type { MessageCode } from "../../../../contract/i18n/message";
import type { ImportedHost, ImportProblem } from "../../../../contract/model/hosts";
import { loginSchema, type Login } from "../../../../contract/model/inventory";
import { isHostAddress, parseSshAddress } from "../address";
import { maskPort } from "../tables/secret-cells";
import { createInventoryLookup, type GroupAndHostVars, type AnsibleInventory } from "./inventory";
import type { AnsibleValue, AnsibleVariables } from "./value";
import { formatHostNames, createImportProblem, type ParsedHosts, type FilePosition } from "../parse-result";
import { readSshArguments, type SshArguments } from "../ssh-arguments";

/**
 * The Ansible variables that define an SSH login, each with its aliases. If several aliases are set, the last one in
 * the array takes precedence.
 */
const hostVariableNames = ["ansible_host", "ansible_ssh_host"];
const userVariableNames = ["ansible_user", "ansible_ssh_user"];
const portVariableNames = ["ansible_port", "ansible_ssh_port"];
const keyVariableNames = ["ansible_private_key_file", "ansible_ssh_private_key_file"];
const passwordVariableNames = ["ansible_password", "ansible_ssh_pass", "ansible_ssh_password"];
const sshConnectionTypes = new Set(["ssh", "smart", "paramiko", "paramiko_ssh", "ansible.builtin.ssh"]);

/**
 * Builds SSH logins from each host's merged variables. A host is skipped if a login variable is vault-encrypted, a
 * template or invalid.
 */
export function resolveAnsibleHosts(
  inventory: AnsibleInventory,
  folders: GroupAndHostVars,
  file: string,
  /** Default values for variables that the inventory does not set. */
  defaults: AnsibleVariables = new Map(),
): ParsedHosts {
  const hosts: ImportedHost[] = [];
  const unreadHosts: string[] = [];
  const unreadable = new ProblemCollector();
  const notTaken = new ProblemCollector();
  const lookup = createInventoryLookup(inventory, folders);
  for (const name of inventory.hosts.keys()) {
    const read = resolveLogin(name, lookup.getHostVariables(name), defaults, file);
    for (const { at, code, facts } of read.notTaken) notTaken.add(name, at, code, facts);
    for (const { at, code, facts } of read.unread) unreadable.add(name, at, code, facts);
    if (read.unread.length > 0) unreadHosts.push(name);
    else if (read.login !== null)
      hosts.push({ name, login: read.login, groups: [...lookup.listHostGroups(name)], source: file });
  }
  return {
    hosts,
    unreadHosts,
    isPartial: inventory.problems.length > 0,
    unreadable: [...inventory.problems, ...unreadable.problems()],
    notTaken: notTaken.problems(),
  };
}

interface HostProblem {
  readonly at: FilePosition;
  readonly code: MessageCode;
  readonly facts: Readonly<Record<string, string>>;
}

interface LoginResult {
  /** Null if the host does not use SSH or its login settings are invalid. */
  readonly login: Login | null;
  readonly unread: readonly HostProblem[];
  readonly notTaken: readonly HostProblem[];
}

function resolveLogin(
  name: string,
  variables: AnsibleVariables,
  defaults: AnsibleVariables,
  file: string,
): LoginResult {
  const unreadable: HostProblem[] = [];
  const notTaken: HostProblem[] = [];
  const lookUp = (names: readonly string[]): PositionedText | null =>
    names.some((one) => isSet(variables.get(one)))
      ? readVariableText(names, variables, unreadable)
      : readVariableText(names, defaults, unreadable);
  const connection = lookUp(["ansible_connection"]);
  if (connection !== null && !sshConnectionTypes.has(connection.text)) {
    const connectionProblem: HostProblem = {
      at: connection.at,
      code: "import/not-ssh",
      facts: { connection: connection.text },
    };
    return { login: null, unread: unreadable, notTaken: [connectionProblem] };
  }
  const host = lookUp(hostVariableNames);
  const user = lookUp(userVariableNames);
  const port = lookUp(portVariableNames);
  const key = lookUp(keyVariableNames);
  const sshArguments = ["ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"].map((one) => ({
    text: lookUp([one]),
    variable: one,
  }));
  const read = sshArguments.map(({ text, variable }) => readArgumentsVariable(text, variable, unreadable, notTaken));
  const first = (pick: (one: SshArguments) => string | null): string | null =>
    read.map((one) => (one === null ? null : pick(one))).find((one) => one !== null) ?? null;
  for (const variable of passwordVariableNames) {
    const at = variables.get(variable)?.at;
    if (at !== undefined) notTaken.push({ at, code: "import/password", facts: { variable } });
  }
  // The options from `ansible_ssh_args`. They take precedence over variables such as `ansible_user`, which in turn beat
  // `ansible_ssh_common_args` and `ansible_ssh_extra_args`. Ansible passes them to ssh in that order, and ssh uses the
  // first value that it sees.
  const before = read[0];
  const keys = [...(before?.identityFiles ?? []), ...(key === null ? [] : [key.text]), ...listExtraKeyFiles(read)];
  const about = [key, host, port, user, ...sshArguments.map(({ text }) => text)].find((one) => one !== null);
  const at = about?.at ?? { file, line: null };
  if (new Set(keys).size > 1) unreadable.push({ at, code: "import/several-keys", facts: { keys: keys.join(", ") } });
  if (keys.some((path) => !/^(?:\/|~\/)/.test(path)))
    unreadable.push({ at, code: "import/key-relative", facts: { key: keys[0] ?? "" } });
  const loginUser = before?.user ?? user?.text ?? first((one) => one.user);
  const jump = first((one) => one.jump);
  for (const [at_, one] of read.entries())
    if (one !== null && one.jumpKeys.length > 0 && one.jump === jump)
      notTaken.push({
        at: sshArguments[at_]?.text?.at ?? at,
        code: "import/jump-key",
        facts: { key: one.jumpKeys.join(", "), jump: jump ?? "" },
      });
  // A jump host that contains `%r` (the target's user name) cannot be resolved if the inventory sets no user.
  const isJumpUnclear = jump?.includes("%r") === true && loginUser === null;
  if (isJumpUnclear) unreadable.push({ at, code: "import/argument-unread", facts: { variable: "ssh", option: jump } });
  const draft = {
    host: host?.text ?? name,
    user: loginUser,
    port: before?.port ?? port?.text ?? first((one) => one.port),
    identityFile: keys[0] ?? null,
    jump: isJumpUnclear ? null : (jump?.replaceAll("%r", loginUser ?? "") ?? null),
  };
  const login = isHostName(name) ? buildValidatedSshLogin(draft) : null;
  if (!isHostName(name)) unreadable.push({ at, code: "import/name-wrong", facts: {} });
  else if (login === null)
    unreadable.push({
      at: host?.at ?? port?.at ?? user?.at ?? at,
      code: "import/login-wrong",
      facts: {
        login: [draft.user, draft.host, draft.port && maskPort(draft.port)].filter((one) => one !== null).join(" "),
      },
    });
  return { login, unread: unreadable, notTaken };
}

function listExtraKeyFiles(read: readonly (SshArguments | null)[]): readonly string[] {
  return read.slice(1).flatMap((one) => one?.identityFiles ?? []);
}

/** Returns true if the name is valid for a saved host. */
export function isHostName(name: string): boolean {
  return name !== "" && name.length <= 255 && !/\p{Cc}/u.test(name);
}

interface LoginDraft {
  readonly host: string;
  readonly user: string | null;
  readonly port: string | null;
  readonly identityFile: string | null;
  readonly jump: string | null;
}

/** Matches one jump host: `ops@bastion:2222`, `ssh://bastion`, `[2001:db8::1]:22`, or `none`. */
const jumpHopPattern =
  /^(?:ssh:\/\/)?(?:[^\s@,-][^\s@,]*@)?(?:\[[\da-fA-F:.%]+\]|[^\s:@,[\]-][^\s:@,[\]]*)(?::\d{1,5})?$/;

/**
 * Builds a login. Returns null if a field is invalid, such as a port out of range or a name with a leading hyphen,
 * which ssh would read as an option.
 */
export function buildValidatedSshLogin({ host, user, port, identityFile, jump }: LoginDraft): Login | null {
  const isName = (text: string): boolean => /^[^\s\p{Cc}-][^\s\p{Cc}]*$/u.test(text);
  if (!isHostAddress(host) || (user !== null && !isName(user)) || (port !== null && !/^\s*\d+\s*$/.test(port)))
    return null;
  if (
    jump !== null &&
    jump.toLowerCase() !== "none" &&
    !jump.split(",").every((hop) => jumpHopPattern.test(hop) && parseSshAddress(hop) !== null)
  )
    return null;
  const parsed = loginSchema.safeParse({
    host,
    ...(user !== null && { user }),
    ...(port !== null && { port: Number(port) }),
    ...(identityFile !== null && { identityFile }),
    ...(jump !== null && { jump }),
  });
  return parsed.success ? parsed.data : null;
}

interface PositionedText {
  readonly text: string;
  readonly at: FilePosition;
}

function isSet(value: AnsibleValue | undefined): value is AnsibleValue {
  return value !== undefined && !(value.kind === "plain" && value.value === null);
}

/**
 * Returns the value of an Ansible variable that has several alias names; the last alias that is set wins. If the value
 * is vault-encrypted, a template or not a scalar, records an import problem and returns null.
 */
function readVariableText(
  names: readonly string[],
  variables: AnsibleVariables,
  unreadable: HostProblem[],
): PositionedText | null {
  let found: { readonly name: string; readonly value: AnsibleValue } | null = null;
  for (const name of names) {
    const value = variables.get(name);
    if (isSet(value)) found = { name, value };
  }
  if (found === null) return null;
  const { name: variable, value } = found;
  if (value.kind !== "plain" || typeof value.value === "boolean") {
    const code = value.kind === "vault" ? "import/variable-sealed" : "import/variable-no-text";
    unreadable.push({ at: value.at, code, facts: { variable } });
    return null;
  }
  const text = String(value.value);
  if (/\{[{%#]/.test(text)) {
    unreadable.push({ at: value.at, code: "import/variable-template", facts: { variable } });
    return null;
  }
  return text === "" && !hostVariableNames.includes(variable) ? null : { text, at: value.at };
}

function readArgumentsVariable(
  text: PositionedText | null,
  variable: string,
  unreadable: HostProblem[],
  notTaken: HostProblem[],
): SshArguments | null {
  if (text === null) return null;
  const read = readSshArguments(text.text);
  if (read === null) {
    unreadable.push({ at: text.at, code: "import/arguments-quote", facts: { variable } });
    return null;
  }
  for (const option of read.notTaken)
    notTaken.push({ at: text.at, code: "import/argument-not-taken", facts: { variable, option } });
  for (const option of read.unread)
    unreadable.push({ at: text.at, code: "import/argument-unread", facts: { variable, option } });
  return read;
}

/**
 * Collects import errors. Identical errors from the same line of the file are merged into one that lists the affected
 * hosts.
 */
class ProblemCollector {
  readonly #said = new Map<string, HostProblem & { readonly hosts: string[] }>();

  add(host: string, at: FilePosition, code: MessageCode, params: Readonly<Record<string, string>>): void {
    const key = JSON.stringify([at, code, params]);
    const known = this.#said.get(key);
    if (known === undefined) this.#said.set(key, { at, code, facts: params, hosts: [host] });
    else known.hosts.push(host);
  }

  problems(): ImportProblem[] {
    return [...this.#said.values()].map(({ at, code, facts, hosts }) =>
      createImportProblem(at, code, { ...facts, hosts: formatHostNames(hosts) }),
    );
  }
}
