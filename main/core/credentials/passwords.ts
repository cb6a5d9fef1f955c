import { targetName, type PasswordSource, type PasswordTry, type ServiceLogin } from "../../probe/wire/service-login";
import type { Judged, Prompter } from "../../ssh/prompter";

/**
 * Two wrong passwords can lock an account. After that many, no more prompts are shown until the user re-enables them.
 */
const mostRefusals = 2;

export interface Passwords extends PasswordSource {
  /** Re-enables all password prompts. Called only at the user's request. */
  askAgain(): void;
}

interface Secret {
  readonly text: string;
  readonly judged: Judged | undefined;
  /**
   * The servers that accepted this password. `wrongAt` lists the servers that rejected it although others accept it.
   */
  readonly rightAt: Set<string>;
  readonly wrongAt: Set<string>;
}

/** A user account of one service in one cluster. */
interface Account {
  /** The account's passwords, newest first. There is more than one only if the servers use different passwords. */
  secrets: readonly Secret[];
  refusals: number;
  isDeclined: boolean;
  /** Resolves when the current attempt with an unverified password has finished. */
  last: Promise<void>;
}

/**
 * Manages database passwords. The user is prompted once per cluster, and the password stays in memory only, until the
 * app exits. An unverified password is tried on one server while the others wait, so a wrong password causes one failed
 * login instead of one per server.
 */
export function createPasswords(
  prompter: Prompter,
  /** Returns a key that identifies the group of servers that share passwords, normally their cluster. */
  realmOf: (node: string, target: string) => string,
): Passwords {
  const accounts = new Map<string, Account>();
  const waitEndedAt = new Map<string, number>();

  function accountOf(node: string, { service, user, target }: ServiceLogin): Account {
    const key = JSON.stringify([service, user, realmOf(node, targetName(target))]);
    const known = accounts.get(key);
    if (known !== undefined) return known;
    const made: Account = { secrets: [], refusals: 0, isDeclined: false, last: Promise.resolve() };
    accounts.set(key, made);
    return made;
  }

  /**
   * Finds the password to try on a server. A password that the server accepted during discovery is still used after the
   * cluster is saved.
   */
  function knownAt(account: Account, place: string): Secret | null {
    const own = [account, ...accounts.values()]
      .flatMap(({ secrets }) => secrets)
      .find(({ rightAt }) => rightAt.has(place));
    if (own !== undefined && !account.secrets.includes(own)) account.secrets = [own, ...account.secrets];
    return own ?? account.secrets.find(({ wrongAt }) => !wrongAt.has(place)) ?? null;
  }

  async function ask(account: Account, place: string, node: string, login: ServiceLogin): Promise<Secret | null> {
    const isRefused = (text: string): boolean =>
      account.secrets.some((one) => one.text === text && one.wrongAt.has(place));
    const { service: engine, user } = login;
    const target = targetName(login.target);
    for (let attempt = account.refusals + 1; attempt <= mostRefusals; attempt += 1) {
      const answer = await prompter.ask({ kind: "engine-password", node, engine, user, target, attempt });
      if (answer.kind !== "secret") break;
      // This server has already rejected the password that is saved for the other servers.
      if (isRefused(answer.secret)) continue;
      const given = {
        text: answer.secret,
        judged: answer.judged,
        rightAt: new Set<string>(),
        wrongAt: new Set<string>(),
      };
      account.secrets = [given, ...account.secrets];
      return given;
    }
    account.isDeclined = true;
    return null;
  }

  function settled(account: Account, place: string, secret: Secret, isRight: boolean): void {
    if (isRight) {
      secret.rightAt.add(place);
      secret.wrongAt.delete(place);
      account.refusals = 0;
      secret.judged?.(true);
      return;
    }
    // Other servers accept this password and this server never has, so this server must use a different one.
    if (secret.rightAt.size > 0 && !secret.rightAt.has(place)) return void secret.wrongAt.add(place);
    if (secret.rightAt.size === 0) account.refusals += 1;
    for (const one of accounts.values()) one.secrets = one.secrets.filter((other) => other !== secret);
    secret.judged?.(false);
  }

  function tryOf(account: Account, place: string, secret: Secret | null, done: () => void): PasswordTry {
    return {
      secret: secret?.text ?? null,
      settle: (isRight) => {
        if (secret !== null && isRight !== null) settled(account, place, secret, isRight);
        done();
      },
    };
  }

  return {
    take: async (node, login) => {
      const account = accountOf(node, login);
      const place = JSON.stringify([node, login.service, login.user, targetName(login.target)]);
      const isProven = (secret: Secret | null): secret is Secret => secret !== null && secret.rightAt.size > 0;
      const known = knownAt(account, place);
      if (isProven(known)) return tryOf(account, place, known, () => undefined);
      const before = account.last;
      let done: () => void = () => undefined;
      account.last = new Promise((resolve) => (done = resolve));
      await before;
      waitEndedAt.set(node, performance.now());
      const now = knownAt(account, place);
      if (isProven(now)) done();
      if (now !== null) return tryOf(account, place, now, done);
      const mayAsk = !account.isDeclined && account.refusals < mostRefusals;
      try {
        return tryOf(account, place, mayAsk ? await ask(account, place, node, login) : null, done);
      } catch (error) {
        done();
        throw error;
      } finally {
        waitEndedAt.set(node, performance.now());
      }
    },
    lastWaitEndedAt: (node) => waitEndedAt.get(node),
    askAgain: () => {
      for (const account of accounts.values()) {
        account.refusals = 0;
        account.isDeclined = false;
      }
    },
  };
}
