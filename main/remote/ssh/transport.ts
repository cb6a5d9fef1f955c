import type { Duplex, Readable } from "node:stream";
import { readFacts } from "../../../contract/i18n/facts";
import type { Login } from "../../../contract/model/inventory";
import type { FileFacts } from "../../../contract/model/message-facts";
import type { TerminalSize } from "../../../contract/model/terminal";
import { createMessage, type MessageParam, type Message } from "../../../contract/i18n/message";
import type { DialTarget } from "./access";
import type { ResolvedLogin, ReasonToUseSystemSsh } from "./config/resolved-login";
import { SshError } from "./ssh-error";

/**
 * The remote shell as a stream: writes go to its stdin and reads come from its stdout. `close` fires when the shell
 * exits or the connection is lost.
 */
export interface ShellChannel extends Duplex {
  readonly stderr: Readable;
  close(): void;
}

/** A session with a pseudo-terminal. */
export interface TerminalChannel {
  readonly stream: ShellChannel;
  resize(size: TerminalSize): void;
  /** Null until the program has reported its exit code. */
  findExitCode(): number | null;
}

export const terminalType = "xterm-256color";

/**
 * An authenticated SSH connection, made by either ssh2 or the system ssh client. The higher layers (shell worker,
 * commands, streams) use only this interface.
 */
export interface SshConnection {
  readonly login: ResolvedLogin;
  /**
   * The local wall-clock time at which the first SSH certificate used on this route expires. Null if none was used or
   * the expiry is unknown.
   */
  readonly certifiedUntil: number | null;
  /** The software that the target announced, such as `OpenSSH_7.4`. */
  readonly serverVersion?: string | undefined;
  /** Set if each shell and stream takes a process on this computer. */
  readonly startsLocalProcesses?: true;
  /**
   * Starts a shell on a new channel. Rejects with an SshError: `channel-refused`, `silent`, or the reason that the
   * connection was lost.
   */
  openShell(): Promise<ShellChannel>;
  /** Starts the command, or else the login shell, on a pseudo-terminal. Rejects like `openShell`. */
  openTerminal(command: string | null, size: TerminalSize): Promise<TerminalChannel>;
  /**
   * Opens a stream from the node to the target. Rejects with an SshError: `dial-refused`, `forwarding-refused`,
   * `deadline`, or the reason that the connection was lost.
   */
  dial(target: DialTarget, deadlineMs: number): Promise<Duplex>;
  /**
   * Calls the listener once when the connection to the target or a jump host is lost, or immediately if it already has
   * been. Returns a function that removes the listener.
   */
  onLost(listener: (error: SshError) => void): () => void;
  close(): void;
}

/** Which SSH client (built-in or system) a login uses and why. `isByHand` is true if the user selected it. */
export type SshClientChoice =
  /**
   * The user selected the built-in client. `need` names a configured SSH feature that is ignored, because only the
   * system client supports it.
   */
  | { readonly kind: "built-in"; readonly isByHand: true; readonly need: ReasonToUseSystemSsh | null }
  | {
      readonly kind: "built-in";
      readonly isByHand: false;
      /** Set if the system ssh client was needed but is unavailable on this computer. */
      readonly fallback: { readonly need: ReasonToUseSystemSsh; readonly problem: SshMessageParams } | null;
    }
  | { readonly kind: "system"; readonly isByHand: boolean; readonly need: ReasonToUseSystemSsh | null };

/**
 * The parameters of an SSH error or status message. The `problem` and `why` parameters hold translation keys of nested
 * messages. The nested messages use the same parameters as the outer message.
 */
export type SshMessageParams = Readonly<Record<string, MessageParam>>;

