import type { Duplex } from "node:stream";
import type { Sentence } from "../../contract/i18n/message";
import type { Clock } from "../clock";
import type { Command, DurableState, LeaseAsk, LeaseState, Limits, LinkState, NodeAccess, Output } from "./access";
import { createBackoff } from "./backoff";
import { createAccountShells, type AccountShells } from "./shell/account-shells";
import { askScript, baseOf, claimScript, readRoom, readState, roomScript } from "./shell/durable-run";
import { commandLine, framedRun, needsSudo } from "./shell/launch";
import { leaseScript, readLease } from "./shell/lease";
import { converse } from "./shell/one-command";
import { createSessions, type Sessions } from "./shell/sessions";
import type { ShellProcess } from "./shell/shell-process";
import { problemOf, SshError } from "./ssh-error";
import { asksForPassword, listingOf, wasRightForChange, wasRightForRead, type SudoPasswords } from "./shell/sudo";
import type { Connection } from "./transport";
import { routeOf } from "./config/route";
import { within } from "./within";

export interface NodeLinkParts {
  readonly node: string;
  readonly clock: Clock;
  readonly random: () => number;
  readonly newNonce: () => string;
  readonly sudo: SudoPasswords;
  /** Opens a connection. Aborting the signal cancels the attempt and any prompts for it. */
  readonly connect: (unwanted: AbortSignal) => Promise<Connection>;
  readonly transport: () => Sentence | null;
  /**
   * Limits the concurrency of the setup after a login, so that hundreds of initial shells do not start on one host at
   * once.
   */
  readonly settle: <T>(work: () => Promise<T>) => Promise<T>;
  readonly changed: (state: LinkState) => void;
}

export interface NodeLink extends NodeAccess {
  /** Checks that the connection still responds, and closes it if not. Never rejects. */
  revalidate(): Promise<void>;
  /** Skips the remaining backoff before the next connection attempt. */
  retryNow(): void;
  close(): void;
}

const firstBackoffMs = 1_000;
const longestBackoffMs = 60_000;
/** Attempts to kill an abandoned shell are backed off, because each one runs a command on the node. */
const firstEndingPauseMs = 10_000;
const longestEndingPauseMs = 600_000;
const proofMs = 5_000;
const identityLimits: Limits = { deadlineMs: 10_000, maxBytes: 4_096 };
/** Extra time beyond a durable command's timeout, for SIGTERM, a five-second wait, SIGKILL and the response. */
const endingMs = 15_000;
const askLimits: Limits = { deadlineMs: 20_000, maxBytes: 1 << 20 };
/** A host that takes longer than this to answer a lease request is treated as unresponsive. */
const leaseLimits: Limits = { deadlineMs: 10_000, maxBytes: 4_096 };

/**
 * Prints the shell's UID. /proc/self refers to the shell itself, because a builtin reads it. The line looks like this:
 * ```
 * Uid:	1000	1000	1000	1000
 * ```
 */
const identityScript = `while read -r key first rest; do case $key in Uid:) echo "$first";; esac; done </proc/self/status`;

/** An established connection with its sessions and streams. */
interface Made {
  readonly connection: Connection;
  readonly sessions: Sessions;
  readonly accounts: AccountShells;
  /** The open forwarded streams. They may be carrying calls that change the cluster. */
  readonly streams: Set<Duplex>;
  /** A callback to run when the last stream has closed. */
  whenQuiet: (() => void) | null;
}

/** Returns the open connection, or establishes one. Rejects if the connection must not be used. */
type Open = () => Promise<Made>;

interface Identity {
  readonly roundTripMs: number;
  readonly account: string;
  readonly isRoot: boolean;
  readonly certifiedUntil: number | null;
}

