import type { SecretName } from "../../../contract/model/ssh/secrets";
import type { Message } from "../../../contract/i18n/message";
import type { Prompter, PrompterResult, PasswordResultCallback } from "../../remote/ssh/prompter";
import { StoreError } from "../../base/store/store-error";
import type { SecretVault } from "../../base/store/secrets";

export interface SavedSecretPrompter extends Prompter {
  /** Waits for pending saves and deletions, and zeroes the secrets that were never verified. */
  close(): Promise<void>;
}

/**
 * Wraps a prompter so that a saved secret is tried before the user is prompted. A new secret is saved only after a
 * successful login. A rejected secret is deleted, because retrying it at every startup could lock the account.
 * `onSaveFailed` receives the reason if a secret cannot be saved.
 */
export function createSavedSecretPrompter(
  userPrompter: Prompter,
  vault: SecretVault,
  onSaveFailed: (why: Message) => void,
  /**
   * Returns the ID of the saved cluster that has a server on host `node` at address `target`, or null. The ID is used
   * to try passwords saved for the cluster's other servers.
   */
  clusterIdAt: (node: string, target: string) => string | null = () => null,
): SavedSecretPrompter {
  /** Secrets that the user chose to save and that have not been verified yet. */
  const unverified = new Set<Buffer>();
  /**
   * The promise of the most recently queued write to the secret vault. Each save or deletion is chained to this
   * promise, so writes take effect in order.
   */
  let last: Promise<void> = Promise.resolve();
  const enqueue = (work: () => Promise<void>): void => void (last = last.then(work));

  async function findSavedSecret(names: readonly SecretName[]): Promise<PrompterResult | null> {
    for (const name of names) {
      const secret = await vault.find(name);
      if (secret === null) continue;
      const text = secret.toString("utf8");
      secret.fill(0);
      const forAllHosts = name.kind === "password" && name.node === null;
      return { kind: "secret", secret: text, keep: false, forAllHosts, reportResult: deleteIfRejected(name) };
    }
    return null;
  }

  /**
   * Returns a callback that deletes a saved secret if it is rejected. A failed deletion is ignored, because it is
   * retried the next time the secret is rejected.
   */
  function deleteIfRejected(name: SecretName): PasswordResultCallback {
    return (isRight) => {
      if (!isRight) enqueue(() => vault.forget(name).catch(() => undefined));
    };
  }

  function saveIfAccepted(name: SecretName, text: string): PasswordResultCallback {
    const secret = Buffer.from(text, "utf8");
    const forget = deleteIfRejected(name);
    let isSaved = false;
    unverified.add(secret);
    return (isRight) => {
      if (isSaved) return forget(isRight);
      if (!unverified.delete(secret)) return;
      isSaved = isRight;
      if (isRight) enqueue(() => saveSecret(name, secret));
      else secret.fill(0);
    };
  }

  async function saveSecret(name: SecretName, secret: Buffer): Promise<void> {
    try {
      await vault.keep(name, secret);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      onSaveFailed(error.sentence);
    } finally {
      secret.fill(0);
    }
  }

  /**
   * Lists the passwords saved for the same user on other servers of the cluster. A password is stored under the server
   * that prompted for it.
   */
  async function listClusterSecretNames(prompt: Parameters<Prompter["ask"]>[0]): Promise<readonly SecretName[]> {
    if (prompt.kind !== "engine-password") return [];
    const own = clusterIdAt(prompt.node, prompt.target);
    if (own === null) return [];
    return (await vault.read()).kept.flatMap(({ name }) =>
      name.kind === "engine-password" &&
      name.engine === prompt.engine &&
      name.user === prompt.user &&
      clusterIdAt(name.node, name.target) === own
        ? [name]
        : [],
    );
  }

  return {
    ask: async (prompt, signal) => {
      const names = listSecretNamesForPrompt(prompt);
      // Use a saved secret only on the first attempt. After a rejection, the user decides what to try next.
      const isFirst = "attempt" in prompt && prompt.attempt === 1;
      const savedResponse = isFirst
        ? await findSavedSecret([...names, ...(await listClusterSecretNames(prompt))])
        : null;
      if (savedResponse !== null) return savedResponse;
      const response = await userPrompter.ask(prompt, signal);
      if (response.kind !== "secret" || !response.keep) return response;
      const name = response.forAllHosts === true ? names.at(-1) : names[0];
      return name === undefined ? response : { ...response, reportResult: saveIfAccepted(name, response.secret) };
    },
    close: async () => {
      for (const secret of unverified) secret.fill(0);
      unverified.clear();
      await last;
    },
  };
}

/**
 * Lists the names under which the answer to a prompt may be saved, most specific first. The list is empty for prompts
 * whose answers are never saved.
 */
export function listSecretNamesForPrompt(prompt: Parameters<Prompter["ask"]>[0]): readonly SecretName[] {
  switch (prompt.kind) {
    case "passphrase":
      return [{ kind: "passphrase", identityFile: prompt.identityFile }];
    case "password":
      return [
        { kind: "password", user: prompt.user, node: prompt.node },
        { kind: "password", user: prompt.user, node: null },
      ];
    case "sudo-password":
      return [{ kind: "sudo-password", user: prompt.user, node: prompt.node }];
    case "engine-password": {
      const { engine, user, node, target } = prompt;
      return [{ kind: "engine-password", engine, user, node, target }];
    }
    // Answers to these prompts, such as one-time codes and host key confirmations, are never saved.
    case "prompts":
    case "host-key-unknown":
      return [];
  }
}
