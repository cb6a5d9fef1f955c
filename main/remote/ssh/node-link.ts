import type { Message } from "../../../contract/i18n/message";
import type { Clock } from "../../base/clock";
import type { CommandLimits, SshConnectionState, HostSshClient } from "./access";
import { createBackoff } from "./backoff";
import { createDialler } from "./dialler";
import { createPerAccountShellPool } from "./shell/account-shells";
import { createSshSessionManager } from "./shell/sessions";
import type { ShellProcess } from "./shell/shell-process";
import { getErrorText, SshError } from "./ssh-error";
import type { SudoPasswordCache } from "./shell/sudo";
import type { SshConnection } from "./transport";
import type { ActiveConnection, SshSessionInfo } from "./active-connection";
import { createHostSshClient } from "./host-client";

export interface ManagedSshConnectionDeps {
  readonly node: string;
  readonly clock: Clock;
  readonly random: () => number;
  readonly newNonce: () => string;
  readonly sudo: SudoPasswordCache;
  /** Opens a connection. Aborting the signal cancels the attempt and any prompts for it. */
  readonly connect: (unwanted: AbortSignal) => Promise<SshConnection>;
  readonly transport: () => Message | null;
  /**
   * Runs the post-login setup through a concurrency limiter, so that hundreds of shells do not start on one host at
   * once.
   */
  readonly settle: <T>(work: () => Promise<T>) => Promise<T>;
  readonly changed: (state: SshConnectionState) => void;
}

export interface ManagedSshConnection extends HostSshClient {
  /** Checks that the connection still responds, and closes it if not. Never rejects. */
  revalidate(): Promise<void>;
  /** Skips the remaining backoff before the next connection attempt. */
  retryNow(): void;
  /**
   * Closes the connection to a host that is known to be off the network. Requests then fail immediately with `error`
   * until the host responds or `retryNow` is called.
   */
  abandon(error: SshError): void;
  close(): void;
}

const firstBackoffMs = 1_000;
const maxBackoffMs = 60_000;
/**
 * The initial delay before trying again to kill a hung remote shell. The delay grows after each failure, because every
 * attempt runs a command on the host.
 */
const firstKillBackoffMs = 10_000;
const maxKillBackoffMs = 600_000;
const revalidateTimeoutMs = 5_000;
const identityLimits: CommandLimits = { deadlineMs: 10_000, maxBytes: 4_096 };

/**
 * A script that prints the remote shell's UID from /proc/self/status. Only builtins are used, so /proc/self is the
 * shell itself. The line that it parses looks like this:
 * ```
 * Uid:	1000	1000	1000	1000
 * ```
 */
const identityScript = `while read -r key first rest; do case $key in Uid:) echo "$first";; esac; done </proc/self/status`;

