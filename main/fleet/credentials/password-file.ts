// Reads the password file, which supplies passwords to an unattended process such as `evenkeel watch` under systemd.
import { join } from "node:path";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { readRegularFile } from "../../base/files/regular-file";
import type { Prompter } from "../../remote/ssh/prompter";
import { findClusterByAddress } from "../inventory/find-by-address";

export interface PasswordEntry {
  readonly line: number;
  readonly cluster: string;
  readonly service: string;
  readonly user: string;
  readonly password: string;
}

type PasswordFile = { readonly entries: readonly PasswordEntry[] } | { readonly problem: Message };
type Prompt = Parameters<Prompter["ask"]>[0];
type Environment = Readonly<Record<string, string | undefined>>;

const credentialName = "evenkeel-passwords";
const linePattern = /^((?:[^:\\]|\\.)+):([^:]+):((?:[^:\\]|\\.)*):(.+)$/;

/** Parses lines of `CLUSTER:SERVICE:USER:PASSWORD`. The password is the rest of the line, taken literally. */
function parsePasswordFile(path: string, text: string): PasswordFile {
  const unescape = (field: string): string => field.replace(/\\(.)/g, "$1");
  const entries: PasswordEntry[] = [];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, cluster = "", service = "", user = "", password] = linePattern.exec(line) ?? [];
    if (password === undefined)
      return { problem: createMessage("alerts/password-line-invalid", { path, line: index + 1 }) };
    const account = { cluster: unescape(cluster), service: service.toLowerCase(), user: unescape(user) };
    entries.push({ ...account, password, line: index + 1 });
  }
  return { entries };
}

/** The encodings are loaded only here, because few installations have a password file. */
async function decodePasswordFile(path: string, bytes: Buffer): Promise<PasswordFile> {
  const { decodeText, EncodingError } = await import("../../base/files/decode-text");
  try {
    return parsePasswordFile(path, decodeText(bytes, path).text);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    return { problem: createMessage("alerts/password-file-not-text", { path, encoding: error.encoding }) };
  }
}

/** Reads the file named by EVENKEEL_PASSWORD_FILE, else the systemd credential `evenkeel-passwords` if there is one. */
export async function readPasswordFile(environment: Environment): Promise<PasswordFile> {
  const named = environment["EVENKEEL_PASSWORD_FILE"] || undefined;
  const credentials = environment["CREDENTIALS_DIRECTORY"];
  const path = named ?? (credentials === undefined ? undefined : join(credentials, credentialName));
  if (path === undefined) return { entries: [] };
  try {
    const file = await readRegularFile(path, 1 << 20);
    if (file.kind !== "read")
      return { problem: createMessage("alerts/password-file-unreadable", { path, code: file.kind }) };
    // Reject a password file that the group or other users can access. Windows is exempt because it has no mode bits.
    // Systemd credentials are exempt because their ACL shows up as group permissions.
    const isExposed = named !== undefined && process.platform !== "win32" && (file.about.mode & 0o077) !== 0;
    if (isExposed) return { problem: createMessage("alerts/password-file-exposed", { path }) };
    return await decodePasswordFile(path, file.bytes);
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "unknown";
    if (code === "ENOENT" && named === undefined) return { entries: [] };
    return { problem: createMessage("alerts/password-file-unreadable", { path, code }) };
  }
}

/**
 * Returns the name of the cluster whose service listens at `target`. If `target` is null, returns the names of all
 * clusters on the host.
 */
export function listClusterNamesByAddress(
  clusters: readonly Cluster[],
  node: string,
  target: string | null,
): readonly string[] {
  const owner = target === null ? null : findClusterByAddress(clusters, { node, target });
  const onHost = clusters.filter(({ nodes }) => nodes.some((one) => one.node === node));
  return onHost.filter((cluster) => target === null || cluster === owner).map(({ name }) => name);
}

export interface PasswordFilePrompter extends Prompter {
  /** Returns the password that the file has for a prompt now, or null. */
  lookUp(this: void, prompt: Prompt): Promise<string | null>;
}

/**
 * Wraps a prompter so that the first attempt at a service or sudo password comes from the password file. All other
 * prompts go to `next`.
 */
export function createPasswordFilePrompter(
  next: Prompter,
  environment: Environment,
  findClusters: (node: string, target: string | null) => readonly string[],
  reportProblem: (problem: Message) => void,
): PasswordFilePrompter {
  let lastProblem = "";
  /** Every command that needs sudo asks again, so a wrong password would soon lock the account. */
  const rejectedBySudo = new Set<string>();

  async function readEntries(): Promise<readonly PasswordEntry[]> {
    const file = await readPasswordFile(environment);
    const problem = "problem" in file ? JSON.stringify(file.problem) : "";
    if ("problem" in file && problem !== lastProblem) reportProblem(file.problem);
    lastProblem = problem;
    return "problem" in file ? [] : file.entries;
  }

  async function lookUp(prompt: Prompt): Promise<string | null> {
    const isService = prompt.kind === "engine-password";
    if (!isService && prompt.kind !== "sudo-password") return null;
    const entries = await readEntries();
    const clusters = findClusters(prompt.node, isService ? prompt.target : null);
    const service = isService ? prompt.engine.toLowerCase() : "sudo";
    const entry = entries.find(
      (one) =>
        (one.cluster === "*" || clusters.includes(one.cluster)) &&
        // The service wildcard `*` matches only database services, so a database password is never sent to sudo by
        // accident.
        (one.service === service || (one.service === "*" && isService)) &&
        (one.user === "*" || (one.user || "default") === (prompt.user || "default")),
    );
    return entry?.password ?? null;
  }

  return {
    lookUp,
    ask: async (prompt, signal) => {
      const secret = "attempt" in prompt && prompt.attempt === 1 ? await lookUp(prompt) : null;
      if (secret === null) return next.ask(prompt, signal);
      if (prompt.kind !== "sudo-password") return { kind: "secret", secret, keep: false };
      const key = JSON.stringify([prompt.node, prompt.user, secret]);
      if (rejectedBySudo.has(key)) return next.ask(prompt, signal);
      const reportResult = (isRight: boolean): void => void (isRight || rejectedBySudo.add(key));
      return { kind: "secret", secret, keep: false, reportResult };
    },
  };
}
