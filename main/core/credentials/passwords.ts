import { targetName, type PasswordSource, type PasswordTry, type ServiceLogin } from "../../probe/wire/service-login";
import type { Judged, Prompter } from "../../ssh/prompter";

/** Two wrong passwords are enough to lock an account; after them nobody is asked until the person says so. */
const mostRefusals = 2;

export interface Passwords extends PasswordSource {
  /** The person's act: every password may be asked for again. */
  askAgain(): void;
}

interface Secret {
  readonly text: string;
  readonly judged: Judged | undefined;
  /** The servers that took it, and those that did not though others do. */
  readonly rightAt: Set<string>;
  readonly wrongAt: Set<string>;
}

/** An account of one service in one cluster. */
interface Account {
  /** The newest first; more than one only where servers differ. */
  secrets: readonly Secret[];
  refusals: number;
  isDeclined: boolean;
  /** Settles when whoever tries one that is not proven is done. */
  last: Promise<void>;
}

/**
 * Passwords of databases, asked of the person once for a whole cluster and held for as long as the app runs, in memory only. One that is
 * not proven is tried on one server, while the others wait; a wrong one is so tried once and not once a server.
 */
export function createPasswords(
  prompter: Prompter,
  /** What the servers have in common that share their passwords: their cluster. */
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

  /** What this very server took before it was kept in a cluster stays right. */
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
      // What is kept for the others was tried here already.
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
    // Others take it and this one never did: it has one of its own.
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
