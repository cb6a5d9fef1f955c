import type { Duplex } from "node:stream";
import {
  Client,
  type AnyAuthMethod,
  type ConnectConfig,
  type NegotiatedAlgorithms,
  type ServerHostKeyAlgorithm,
} from "ssh2";
import { getProblemText } from "../../../../contract/i18n/facts";
import type { Clock } from "../../../base/clock";
import { listAllowedAlgorithms, findTerrapinWeakness, readCryptoCapabilities } from "./algorithms";
import type { Prompter } from "../prompter";
import { openForwardedStream, openShellChannel, openTerminalChannel } from "./built-in-channels";
import { enableUserCertificates } from "./certificate-signatures";
import type { ConcurrencyLimiter } from "../../../base/limiter";
import { createHandshakeLog, disableSsh2DebugLog, getServerVersion, type HandshakeLog } from "./handshake-log";
import type { HostKeyCheck } from "../host-keys/host-key-check";
import { createHostVerifier } from "../host-keys/host-verifier";
import { batchSocketWrites } from "./batch-writes";
import { computeKeepaliveIntervalMs, startDeadConnectionDetector, tapPackets } from "./keepalive";
import { interceptAuthResponses } from "./auth-responses";
import { createAuthMethodSequence, type AuthMethodSequence } from "./login-attempts";
import { createPausableTimeout, type PausableTimeout } from "./pausable-timeout";
import { startProxyCommand } from "./proxy-process";
import { isCertificateType } from "../keys/public-key";
import type { ResolvedLogin } from "../config/resolved-login";
import { dialUntilAnswered, openTcpSocket } from "./redial";
import { createBannerBuffer } from "./server-banner";
import type { SessionSecrets } from "../session-secrets";
import { SshError } from "../ssh-error";
import {
  awaitWhileConnected,
  createConnectionLossNotifier,
  closeOnAbort,
  inferNeedForSystemSsh,
  type SshConnection,
  type ConnectionLossNotifier,
} from "../transport";

export interface ConnectionDeps {
  readonly clock: Clock;
  readonly prompter: Prompter;
  readonly hostKeys: HostKeyCheck;
  readonly secrets: SessionSecrets;
  /** Returns the limiter that caps concurrent logins to one SSH server, either a jump host or the target. */
  readonly getLoginLimiter: (hop: ResolvedLogin) => ConcurrencyLimiter;
  /**
   * The number of hosts that Evenkeel stays connected to. More hosts mean a longer keepalive interval. Defaults to 1.
   */
  readonly countHosts?: () => number;
  /** Cancels the connection attempt when aborted. */
  readonly unwanted?: AbortSignal;
  /** True if the target is down and its return must be noticed within a second. */
  readonly isAwaited?: boolean;
  /**
   * True if the caller can retry a failed login with the system ssh client. If there is a security key or Kerberos
   * ticket, which only that client can use, the login then fails without asking for a password.
   */
  readonly isLeaving?: boolean;
  /** Returns true if this computer has a Kerberos ticket. If omitted, no ticket is assumed. */
  readonly hasTicket?: () => Promise<boolean>;
}

const stageTimeoutMs = 15_000;

const algorithms = listAllowedAlgorithms(readCryptoCapabilities());

/**
 * Connects to the target through its jump hosts with ssh2. Each hop has its own login and host key check. Throws
 * SshError.
 */
