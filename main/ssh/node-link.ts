import type { Duplex } from "node:stream";
import type { Message } from "../../contract/i18n/message";
import type { Clock } from "../clock";
import type {
  Command,
  DurableState,
  LeaseRequest,
  LeaseState,
  CommandLimits,
  LinkState,
  NodeAccess,
  CommandOutput,
} from "./access";
import { createBackoff } from "./backoff";
import { createAccountShells, type AccountShells } from "./shell/account-shells";
import {
  buildDurableQueryScript,
  getRecordDirectory,
  buildClaimScript,
  assertSpaceAvailable,
  parseDurableState,
  buildSpaceCheckScript,
} from "./shell/durable-run";
import { buildCommandLine, buildFramedCommand, needsSudo } from "./shell/launch";
import { buildLeaseScript, parseLeaseState } from "./shell/lease";
import { runFramedScript } from "./shell/one-command";
import { createSessionManager, type SessionManager } from "./shell/sessions";
import type { ShellProcess } from "./shell/shell-process";
import { getErrorText, SshError } from "./ssh-error";
import {
  isSudoPasswordRequired,
  buildSudoListArgs,
  wasDurableSudoAccepted,
  wasSudoPasswordAccepted,
  type SudoPasswords,
} from "./shell/sudo";
import type { SshConnection } from "./transport";
import { formatSshRoute } from "./config/route";
import { runWithDeadline } from "./deadline";

