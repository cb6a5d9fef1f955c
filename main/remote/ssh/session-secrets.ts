import { createHash } from "node:crypto";
import type { PasswordResultCallback } from "./prompter";
import type { PrivateKey } from "./keys/private-key";

/** An account for which Evenkeel has stopped trying passwords, to avoid a lockout. Shown to the user. */
export interface SuspendedPasswordLogin {
  readonly user: string;
  /**
   * The number of wrong passwords before password logins were suspended. The limit is two, but the number can be lower
   * if the user suspended the logins by dismissing a prompt.
   */
  readonly refusals: number;
}

/** A password that the user entered. `reportResult` is called once it is known whether the password was correct. */
export interface UserEnteredPassword {
  readonly bytes: Buffer;
  readonly reportResult: PasswordResultCallback | undefined;
}

/** The cached SSH password for an account on one host, and the number of login attempts that remain. */
export interface PasswordAttemptState {
  /**
   * The password to try without prompting: the one entered for this host, or the one entered for all hosts of this
   * account.
   */
  readonly known: UserEnteredPassword | null;
  /** The remaining attempts for this account across all hosts. At zero, no password is tried or prompted for. */
  readonly left: number;
}

/**
 * Caches SSH passwords and unlocked keys in memory until the app exits. An unverified password is tried on one host at
 * a time. After two wrong passwords or a dismissed prompt, password logins stop until the user re-enables them, to
 * avoid an account lockout.
 */
export interface SessionSecrets {
  /** Returns the unlocked key for a key file's content. `open` runs only once, however many hosts need the key. */
  openKey(text: string, open: () => Promise<PrivateKey>): Promise<PrivateKey>;
  /**
   * Waits until no other login is prompting for this key file's passphrase. Call the returned function when finished,
   * so that the next login can proceed.
   */
  passphraseTurn(identityFile: string): Promise<() => void>;
  /** Returns the cached passphrase of a key file. It is used for the system ssh client, which decrypts keys itself. */
  getCachedPassphrase(identityFile: string): string | null;
  keepPassphrase(identityFile: string, passphrase: string): void;
  /**
   * Waits until no other login is trying a password for this account, so that a wrong password is not sent to many
   * hosts at once. Call `done` afterwards, so that the next login can proceed.
   */
  turn(user: string, host: string): Promise<{ read(): PasswordAttemptState; done(): void }>;
  given(user: string, host: string, password: UserEnteredPassword, forAllHosts: boolean): void;
  accepted(user: string, tried: UserEnteredPassword): void;
  /** Returns the number of consecutive wrong passwords for this account. */
  refusals(user: string): number;
  refused(user: string, host: string, tried: UserEnteredPassword): void;
  /** Records that the user dismissed a prompt, which stops further prompts for this account. */
  declined(user: string): void;
  stopped(): readonly SuspendedPasswordLogin[];
  /** Re-enables all prompts. Called only at the user's request. */
  askAgain(): void;
  /** Zeroes and discards all stored secrets. */
  wipe(): void;
}

const maxRejections = 2;
/**
 * For this long after a server has accepted a password, that password may be tried on many hosts in parallel. At other
 * times it is tried on one host at a time, to avoid an account lockout.
 */
const recentSuccessMs = 60_000;

interface Account {
  refusals: number;
  declined: boolean;
  provenAtMs: number;
  shared: UserEnteredPassword | null;
  readonly ofHost: Map<string, UserEnteredPassword>;
  last: Promise<void>;
}

export function createSessionSecrets(nowMs: () => number = () => performance.now()): SessionSecrets {
  const accounts = new Map<string, Account>();
  const keys = new Map<string, Promise<PrivateKey>>();
  const passphrases = new Map<string, Buffer>();
  const passphraseTurns = new Map<string, Promise<void>>();

  function getAccount(user: string): Account {
    const known = accounts.get(user);
    if (known !== undefined) return known;
    const created: Account = {
      refusals: 0,
      declined: false,
      provenAtMs: Number.NEGATIVE_INFINITY,
      shared: null,
      ofHost: new Map(),
      last: Promise.resolve(),
    };
    accounts.set(user, created);
    return created;
  }

  /**
   * Removes a rejected password from the cache, whether it was saved for this host or for all hosts. A newer password
   * that has already replaced it is kept.
   */
  function discardPassword(account: Account, host: string, tried: UserEnteredPassword): void {
    const own = account.ofHost.get(host);
    if (tried !== own && tried !== account.shared) return;
    own?.bytes.fill(0);
    account.ofHost.delete(host);
    account.shared?.bytes.fill(0);
    account.shared = null;
  }

  return {
    openKey: (text, open) => {
      const name = createHash("sha256").update(text).digest("hex");
      const known = keys.get(name) ?? open();
      keys.set(name, known);
      // Return the cached result even if unlocking failed, so that the user is not prompted for this key again until
      // they re-enable prompts.
      return known;
    },
    passphraseTurn: async (identityFile) => {
      const before = passphraseTurns.get(identityFile);
      let done = (): void => undefined;
      passphraseTurns.set(identityFile, new Promise((resolve) => (done = resolve)));
      await before;
      return done;
    },
    getCachedPassphrase: (identityFile) => passphrases.get(identityFile)?.toString("utf8") ?? null,
    keepPassphrase: (identityFile, passphrase) => {
      passphrases.set(identityFile, Buffer.from(passphrase, "utf8"));
    },
    turn: async (user, host) => {
      const account = getAccount(user);
      const isFresh = account.shared !== null && nowMs() - account.provenAtMs < recentSuccessMs;
      const before = account.last;
      let done: () => void = () => undefined;
      if (!isFresh) {
        account.last = new Promise((resolve) => (done = resolve));
        await before;
      }
      const read = (): PasswordAttemptState => ({
        known: account.ofHost.get(host) ?? account.shared,
        left: account.declined ? 0 : maxRejections - account.refusals,
      });
      return { read, done };
    },
    given: (user, host, password, forAllHosts) => {
      const account = getAccount(user);
      if (forAllHosts) account.shared = password;
      else account.ofHost.set(host, password);
    },
    refusals: (user) => getAccount(user).refusals,
    accepted: (user, tried) => {
      const account = getAccount(user);
      tried.reportResult?.(true);
      account.refusals = 0;
      account.provenAtMs = nowMs();
    },
    refused: (user, host, tried) => {
      const account = getAccount(user);
      tried.reportResult?.(false);
      account.refusals += 1;
      account.provenAtMs = Number.NEGATIVE_INFINITY;
      discardPassword(account, host, tried);
    },
    declined: (user) => {
      getAccount(user).declined = true;
    },
    stopped: () =>
      [...accounts]
        .filter(([, { declined, refusals }]) => declined || refusals >= maxRejections)
        .map(([user, { refusals }]) => ({ user, refusals })),
    askAgain: () => {
      for (const account of accounts.values()) {
        account.refusals = 0;
        account.declined = false;
      }
      for (const [name, key] of keys) key.catch(() => keys.delete(name));
    },
    wipe: () => {
      for (const account of accounts.values()) {
        account.shared?.bytes.fill(0);
        for (const { bytes } of account.ofHost.values()) bytes.fill(0);
      }
      accounts.clear();
      for (const passphrase of passphrases.values()) passphrase.fill(0);
      passphrases.clear();
      keys.clear();
    },
  };
}