export async function connectWithSsh2(login: ResolvedLogin, deps: ConnectionDeps): Promise<SshConnection> {
  const clients: Client[] = [];
  const certifiedUntil: number[] = [];
  const loss = createConnectionLossNotifier();
  const close = (): void => {
    // Close the target's client first and then the jump hosts' clients. Closing a jump host's client does not notify
    // the clients tunnelled through it.
    for (const client of [...clients].reverse()) client.destroy();
  };
  loss.listen(close);
  if (deps.unwanted !== undefined) closeOnAbort(loss, login.host, deps.unwanted);
  try {
    for (const hop of [...login.jumps, login]) {
      const previousHop = clients[clients.length - 1];
      await deps.getLoginLimiter(hop).run(async () => {
        const proxy = hop.proxyCommand && startProxyCommand(hop.proxyCommand, hop, loss);
        const isAwaited = deps.isAwaited === true && hop === login;
        const stream = proxy?.stream ?? (await dialHop(previousHop, hop, isAwaited, loss));
        const client = new Client();
        clients.push(client);
        let isGreeted = false;
        client.once("handshake", () => (isGreeted = true));
        client.on("error", (error: Error & { level?: string }) => {
          // An error of level `agent` means that signing failed. It does not end the connection, because ssh2 treats
          // the key as rejected and tries the next one.
          if (error.level !== "agent") loss.lose(toConnectionError(hop, error, isGreeted));
        });
        client.on("close", () => loss.lose(new SshError("link-lost", hop.host, { problem: "ssh/connection-closed" })));
        const until = await logIn(client, hop, stream, deps, loss).catch((error: unknown) => {
          throw proxy !== undefined && error instanceof SshError ? proxy.explain(error) : error;
        });
        if (until !== null) certifiedUntil.push(until);
        closeWhenUnresponsive(loss, client, hop.host, deps);
      });
    }
  } catch (error) {
    // A failed dial has no client whose end would report the loss, and so release the listener on `unwanted`.
    loss.lose(new SshError("closed", login.host));
    close();
    throw error instanceof SshError ? attributeToTarget(error, login.host) : error;
  }
  const client = clients[clients.length - 1];
  if (client === undefined) throw new SshError("closed", login.host);
  return {
    login,
    certifiedUntil: certifiedUntil.length === 0 ? null : Math.min(...certifiedUntil),
    serverVersion: getServerVersion(client),
    openShell: () => openShellChannel(client, login.host, loss.listen),
    openTerminal: (command, size) => openTerminalChannel(client, login.host, loss.listen, command, size),
    dial: (target, deadlineMs) => openForwardedStream(client, target, deadlineMs, login.host, loss.listen),
    onLost: loss.listen,
    close: () => loss.lose(new SshError("closed", login.host)),
  };
}

function closeWhenUnresponsive(
  loss: ConnectionLossNotifier,
  client: Client,
  host: string,
  { countHosts = () => 1, clock }: ConnectionDeps,
): void {
  const { listen, sendKeepalive } = tapPackets(client);
  const { onActivity, end } = startDeadConnectionDetector({
    getIntervalMs: () => computeKeepaliveIntervalMs(countHosts()),
    clock,
    sendKeepalive,
    giveUp: () => loss.lose(new SshError("silent", host, { stage: "ssh/stage.keepalive" })),
  });
  loss.listen(end);
  listen(onActivity);
}

/**
 * If switching SSH clients might fix a jump host's error, rewrites the error to name the target host, because the user
 * chooses the SSH client per target host. The jump host's name moves to the `hop` parameter.
 */
function attributeToTarget(error: SshError, target: string): SshError {
  if (inferNeedForSystemSsh(error) === null && error.kind !== "no-common-algorithm") return error;
  return new SshError(error.kind, target, { ...error.facts, hop: error.node }, error);
}

/** Opens the stream to a hop. Resolves to null if ssh2 can make the connection itself. */
function dialHop(
  previousHop: Client | undefined,
  hop: ResolvedLogin,
  isAwaited: boolean,
  loss: ConnectionLossNotifier,
): Promise<Duplex | null> {
  if (previousHop === undefined)
    return isAwaited ? dialUntilAnswered((unwanted) => dialDirectly(hop, loss, unwanted)) : Promise.resolve(null);
  const dial = (): Promise<Duplex> => dialThrough(previousHop, hop, loss);
  return isAwaited ? dialUntilAnswered(dial) : dial();
}

/** Opens a TCP connection to the first hop, and converts failures into connection errors for that hop. */
function dialDirectly(hop: ResolvedLogin, loss: ConnectionLossNotifier, unwanted: AbortSignal): Promise<Duplex> {
  const cancel = new AbortController();
  const late = {
    ms: hop.connectTimeoutMs,
    error: () => new SshError("silent", hop.host, { stage: "ssh/stage.login" }),
  };
  const discard = (socket: Duplex): void => void socket.destroy();
  return awaitWhileConnected<Duplex>(loss.listen, late, discard, (resolve, reject) => {
    openTcpSocket(hop.hostName, hop.port, AbortSignal.any([unwanted, cancel.signal])).then(resolve, (error: unknown) =>
      reject(toConnectionError(hop, error as Error, false)),
    );
  }).catch((error: unknown) => {
    cancel.abort();
    throw error;
  });
}

/**
 * Opens a forwarded TCP stream through a jump host to the next hop, and converts failures into connection errors for
 * that hop.
 */