export interface NodeLinkDeps {
  readonly node: string;
  readonly clock: Clock;
  readonly random: () => number;
  readonly newNonce: () => string;
  readonly sudo: SudoPasswords;
  /** Opens a connection. Aborting the signal cancels the attempt and any prompts for it. */
  readonly connect: (unwanted: AbortSignal) => Promise<SshConnection>;
  readonly transport: () => Message | null;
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
const maxBackoffMs = 60_000;
/** Attempts to kill an abandoned shell are backed off, because each one runs a command on the node. */
const firstKillBackoffMs = 10_000;
const maxKillBackoffMs = 600_000;
const revalidateTimeoutMs = 5_000;
const identityLimits: CommandLimits = { deadlineMs: 10_000, maxBytes: 4_096 };
/** Extra time beyond a durable command's timeout, for SIGTERM, a five-second wait, SIGKILL and the response. */
const terminationGraceMs = 15_000;
const statusQueryLimits: CommandLimits = { deadlineMs: 20_000, maxBytes: 1 << 20 };
/** A host that takes longer than this to answer a lease request is treated as unresponsive. */
const leaseLimits: CommandLimits = { deadlineMs: 10_000, maxBytes: 4_096 };

/**
 * Prints the shell's UID. /proc/self refers to the shell itself, because a builtin reads it. The line looks like this:
 * ```
 * Uid:	1000	1000	1000	1000
 * ```
 */
const identityScript = `while read -r key first rest; do case $key in Uid:) echo "$first";; esac; done </proc/self/status`;

/** An established connection with its sessions and streams. */
interface ActiveConnection {
  readonly connection: SshConnection;
  readonly sessions: SessionManager;
  readonly accounts: AccountShells;
  /** The open forwarded streams. They may be carrying calls that change the cluster. */
  readonly streams: Set<Duplex>;
  /** A callback to run when the last stream has closed. */
  whenQuiet: (() => void) | null;
}

/** Returns the open connection, or establishes one. Rejects if the connection must not be used. */
type ConnectionOpener = () => Promise<ActiveConnection>;

interface SessionInfo {
  readonly roundTripMs: number;
  readonly account: string;
  readonly isRoot: boolean;
  readonly certifiedUntil: number | null;
}

/** Manages the shared SSH connection to one node. It is opened on first use and reopened with backoff when lost. */
export function createNodeLink(deps: NodeLinkDeps): NodeLink {
  let state: LinkState = { state: "idle" };
  let current: ActiveConnection | null = null;
  let identity: SessionInfo | null = null;
  let opening: Promise<ActiveConnection> | null = null;
  let places: number | undefined;
  let sudoNeedsPassword = false;
  let failures = 0;
  let retryAtMs = 0;
  let closed = false;
  const abandoned = new Set<ShellProcess>();
  const endings = createBackoff(deps.clock, { firstMs: firstKillBackoffMs, longestMs: maxKillBackoffMs });
  const unwanted = new AbortController();

  function setState(next: LinkState): void {
    state = next;
    deps.changed(next);
  }

  /**
   * Returns the current connection or starts a new one. During the backoff period it rejects immediately with the last
   * error.
   */
  function open(): Promise<ActiveConnection> {
    if (closed) return Promise.reject(new SshError("closed", deps.node));
    if (current !== null) return Promise.resolve(current);
    if (opening !== null) return opening;
    if (state.state === "broken" && deps.clock.monotonicMs() < retryAtMs) return Promise.reject(state.error);
    if (state.state !== "broken") setState({ state: "connecting" });
    opening = establish().finally(() => (opening = null));
    return opening;
  }

  async function establish(): Promise<ActiveConnection> {
    let made: ActiveConnection | null = null;
    try {
      const connection = await deps.connect(unwanted.signal);
      const onExhausted = (error: SshError): void => {
        const renew = (): void => {
          handleConnectionLoss(opened, error);
          // Forget the learned session limit, because hung shells made it look lower than it is.
          places = undefined;
          connection.close();
        };
        // Do not interrupt a call in progress just because sessions ran out. Reconnect as soon as the open streams have
        // closed.
        if (opened.streams.size > 0) opened.whenQuiet = renew;
        else renew();
      };
      const sessions = createSessionManager(connection, { ...deps, abandoned, endings, onExhausted }, places);
      const accounts = createAccountShells({ ...deps, connection, sessions, login: requireSessionInfo });
      const opened: ActiveConnection = (made = { connection, sessions, accounts, streams: new Set(), whenQuiet: null });
      if (closed) throw new SshError("closed", deps.node);
      current = made;
      connection.onLost((error) => handleConnectionLoss(opened, error));
      identity = await deps.settle(() => identify(opened));
      failures = 0;
      setState({ state: "ready", since: deps.clock.nowMs(), ...identity });
      return made;
    } catch (error) {
      const problem =
        error instanceof SshError ? error : new SshError("link-lost", deps.node, { problem: getErrorText(error) });
      current = null;
      made?.sessions.close(problem);
      made?.connection.close();
      markBroken(problem);
      throw problem;
    }
  }

  async function identify({ connection, sessions }: ActiveConnection): Promise<SessionInfo> {
    await sessions.begin();
    await sessions.read(":", identityLimits);
    const result = await sessions.read(identityScript, identityLimits);
    const { login, certifiedUntil } = connection;
    const isRoot = result.stdout.trim() === "0";
    return { roundTripMs: result.tookMs, account: login.user, isRoot, certifiedUntil };
  }

  function handleConnectionLoss(which: ActiveConnection, error: SshError): void {
    if (current !== which) return;
    current = null;
    places = which.sessions.places;
    which.sessions.close(error);
    if (opening === null) markBroken(error);
  }

  function markBroken(error: SshError): void {
    const wasBrokenSince = state.state === "broken" ? state.since : deps.clock.nowMs();
    const pauseMs = Math.min(maxBackoffMs, firstBackoffMs * 2 ** failures);
    failures += 1;
    retryAtMs = deps.clock.monotonicMs() + pauseMs * (0.75 + 0.5 * deps.random());
    if (!closed) setState({ state: "broken", since: wasBrokenSince, error });
  }

  function requireSessionInfo(): SessionInfo {
    if (identity === null) throw new SshError("closed", deps.node);
    return identity;
  }

  /** Runs a script in a new session. Rejects only if the script has not been written to the channel. */
  async function send(
    getConnection: ConnectionOpener,
    limits: CommandLimits,
    script: (nonce: string) => string,
    password?: (attempt: number) => Promise<string | null>,
  ): Promise<CommandOutput> {
    const startedAtMs = deps.clock.monotonicMs();
    const { channel, made } = await runWithDeadline(deps.node, limits.deadlineMs, async (signal) => {
      const made = await getConnection();
      return { channel: await made.sessions.open(signal), made };
    });
    const nonce = deps.newNonce();
    return runFramedScript(channel, script(nonce), limits, {
      clock: deps.clock,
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
  async function runWithSudoPassword<T>(
    work: (password: (attempt: number) => Promise<string | null>) => Promise<T>,
    wasRight: (outcome: T) => boolean | null,
  ): Promise<T> {
    const { account } = requireSessionInfo();
    const last: { given: string | null } = { given: null };
    const outcome = await work(async (attempt) => (last.given = await deps.sudo.password(deps.node, account, attempt)));
    const isRight = last.given === null ? null : wasRight(outcome);
    if (isRight !== null) deps.sudo.judge(deps.node, account, isRight);
    return outcome;
  }

  /**
   * Runs a read-only command, which is safe to retry. It is first sent without a password, then again with sudo
   * authentication if sudo requires it.
   */
  async function run(getConnection: ConnectionOpener, command: Command, limits: CommandLimits): Promise<CommandOutput> {
    await runWithDeadline(deps.node, limits.deadlineMs, getConnection);
    const line = command.checksPermissionOnly ? ":" : buildCommandLine(command, requireSessionInfo());
    if (!needsSudo(command, requireSessionInfo()))
      return send(getConnection, limits, (nonce) => buildFramedCommand(line, command.stdin, nonce));
    if (!sudoNeedsPassword && !command.checksPermissionOnly) {
      const output = await send(getConnection, limits, (nonce) => buildFramedCommand(line, command.stdin, nonce));
      if (!isSudoPasswordRequired(output.stderr)) return output;
      sudoNeedsPassword = true;
    }
    const sudo = { listing: buildSudoListArgs(command) };
    const buildFramedScript = (nonce: string): string => buildFramedCommand(line, command.stdin, nonce, sudo);
    return runWithSudoPassword(
      (password) => send(getConnection, limits, buildFramedScript, password),
      wasSudoPasswordAccepted,
    );
  }

  async function runDurably(
    getConnection: ConnectionOpener,
    id: string,
    command: Command,
    limits: CommandLimits,
    lease?: Pick<LeaseRequest, "id" | "livesMs">,
  ): Promise<DurableState> {
    await runWithDeadline(deps.node, limits.deadlineMs, getConnection);
    const login = requireSessionInfo();
    const isViaSudo = needsSudo(command, login);
    const line = buildCommandLine(command, login);
    const extendedLimits: CommandLimits = {
      deadlineMs: limits.deadlineMs + terminationGraceMs,
      maxBytes: limits.maxBytes + 4_096,
    };
    const base = getRecordDirectory(login.isRoot);
    const claim = (nonce: string): string =>
      buildClaimScript({ id, command, line, limits, nonce, viaSudo: isViaSudo, base, ...(lease && { lease }) });
    const sendAndReadState = async (password?: (attempt: number) => Promise<string | null>): Promise<DurableState> =>
      parseDurableState(deps.node, await send(getConnection, extendedLimits, claim, password), login.account, command);
    return isViaSudo ? runWithSudoPassword(sendAndReadState, wasDurableSudoAccepted) : sendAndReadState();
  }

  async function queryDurableCommand(
    getConnection: ConnectionOpener,
    act: "report" | "withdraw" | "cancel",
    id: string,
  ): Promise<DurableState> {
    await runWithDeadline(deps.node, statusQueryLimits.deadlineMs, getConnection);
    const { account, isRoot } = requireSessionInfo();
    const output = await send(getConnection, statusQueryLimits, (nonce) =>
      buildDurableQueryScript(act, id, getRecordDirectory(isRoot), nonce),
    );
    return parseDurableState(deps.node, output, account, null);
  }

  async function ensureRecordDirectory(getConnection: ConnectionOpener): Promise<void> {
    await runWithDeadline(deps.node, statusQueryLimits.deadlineMs, getConnection);
    assertSpaceAvailable(
      deps.node,
      await send(getConnection, statusQueryLimits, (nonce) =>
        buildSpaceCheckScript(getRecordDirectory(requireSessionInfo().isRoot), nonce),
      ),
    );
  }

  async function sendLeaseRequest(getConnection: ConnectionOpener, result: LeaseRequest): Promise<LeaseState> {
    return parseLeaseState(
      deps.node,
      await send(getConnection, leaseLimits, (nonce) => buildLeaseScript(result, nonce)),
    );
  }

  async function openOnRoute(way: string): Promise<ActiveConnection> {
    const made = await open();
    const after = formatSshRoute(made.connection.login);
    if (after !== way) throw new SshError("way-changed", deps.node, { before: way, after });
    return made;
  }

  /** The timeout covers only the connection, because it must not run while sudo waits for a password. */
  async function openAccounts(getConnection: ConnectionOpener, deadlineMs: number): Promise<AccountShells> {
    const { accounts } = await runWithDeadline(deps.node, deadlineMs, async () => {
      await opening;
      return getConnection();
    });
    return accounts;
  }

  function createNodeAccess(getConnection: ConnectionOpener): NodeAccess {
    return {
      node: deps.node,
      state: () => state,
      transport: () => {
        const how = deps.transport();
        return how === null ? null : { how, isOpen: current !== null };
      },
      login: () => current?.connection.login ?? null,
      by: (way) => createNodeAccess(() => openOnRoute(way)),
      ready: async () => void (await getConnection()),
      read: (script, { runAs, ...limits }) =>
        runAs !== undefined
          ? openAccounts(getConnection, limits.deadlineMs).then((accounts) => accounts.read(runAs, script, limits))
          : runWithDeadline(deps.node, limits.deadlineMs, async (signal) => {
              const { sessions } = await getConnection();
              signal.throwIfAborted();
              return sessions.read(script, limits);
            }),
      shown: (command) => buildCommandLine(command, requireSessionInfo()),
      run: (command, limits) => run(getConnection, command, limits),
      runDurably: (id, command, limits, held) => runDurably(getConnection, id, command, limits, held),
      provideRoom: () => ensureRecordDirectory(getConnection),
      lease: (result) => sendLeaseRequest(getConnection, result),
      reattach: (id) => queryDurableCommand(getConnection, "report", id),
      withdraw: (id) => queryDurableCommand(getConnection, "withdraw", id),
      cancel: (id) => queryDurableCommand(getConnection, "cancel", id),
      dial: async (target, limits) =>
        target.kind === "socket" && target.relay !== undefined
          ? (await openAccounts(getConnection, limits.deadlineMs)).dial(target.path, target.relay, limits.deadlineMs)
          : runWithDeadline(
              deps.node,
              limits.deadlineMs,
              async () => {
                const made = await getConnection();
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

  const anyRouteAccess = createNodeAccess(open);
  return {
    ...anyRouteAccess,
    // Fast path: an ordinary read on an open connection needs no extra promise or timer.
    read: (script, limits) =>
      current === null || limits.runAs !== undefined
        ? anyRouteAccess.read(script, limits)
        : current.sessions.read(script, limits),
    revalidate: async () => {
      failures = 0;
      retryAtMs = 0;
      const suspected = current;
      if (suspected === null || identity === null || opening !== null) return;
      setState({ state: "connecting" });
      try {
        const proof = { deadlineMs: revalidateTimeoutMs, maxBytes: 4_096 };
        const { tookMs } = await suspected.sessions.read(":", proof);
        identity = { ...identity, roundTripMs: tookMs };
        if (current === suspected) setState({ state: "ready", since: deps.clock.nowMs(), ...identity });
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
