/* oxlint-disable typescript/no-deprecated -- the Electron version that the tests run has no asynchronous calls */
import { safeStorage } from "electron";
import type { KeyStorageState } from "../../contract/model/ssh/secrets";
import type { ElectronHandlers } from "../ipc/process-protocol";

const backendByPlatform: Readonly<Record<string, string>> = { darwin: "Keychain", win32: "DPAPI" };

/**
 * Returns whether Electron's safeStorage provides real encryption on this system. Must not be called before the app is
 * ready.
 */
function getKeyStorageState(): KeyStorageState {
  const backend = getBackendName();
  // `basic_text` means that Electron encrypts with a hard-coded key, which gives no protection.
  if (backend === "basic_text") return { kind: "none", why: "plain-text" };
  if (backend === "unknown" || !safeStorage.isEncryptionAvailable()) return { kind: "none", why: "unavailable" };
  return { kind: "real", backend };
}

/**
 * Returns the name of the operating system's key storage. On Linux, Electron before version 26 cannot report it, so
 * "Secret Service" is assumed. That is safe, because those versions report encryption as unavailable if they would use
 * their hard-coded key.
 */
function getBackendName(): string {
  if (process.platform !== "linux") return backendByPlatform[process.platform] ?? process.platform;
  return "getSelectedStorageBackend" in safeStorage ? safeStorage.getSelectedStorageBackend() : "Secret Service";
}

/**
 * Handlers for the operating system's key storage. safeStorage encrypts only strings, so bytes are encoded as base64.
 */
export const keyStorageHandlers: Pick<ElectronHandlers, "key-storage" | "protect" | "unprotect"> = {
  "key-storage": () => Promise.resolve(getKeyStorageState()),
  protect: (plain) => {
    if (getKeyStorageState().kind === "none") return Promise.reject(new Error("there is no key storage"));
    return Promise.resolve(safeStorage.encryptString(Buffer.from(plain).toString("base64")));
  },
  unprotect: (encrypted) => Promise.resolve(Buffer.from(safeStorage.decryptString(Buffer.from(encrypted)), "base64")),
};
