import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { renameWithRetry } from "../files/file-in-use";
import { z } from "zod";
import {
  secretNameSchema,
  type SavedSecrets,
  type KeyStorageState,
  type SecretName,
} from "../../../contract/model/ssh/secrets";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { readFormatVersion } from "../files/format-version";
import { locateQuarantine } from "./corruption-log";
import { readFileOrNull } from "./local-system";
import { NewerFormatError, StoreError } from "./store-error";
import { writeFileAtomically } from "./write-file";

/** The operating system's key storage, such as a keyring or keychain. */
export interface KeyStorage {
  /**
   * Returns whether secure key storage is available. The result is not cached, because the user may unlock or switch
   * the keyring while the app runs.
   */
  state(): Promise<KeyStorageState>;
  /**
   * Encrypts bytes so that only this user on this machine can decrypt them. Rejects if no secure key storage is
   * available.
   */
  protect(plain: Buffer): Promise<Buffer>;
  /** Decrypts bytes. Rejects if a different key storage encrypted them. */
  unprotect(sealed: Buffer): Promise<Buffer>;
}

/**
 * A stub key storage for the CLI, which cannot use the system keyring. It reports itself as unavailable and rejects
 * every operation.
 */
export const unavailableKeyStorage: KeyStorage = {
  state: () => Promise.resolve({ kind: "none", why: "no-desktop" }),
  protect: () => Promise.reject(new Error("there is no key storage")),
  unprotect: () => Promise.reject(new Error("there is no key storage")),
};

/** The secrets that the user chose to save. Their names are stored in plain text and their values are encrypted. */
export interface SecretVault {
  /** Lists the saved secrets. Never rejects: if the secrets file is unusable, the result's `problem` field says why. */
  read(): Promise<SavedSecrets>;
  /** Returns a secret, or null if it is not saved or cannot currently be decrypted. */
  find(name: SecretName): Promise<Buffer | null>;
  /**
   * Saves a secret. Rejects with StoreError, having saved nothing, if there is no secure key storage or the file cannot
   * be written.
   */
  keep(name: SecretName, secret: Buffer): Promise<void>;
  /** Deletes a secret or, if `name` is null, all secrets and the encryption key. Rejects with StoreError on failure. */
  forget(name: SecretName | null): Promise<void>;
  /** Zeroes the encryption key in memory. */
  close(): void;
}

/** The file has a format number of its own. */
const secretsFormatVersion = 1;
const base64 = z.string().regex(/^[A-Za-z0-9+/]+=*$/);
const fileSchema = z
  .object({
    format: z.literal(secretsFormatVersion),
    /** The encryption key for all entries, itself encrypted by the key storage. Null if no secrets are saved. */
    key: base64.nullable(),
    entries: z.array(
      z.object({ name: secretNameSchema, keptAt: z.number(), nonce: base64, sealed: base64, tag: base64 }).strict(),
    ),
  })
  .strict();
type VaultFile = z.infer<typeof fileSchema>;
type Entry = VaultFile["entries"][number];

const emptyVault: VaultFile = { format: secretsFormatVersion, key: null, entries: [] };
const cipher = "aes-256-gcm";
const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Creates a vault of AES-256-GCM entries in one file, under a random key that the operating system's key storage
 * encrypts. Each entry is authenticated with its name, so entries cannot be swapped. If the file is unusable, the app
 * still starts, reports why, and prompts for the secrets.
 */
