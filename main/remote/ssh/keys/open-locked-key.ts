import type { FileFacts } from "../../../../contract/model/message-facts";
import type { Prompter } from "../prompter";
import { parsePrivateKeyText } from "./key-file";
import type { PrivateKey } from "./private-key";
import type { SessionSecrets } from "../session-secrets";
import { SshError } from "../ssh-error";

const passphraseAttempts = 2;

/**
 * Unlocks a key with a passphrase from the user, who is prompted once per session however many hosts use the key.
 * Rejects with SshError.
 */
export async function unlockPrivateKey(
  node: string,
  identityFile: string,
  text: string,
  deps: { readonly prompter: Prompter; readonly secrets: SessionSecrets },
): Promise<PrivateKey> {
  try {
    return await deps.secrets.openKey(text, () => promptAndUnlock(node, identityFile, text, deps.prompter));
  } catch (error) {
    // Hosts that use the same key share one unlock attempt, so the error may name another host. Rethrow it with this
    // host's name.
    if (error instanceof SshError) throw new SshError(error.kind, node, error.facts, error);
    throw error;
  }
}

async function promptAndUnlock(
  node: string,
  identityFile: string,
  text: string,
  prompter: Prompter,
): Promise<PrivateKey> {
  for (let attempt = 1; attempt <= passphraseAttempts; attempt += 1) {
    const response = await prompter.ask({ kind: "passphrase", node, identityFile, attempt });
    if (response.kind !== "secret") throw new SshError("passphrase-missing", node, { file: identityFile });
    const passphrase = Buffer.from(response.secret, "utf8");
    const reading = await parsePrivateKeyText(text, passphrase);
    passphrase.fill(0);
    switch (reading.kind) {
      case "key":
        response.reportResult?.(true);
        return reading.key;
      case "wrong-passphrase":
        response.reportResult?.(false);
        continue;
      case "unsupported":
        throw new SshError("key-unsupported", node, { file: identityFile, ...reading.facts });
      case "hardware":
        throw new SshError("key-needs-system-ssh", node, {
          file: identityFile,
          keyType: reading.keyType,
        } satisfies FileFacts);
      case "broken":
        throw new SshError("key-unreadable", node, { file: identityFile, problem: reading.problem });
      case "locked":
        throw new SshError("passphrase-missing", node, { file: identityFile });
    }
  }
  throw new SshError("passphrase-wrong", node, { file: identityFile });
}
