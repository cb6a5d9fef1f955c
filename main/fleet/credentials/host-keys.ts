import type { HostKeyAuditEntry, HostKeys } from "../../../contract/model/ssh/host-keys";
import type { Login } from "../../../contract/model/inventory";
import { createMessage, type MessageCode } from "../../../contract/i18n/message";
import type { Clock } from "../../base/clock";
import type { Prompter } from "../../remote/ssh/prompter";
import { getHostKeyName, isHostKeyRevoked, readKnownKeys } from "../../remote/ssh/host-keys/host-keys";
import { addKnownHost, removeKnownHost, type KnownHostLine } from "../../remote/ssh/host-keys/known-hosts";
import { fetchServerHostKeys } from "../../remote/ssh/host-keys/presented-keys";
import { computeKeyFingerprint, getKeyType } from "../../remote/ssh/keys/public-key";
import type { ResolvedLogin } from "../../remote/ssh/config/resolved-login";
import type { SessionSecrets } from "../../remote/ssh/session-secrets";
import type { AuditLog } from "../../base/store/audit-log";
import { RequestError } from "../../base/ipc/request-error";
import { getOperatorName } from "../../base/ipc/caller";

export interface HostKeyServiceDeps {
  readonly clock: Clock;
  readonly prompter: Prompter;
  readonly secrets: SessionSecrets;
  readonly resolve: (login: Login) => Promise<ResolvedLogin>;
  readonly log: AuditLog<HostKeyAuditEntry>;
  readonly operator: string;
}

export interface HostKeyReplacement {
  readonly login: Login;
  /**
   * The host name that the user typed as confirmation. It must match the name that the keys are stored under in
   * known_hosts.
   */
  readonly typed: string;
  readonly oldFingerprint: string;
  readonly newFingerprint: string;
  readonly reason: string;
}

/**
 * The only way to replace a known host key. Replacement is separate from connecting, requires the host name as
 * confirmation, and is written to the audit log.
 */
export interface HostKeyService {
  read(login: Login): Promise<HostKeys>;
  replace(replacement: HostKeyReplacement): Promise<HostKeys>;
  /** Returns the fingerprints in known_hosts, without connecting. */
  listKnown(login: ResolvedLogin): Promise<string[]>;
  /** Adds the presented keys that have these fingerprints. A host that is known already is left as it is. */
  trustNew(login: ResolvedLogin, fingerprints: readonly string[]): Promise<void>;
}

export function createHostKeyService(deps: HostKeyServiceDeps): HostKeyService {
  async function read(login: Login): Promise<HostKeys> {
    const resolved = await deps.resolve(login);
    const presented = await fetchServerHostKeys(resolved, deps);
    return {
      name: getHostKeyName(resolved),
      known: (await readKnownKeys(resolved)).map((line) => ({
        keyType: line.keyType,
        fingerprint: getLineFingerprint(line),
        where: `${line.file}:${line.line}`,
      })),
      presented: presented.map((key) => ({ keyType: getKeyType(key), fingerprint: computeKeyFingerprint(key) })),
    };
  }

  return {
    read,
    listKnown: async (login) => [...new Set((await readKnownKeys(login)).map(getLineFingerprint))].sort(),
    trustNew: (login, fingerprints) => trustNewHost(deps, login, fingerprints),
    replace: async (replacement) => {
      const resolved = await deps.resolve(replacement.login);
      const { file, key } = await validateReplacement(deps, resolved, replacement);
      const { oldFingerprint, newFingerprint, reason } = replacement;
      const name = getHostKeyName(resolved);
      const record = (state: HostKeyAuditEntry["state"]): void =>
        deps.log.append({
          ...{ state, at: deps.clock.nowMs(), operator: getOperatorName(deps.operator), name, file },
          ...{ oldFingerprint, newFingerprint, reason },
        });
      record("begun");
      try {
        await removeKnownHost(file, name);
        await addKnownHost(file, name, getKeyType(key), key.toString("base64"), resolved.hashKnownHosts);
      } catch (error) {
        record("failed");
        const problem = (error as Error).message;
        throw new RequestError("unavailable", createMessage("request/host-key-unwritten", { file, problem }));
      }
      record("done");
      return read(replacement.login);
    },
  };
}

async function trustNewHost(
  deps: HostKeyServiceDeps,
  login: ResolvedLogin,
  fingerprints: readonly string[],
): Promise<void> {
  if ((await readKnownKeys(login)).length > 0) return;
  const name = getHostKeyName(login);
  const [file] = login.userKnownHostsFiles;
  if (file === undefined) throw new RequestError("refused", createMessage("request/host-key-no-file", { name }));
  const isNamed = (key: Buffer): boolean => fingerprints.includes(computeKeyFingerprint(key));
  // Each type of key takes a connection without a login, and a server may penalize many of those.
  const presented = await fetchServerHostKeys(
    login,
    deps,
    (keys) => keys.filter(isNamed).length === fingerprints.length,
  );
  if (!presented.some(isNamed)) {
    const facts = { name, fingerprints: presented.map(computeKeyFingerprint).join(", ") };
    throw new RequestError("refused", createMessage("request/host-key-other", facts));
  }
  for (const key of presented.filter(isNamed))
    await addKnownHost(file, name, getKeyType(key), key.toString("base64"), login.hashKnownHosts);
}

/**
 * Validates a key replacement before anything is written. The keys are read again, because the ones shown to the user
 * may be out of date.
 */
async function validateReplacement(
  deps: HostKeyServiceDeps,
  login: ResolvedLogin,
  { typed, oldFingerprint, newFingerprint }: HostKeyReplacement,
): Promise<{ readonly file: string; readonly key: Buffer }> {
  const name = getHostKeyName(login);
  const refuse = (code: MessageCode, params: Readonly<Record<string, string>>): RequestError =>
    new RequestError("refused", createMessage(code, { name, ...params }));
  if (typed !== name) throw refuse("request/host-key-name", { typed });
  const known = await readKnownKeys(login);
  if (!known.some((line) => getLineFingerprint(line) === oldFingerprint))
    throw refuse("request/host-key-not-known", { fingerprint: oldFingerprint });
  const file = login.userKnownHostsFiles[0];
  const elsewhere = known.find((line) => line.file !== file);
  if (file === undefined || elsewhere !== undefined)
    throw refuse("request/host-key-elsewhere", { where: elsewhere === undefined ? "" : elsewhere.file });
  const key = (await fetchServerHostKeys(login, deps)).find((one) => computeKeyFingerprint(one) === newFingerprint);
  if (key === undefined) throw refuse("request/host-key-not-shown", { fingerprint: newFingerprint });
  if (await isHostKeyRevoked(login, key)) throw refuse("request/host-key-revoked", { fingerprint: newFingerprint });
  return { file, key };
}

function getLineFingerprint(line: KnownHostLine): string {
  return computeKeyFingerprint(Buffer.from(line.key, "base64"));
}
