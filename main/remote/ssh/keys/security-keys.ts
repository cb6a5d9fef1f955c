import { listAgentKeys } from "./agent";
import { readKeyText, parsePrivateKeyText } from "./key-file";
import { getKeyType } from "./public-key";
import type { ResolvedLogin } from "../config/resolved-login";

/**
 * Marks a login as requiring the system ssh client if the host or a jump host needs a FIDO security key. A host needs
 * one if its first key in ssh_config is a security key, or if only security keys are available. Other cases are
 * detected during login.
 */
export async function requireSystemSshForFido(login: ResolvedLogin): Promise<ResolvedLogin> {
  if (login.needsSystemSsh !== null) return login;
  for (const hop of [...login.jumps, login]) {
    const key = await findRequiredSecurityKey(hop);
    if (key !== null) return { ...login, needsSystemSsh: { kind: "security-key", key } };
  }
  return login;
}

/**
 * Returns the security key needed to log in to a host or jump host, as a file path or the key's name in the SSH agent.
 * Returns null if none is needed.
 */
async function findRequiredSecurityKey(hop: ResolvedLogin): Promise<string | null> {
  const found: { readonly file: string; readonly isDevice: boolean }[] = [];
  for (const file of hop.identityFiles) {
    const isDevice = (await isSecurityPublicKeyFile(`${file}.pub`)) ?? (await isSecurityKeyFile(file));
    if (isDevice !== null) found.push({ file, isDevice });
  }
  const [first] = found;
  if (hop.areIdentitiesNamed && first !== undefined) return first.isDevice ? first.file : null;
  if (found.some(({ isDevice }) => !isDevice)) return null;
  // List the SSH agent's keys, unless IdentitiesOnly is set. That option allows only the keys in the identity files,
  // which have already been checked.
  const agentKeys =
    hop.identitiesOnly || hop.identityAgent === null ? [] : await listAgentKeys(hop.identityAgent).catch(() => []);
  const [device, other] = [true, false].map((isDevice) =>
    agentKeys.find(({ blob }) => isSecurityKeyType(getKeyType(blob)) === isDevice),
  );
  return other === undefined ? (first?.file ?? device?.comment ?? null) : null;
}

export function isSecurityKeyType(keyType: string): boolean {
  return keyType.startsWith("sk-");
}

/**
 * Returns true if a `.pub` file holds a security key, such as `sk-ssh-ed25519@openssh.com AAAA… comment`. Returns null
 * if the file is missing.
 */
async function isSecurityPublicKeyFile(file: string): Promise<boolean | null> {
  const text = await tryReadKeyText(file);
  return text === null ? null : isSecurityKeyType(text.trimStart());
}

/**
 * Returns true if an identity file is a security key. The file may hold only the public key, if the agent has the
 * private one.
 */
async function isSecurityKeyFile(file: string): Promise<boolean | null> {
  const text = await tryReadKeyText(file);
  if (text === null) return null;
  return isSecurityKeyType(text.trimStart()) || (await parsePrivateKeyText(text, null)).kind === "hardware";
}

/**
 * Reads a key file, or returns null if it is unreadable. The error is reported later, by the login that uses the key.
 */
async function tryReadKeyText(file: string): Promise<string | null> {
  try {
    return await readKeyText(file);
  } catch {
    return null;
  }
}