/** Manages the shared SSH connection to one node. It is opened on first use and reopened with backoff when lost. */
export function createNodeLink(parts: NodeLinkParts): NodeLink {
  let state: LinkState = { state: "idle" };
  let current: Made | null = null;
  let identity: Identity | null = null;
  let opening: Promise<Made> | null = null;
  let places: number | undefined;
  let sudoWantsPassword = false;
  let failures = 0;
  let retryAtMs = 0;
  let closed = false;
  const abandoned = new Set<ShellProcess>();
  const endings = createBackoff(parts.clock, { firstMs: firstEndingPauseMs, longestMs: longestEndingPauseMs });
  const unwanted = new AbortController();

  function move(next: LinkState): void {
    state = next;
    parts.changed(next);
  }

  /**
   * Returns the current connection or starts a new one. During the backoff period it rejects immediately with the last
   * error.
   */
  function open(): Promise<Made> {
    if (closed) return Promise.reject(new SshError("closed", parts.node));
    if (current !== null) return Promise.resolve(current);
    if (opening !== null) return opening;
    if (state.state === "broken" && parts.clock.monotonicMs() < retryAtMs) return Promise.reject(state.error);
    if (state.state !== "broken") move({ state: "connecting" });
    opening = establish().finally(() => (opening = null));
    return opening;
  }

  async function establish(): Promise<Made> {
    let made: Made | null = null;
    try {
      const connection = await parts.connect(unwanted.signal);
      const onExhausted = (error: SshError): void => {
        const renew = (): void => {
          lose(opened, error);
          // Forget the learned session limit, because hung shells made it look lower than it is.
          places = undefined;
          connection.close();
        };
        // Do not interrupt a call in progress just because sessions ran out. Reconnect as soon as the open streams have
        // closed.
        if (opened.streams.size > 0) opened.whenQuiet = renew;
        else renew();
      };
      const sessions = createSessions(connection, { ...parts, abandoned, endings, onExhausted }, places);
      const accounts = createAccountShells({ ...parts, connection, sessions, login: known });
      const opened: Made = (made = { connection, sessions, accounts, streams: new Set(), whenQuiet: null });
      if (closed) throw new SshError("closed", parts.node);
      current = made;
      connection.onLost((error) => lose(opened, error));
      identity = await parts.settle(() => identify(opened));
      failures = 0;
      move({ state: "ready", since: parts.clock.nowMs(), ...identity });
      return made;
    } catch (error) {
      const problem =
        error instanceof SshError ? error : new SshError("link-lost", parts.node, { problem: problemOf(error) });
      current = null;
      made?.sessions.close(problem);
      made?.connection.close();
      broken(problem);
      throw problem;
    }
  }

  async function identify({ connection, sessions }: Made): Promise<Identity> {
    await sessions.begin();
    await sessions.read(":", identityLimits);
    const asked = await sessions.read(identityScript, identityLimits);
    const { login, certifiedUntil } = connection;
    const isRoot = asked.stdout.trim() === "0";
    return { roundTripMs: asked.tookMs, account: login.user, isRoot, certifiedUntil };
  }

  function lose(which: Made, error: SshError): void {
    if (current !== which) return;
    current = null;
    places = which.sessions.places;
    which.sessions.close(error);
    if (opening === null) broken(error);
  }

  function broken(error: SshError): void {
    const wasBrokenSince = state.state === "broken" ? state.since : parts.clock.nowMs();
    const pauseMs = Math.min(longestBackoffMs, firstBackoffMs * 2 ** failures);
    failures += 1;
    retryAtMs = parts.clock.monotonicMs() + pauseMs * (0.75 + 0.5 * parts.random());
    if (!closed) move({ state: "broken", since: wasBrokenSince, error });
  }

  function known(): Identity {
    if (identity === null) throw new SshError("closed", parts.node);
    return identity;
  }

  /** Runs a script in a new session. Rejects only if the script has not been written to the channel. */
  async function send(
    openBy: Open,
    limits: Limits,
    script: (nonce: string) => string,
    password?: (attempt: number) => Promise<string | null>,
  ): Promise<Output> {
    const startedAtMs = parts.clock.monotonicMs();
    const { channel, made } = await within(parts.node, limits.deadlineMs, async (signal) => {
      const made = await openBy();
      return { channel: await made.sessions.open(signal), made };
    });
    const nonce = parts.newNonce();
    return converse(channel, script(nonce), limits, {
      clock: parts.clock,
      nonce,
      startedAtMs,
      onLost: made.connection.onLost,
      ...(password && { password }),
    });
  }

  /**
   * Runs `work`, prompting the user if sudo needs a password. The command's outcome shows whether the password was
   * correct.
   */
  async function viaSudo<T>(
    work: (password: (attempt: number) => Promise<string | null>) => Promise<T>,
    wasRight: (outcome: T) => boolean | null,
  ): Promise<T> {
    const { account } = known();
    const last: { given: string | null } = { given: null };
    const outcome = await work(
      async (attempt) => (last.given = await parts.sudo.password(parts.node, account, attempt)),
    );
    const isRight = last.given === null ? null : wasRight(outcome);
    if (isRight !== null) parts.sudo.judge(parts.node, account, isRight);
    return outcome;
  }

  /**
   * Runs a read-only command, which is safe to retry. It is first sent without a password, then again with sudo
   * authentication if sudo requires it.
   */
  async function run(openBy: Open, command: Command, limits: Limits): Promise<Output> {
    await within(parts.node, limits.deadlineMs, openBy);
    const line = command.checksPermissionOnly ? ":" : commandLine(command, known());
    if (!needsSudo(command, known())) return send(openBy, limits, (nonce) => framedRun(line, command.stdin, nonce));
    if (!sudoWantsPassword && !command.checksPermissionOnly) {
      const output = await send(openBy, limits, (nonce) => framedRun(line, command.stdin, nonce));
      if (!asksForPassword(output.stderr)) return output;
      sudoWantsPassword = true;
    }
    const sudo = { listing: listingOf(command) };
    const framedBy = (nonce: string): string => framedRun(line, command.stdin, nonce, sudo);
    return viaSudo((password) => send(openBy, limits, framedBy, password), wasRightForRead);
  }

  async function runDurably(
    openBy: Open,
    id: string,
    command: Command,
    limits: Limits,
    lease?: Pick<LeaseAsk, "id" | "livesMs">,
  ): Promise<DurableState> {
    await within(parts.node, limits.deadlineMs, openBy);
    const login = known();
    const isViaSudo = needsSudo(command, login);
    const line = commandLine(command, login);
    const waited: Limits = { deadlineMs: limits.deadlineMs + endingMs, maxBytes: limits.maxBytes + 4_096 };
    const base = baseOf(login.isRoot);
    const claim = (nonce: string): string =>
      claimScript({ id, command, line, limits, nonce, viaSudo: isViaSudo, base, ...(lease && { lease }) });
    const stateAfter = async (password?: (attempt: number) => Promise<string | null>): Promise<DurableState> =>
      readState(parts.node, await send(openBy, waited, claim, password), login.account, command);
    return isViaSudo ? viaSudo(stateAfter, wasRightForChange) : stateAfter();
  }

  async function ask(openBy: Open, act: "report" | "withdraw" | "cancel", id: string): Promise<DurableState> {
    await within(parts.node, askLimits.deadlineMs, openBy);
    const { account, isRoot } = known();
    const output = await send(openBy, askLimits, (nonce) => askScript(act, id, baseOf(isRoot), nonce));
    return readState(parts.node, output, account, null);
  }

  async function provideRoom(openBy: Open): Promise<void> {
    await within(parts.node, askLimits.deadlineMs, openBy);
    readRoom(parts.node, await send(openBy, askLimits, (nonce) => roomScript(baseOf(known().isRoot), nonce)));
  }

  async function lease(openBy: Open, asked: LeaseAsk): Promise<LeaseState> {
    return readLease(parts.node, await send(openBy, leaseLimits, (nonce) => leaseScript(asked, nonce)));
  }

  async function openOnly(way: string): Promise<Made> {
    const made = await open();
    const after = routeOf(made.connection.login);
    if (after !== way) throw new SshError("way-changed", parts.node, { before: way, after });
    return made;
  }

  /** The timeout covers only the connection, because it must not run while sudo waits for a password. */
  async function openAccounts(openBy: Open, deadlineMs: number): Promise<AccountShells> {
    const { accounts } = await within(parts.node, deadlineMs, async () => {
      await opening;
      return openBy();
    });
    return accounts;
  }

  function accessBy(openBy: Open): NodeAccess {
    return {
      node: parts.node,
      state: () => state,
      transport: () => {
        const how = parts.transport();
        return how === null ? null : { how, isOpen: current !== null };
      },
      login: () => current?.connection.login ?? null,
      by: (way) => accessBy(() => openOnly(way)),
      ready: async () => void (await openBy()),
      read: (script, { runAs, ...limits }) =>
        runAs !== undefined
          ? openAccounts(openBy, limits.deadlineMs).then((accounts) => accounts.read(runAs, script, limits))
          : within(parts.node, limits.deadlineMs, async (signal) => {
              const { sessions } = await openBy();
              signal.throwIfAborted();
              return sessions.read(script, limits);
            }),
      shown: (command) => commandLine(command, known()),
      run: (command, limits) => run(openBy, command, limits),
      runDurably: (id, command, limits, held) => runDurably(openBy, id, command, limits, held),
      provideRoom: () => provideRoom(openBy),
      lease: (asked) => lease(openBy, asked),
      reattach: (id) => ask(openBy, "report", id),
      withdraw: (id) => ask(openBy, "withdraw", id),
      cancel: (id) => ask(openBy, "cancel", id),
      dial: async (target, limits) =>
        target.kind === "socket" && target.relay !== undefined
          ? (await openAccounts(openBy, limits.deadlineMs)).dial(target.path, target.relay, limits.deadlineMs)
          : within(
              parts.node,
              limits.deadlineMs,
              async () => {
                const made = await openBy();
                const stream = await made.connection.dial(target, limits.deadlineMs);
                made.streams.add(stream);
                stream.once("close", () => {
                  made.streams.delete(stream);
                  if (made.streams.size === 0) made.whenQuiet?.();
                });
                return stream;
              },
              // Destroy a stream that opens after the timeout. It has no error listener, so a lost connection would
              // crash the process.
              (late) => void late.destroy(),
            ),
    };
  }

  const anyWay = accessBy(open);
  return {
    ...anyWay,
    // Fast path: an ordinary read on an open connection needs no extra promise or timer.
    read: (script, limits) =>
      current === null || limits.runAs !== undefined
        ? anyWay.read(script, limits)
        : current.sessions.read(script, limits),
    revalidate: async () => {
      failures = 0;
      retryAtMs = 0;
      const suspected = current;
      if (suspected === null || identity === null || opening !== null) return;
      move({ state: "connecting" });
      try {
        const proof = { deadlineMs: proofMs, maxBytes: 4_096 };
        const { tookMs } = await suspected.sessions.read(":", proof);
        identity = { ...identity, roundTripMs: tookMs };
        if (current === suspected) move({ state: "ready", since: parts.clock.nowMs(), ...identity });
      } catch {
        // Close a connection that fails the check for any reason. The next request reconnects without backoff.
        suspected.connection.close();
        failures = 0;
        retryAtMs = 0;
      }
    },
    retryNow: () => {
      retryAtMs = 0;
      current?.accounts.forgetRefusals();
    },
    close: () => {
      closed = true;
      unwanted.abort();
      const last = current;
      current = null;
      last?.sessions.close();
      last?.connection.close();
    },
  };
}