export function describeWhySystemSshNeeded(need: ReasonToUseSystemSsh | null): SshMessageParams {
  switch (need?.kind) {
    case undefined:
      return { why: "ssh/transport.by-hand" };
    case "setting":
      return { why: "ssh/transport.why-setting", keyword: need.keyword, file: need.file, line: need.line };
    case "security-key":
      return { why: "ssh/transport.why-security-key", key: need.key };
    case "certificates":
      return { why: "ssh/transport.why-certificates" };
    case "ticket":
      return { why: "ssh/transport.why-ticket" };
  }
}

export function describeSshClientChoice(choice: SshClientChoice): Message {
  switch (choice.kind) {
    case "built-in": {
      if (choice.isByHand)
        return choice.need === null || isProxyCommand(choice.need)
          ? createMessage("ssh/transport.built-in-by-hand")
          : createMessage("ssh/transport.built-in-although", describeWhySystemSshNeeded(choice.need));
      const { fallback } = choice;
      if (fallback === null || isProxyCommand(fallback.need)) return createMessage("ssh/transport.built-in");
      return createMessage("ssh/transport.built-in-instead", {
        ...fallback.problem,
        ...describeWhySystemSshNeeded(fallback.need),
      });
    }
    case "system":
      return choice.isByHand
        ? createMessage("ssh/transport.system-by-hand")
        : createMessage("ssh/transport.system", describeWhySystemSshNeeded(choice.need));
  }
}

/**
 * Chooses the built-in or the system SSH client, based on the features that the login requires, unless the user
 * selected one. Throws SshError if the selected client lacks a required feature.
 */
export function selectSshClient(login: Login, { host, needsSystemSsh: need }: ResolvedLogin): SshClientChoice {
  switch (login.transport ?? "auto") {
    case "system":
      return { kind: "system", isByHand: true, need };
    case "built-in":
      if (need === null || canTryBuiltInSsh(need)) return { kind: "built-in", isByHand: true, need };
      throw new SshError("system-ssh-unavailable", host, {
        ...describeWhySystemSshNeeded(need),
        problem: "ssh/transport.problem-by-hand",
      });
    case "auto":
      if (need === null) return { kind: "built-in", isByHand: false, fallback: null };
      return { kind: "system", isByHand: false, need };
  }
}

/**
 * Returns true if the built-in SSH client is worth trying even though it lacks a feature that the login uses. The
 * result is true if the feature is only one of several ways to authenticate. It is false if the feature affects
 * which settings apply, the host key check or the key exchange.
 */
export function canTryBuiltInSsh(need: ReasonToUseSystemSsh): boolean {
  if (isProxyCommand(need)) return true;
  return need.kind === "setting" ? need.hasOtherAuthMethods : need.kind !== "certificates";
}

/** A ProxyCommand makes the system client the first choice, but the built-in client lacks nothing for it. */
function isProxyCommand(need: ReasonToUseSystemSsh): boolean {
  return need.kind === "setting" && need.keyword === "ProxyCommand";
}

/**
 * Picks which reason to report when a login needs the system ssh client for several reasons. Prefers the first reason
 * that makes the built-in client unusable, and otherwise returns the first reason.
 */
export function pickMainReasonForSystemSsh(
  needs: readonly (ReasonToUseSystemSsh | null)[],
): ReasonToUseSystemSsh | null {
  const presentNeeds = needs.filter((need) => need !== null);
  const mandatory = presentNeeds.find((need) => !canTryBuiltInSsh(need));
  return mandatory ?? presentNeeds.find((need) => !isProxyCommand(need)) ?? presentNeeds[0] ?? null;
}

/**
 * Replaces the built-in client's "login refused" error with a more specific one if the SSH config asks for an
 * authentication method that this client lacks. The new error names the method and the host that refused. Any other
 * error is returned unchanged.
 */
export function explainUnsupportedAuthMethod(error: SshError, choice: SshClientChoice, target: string): SshError {
  if (choice.kind === "system" || error.kind !== "login-refused") return error;
  const need = choice.isByHand ? choice.need : choice.fallback?.need;
  if (need?.kind !== "setting" || isProxyCommand(need)) return error;
  const params = { ...error.facts, ...describeWhySystemSshNeeded(need), hop: error.node };
  return new SshError("setting-needs-system-ssh", target, params, error);
}

