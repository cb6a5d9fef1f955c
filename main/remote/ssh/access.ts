import type { Duplex } from "node:stream";
import type { Login } from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import type { ResolvedLogin } from "./config/resolved-login";
import type { SshError } from "./ssh-error";

/** A command as an argument list. Arguments are quoted only in `quote.ts`, and never joined by string concatenation. */
export interface Command {
  readonly argv: readonly [string, ...string[]];
  readonly stdin?: string;
  /** The account to run as, through `sudo -n -u` (`runuser` or `su` for a root login). Defaults to the login account. */
  readonly runAs?: string;
  /** Set if the user wrote it. As a recovery's command, it then gets umask 022 instead of 077. */
  readonly isUserWritten?: true;
  /**
   * If set, `run` only checks whether sudo would allow the command, without executing it. Exit code 0 means that it is
   * allowed. The check may prompt for the sudo password.
   */
  readonly checksPermissionOnly?: true;
}

export interface CommandLimits {
  /**
   * The command's timeout, measured from the call to the last byte of output. If the SSH connection is unresponsive for
   * that whole time, the connection is closed too.
   */
  readonly deadlineMs: number;
  /** The maximum bytes to retain from each of stdout and stderr. Further output is counted and discarded. */
  readonly maxBytes: number;
}

export interface RunOptions extends CommandLimits {
  /** Set for a command that polls repeat. It may be run twice, lose its standard error, and reject when it times out. */
  readonly isRepeated?: boolean;
}

/**
 * How a remote command ended. `exited`, `killed` and `start-failed` come from the host's shell. The other kinds mean
 * that no exit status was received, so the outcome is unknown.
 */
export type CommandExitStatus =
  | { readonly kind: "exited"; readonly code: number }
  /**
   * The command was killed by a signal, named without the SIG prefix. An exit code of 128 plus a signal number is
   * reported the same way.
   */
  | { readonly kind: "killed"; readonly signal: string }
  /** The program could not be started: exit code 126 means not executable, and 127 means not found. */
  | { readonly kind: "start-failed"; readonly code: 126 | 127 }
  /** The timeout expired. The node ends the command, unless it is stuck in the kernel or sudo forbids that. */
  | { readonly kind: "timed-out" }
  /** The command was stopped because its output far exceeded the limit. */
  | { readonly kind: "truncated" }
  /** The connection was lost. */
  | { readonly kind: "lost" }
  /**
   * The SSH channel closed before the end-of-output marker arrived, which means that the remote shell was interrupted.
   */
  | { readonly kind: "no-frame" };

export interface CommandOutput {
  readonly stdout: string;
  readonly stderr: string;
  readonly ending: CommandExitStatus;
  /** The number of output bytes discarded beyond the limit. */
  readonly droppedBytes: number;
  /** The local wall-clock time at which the response was complete, in milliseconds since the Unix epoch. */
  readonly takenAt: number;
  readonly tookMs: number;
}

/**
 * The state of a durable command: one that runs at most once and survives a lost connection. Every state except
 * `unseen` is reported by the host.
 */
export type DetachedCommandState =
  /** The node has no record of the command. */
  | { readonly kind: "none" }
  /** The host has registered the command's ID, but the command has not started yet. */
  | { readonly kind: "claimed" }
  /** The command did not run and never will. */
  | { readonly kind: "refused"; readonly error: Error }
  /**
   * The command is running. If `hasKeeper` is false, the process that waits for it has died, so its exit code will
   * never be known.
   */
  | { readonly kind: "alive"; readonly hasKeeper: boolean }
  /** The command started and disappeared without an exit code, so its outcome is unknown. */
  | { readonly kind: "dead"; readonly isRebooted: boolean; readonly output: string }
  | {
      readonly kind: "done";
      readonly ending: CommandExitStatus & { kind: "exited" | "killed" | "start-failed" };
      /**
       * What ended the command: its own exit, its timeout, or a cancellation. `deadline` and `cancel` are reported only
       * after all the command's processes have exited.
       */
      readonly by: "itself" | "deadline" | "cancel";
      /** The interleaved stdout and stderr, up to the size limit. */
      readonly output: string;
      /**
       * The number of bytes discarded beyond the limit. Null while a leftover child process still has the output open.
       */
      readonly droppedBytes: number | null;
      /** Set if the host has rebooted since the command started. */
      readonly isRebooted?: true;
    }
  /** The request was sent, but no response was received. */
  | { readonly kind: "unseen" };