async function dialThrough(previousHop: Client, hop: ResolvedLogin, loss: ConnectionLossNotifier): Promise<Duplex> {
  const target = { kind: "tcp", host: hop.hostName, port: hop.port } as const;
  try {
    return await openForwardedStream(previousHop, target, stageTimeoutMs, hop.host, loss.listen);
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    if (error.kind === "deadline") throw new SshError("silent", hop.host, { stage: "ssh/stage.jump" }, error);
    if (error.kind === "forwarding-refused") throw new SshError("jump-forbidden", hop.host, {}, error);
    if (error.kind !== "dial-refused") throw error;
    const problem = getProblemText(error.facts);
    throw new SshError("unreachable", hop.host, { address: hop.hostName, port: hop.port, problem }, error);
  }
}

/**
 * Logs in to one SSH server, either a jump host or the target. Returns the expiry time of the user certificate that the
 * server accepted, or null.
 */
async function logIn(
  client: Client,
  hop: ResolvedLogin,
  stream: Duplex | null,
  deps: ConnectionDeps,
  loss: ConnectionLossNotifier,
): Promise<number | null> {
  const serverHostKey = await deps.hostKeys.offerOrder(hop);
  const handshake = createHandshakeLog();
  let refusal: SshError | null = null;
  return new Promise<number | null>((resolve, reject) => {
    const timeout = createPausableTimeout(hop.connectTimeoutMs + stageTimeoutMs, () =>
      reject(new SshError("silent", hop.host, { stage: "ssh/stage.login" })),
    );
    const prompter = cancelPromptsOnLoss(loss, deps.prompter);
    const serverBanner = createBannerBuffer();
    client.on("banner", serverBanner.note);
    const attempts = createAuthMethodSequence(hop, {
      prompter,
      secrets: deps.secrets,
      timeout,
      nowMs: () => deps.clock.nowMs(),
      banner: serverBanner.said,
      giveUp: loss.lose,
      isLeaving: deps.isLeaving ?? false,
      hasTicket: deps.hasTicket ?? (() => Promise.resolve(false)),
    });
    const settle = (error: SshError | null): void => {
      timeout.stop();
      if (error === null) resolve(attempts.certifiedUntil());
      else reject(error);
    };
    let agreed = false;
    let ready = false;
    client.once("ready", () => {
      ready = true;
      attempts.succeeded();
      settle(null);
    });
    client.on("change password", () => loss.lose(new SshError("password-expired", hop.host)));
    loss.listen((error) => {
      if (ready) return;
      const isEndedByServer = agreed && ["link-lost", "unreachable", "dropped", "login-refused"].includes(error.kind);
      attempts.over(isEndedByServer);
      const loginDetails = { user: hop.user, methods: attempts.methods(), said: serverBanner.said() || "–" };
      const ended =
        error.kind === "login-refused"
          ? new SshError("login-refused", hop.host, loginDetails, error)
          : isEndedByServer
            ? new SshError("login-ended", hop.host, { ...loginDetails, problem: getProblemText(error.facts) }, error)
            : error;
      settle(refusal ?? attempts.failure() ?? findNegotiationError(hop, handshake) ?? ended);
    });
    client.once("handshake", (algorithmsAgreed) => {
      agreed = true;
      disableSsh2DebugLog(client);
      enableUserCertificates(client);
      batchSocketWrites(client);
      interceptAuthResponses(client, { refused: attempts.refused, onInfo: serverBanner.note });
      refusal ??= checkHandshakeSafety(hop, algorithmsAgreed, handshake);
      if (refusal !== null) loss.lose(refusal);
    });
    client.connect({
      ...(stream === null ? { host: hop.hostName, port: hop.port } : { sock: stream }),
      username: hop.user,
      readyTimeout: 0,
      // Allow OpenSSH extensions such as Unix socket forwarding with any SSH server. A server that lacks them returns
      // an error.
      strictVendor: false,
      algorithms: { ...algorithms, serverHostKey: [...serverHostKey] as ServerHostKeyAlgorithm[] },
      hostVerifier: createHostVerifier(
        hop,
        deps.hostKeys,
        pauseTimeoutWhilePrompting(timeout, prompter),
        (error) => (refusal = error),
      ),
      authHandler: createAuthHandler(attempts),
      debug: handshake.note,
    });
    // Disable Nagle's algorithm, which would delay small writes by 40 ms. Skip this for a connection tunnelled through
    // a jump host, which has no TCP socket of its own.
    client.once("connect", () => void (stream === null && client.setNoDelay(true)));
  });
}

