import type { HostKeyRecord, HostKeys } from "../../../contract/model/host-keys";
import type { Login } from "../../../contract/model/inventory";
import { sentence, type Code } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { Prompter } from "../../ssh/prompter";
import { hostKeyNameOf, isRevoked, knownKeysOf } from "../../ssh/host-keys/host-keys";
import { addKnownHost, removeKnownHost, type KnownHostLine } from "../../ssh/host-keys/known-hosts";
import { readPresentedKeys } from "../../ssh/host-keys/presented-keys";
import { fingerprintOf, keyTypeOf } from "../../ssh/keys/public-key";
import type { ResolvedLogin } from "../../ssh/config/resolved-login";
import type { SessionSecrets } from "../../ssh/session-secrets";
import type { AuditLog } from "../../store/audit-log";
import { RequestError } from "../ipc/dispatch";

export interface HostKeyDeskParts {
  readonly clock: Clock;
  readonly prompter: Prompter;
  readonly secrets: SessionSecrets;
  readonly resolve: (login: Login) => Promise<ResolvedLogin>;
  readonly log: AuditLog<HostKeyRecord>;
  readonly operator: string;
}

export interface Replacement {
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
export interface HostKeyDesk {
  read(login: Login): Promise<HostKeys>;
  replace(replacement: Replacement): Promise<HostKeys>;
}

export function createHostKeyDesk(parts: HostKeyDeskParts): HostKeyDesk {
  async function read(login: Login): Promise<HostKeys> {
    const resolved = await parts.resolve(login);
    const presented = await readPresentedKeys(resolved, parts);
    return {
      name: hostKeyNameOf(resolved),
      known: (await knownKeysOf(resolved)).map((line) => ({
        keyType: line.keyType,
        fingerprint: fingerprintOfLine(line),
        where: `${line.file}:${line.line}`,
      })),
      presented: presented.map((key) => ({ keyType: keyTypeOf(key), fingerprint: fingerprintOf(key) })),
    };
  }

  return {
    read,
    replace: async (replacement) => {
      const resolved = await parts.resolve(replacement.login);
      const { file, key } = await checked(parts, resolved, replacement);
      const { oldFingerprint, newFingerprint, reason } = replacement;
      const name = hostKeyNameOf(resolved);
      const record = (state: HostKeyRecord["state"]): void =>
        parts.log.append({
          ...{ state, at: parts.clock.nowMs(), operator: parts.operator, name, file },
          ...{ oldFingerprint, newFingerprint, reason },
        });
      record("begun");
      try {
        await removeKnownHost(file, name);
        await addKnownHost(file, name, keyTypeOf(key), key.toString("base64"), resolved.hashKnownHosts);
      } catch (error) {
        record("failed");
        const problem = (error as Error).message;
        throw new RequestError("unavailable", sentence("request/host-key-unwritten", { file, problem }));
      }
      record("done");
      return read(replacement.login);
    },
  };
}

/**
 * Validates a key replacement before anything is written. The keys are read again, because the ones shown to the user
 * may be out of date.
 */
async function checked(
  parts: HostKeyDeskParts,
  login: ResolvedLogin,
  { typed, oldFingerprint, newFingerprint }: Replacement,
): Promise<{ readonly file: string; readonly key: Buffer }> {
  const name = hostKeyNameOf(login);
  const refuse = (code: Code, facts: Readonly<Record<string, string>>): RequestError =>
    new RequestError("refused", sentence(code, { name, ...facts }));
  if (typed !== name) throw refuse("request/host-key-name", { typed });
  const known = await knownKeysOf(login);
  if (!known.some((line) => fingerprintOfLine(line) === oldFingerprint))
    throw refuse("request/host-key-not-known", { fingerprint: oldFingerprint });
  const file = login.userKnownHostsFiles[0];
  const elsewhere = known.find((line) => line.file !== file);
  if (file === undefined || elsewhere !== undefined)
    throw refuse("request/host-key-elsewhere", { where: elsewhere === undefined ? "" : elsewhere.file });
  const key = (await readPresentedKeys(login, parts)).find((one) => fingerprintOf(one) === newFingerprint);
  if (key === undefined) throw refuse("request/host-key-not-shown", { fingerprint: newFingerprint });
  if (await isRevoked(login, key)) throw refuse("request/host-key-revoked", { fingerprint: newFingerprint });
  return { file, key };
}

function fingerprintOfLine(line: KnownHostLine): string {
  return fingerprintOf(Buffer.from(line.key, "base64"));
}