export function createSecretVault(deps: {
  readonly path: string;
  readonly storage: KeyStorage;
  readonly nowMs: () => number;
}): SecretVault {
  const { path, storage, nowMs } = deps;
  /** The decrypted key, cached together with its encrypted form. */
  let opened: { readonly sealed: string; readonly key: Buffer } | null = null;
  let moved: Message | null = null;

  /** A corrupt file is moved aside, never overwritten. */
  function readContents(): VaultFile {
    const text = readFileOrNull(path);
    const contents = text === null ? emptyVault : parseVault(path, text);
    if (contents === null) moved = createMessage("store/secrets-damaged", { path, aside: quarantineVault() });
    return contents ?? emptyVault;
  }

  /** The file needs no lock, because only the app adds secrets, and only one app runs for a data directory. */
  function update(change: (now: VaultFile) => VaultFile): void {
    const next = fileSchema.parse(change(readContents()));
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileAtomically(path, `${JSON.stringify(next, null, 2)}\n`);
  }

  /**
   * Returns the decrypted vault key, or null if there is none yet. Rejects with StoreError if it cannot be decrypted.
   */
  async function decryptVaultKey({ key: sealed }: VaultFile): Promise<Buffer | null> {
    if (sealed === null) return null;
    if (opened?.sealed === sealed) return opened.key;
    await requireKeyStorage();
    let key: Buffer;
    try {
      key = await storage.unprotect(Buffer.from(sealed, "base64"));
    } catch {
      // Decryption errors carry no useful detail, so assume that a different machine, account or keyring encrypted the
      // vault key.
      throw new StoreError("secrets-foreign", { path });
    }
    if (key.length !== keyBytes) throw new StoreError("secrets-foreign", { path });
    opened?.key.fill(0);
    opened = { sealed, key };
    return key;
  }

  async function requireKeyStorage(): Promise<void> {
    const state = await storage.state();
    if (state.kind === "none") throw new StoreError(`secrets-${state.why}`, {});
  }

  /**
   * Returns the vault's encryption key, creating one if necessary. If the existing vault file cannot be decrypted with
   * this keyring, it is moved aside unchanged and a new key is created.
   */
  async function getOrCreateKey(): Promise<{ readonly key: Buffer; readonly sealed: string }> {
    await requireKeyStorage();
    const now = readContents();
    try {
      const key = await decryptVaultKey(now);
      if (key !== null && now.key !== null) return { key, sealed: now.key };
    } catch (error) {
      if (!(error instanceof StoreError) || error.kind !== "secrets-foreign") throw error;
      quarantineVault();
    }
    const key = randomBytes(keyBytes);
    const sealed = (await storage.protect(key)).toString("base64");
    if (!(await storage.unprotect(Buffer.from(sealed, "base64"))).equals(key))
      throw new StoreError("secrets-unavailable", {});
    opened?.key.fill(0);
    opened = { sealed, key };
    return opened;
  }

  /** Runs `work` and converts file system errors to StoreError. */
  async function wrapWriteErrors<T>(work: () => Promise<T> | T): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof StoreError) throw error;
      throw new StoreError("unwritable", { path, problem: (error as Error).message });
    }
  }

  function quarantineVault(): string {
    const aside = locateQuarantine(path, nowMs());
    renameWithRetry(path, aside);
    return aside;
  }

  async function findDecryptionProblem(now: VaultFile): Promise<Message | null> {
    if (now.entries.length === 0) return null;
    try {
      await decryptVaultKey(now);
      return null;
    } catch (error) {
      if (error instanceof StoreError) return error.sentence;
      throw error;
    }
  }

  return {
    read: async () => {
      const state = await storage.state();
      try {
        const now = readContents();
        const savedEntries = now.entries.map(({ name, keptAt }) => ({ name, keptAt }));
        return { storage: state, kept: savedEntries, problem: moved ?? (await findDecryptionProblem(now)) };
      } catch (error) {
        const problem =
          error instanceof StoreError
            ? error.sentence
            : createMessage("store/secrets-unreadable", { path, problem: (error as Error).message });
        return { storage: state, kept: [], problem };
      }
    },
    find: async (name) => {
      try {
        const now = readContents();
        const entry = now.entries.find((one) => isSameName(one.name, name));
        if (entry === undefined) return null;
        const key = await decryptVaultKey(now);
        return key === null ? null : decryptEntry(key, entry);
      } catch {
        // The secret could not be read or decrypted. Return null so that the user is prompted for it; the vault's
        // `read` method reports the cause.
        return null;
      }
    },
    keep: async (name, secret) => {
      const { key, sealed } = await wrapWriteErrors(getOrCreateKey);
      const entry = encryptEntry(key, name, secret, nowMs());
      await wrapWriteErrors(() =>
        update((now) => ({
          ...now,
          key: sealed,
          // Keep the file's other entries only if the vault's encryption key has not changed, because they could not be
          // decrypted with a new key.
          entries: [...now.entries.filter((one) => now.key === sealed && !isSameName(one.name, name)), entry],
        })),
      );
      moved = null;
    },
    forget: (name) => {
      const change = (now: VaultFile): VaultFile => {
        const entries = name === null ? [] : now.entries.filter((one) => !isSameName(one.name, name));
        return { ...now, entries, key: entries.length === 0 ? null : now.key };
      };
      return wrapWriteErrors(() => {
        update(change);
        moved = null;
      });
    },
    close: () => {
      opened?.key.fill(0);
      opened = null;
    },
  };
}

/** Returns null if the text is corrupt. */
export function parseVault(path: string, text: string): VaultFile | null {
  try {
    const stored: unknown = JSON.parse(text);
    const format = readFormatVersion(stored);
    if (format > secretsFormatVersion) throw new NewerFormatError(path, format, secretsFormatVersion);
    return fileSchema.safeParse(stored).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** Serializes a secret's name canonically. Parsing with the schema fixes the key order. */
function serializeName(name: SecretName): string {
  return JSON.stringify(secretNameSchema.parse(name));
}

function isSameName(one: SecretName, other: SecretName): boolean {
  return serializeName(one) === serializeName(other);
}

function encryptEntry(key: Buffer, name: SecretName, secret: Buffer, savedAt: number): Entry {
  const nonce = randomBytes(nonceBytes);
  const sealing = createCipheriv(cipher, key, nonce, { authTagLength: tagBytes }).setAAD(
    Buffer.from(serializeName(name)),
  );
  const sealed = Buffer.concat([sealing.update(padSecret(secret)), sealing.final()]);
  const text = (bytes: Buffer): string => bytes.toString("base64");
  return { name, keptAt: savedAt, nonce: text(nonce), sealed: text(sealed), tag: text(sealing.getAuthTag()) };
}

/** Decrypts an entry. Throws if the entry or its name has been modified. */
function decryptEntry(key: Buffer, entry: Entry): Buffer {
  const [nonce, sealed, tag] = [entry.nonce, entry.sealed, entry.tag].map((text) => Buffer.from(text, "base64"));
  if (nonce === undefined || sealed === undefined || tag === undefined) throw new TypeError("an entry is incomplete");
  const opening = createDecipheriv(cipher, key, nonce, { authTagLength: tagBytes })
    .setAAD(Buffer.from(serializeName(entry.name)))
    .setAuthTag(tag);
  const plain = Buffer.concat([opening.update(sealed), opening.final()]);
  return plain.subarray(4, 4 + plain.readUInt32BE(0));
}

/** Pads a secret to a multiple of 64 bytes, so that the file does not reveal its length. */
function padSecret(secret: Buffer): Buffer {
  const bytes = Buffer.alloc(Math.ceil((4 + secret.length) / 64) * 64);
  bytes.writeUInt32BE(secret.length, 0);
  secret.copy(bytes, 4);
  return bytes;
}
