import type { SafeStorage } from "electron";
import type { KeyStorageState } from "../../../contract/model/ssh/secrets";
import type { ElectronHandlers } from "../../base/ipc/process-protocol";

const backendByPlatform: Readonly<Record<string, string>> = { darwin: "Keychain", win32: "DPAPI" };

/** On Linux, Chromium starts with this tag whatever it has encrypted with its hard-coded key. */
const hardCodedKeyTag = "v10";

interface Cipher {
  readonly isAvailable: () => Promise<boolean>;
  readonly encrypt: (plain: string) => Promise<Buffer>;
  readonly decrypt: (encrypted: Buffer) => Promise<string>;
}

interface SynchronousStorage {
  isEncryptionAvailable(): boolean;
  encryptString(plain: string): Buffer;
  decryptString(encrypted: Buffer): string;
}

/** Electron 42 added the asynchronous calls, and 46 removed the others. Both read the same data. */
function chooseCipher(storage: SafeStorage): Cipher {
  if (Reflect.has(storage, "encryptStringAsync"))
    return {
      isAvailable: () => storage.isAsyncEncryptionAvailable(),
      encrypt: (plain) => storage.encryptStringAsync(plain),
      decrypt: async (encrypted) => (await storage.decryptStringAsync(encrypted)).result,
    };
  // The Electron that the tests run has no asynchronous calls.
  const older = storage as SafeStorage & SynchronousStorage;
  return {
    isAvailable: () => Promise.resolve(older.isEncryptionAvailable()),
    encrypt: (plain) => Promise.resolve(older.encryptString(plain)),
    decrypt: (encrypted) => Promise.resolve(older.decryptString(encrypted)),
  };
}

/** Returns whether safeStorage provides real encryption on this system. Must not be called before the app is ready. */
async function readKeyStorageState(storage: SafeStorage, platform: string): Promise<KeyStorageState> {
  const backend =
    platform === "linux" ? storage.getSelectedStorageBackend() : (backendByPlatform[platform] ?? platform);
  // `basic_text` means that Electron encrypts with a hard-coded key, which gives no protection.
  if (backend === "basic_text") return { kind: "none", why: "plain-text" };
  const cipher = chooseCipher(storage);
  if (backend === "unknown" || !(await cipher.isAvailable())) return { kind: "none", why: "unavailable" };
  // If the keyring is locked or missing, the asynchronous calls report success and use the hard-coded key.
  if (platform === "linux" && (await cipher.encrypt("trial")).toString("latin1").startsWith(hardCodedKeyTag))
    return { kind: "none", why: "unavailable" };
  return { kind: "real", backend };
}

/**
 * Handlers for the operating system's key storage. safeStorage encrypts only strings, so bytes are encoded as base64.
 */
export function createKeyStorageHandlers(
  storage: SafeStorage,
  platform: string,
): Pick<ElectronHandlers, "key-storage" | "protect" | "unprotect"> {
  return {
    "key-storage": () => readKeyStorageState(storage, platform),
    protect: async (plain) => {
      if ((await readKeyStorageState(storage, platform)).kind === "none") throw new Error("there is no key storage");
      return chooseCipher(storage).encrypt(Buffer.from(plain).toString("base64"));
    },
    unprotect: async (encrypted) => Buffer.from(await chooseCipher(storage).decrypt(Buffer.from(encrypted)), "base64"),
  };
}
