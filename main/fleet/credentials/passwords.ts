import {
  formatDialTarget,
  type ServicePasswordProvider,
  type ServicePasswordAttempt,
  type ServiceLogin,
} from "../../remote/probe/wire/service-login";
import type { PasswordResultCallback, Prompter } from "../../remote/ssh/prompter";

/**
 * The number of rejected passwords after which prompting stops until the user re-enables it. Further failed logins
 * could lock the account.
 */
const maxRejections = 2;

/**
 * A password from the file that has worked gets its second and last attempt only after this pause. A server that is being
 * restored or upgraded rejects it until its accounts have been loaded.
 */
const secondAttemptAfterMs = 120_000;

export interface PasswordCache extends ServicePasswordProvider {
  /** Offers only a password that has worked in the cluster, also on a new port, and never prompts. */
  withoutPrompts(clusterId: string): ServicePasswordProvider;
  /** Re-enables all password prompts. Called only at the user's request. */
  askAgain(): void;
  /** Copies the passwords that have worked to another group of servers. */
  copyRealm(from: string, to: string): void;
  /** Returns how often the servers of a service on a host have rejected a password. */
  countRejections(node: string, service: string): number;
}

interface CachedPassword {
  readonly text: string;
  readonly reportResult: PasswordResultCallback | undefined;
  /** The servers that accepted this password. The next field, `wrongAt`, lists the servers that rejected it. */
  readonly rightAt: Set<string>;
  readonly wrongAt: Set<string>;
}

/** The cached passwords and failed-login count of one database user in one cluster. */
interface ServiceAccount {
  readonly service: string;
  readonly user: string;
  readonly realm: string;
  /** The account's passwords, newest first. There is more than one only if the servers use different passwords. */
  secrets: readonly CachedPassword[];
  refusals: number;
  isDeclined: boolean;
  /** The passwords that were rejected since a new one last worked. */
  readonly rejected: Set<string>;
  /** A password that had worked before it was rejected, and has not been tried since. */
  suspended: { readonly text: string; readonly untilMs: number } | null;
  /**
   * Resolves when the login attempt that is testing a new password has finished. Other servers wait for it, so that a
   * wrong password causes only one failed login.
   */
  last: Promise<void>;
}

function identifyServer(node: string, { service, user, target }: ServiceLogin): string {
  return JSON.stringify([node, service, user, formatDialTarget(target)]);
}

function isVerified(secret: CachedPassword | null): boolean {
  return secret !== null && secret.rightAt.size > 0;
}

/**
 * Manages database passwords. The user is prompted once per cluster, and the password stays in memory only, until the
 * app exits. An unverified password is tried on one server while the others wait, so a wrong password causes one failed
 * login instead of one per server.
 */