/**
 * Wraps a prompter so that prompts are cancelled when the connection is lost. Passphrase prompts stay open, because
 * other hosts may be waiting for the same key.
 */
function cancelPromptsOnLoss(loss: ConnectionLossNotifier, prompter: Prompter): Prompter {
  const cancellation = new AbortController();
  loss.listen(() => cancellation.abort());
  return {
    ask: (prompt) => prompter.ask(prompt, prompt.kind === "passphrase" ? undefined : cancellation.signal),
  };
}

/** Wraps a prompter so that the login timeout is paused while waiting for the user. */
function pauseTimeoutWhilePrompting(timeout: PausableTimeout, prompter: Prompter): Prompter {
  return {
    ask: async (prompt) => {
      timeout.pause();
      try {
        return await prompter.ask(prompt);
      } finally {
        timeout.resume();
      }
    },
  };
}

/** Maps ssh2's names for the negotiated algorithm categories to message codes. */
const algorithmCategoryCodes: Readonly<Record<string, string>> = {
  "KEX method": "ssh/offer.exchange",
  "Host key format": "ssh/offer.host-key",
  "C->S cipher": "ssh/offer.cipher",
  "S->C cipher": "ssh/offer.cipher",
  "C->S MAC": "ssh/offer.mac",
  "S->C MAC": "ssh/offer.mac",
};

function findNegotiationError(hop: ResolvedLogin, handshake: HandshakeLog): SshError | null {
  const found = handshake.disagreement();
  if (found === null) return null;
  const { what, ours, theirs } = found;
  const names = theirs.split(",");
  if (what === "Host key format" && names.every((name) => isCertificateType(name)))
    return new SshError("host-certificate-needed", hop.host, { where: `${hop.hostName}:${hop.port}` });
  return new SshError("no-common-algorithm", hop.host, { what: algorithmCategoryCodes[what] ?? what, ours, theirs });
}

function checkHandshakeSafety(
  hop: ResolvedLogin,
  agreed: NegotiatedAlgorithms,
  handshake: HandshakeLog,
): SshError | null {
  const isStrict = handshake.isStrict();
  const { cipher, mac } = agreed.cs;
  const algorithm = findTerrapinWeakness({ cipher, mac, isStrict });
  return algorithm === null ? null : new SshError("handshake-unsafe", hop.host, { algorithm });
}

function createAuthHandler(attempts: AuthMethodSequence): NonNullable<ConnectConfig["authHandler"]> {
  return (_methodsLeft, _isPartial, next) => {
    // Cast ssh2's `next` callback so that it accepts `false`, which means that no authentication methods are left.
    // ssh2's type definitions omit that value.
    const respond = next as (method: AnyAuthMethod | false) => void;
    attempts.next().then(respond, () => respond(false));
  };
}

/** Converts an ssh2 error into an SshError, based on its `level`, code and message text. */
function toConnectionError(
  hop: ResolvedLogin,
  error: Error & { level?: string; code?: string | number },
  isGreeted: boolean,
): SshError {
  const params = { address: hop.hostName, port: hop.port, user: hop.user, problem: error.message };
  // When sshd is over its connection limit, it closes or resets the socket before sending its banner.
  if (!isGreeted && (/lost before handshake/i.test(error.message) || error.code === "ECONNRESET"))
    return new SshError("dropped", hop.host, params, error);
  if (error.level === "client-authentication") return new SshError("login-refused", hop.host, params, error);
  // A numeric code is the disconnect reason sent by the server.
  if (typeof error.code === "number") return new SshError("link-lost", hop.host, params, error);
  if (error.code === "ENOTFOUND" || error.code === "EAI_AGAIN")
    return new SshError("unresolvable", hop.host, params, error);
  if (error.code === "ECONNREFUSED") return new SshError("connection-refused", hop.host, params, error);
  if (/identification|greeting|invalid.*packet|protocol/i.test(error.message))
    return new SshError("not-ssh", hop.host, params, error);
  if (error.level === "client-socket" || error.code !== undefined)
    return new SshError("unreachable", hop.host, params, error);
  return new SshError("link-lost", hop.host, params, error);
}
