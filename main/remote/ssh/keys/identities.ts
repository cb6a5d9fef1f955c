import type { FileFacts } from "../../../../contract/model/message-facts";
import { listAgentKeys, signWithAgent, type AgentKey } from "./agent";
import type { SshIdentity } from "./identity";
import { readKeyText, parsePrivateKeyText } from "./key-file";
import type { PrivateKey } from "./private-key";
import { getKeyType, readPublicKey } from "./public-key";
import type { ResolvedLogin } from "../config/resolved-login";
import { isSecurityKeyType } from "./security-keys";
import { SshError } from "../ssh-error";
import { readUserCertificate, type UserCertificate } from "./user-certificate";

/** Unlocks a passphrase-protected key. Rejects with SshError if it cannot be unlocked. */
export type KeyUnlocker = (identityFile: string, text: string) => Promise<PrivateKey>;

export interface CollectedSshIdentities {
  readonly identities: readonly SshIdentity[];
  /** The errors for keys that were found but cannot be offered. */
  readonly problems: readonly SshError[];
}

/** An identity file, together with its `.pub` and `-cert.pub` files. */
interface KeyFile {
  readonly path: string;
  readonly publicKey: Buffer | null;
  readonly certificate: UserCertificate | null;
  /** Loads the private key. Null if only the public key is available. */
  readonly open: (() => Promise<PrivateKey>) | null;
  readonly problem: SshError | null;
}

/**
 * A user certificate loaded from a `CertificateFile` setting in ssh_config. Its private key is in a separate file or in
 * the agent.
 */
interface CertificateFile {
  readonly path: string;
  readonly certificate: UserCertificate | null;
  readonly problem: SshError | null;
}

/**
 * Collects the identities to offer, in OpenSSH's order: certificates, agent keys named in the config, other agent keys
 * (unless IdentitiesOnly is set), then keys that exist only in files. As in OpenSSH, an unresponsive agent is treated
 * as empty.
 */
export async function collectSshIdentities(
  login: ResolvedLogin,
  openKey: KeyUnlocker,
): Promise<CollectedSshIdentities> {
  const files = (
    await Promise.all(login.identityFiles.map((path) => readIdentityFile(login.host, path, openKey)))
  ).flatMap((file) => (file === null ? [] : [file]));
  const certificates = await Promise.all(login.certificateFiles.map((path) => readCertificateFile(login.host, path)));
  const loadedAgentKeys = login.identityAgent === null ? [] : await tryListAgentKeys(login.identityAgent);
  const identities = orderIdentities(login, files, certificates, loadedAgentKeys);
  const mayOffer = (blob: Buffer): boolean =>
    !login.identitiesOnly || files.some(({ publicKey }) => publicKey?.equals(blob) === true);
  const hardware = loadedAgentKeys.filter(({ blob }) => isSecurityKeyType(getKeyType(blob)) && mayOffer(blob));
  const unsigned = certificates.filter(
    ({ certificate }) =>
      certificate !== null && !identities.some((identity) => identity.certificate?.blob.equals(certificate.blob)),
  );
  const problems = [
    ...files.flatMap(({ problem }) => (problem === null ? [] : [problem])),
    ...hardware.map(
      ({ blob, comment }) =>
        new SshError("key-needs-system-ssh", login.host, {
          file: comment,
          keyType: getKeyType(blob),
        } satisfies FileFacts),
    ),
    ...certificates.flatMap(({ problem }) => problem ?? []),
    ...unsigned.map(({ path }) => createKeyFileError(login.host, path, "ssh/key.certificate-alone")),
  ];
  return { identities, problems };
}

/**
 * Lists the agent's keys. Returns an empty list if its socket is gone, for example after a logout, so that key files
 * are still tried.
 */
function tryListAgentKeys(socketPath: string): Promise<readonly AgentKey[]> {
  return listAgentKeys(socketPath).catch(() => []);
}

function orderIdentities(
  login: ResolvedLogin,
  files: readonly KeyFile[],
  certificates: readonly CertificateFile[],
  loadedAgentKeys: readonly AgentKey[],
): readonly SshIdentity[] {
  const fromAgent = loadedAgentKeys.flatMap((key): readonly SshIdentity[] => {
    const identity = createAgentIdentity(login.identityAgent ?? "", key);
    return identity === null ? [] : [identity];
  });
  const findInAgent = (targetKey: Buffer | null): SshIdentity | undefined =>
    fromAgent.find(({ publicKey, certificate }) => certificate === null && targetKey?.equals(publicKey) === true);
  const withCertificate = (certificate: UserCertificate | null, file: KeyFile | undefined): readonly SshIdentity[] => {
    if (certificate === null) return [];
    const { publicKey } = certificate;
    const signer = findInAgent(publicKey) ?? (file === undefined ? null : createFileIdentity(file));
    return signer === null ? [] : [{ ...signer, certificate, publicKey }];
  };
  // As in OpenSSH, if ssh_config sets `CertificateFile`, the `-cert.pub` files next to the keys are ignored.
  const certified =
    certificates.length === 0
      ? files.flatMap((file) => withCertificate(file.certificate, file))
      : certificates.flatMap(({ certificate }) => {
          const matchesCertificate = ({ publicKey }: KeyFile): boolean =>
            publicKey !== null && certificate?.publicKey.equals(publicKey) === true;
          return withCertificate(certificate, files.find(matchesCertificate));
        });
  const named = files.flatMap((file) => findInAgent(file.publicKey) ?? []);
  const others = login.identitiesOnly ? [] : fromAgent.filter((identity) => !named.includes(identity));
  const fileOnly = files.flatMap((file) =>
    findInAgent(file.publicKey) === undefined ? (createFileIdentity(file) ?? []) : [],
  );
  const [agentCertificates, agentKeys] = [
    others.filter(({ certificate }) => certificate !== null),
    others.filter(({ certificate }) => certificate === null),
  ];
  return [...certified, ...agentCertificates, ...named, ...agentKeys, ...fileOnly];
}