/** Manages the shared SSH connection to one node. It is opened on first use and reopened with backoff when lost. */
export function createManagedSshConnection(deps: ManagedSshConnectionDeps): ManagedSshConnection {
  let state: SshConnectionState = { state: "idle" };
  let current: ActiveConnection | null = null;
  let identity: SshSessionInfo | null = null;
  let opening: Promise<ActiveConnection> | null = null;
  let sessionLimit: number | undefined;
  let failures = 0;
  let retryAtMs = 0;
  let closed = false;
  /** The error that requests fail with while the host is known to be off the network, or null otherwise. */
  let lostError: SshError | null = null;
  const abandoned = new Set<ShellProcess>();
  const endings = createBackoff(deps.clock, { firstMs: firstKillBackoffMs, longestMs: maxKillBackoffMs });
  const unwanted = new AbortController();

  function setState(next: SshConnectionState): void {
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
    if (lostError !== null) return reconnectInBackground(lostError);
    if (opening !== null) return opening;
    if (state.state === "broken" && deps.clock.monotonicMs() < retryAtMs) return Promise.reject(state.error);
    if (state.state !== "broken") setState({ state: "connecting" });
    opening = establish().finally(() => (opening = null));
    return opening;
  }

  /**
   * Starts a reconnect attempt in the background and rejects immediately, so that callers do not wait for an attempt
   * that will probably time out.
   */
  function reconnectInBackground(error: SshError): Promise<never> {
    if (opening === null && deps.clock.monotonicMs() >= retryAtMs) {
      opening = establish().finally(() => (opening = null));
      opening.catch(() => undefined);
    }
    return Promise.reject(error);
  }

  async function establish(): Promise<ActiveConnection> {
    let established: ActiveConnection | null = null;
    try {
      const connection = await deps.connect(unwanted.signal);
      lostError = null;
      const onExhausted = (error: SshError): void => {
        const renew = (): void => {
          handleConnectionLoss(opened, error);
          // Forget the estimate of how many sessions sshd allows per connection. The estimate is too low, because hung
          // shells were occupying some of the sessions.
          sessionLimit = undefined;
          connection.close();
        };
        // The connection has run out of SSH sessions and must be replaced. Wait for its open streams to close first, so
        // that no database call is interrupted.
        if (opened.streams.size > 0) opened.whenQuiet = renew;
        else renew();
      };
      const sessions = createSshSessionManager(connection, { ...deps, abandoned, endings, onExhausted }, sessionLimit);
      const accounts = createPerAccountShellPool({ ...deps, connection, sessions, login: requireSessionInfo });
      const opened: ActiveConnection = (established = {
        connection,
        sessions,
        accounts,
        dialler: createDialler({ ...deps, connection, sessions }),
        streams: new Set(),
        whenQuiet: null,
      });
      if (closed) throw new SshError("closed", deps.node);
      current = established;
      connection.onLost((error) => handleConnectionLoss(opened, error));
      identity = await deps.settle(() => readSessionInfo(opened));
      failures = 0;
      setState({ state: "ready", since: deps.clock.nowMs(), ...identity });
      return established;
    } catch (error) {
      const problem =
        error instanceof SshError ? error : new SshError("link-lost", deps.node, { problem: getErrorText(error) });
      current = null;
      established?.sessions.close(problem);
      established?.connection.close();
      markBroken(problem);
      throw problem;
    }
  }

  function handleConnectionLoss(which: ActiveConnection, error: SshError): void {
    if (current !== which) return;
    current = null;
    sessionLimit = which.sessions.sessionLimit;
    which.sessions.close(error);
    if (opening === null) markBroken(error);
  }

  function markBroken(error: SshError): void {
    const fellSilent = state.state === "ready" && error.kind === "silent";
    const onset = state.state === "broken" ? state : { since: deps.clock.nowMs(), ...(fellSilent && { fellSilent }) };
    const pauseMs = Math.min(maxBackoffMs, firstBackoffMs * 2 ** failures);
    failures += 1;
    retryAtMs = deps.clock.monotonicMs() + pauseMs * (0.75 + 0.5 * deps.random());
    if (error !== lostError && error.kind !== "silent" && error.kind !== "unreachable") lostError = null;
    if (!closed) setState({ ...onset, state: "broken", error: lostError ?? error });
  }

  function requireSessionInfo(): SshSessionInfo {
    if (identity === null) throw new SshError("closed", deps.node);
    return identity;
  }

  const anyRouteAccess = createHostSshClient(deps, {
    open,
    getState: () => state,
    getCurrent: () => current,
    getOpening: () => opening,
    isOffNetwork: () => lostError !== null,
    requireSessionInfo,
  });
  return {
    ...anyRouteAccess,
    // Fast path: if the connection is open and the script runs as the login account, send it directly, without an extra
    // promise or timer.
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
        // The connection failed its liveness check, so close it whatever the error was. The next request reconnects
        // without backoff.
        suspected.connection.close();
        failures = 0;
        retryAtMs = 0;
      }
    },
    abandon: (error) => {
      const last = current;
      // Do not close a connection that has just been established. It proves that the host is reachable, so the caller's
      // information that the host is off the network is out of date.
      if (last !== null && opening !== null) return;
      lostError = error;
      if (last !== null) handleConnectionLoss(last, error);
      else if (state.state === "broken") setState({ ...state, error });
      last?.connection.close();
    },
    retryNow: () => {
      lostError = null;
      retryAtMs = 0;
      current?.accounts.forgetRefusals();
      current?.dialler.forgetFailure();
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

async function readSessionInfo({ connection, sessions }: ActiveConnection): Promise<SshSessionInfo> {
  await sessions.begin();
  await sessions.read(":", identityLimits);
  const [result, runuser] = await Promise.all([
    sessions.read(identityScript, identityLimits),
    sessions.read("command -v runuser", identityLimits),
  ]);
  const { login, certifiedUntil } = connection;
  const isRoot = result.stdout.trim() === "0";
  const info = { roundTripMs: result.tookMs, account: login.user, isRoot, certifiedUntil };
  return runuser.stdout === "" ? { ...info, lacksRunuser: true } : info;
}