/**
 * A request about a host's lease, an expiring lock that lets only one recovery run change the host, across all accounts
 * and clusters. `take` acquires a free lease, `keep` renews it and `end` releases it. A lease expires if it is not
 * renewed for `livesMs`, by the host's clock.
 */
export interface LeaseRequest {
  readonly act: "take" | "keep" | "end";
  /**
   * The lease ID. Each acquisition uses a new one, so that a run that lost the lease cannot be mistaken for the next
   * holder.
   */
  readonly id: string;
  readonly livesMs: number;
  /**
   * Encoded details of who holds the lease, shown to other operators when their own request is refused. A single ASCII
   * token of at most 900 bytes.
   */
  readonly who: string;
}

export interface StuckProcess {
  readonly pid: number;
  readonly name: string;
  /** The time since the process started. */
  readonly ageMs: number;
}

export type LeaseState =
  | { readonly kind: "held" }
  /** The lease is not held. It was released, it expired, or the host rebooted. */
  | { readonly kind: "ended" }
  | {
      readonly kind: "other";
      readonly id: string;
      /** The UID of the host account that wrote the lease record. */
      readonly account: string;
      readonly ageMs: number;
      readonly who: string;
      /**
       * Set if the lease is kept alive by a process that was killed but cannot exit, typically because its disk is
       * unresponsive.
       */
      readonly stuck: StuckProcess | null;
    }
  /** The host cannot store a lease. `error` gives the reason. */
  | { readonly kind: "unable"; readonly error: Error };

export type DialTarget =
  /** A TCP address, which is resolved on the node. Services often listen on a network interface and not on loopback. */
  | { readonly kind: "tcp"; readonly host: string; readonly port: number }
  /**
   * A Unix socket on the host. By default the connection is made as the SSH login account. Set `relay` to connect as
   * another account or to a socket inside a container.
   */
  | { readonly kind: "socket"; readonly path: string; readonly relay?: SocketRelay };

/**
 * Settings for opening a Unix socket through a helper process on the host. This is needed if the socket is inside a
 * container, or if peer authentication requires an account other than the SSH login.
 */
export interface SocketRelay {
  readonly runAs: string;
  /**
   * A shell script, using only builtins, that prints the database server's root directory: `/`, or `/proc/PID/root` for
   * a container. If the server is down, the script prints nothing and the socket is not opened.
   */
  readonly locate: string;
}

export interface ShellReadOptions extends CommandLimits {
  /**
   * The account to run the script as, in a persistent shell that is started once through sudo. If the SSH login is
   * root, the script runs as root regardless.
   */
  readonly runAs?: string;
}

export type SshConnectionState =
  | { readonly state: "idle" }
  | { readonly state: "connecting" }
  | {
      readonly state: "ready";
      readonly since: number;
      readonly roundTripMs: number;
      readonly account: string;
      readonly isRoot: boolean;
      /**
       * The local wall-clock time at which an SSH certificate used on this route expires. Null if none was used or the
       * expiry is unknown.
       */
      readonly certifiedUntil: number | null;
    }
  | {
      readonly state: "broken";
      readonly since: number;
      readonly error: Error;
      /** Set if the host stopped answering on an open connection. One that shuts down closes its connections. */
      readonly fellSilent?: true;
    };

export interface SshClientInfo {
  readonly how: Message;
  /**
   * True if the SSH client described here has an open connection to the host. False if the host is disconnected and
   * this is the client used in the last attempt.
   */
  readonly isOpen: boolean;
}

/**
 * The single interface for all queries and commands sent to a node. Every promise settles within its timeout plus five
 * seconds, even on an unresponsive connection. Failures reject with SshError.
 */