function createAgentIdentity(socketPath: string, { blob, comment }: AgentKey): SshIdentity | null {
  if (isSecurityKeyType(getKeyType(blob))) return null;
  const certificate = readUserCertificate(blob);
  const publicKey = certificate?.publicKey ?? readPublicKey(getKeyType(blob), blob.toString("base64"));
  if (publicKey === null) return null;
  return { from: comment, publicKey, certificate, sign: (data, hash) => signWithAgent(socketPath, blob, data, hash) };
}

/**
 * Builds an identity from a key file, or returns null if there is no private key. If the public key is not available
 * separately, the key must be unlocked before it can be offered.
 */
function createFileIdentity({ path, publicKey, open }: KeyFile): SshIdentity | null {
  if (open === null) return null;
  return {
    from: path,
    publicKey: publicKey ?? Buffer.alloc(0),
    certificate: null,
    sign: async (data, hash) => (await open()).sign(data, hash ?? "sha512"),
    ...(publicKey === null && { reveal: async () => (await open()).publicKey }),
  };
}

async function readIdentityFile(node: string, path: string, openKey: KeyUnlocker): Promise<KeyFile | null> {
  const unreadable = (problem: string): SshError => new SshError("key-unreadable", node, { file: path, problem });
  const publicKey = parsePublicKeyLine(await tryReadKeyText(`${path}.pub`));
  const certificateBlob = parsePublicKeyLine(await tryReadKeyText(`${path}-cert.pub`));
  const certificate = certificateBlob === null ? null : readUserCertificate(certificateBlob);
  const keyFile = { path, certificate, publicKey, open: null, problem: null };
  try {
    const text = await readKeyText(path);
    const inlinePublicKey = parsePublicKeyLine(text);
    if (inlinePublicKey !== null) return { ...keyFile, publicKey: inlinePublicKey };
    const reading = await parsePrivateKeyText(text, null);
    switch (reading.kind) {
      case "key":
        return { ...keyFile, publicKey: reading.key.publicKey, open: () => Promise.resolve(reading.key) };
      case "locked":
        return { ...keyFile, publicKey: reading.publicKey ?? publicKey, open: () => openKey(path, text) };
      case "hardware": {
        const { keyType } = reading;
        return {
          ...keyFile,
          problem: new SshError("key-needs-system-ssh", node, { file: path, keyType } satisfies FileFacts),
        };
      }
      case "unsupported":
        return { ...keyFile, problem: new SshError("key-unsupported", node, { file: path, ...reading.facts }) };
      case "broken":
        return { ...keyFile, problem: unreadable(reading.problem) };
      case "wrong-passphrase":
        return { ...keyFile, problem: unreadable("ssh/key.damaged") };
    }
  } catch (error) {
    // OpenSSH skips missing identity files. If the `.pub` file exists, the agent may still hold the private key.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return publicKey === null ? null : keyFile;
    return { ...keyFile, problem: unreadable((error as Error).message) };
  }
}

async function readCertificateFile(node: string, path: string): Promise<CertificateFile> {
  const unusable = (problem: string): CertificateFile => ({
    path,
    certificate: null,
    problem: createKeyFileError(node, path, problem),
  });
  try {
    const blob = parsePublicKeyLine(await readKeyText(path));
    const certificate = blob === null ? null : readUserCertificate(blob);
    return certificate === null ? unusable("ssh/key.no-certificate") : { path, certificate, problem: null };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return unusable(code === "ENOENT" ? "ssh/key.certificate-missing" : message);
  }
}

function createKeyFileError(node: string, file: string, problem: string): SshError {
  return new SshError("key-unreadable", node, { file, problem });
}

function parsePublicKeyLine(text: string | null): Buffer | null {
  const [type = "", base64 = ""] = (text ?? "").trim().split(/[ \t]+/);
  return /^(ssh|ecdsa|sk)-/.test(type) ? readPublicKey(type, base64) : null;
}

async function tryReadKeyText(path: string): Promise<string | null> {
  try {
    return await readKeyText(path);
  } catch {
    // The `.pub` and `-cert.pub` files are optional and often missing.
    return null;
  }
}
