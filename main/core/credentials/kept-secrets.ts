import type { SecretName } from "../../../contract/model/secrets";
import type { Sentence } from "../../../contract/i18n/message";
import type { Prompter, Given, Judged } from "../../ssh/prompter";
import { StoreError } from "../../store/durable-file";
import type { SecretVault } from "../../store/secrets";

export interface KeptSecretsAsker extends Prompter {
  /** Waits for pending saves and deletions, and zeroes the secrets that were never verified. */
  close(): Promise<void>;
}

/**
 * Wraps a prompter so that a saved secret is tried before the user is prompted. A secret that the user chose to save is
 * stored only after it has been accepted. A rejected secret is deleted, because retrying it at every startup would
 * eventually lock the account. `notKept` receives the reason if a valid secret cannot be saved.
 */
export function answerFromKept(
  person: Prompter,
  vault: SecretVault,
  notKept: (why: Sentence) => void,
  /**
   * Returns the ID of the saved cluster that a service belongs to. Servers in the same cluster share their passwords.
   */
  clusterIdAt: (node: string, target: string) => string | null = () => null,
): KeptSecretsAsker {
  /** Secrets that the user chose to save and that have not been verified yet. */
  const unjudged = new Set<Buffer>();
  /** Vault writes are serialized, so that the most recent verification result wins. */
  let last: Promise<void> = Promise.resolve();
  const inTurn = (work: () => Promise<void>): void => void (last = last.then(work));

  async function keptFor(names: readonly SecretName[]): Promise<Given | null> {
    for (const name of names) {
      const secret = await vault.find(name);
      if (secret === null) continue;
      const text = secret.toString("utf8");
      secret.fill(0);
      const forAllHosts = name.kind === "password" && name.node === null;
      return { kind: "secret", secret: text, keep: false, forAllHosts, judged: forgottenWhenWrong(name) };
    }
    return null;
  }

  /**
   * Returns a callback that deletes a saved secret if it is rejected. A failed deletion is ignored, because it is
   * retried the next time the secret is rejected.
   */
  function forgottenWhenWrong(name: SecretName): Judged {
    return (isRight) => {
      if (!isRight) inTurn(() => vault.forget(name).catch(() => undefined));
    };
  }

  function keptWhenRight(name: SecretName, text: string): Judged {
    const secret = Buffer.from(text, "utf8");
    const forget = forgottenWhenWrong(name);
    let isKept = false;
    unjudged.add(secret);
    return (isRight) => {
      if (isKept) return forget(isRight);
      if (!unjudged.delete(secret)) return;
      isKept = isRight;
      if (isRight) inTurn(() => keep(name, secret));
      else secret.fill(0);
    };
  }

  async function keep(name: SecretName, secret: Buffer): Promise<void> {
    try {
      await vault.keep(name, secret);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      notKept(error.sentence);
    } finally {
      secret.fill(0);
    }
  }

  /**
   * Lists the passwords saved for the same user on other servers of the cluster. A password is stored under the server
   * that prompted for it.
   */
  async function elsewhere(question: Parameters<Prompter["ask"]>[0]): Promise<readonly SecretName[]> {
    if (question.kind !== "engine-password") return [];
    const own = clusterIdAt(question.node, question.target);
    if (own === null) return [];
    return (await vault.read()).kept.flatMap(({ name }) =>
      name.kind === "engine-password" &&
      name.engine === question.engine &&
      name.user === question.user &&
      clusterIdAt(name.node, name.target) === own
        ? [name]
        : [],
    );
  }

  return {
    ask: async (question, signal) => {
      const names = namesOf(question);
      // Use a saved secret only on the first attempt. After a rejection, the user decides what to try next.
      const isFirst = "attempt" in question && question.attempt === 1;
      const kept = isFirst ? await keptFor([...names, ...(await elsewhere(question))]) : null;
      if (kept !== null) return kept;
      const answer = await person.ask(question, signal);
      if (answer.kind !== "secret" || !answer.keep) return answer;
      const name = answer.forAllHosts === true ? names.at(-1) : names[0];
      return name === undefined ? answer : { ...answer, judged: keptWhenRight(name, answer.secret) };
    },
    close: async () => {
      for (const secret of unjudged) secret.fill(0);
      unjudged.clear();
      await last;
    },
  };
}

/**
 * Returns the vault names that could answer a prompt, most specific first. Returns an empty list for prompts whose
 * responses are never saved.
 */
export function namesOf(question: Parameters<Prompter["ask"]>[0]): readonly SecretName[] {
  switch (question.kind) {
    case "passphrase":
      return [{ kind: "passphrase", identityFile: question.identityFile }];
    case "password":
      return [
        { kind: "password", user: question.user, node: question.node },
        { kind: "password", user: question.user, node: null },
      ];
    case "sudo-password":
      return [{ kind: "sudo-password", user: question.user, node: question.node }];
    case "engine-password": {
      const { engine, user, node, target } = question;
      return [{ kind: "engine-password", engine, user, node, target }];
    }
    // One-time codes and host key confirmations are not secrets that can be saved.
    case "prompts":
    case "host-key-unknown":
      return [];
  }
}