export interface HostSshClient {
  readonly node: string;
  state(): SshConnectionState;
  /**
   * Returns the SSH client used for this node and the reason it was chosen, or null before the first connection
   * attempt.
   */
  transport(): SshClientInfo | null;
  /** Returns the login of the open connection, or null if there is none. */
  login(): ResolvedLogin | null;
  /**
   * Returns a handle to the same host that is pinned to the given SSH route (chain of logins). If a config change makes
   * a reconnect use another route, calls reject with `way-changed`, so that they cannot reach a different host.
   */
  by(route: string): HostSshClient;
  /** Connects if necessary. Rejects with SshError on failure. */
  ready(): Promise<void>;
  /**
   * Runs a script in the node's persistent shell and returns its output. Use it only for constant, read-only scripts of
   * POSIX shell builtins, so that no process is started on the node. The script must not exit, change directory or set
   * shell options.
   */
  read(script: string, options: ShellReadOptions): Promise<CommandOutput>;
  /** Runs a read-only command in a new process. Resolves even if no exit status was received. */
  run(command: Command, options: RunOptions): Promise<CommandOutput>;
  /**
   * Runs a command that changes the host, at most once per `id`; repeated calls only return the command's state. The
   * command survives a lost connection and is killed at its timeout. The call rejects with SshError only if nothing was
   * sent. If `lease` (a lock on the host) is given, the command starts only if that lease is valid, and the host renews
   * the lease while the command runs.
   */
  runDurably(
    id: string,
    command: Command,
    limits: CommandLimits,
    lease?: Pick<LeaseRequest, "id" | "livesMs">,
  ): Promise<DetachedCommandState>;
  /** Returns the state of a command that was sent with `runDurably`, without changing anything. */
  reattach(id: string): Promise<DetachedCommandState>;
  /**
   * Prevents a command sent with `runDurably` from ever starting, unless it has already started. Returns the command's
   * state.
   */
  withdraw(id: string): Promise<DetachedCommandState>;
  /**
   * Stops a command sent with `runDurably`, using SIGTERM and then SIGKILL after five seconds. Returns the command's
   * state; only the state `done` proves that the command has stopped.
   */
  cancel(id: string): Promise<DetachedCommandState>;
  /**
   * Ensures that the host has a writable directory for the files that track `runDurably` commands. Rejects with
   * SshError if there is none or the host is unreachable.
   */
  ensureRecordSpace(): Promise<void>;
  /** Acquires, renews or releases the node's lease. Rejects with SshError if no response is received. */
  lease(leaseRequest: LeaseRequest): Promise<LeaseState>;
  /**
   * Returns the exact command line that `run` and `runDurably` would pass to the node's shell, for display before
   * approval.
   */
  shown(command: Command): string;
  /** Opens a TCP or Unix socket connection from the node, as a stream with Nagle's algorithm disabled. */
  dial(target: DialTarget, limits: Pick<CommandLimits, "deadlineMs">): Promise<Duplex>;
  /**
   * If the login uses the relay, resolves when the relay has begun all earlier dials. Until then, an unanswered dial
   * says nothing about its target.
   */
  pingRelay?(): Promise<void>;
}

/** Provides access to every node that has a registered login. Each node has one connection, shared by all callers. */
export interface SshConnectionPool {
  node(name: string): HostSshClient;
  /** Registers a node's login. Changing the login closes the existing connection. */
  know(name: string, login: Login): void;
  forget(name: string): Promise<void>;
  /**
   * Call this after a suspend or a network change. Each open connection must respond before it is used again, and
   * broken connections are retried without backoff.
   */
  revalidate(): Promise<void>;
  /**
   * Skips the remaining backoff of these nodes, so that the next request reconnects immediately. Used when the user
   * requests a retry.
   */
  retryNow(nodes: readonly string[]): void;
  /**
   * Like `retryNow`, for a host whose return is urgent. Until the host is connected, each attempt of the built-in
   * client knocks every second instead of waiting for TCP's growing pauses.
   */
  awaitReturn(node: string): void;
  /**
   * Closes the connection to a host that is known to be off the network, without waiting for keepalives to time out.
   * Requests then fail at once with `error`, until a background reconnect succeeds or `retryNow` is called.
   */
  abandon(node: string, error: SshError): void;
  /** Registers a listener for connection state changes. Returns a function that removes it. */
  onChange(listener: (node: string, state: SshConnectionState) => void): () => void;
  close(): Promise<void>;
}
