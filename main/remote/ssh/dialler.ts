import type { Duplex } from "node:stream";
import type { Clock } from "../../base/clock";
import type { DialTarget } from "./access";
import { formatDialTarget } from "./built-in/built-in-channels";
import { startRelay, type Relay } from "./relay/relay";
import { hostPlace } from "./relay/relay-script";
import { shareRelay } from "./relay/shared-relay";
import { bindArguments, loadScript } from "./script";
import type { SshSessionManager } from "./shell/sessions";
import { SshError } from "./ssh-error";
import type { SshConnection } from "./transport";
import { visitTableScript } from "./visit-table";

/** Opens streams as the login account on one connection: by forwarding, or through the relay if the user chose it. */
export interface Dialler {
  readonly dial: SshConnection["dial"];
  /** Resolves at once unless the relay is used. */
  pingRelay(): Promise<void>;
  /** Lets the next dial try again to start a relay that could not start. */
  forgetFailure(): void;
}

interface DiallerDeps {
  readonly node: string;
  readonly clock: Clock;
  readonly newNonce: () => string;
  readonly connection: SshConnection;
  readonly sessions: SshSessionManager;
}

const socketStateScript = `${visitTableScript}\n${loadScript(new URL("./socket-state.sh", import.meta.url))}`;
/** A host that cannot run the relay is not asked again by every poll. */
const relayRetryMs = 60_000;

export function createDialler(deps: DiallerDeps): Dialler {
  const { node, clock, connection, sessions } = deps;
  const relay = shareRelay(startOwnRelay, "connection");
  let failure: { readonly error: SshError; readonly untilMs: number } | null = null;
  /** How each socket is reached, once that is known. sshd's settings do not change during a connection. */
  const socketRoutes = new Map<string, "forwarded" | "forbidden" | "relayed">();

  async function startOwnRelay(): Promise<Relay> {
    if (failure !== null && clock.monotonicMs() < failure.untilMs) throw failure.error;
    try {
      return await startRelay(await sessions.openForRelay(), hostPlace, deps);
    } catch (error) {
      if (error instanceof SshError && error.kind === "relay-failed")
        failure = { error, untilMs: clock.monotonicMs() + relayRetryMs };
      throw error;
    }
  }

  /** Returns true if sshd attempts a forwarding. Nothing can listen on port 0, so no service is disturbed. */
  async function isForwardingAllowed(deadlineMs: number): Promise<boolean> {
    const outcome = await tryForwarding({ kind: "tcp", host: "127.0.0.1", port: 0 }, deadlineMs);
    if (outcome instanceof SshError) return outcome.kind === "dial-refused";
    outcome.destroy();
    return true;
  }

  /** Returns the stream, or the error if sshd refused it. */
  function tryForwarding(target: DialTarget, deadlineMs: number): Promise<Duplex | SshError> {
    return connection.dial(target, deadlineMs).catch((error: unknown) => {
      if (error instanceof SshError && ["dial-refused", "forwarding-refused"].includes(error.kind)) return error;
      throw error;
    });
  }

  /** For a refusal that sshd called a ban, but that is none. */
  function createPlainRefusal(target: DialTarget): SshError {
    return new SshError("dial-refused", node, { target: formatDialTarget(target), problem: "ssh/open-failed" });
  }

  async function forwardTcp(target: DialTarget, deadlineMs: number): Promise<Duplex> {
    const outcome = await tryForwarding(target, deadlineMs);
    if (!(outcome instanceof SshError)) return outcome;
    // Before 7.5, OpenSSH also reports a name that it cannot resolve, or a missing route, as forbidden.
    const isDoubtful = outcome.kind === "forwarding-refused" && isOpenSshBefore75(connection.serverVersion);
    throw isDoubtful && (await isForwardingAllowed(deadlineMs)) ? createPlainRefusal(target) : outcome;
  }

  /** OpenSSH gives the same answer for a forbidden socket as for one that is gone, so the host is asked which it is. */
  async function forwardSocket(target: DialTarget & { kind: "socket" }, deadlineMs: number): Promise<Duplex> {
    const route = socketRoutes.get(target.path);
    if (route === "relayed") return relay.dial(target, deadlineMs);
    if (route === "forbidden") throw new SshError("forwarding-refused", node);
    let outcome = await tryForwarding(target, deadlineMs);
    if (outcome instanceof SshError && route === undefined && (await isAccepting(target.path, deadlineMs))) {
      // The service may just have started, or be about to stop. Only a refusal between two tests proves a ban.
      outcome = await tryForwarding(target, deadlineMs);
      if (outcome instanceof SshError && (await isAccepting(target.path, deadlineMs))) {
        socketRoutes.set(target.path, (await refusesRootByMistake(deadlineMs)) ? "relayed" : "forbidden");
        return forwardSocket(target, deadlineMs);
      }
    }
    if (outcome instanceof SshError) throw outcome.kind === "dial-refused" ? outcome : createPlainRefusal(target);
    socketRoutes.set(target.path, "forwarded");
    return outcome;
  }

  async function isAccepting(path: string, deadlineMs: number): Promise<boolean> {
    const { stdout } = await sessions.read(bindArguments(socketStateScript, [path]), { deadlineMs, maxBytes: 100 });
    return stdout.trim() === "accepting";
  }

  /** OpenSSH 7.4 forwards no socket for root, whatever its settings say. That is a bug and nobody's policy. */
  async function refusesRootByMistake(deadlineMs: number): Promise<boolean> {
    const isAffected = connection.login.user === "root" && /^OpenSSH_7\.4/.test(connection.serverVersion ?? "");
    return isAffected && (await isForwardingAllowed(deadlineMs));
  }

  const usesRelay = connection.login.usesRelay === true;
  return {
    dial: (target, deadlineMs) => {
      if (usesRelay) return relay.dial(target, deadlineMs);
      return target.kind === "tcp" ? forwardTcp(target, deadlineMs) : forwardSocket(target, deadlineMs);
    },
    pingRelay: () => (usesRelay ? relay.ping() : Promise.resolve()),
    forgetFailure: () => (failure = null),
  };
}

function isOpenSshBefore75(version = ""): boolean {
  return /^OpenSSH_(?:[1-6]\.|7\.[0-4])/.test(version);
}
