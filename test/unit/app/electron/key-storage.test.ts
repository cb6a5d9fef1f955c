import type { SafeStorage } from "electron";
import { expect, it } from "vitest";
import { createKeyStorageHandlers } from "../../../../main/app/electron/key-storage";

/** Has only the calls of Electron 46. test/app/secrets.spec.ts covers the others, on a real keyring. */
function openStorage(platform: string, keyTag: string) {
  const storage = {
    getSelectedStorageBackend: () => "gnome_libsecret",
    isAsyncEncryptionAvailable: () => Promise.resolve(true),
    encryptStringAsync: (plain: string) => Promise.resolve(Buffer.from(keyTag + plain)),
    decryptStringAsync: (sealed: Buffer) => Promise.resolve({ result: sealed.toString().slice(keyTag.length) }),
  };
  return createKeyStorageHandlers(storage as unknown as SafeStorage, platform);
}

it.each([
  ["linux", "v11", "gnome_libsecret"],
  ["darwin", "v10", "Keychain"],
  ["win32", "v10", "DPAPI"],
])("saves and reads a secret on %s without the synchronous calls", async (platform, keyTag, backend) => {
  const handlers = openStorage(platform, keyTag);
  const secret = Buffer.from([0, 255, 10]);
  expect(await handlers["key-storage"](null)).toEqual({ kind: "real", backend });
  expect(await handlers.unprotect(await handlers.protect(secret))).toEqual(secret);
});

it("saves nothing if Chromium falls back to its hard-coded key because the keyring does not answer", async () => {
  const handlers = openStorage("linux", "v10");
  expect(await handlers["key-storage"](null)).toEqual({ kind: "none", why: "unavailable" });
  await expect(handlers.protect(Buffer.from("secret"))).rejects.toThrow("no key storage");
});