export function createPasswordCache(
  prompter: Prompter,
  /** Returns a key that identifies the group of servers that share passwords, normally their cluster. */
  getRealm: (node: string, target: string) => string,
  /** Reads the password file, which may be corrected after the prompts have stopped. */
  lookUpInFile: (prompt: Parameters<Prompter["ask"]>[0]) => Promise<string | null> = () => Promise.resolve(null),
): PasswordCache {
  const accounts = new Map<string, ServiceAccount>();
  const rejectionCounts = new Map<string, number>();
  const waitEndedAt = new Map<string, number>();

  function getAccount({ service, user }: Omit<ServiceLogin, "target">, realm: string): ServiceAccount {
    const key = JSON.stringify([service, user, realm]);
    const known = accounts.get(key);
    if (known !== undefined) return known;
    const created: ServiceAccount = {
      service,
      user,
      realm,
      secrets: [],
      refusals: 0,
      isDeclined: false,
      rejected: new Set(),
      suspended: null,
      last: Promise.resolve(),
    };
    accounts.set(key, created);
    return created;
  }

  /**
   * Finds the cached password to try on a server, preferring a password that this server has accepted before. The
   * search covers all cached accounts, so that a password entered during discovery is still found after the cluster is
   * saved.
   */
  function findPassword(account: ServiceAccount, serverKey: string): CachedPassword | null {
    const own = [account, ...accounts.values()]
      .flatMap(({ secrets }) => secrets)
      .find(({ rightAt }) => rightAt.has(serverKey));
    if (own !== undefined && !account.secrets.includes(own)) account.secrets = [own, ...account.secrets];
    return own ?? account.secrets.find(({ wrongAt }) => !wrongAt.has(serverKey)) ?? null;
  }

  async function promptForPassword(
    account: ServiceAccount,
    serverKey: string,
    node: string,
    login: ServiceLogin,
  ): Promise<CachedPassword | null> {
    const isRefused = (text: string): boolean =>
      account.secrets.some((one) => one.text === text && one.wrongAt.has(serverKey));
    const { service: engine, user } = login;
    const target = formatDialTarget(login.target);
    for (let attempt = account.refusals + 1; attempt <= maxRejections; attempt += 1) {
      const prompt = { kind: "engine-password", node, engine, user, target, attempt } as const;
      // The file answers the first prompt.
      if (attempt === 1 && account.suspended !== null && account.suspended.text === (await lookUpInFile(prompt)))
        continue;
      const response = await prompter.ask(prompt);
      if (response.kind !== "secret") break;
      // Prompt again if this server has already rejected the password just received. That can happen if the answer is a
      // password saved for another server.
      if (isRefused(response.secret)) continue;
      return addPassword(account, response.secret, response.reportResult);
    }
    account.isDeclined = true;
    return null;
  }

  /** Each new password in the file costs at most one failed login, so reading it at every poll cannot lock the account. */
  async function findCorrectedPassword(
    account: ServiceAccount,
    node: string,
    { service: engine, user, target: address }: ServiceLogin,
  ): Promise<CachedPassword | null> {
    const target = formatDialTarget(address);
    const text = await lookUpInFile({ kind: "engine-password", node, engine, user, target, attempt: 1 });
    if (account.suspended?.text === text && performance.now() >= account.suspended.untilMs)
      return addPassword(account, text, undefined);
    const isKnown = text === null || account.rejected.has(text) || account.secrets.some((one) => one.text === text);
    return isKnown ? null : addPassword(account, text, undefined);
  }

  function addPassword(
    account: ServiceAccount,
    text: string,
    reportResult: CachedPassword["reportResult"],
  ): CachedPassword {
    const password = { text, reportResult, rightAt: new Set<string>(), wrongAt: new Set<string>() };
    account.secrets = [password, ...account.secrets];
    account.suspended = null;
    return password;
  }

  function recordAttempt(account: ServiceAccount, serverKey: string, secret: CachedPassword, isRight: boolean): void {
    if (isRight) {
      // A corrected password ends the episode, so that the next rotation is reported like the first.
      if (secret.rightAt.size === 0 && account.rejected.size > 0) {
        account.rejected.clear();
        account.isDeclined = false;
      }
      secret.rightAt.add(serverKey);
      secret.wrongAt.delete(serverKey);
      account.refusals = 0;
      secret.reportResult?.(true);
      return;
    }
    // If the rejected password works on other servers and has never worked on this one, the servers use different
    // passwords. Mark it as wrong for this server only, and keep it for the others.
    if (secret.rightAt.size > 0 && !secret.rightAt.has(serverKey)) return void secret.wrongAt.add(serverKey);
    if (secret.rightAt.size === 0) account.refusals += 1;
    else account.suspended = { text: secret.text, untilMs: performance.now() + secondAttemptAfterMs };
    account.rejected.add(secret.text);
    for (const one of accounts.values()) one.secrets = one.secrets.filter((other) => other !== secret);
    secret.reportResult?.(false);
  }

  function createAttempt(
    account: ServiceAccount,
    { serverKey, node, service }: { readonly serverKey: string; readonly node: string; readonly service: string },
    secret: CachedPassword | null,
    done: () => void,
  ): ServicePasswordAttempt {
    return {
      secret: secret?.text ?? null,
      wasRejected: account.rejected.size > 0 || account.secrets.some(({ wrongAt }) => wrongAt.has(serverKey)),
      settle: (isRight) => {
        if (secret !== null && isRight !== null) recordAttempt(account, serverKey, secret, isRight);
        if (secret !== null && isRight === false)
          rejectionCounts.set(`${service} ${node}`, countRejections(node, service) + 1);
        done();
      },
    };
  }

  const countRejections = (node: string, service: string): number => rejectionCounts.get(`${service} ${node}`) ?? 0;

  function takeVerified(clusterId: string, node: string, login: ServiceLogin): Promise<ServicePasswordAttempt> {
    const account = getAccount(login, clusterId);
    const serverKey = identifyServer(node, login);
    const known = findPassword(account, serverKey);
    const server = { serverKey, node, service: login.service };
    return Promise.resolve(createAttempt(account, server, isVerified(known) ? known : null, () => undefined));
  }

  return {
    withoutPrompts: (clusterId) => ({ take: (node, login) => takeVerified(clusterId, node, login) }),
    countRejections,
    copyRealm: (from, to) => {
      for (const account of [...accounts.values()].filter(({ realm }) => realm === from))
        getAccount(account, to).secrets = account.secrets.filter(({ rightAt }) => rightAt.size > 0);
    },
    take: async (node, login) => {
      const account = getAccount(login, getRealm(node, formatDialTarget(login.target)));
      const serverKey = identifyServer(node, login);
      const server = { serverKey, node, service: login.service };
      const known = findPassword(account, serverKey);
      if (isVerified(known)) return createAttempt(account, server, known, () => undefined);
      const before = account.last;
      let done: () => void = () => undefined;
      account.last = new Promise((resolve) => (done = resolve));
      await before;
      waitEndedAt.set(node, performance.now());
      const now = findPassword(account, serverKey);
      if (isVerified(now)) done();
      if (now !== null) return createAttempt(account, server, now, done);
      const canPrompt = !account.isDeclined && account.refusals < maxRejections;
      try {
        return createAttempt(
          account,
          server,
          await (canPrompt
            ? promptForPassword(account, serverKey, node, login)
            : findCorrectedPassword(account, node, login)),
          done,
        );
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
        account.suspended = null;
      }
    },
  };
}
