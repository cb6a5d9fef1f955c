import type { Duplex } from "node:stream";
import type { Clock } from "../../../base/clock";
import type { CommandLimits, CommandOutput, SocketRelay } from "../access";
import { startRelay, type Relay } from "../relay/relay";
import { hostPlace, type RelayPlace } from "../relay/relay-script";
import { shareRelay, type SharedRelay } from "../relay/shared-relay";
import { SshError } from "../ssh-error";
import type { SshConnection, ShellChannel } from "../transport";
import { runWithDeadline } from "../deadline";
import { buildRunAsShellScript, buildRunAsShellCommand, performShellHandshake } from "./account-channel";
import { needsSudo } from "./launch";
import type { SshSessionManager } from "./sessions";
import { createPersistentRemoteShell, RequestNotSentError, type PersistentRemoteShell } from "./shell-worker";
import { createSudoError, type SudoPasswordCache } from "./sudo";

/**
 * Manages the persistent shells and socket relays that run as other accounts on one connection, so that a poll does not
 * run sudo or start any process.
 */
export interface PerAccountShellPool {
  /**
   * Runs a script of shell builtins in the account's persistent shell. If the login is root or that same account, the
   * login's own shell is used.
   */
  read(runAs: string, script: string, limits: CommandLimits): Promise<CommandOutput>;
  /** Connects to a Unix socket as the account, through a relay that lives as long as it has streams. */
  dial(path: string, relay: SocketRelay, deadlineMs: number): Promise<Duplex>;
  /** Clears the cached sudo refusals, so that the next request tries sudo again immediately. */
  forgetRefusals(): void;
}

export interface PerAccountShellPoolDeps {
  readonly node: string;
  readonly clock: Clock;
  readonly newNonce: () => string;
  readonly sudo: SudoPasswordCache;
  readonly connection: SshConnection;
  readonly sessions: SshSessionManager;
  readonly login: () => { readonly account: string; readonly isRoot: boolean; readonly lacksRunuser?: boolean };
}

const startTimeoutMs = 20_000;
/** After sudo refuses, wait this long before retrying, because sudo logs every refusal and may mail it to root. */
const refusalRetryMs = 300_000;
/**
 * The number of SSH sessions per connection that are kept free for commands. A recovery needs one to renew its lock on
 * the host and one to run its current step.
 */
const reservedSessions = 2;

export function createPerAccountShellPool(deps: PerAccountShellPoolDeps): PerAccountShellPool {
  const { node, clock, sessions } = deps;
  const workers = new Map<string, PersistentRemoteShell>();
  const starting = new Map<string, Promise<PersistentRemoteShell>>();
  const refusals = new Map<string, { readonly error: SshError; readonly untilMs: number }>();
  const relays = new Map<string, SharedRelay>();
  let heldSessions = 0;

  deps.connection.onLost((error) => workers.forEach((worker) => worker.close(error)));

  async function openSession(): Promise<ShellChannel> {
    // Refuse to open another long-lived session if too few would remain for recovery commands. The `+ 1` counts the
    // login account's own shell.
    if (heldSessions + 1 + reservedSessions >= sessions.sessionLimit)
      throw new SshError("channel-refused", node, { problem: "ssh/sessions-reserved" });
    heldSessions += 1;
    try {
      const channel = await runWithDeadline(
        node,
        startTimeoutMs,
        (signal) => sessions.open(signal),
        (late) => late.close(),
      );
      return channel.once("close", () => (heldSessions -= 1));
    } catch (error) {
      heldSessions -= 1;
      throw error;
    }
  }

  async function openShellAs(runAs: string): Promise<ShellChannel> {
    const refusal = refusals.get(runAs);
    if (refusal !== undefined && clock.monotonicMs() < refusal.untilMs) throw refusal.error;
    const login = deps.login();
    const channel = await openSession();
    const nonce = deps.newNonce();
    const typed = { wasAsked: false };
    try {
      await performShellHandshake(channel, {
        node,
        nonce,
        script: buildRunAsShellScript(runAs, login, nonce),
        deadlineMs: startTimeoutMs,
        explain: (stderr) =>
          stderr.trim() === ""
            ? new SshError("link-lost", node, { problem: "ssh/connection-closed" })
            : createSudoError(node, login.account, buildRunAsShellCommand(runAs), stderr),
        password: (attempt) => {
          typed.wasAsked = true;
          return deps.sudo.password(node, login.account, attempt);
        },
      });
    } catch (error) {
      if (error instanceof SshError && error.kind.startsWith("sudo-")) {
        refusals.set(runAs, { error, untilMs: clock.monotonicMs() + refusalRetryMs });
        if (error.kind === "sudo-password-wrong") deps.sudo.recordResult(node, login.account, false);
      }
      throw error;
    }
    if (typed.wasAsked) deps.sudo.recordResult(node, login.account, true);
    return channel;
  }

  async function startWorker(runAs: string): Promise<PersistentRemoteShell> {
    const channel = await openShellAs(runAs);
    // Do nothing if this shell hangs (`onAbandoned`), because the login account cannot kill another account's process.
    // The host ends the shell when its channel closes.
    const worker = createPersistentRemoteShell(channel, {
      ...deps,
      onIdle: () => undefined,
      onAbandoned: () => undefined,
    });
    channel.resume();
    workers.set(runAs, worker);
    return worker;
  }

  function getWorker(runAs: string): Promise<PersistentRemoteShell> {
    const worker = workers.get(runAs);
    if (worker?.isUsable === true) return Promise.resolve(worker);
    const started = starting.get(runAs) ?? startWorker(runAs).finally(() => starting.delete(runAs));
    starting.set(runAs, started);
    return started;
  }

  async function read(runAs: string, script: string, limits: CommandLimits): Promise<CommandOutput> {
    if (!needsSudo(buildRunAsShellCommand(runAs), deps.login())) return sessions.read(script, limits);
    for (;;) {
      try {
        return await (await getWorker(runAs)).read(script, limits);
      } catch (error) {
        if (!(error instanceof RequestNotSentError)) throw error;
      }
    }
  }

  async function dial(path: string, { runAs, locate }: SocketRelay, deadlineMs: number): Promise<Duplex> {
    const root = (await read(runAs, locate, { deadlineMs, maxBytes: 4_096 })).stdout.trim();
    if (root === "") throw new SshError("dial-refused", node, { target: path, problem: "ssh/no-listener" });
    return getRelay(runAs, root === "/" ? hostPlace : { root, path }).dial({ kind: "socket", path }, deadlineMs);
  }

  function getRelay(runAs: string, place: RelayPlace): SharedRelay {
    const key = JSON.stringify([runAs, place]);
    const start = async (): Promise<Relay> => startRelay(await openShellAs(runAs), place, deps);
    const relay = relays.get(key) ?? shareRelay(start, "streams");
    relays.set(key, relay);
    return relay;
  }

  return { read, dial, forgetRefusals: () => refusals.clear() };
}