/**
 * If an error from the built-in client shows that the login requires the system ssh client, returns that requirement.
 * Otherwise returns null.
 */
export function inferNeedForSystemSsh(error: SshError): ReasonToUseSystemSsh | null {
  if (error.kind === "host-certificate-needed") return { kind: "certificates" };
  if (error.kind === "ticket-needs-system-ssh") return { kind: "ticket" };
  return error.kind === "key-needs-system-ssh"
    ? { kind: "security-key", key: readFacts<FileFacts>(error.facts).file ?? "" }
    : null;
}

/** SSH_OPEN_ADMINISTRATIVELY_PROHIBITED in RFC 4254. */
const prohibitedReason = 1;

/** Creates the error for a refused forwarding. A ban does not name the target, so that it is reported once per host. */
export function createDialError(
  node: string,
  target: string,
  refusal: Error & { reason?: number | undefined },
): SshError {
  if (refusal.reason === prohibitedReason) return new SshError("forwarding-refused", node);
  return new SshError("dial-refused", node, { target, problem: refusal.message });
}

/** The timeout for opening a channel. It is shorter than the time that keepalives take to detect a dead connection. */
export const channelOpenTimeoutMs = 10_000;

export function createOpenTimeout(node: string): { readonly ms: number; readonly error: () => SshError } {
  return { ms: channelOpenTimeoutMs, error: () => new SshError("silent", node, { stage: "ssh/stage.channel" }) };
}

/**
 * Waits for an operation on a connection, and rejects if the connection is lost or `limit` expires. Timers and
 * listeners are always cleaned up, and a late result is passed to `discard`.
 */
export function awaitWhileConnected<T>(
  onLost: SshConnection["onLost"],
  limit: { readonly ms: number; readonly error: () => SshError },
  discard: (late: T) => void,
  start: (resolve: (value: T) => void, reject: (error: SshError) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const wait = { isOver: false };
    let stopListening = (): void => undefined;
    const settle = (finish: () => void): void => {
      if (wait.isOver) return;
      wait.isOver = true;
      clearTimeout(timer);
      stopListening();
      finish();
    };
    const refuse = (error: SshError): void => settle(() => reject(error));
    const timer = setTimeout(() => refuse(limit.error()), limit.ms);
    stopListening = onLost(refuse);
    if (!wait.isOver) start((value) => (wait.isOver ? discard(value) : settle(() => resolve(value))), refuse);
  });
}

/**
 * A one-time event that signals the loss of an SSH connection. `lose` fires the event and `listen` subscribes to it. It
 * is needed because ssh2 does not notify a tunnelled client when its jump host disconnects.
 */
export interface ConnectionLossNotifier {
  lose(error: SshError): void;
  readonly listen: SshConnection["onLost"];
}

/** Closes the connection, even during login, when `unwanted` is aborted. */
export function closeOnAbort(loss: ConnectionLossNotifier, node: string, unwanted: AbortSignal): void {
  const giveUp = (): void => loss.lose(new SshError("closed", node));
  unwanted.addEventListener("abort", giveUp, { once: true });
  loss.listen(() => unwanted.removeEventListener("abort", giveUp));
  if (unwanted.aborted) giveUp();
}

export function createConnectionLossNotifier(): ConnectionLossNotifier {
  let lost: SshError | null = null;
  const listeners = new Set<(error: SshError) => void>();
  return {
    lose: (error) => {
      if (lost !== null) return;
      lost = error;
      for (const listener of [...listeners]) listener(error);
      listeners.clear();
    },
    listen: (listener) => {
      if (lost === null) listeners.add(listener);
      else listener(lost);
      return () => listeners.delete(listener);
    },
  };
}
