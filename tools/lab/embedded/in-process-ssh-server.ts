import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import ssh2, { type AuthContext, type Connection, type ServerChannel } from "ssh2";
import type { NodeAccount } from "./account";
import type { NodeSandbox } from "./sandbox";

export interface InProcessSshServer {
  /** Public host key line, `<type> <base64>`, without comment. */
  readonly hostKey: string;
  /** Stops the server, closes its connections and kills the processes they started. */
  stop(): Promise<void>;
}

/**
 * A Node.js script that relays stdin and stdout to a Unix socket. It runs in the node's sandbox so that peer
 * authentication sees the node's account.
 */
const socketRelayScript =
  'const s=require("net").connect(process.argv[1]);s.once("connect",()=>process.stderr.write("+"));' +
  's.on("error",()=>process.exit(1));process.stdin.pipe(s).pipe(process.stdout)';

/**
 * Starts an ssh2-based SSH server in this process, as a substitute on machines without OpenSSH's sshd. It accepts one
 * account and one key, and supports commands (with or without input) and forwarding to TCP ports and Unix sockets.
 * Passwords, terminals and subsystems are not supported.
 */
export async function startInProcessSshServer(options: {
  readonly address: string;
  readonly port: number;
  readonly authorizedKey: string;
  readonly account: NodeAccount;
  readonly room: NodeSandbox;
  /** Runs instead of the client's command, like sshd's `ForceCommand`. */
  readonly forcedCommand: string | null;
}): Promise<InProcessSshServer> {
  const pair = ssh2.utils.generateKeyPairSync("ecdsa", { bits: 256, comment: "" });
  const authorized = parsePublicKey(options.authorizedKey);
  const connections = new Set<Connection>();
  const children = new Set<ChildProcessWithoutNullStreams>();

  function start(
    argv: readonly string[],
    variables: Readonly<Record<string, string>> = {},
  ): ChildProcessWithoutNullStreams {
    const { prefix, environment, identity } = options.room;
    const [program = "", ...args] = [...prefix, ...argv];
    const child = spawn(program, args, {
      ...identity,
      cwd: environment["HOME"],
      env: { ...environment, ...variables, SHELL: options.account.shell },
    });
    children.add(child);
    child.once("close", () => children.delete(child));
    // The child may close stdin before the client finishes writing. Its exit status reports the outcome.
    child.stdin.on("error", () => undefined);
    return child;
  }

  function execute(channel: ServerChannel, command: string): void {
    const child = start([options.account.shell, "-c", options.forcedCommand ?? command], {
      SSH_ORIGINAL_COMMAND: command,
    });
    channel.on("error", () => child.kill("SIGKILL"));
    channel.pipe(child.stdin);
    child.stdout.pipe(channel, { end: false });
    child.stderr.pipe(channel.stderr, { end: false });
    channel.once("close", () => {
      child.stdin.destroy();
      child.stdout.destroy();
      child.stderr.destroy();
    });
    child.once("error", (error) => channel.stderr.write(`${error.message}\n`));
    child.once("close", (code, signal) => {
      if (signal === null) channel.exit(code ?? 255);
      else channel.exit(signal.replace("SIG", ""), false);
      channel.end();
    });
  }

  function authenticate(login: AuthContext): void {
    const isKnown =
      login.method === "publickey" &&
      login.username === options.account.name &&
      login.key.algo === authorized.type &&
      login.key.data.equals(authorized.getPublicSSH()) &&
      (login.signature === undefined ||
        (login.blob !== undefined && authorized.verify(login.blob, login.signature, login.hashAlgo)));
    if (isKnown) login.accept();
    else login.reject(["publickey"]);
  }

  function serve(connection: Connection): void {
    connections.add(connection);
    connection.once("close", () => connections.delete(connection));
    // Ignore errors caused by a client that disconnects abruptly.
    connection.on("error", () => undefined);
    connection.on("authentication", authenticate);
    connection.on("session", (accept) => {
      accept().on("exec", (acceptExec, _reject, { command }) => execute(acceptExec(), command));
    });
    connection.on("tcpip", (accept, reject, { destIP, destPort }) => {
      const socket = connect({ host: destIP, port: destPort });
      socket.once("error", reject);
      socket.once("connect", () => {
        socket.off("error", reject);
        connectStreams(accept(), socket);
      });
    });
    connection.on("openssh.streamlocal", (accept, reject, { socketPath }) => {
      const child = start([process.execPath, "-e", socketRelayScript, socketPath]);
      child.once("close", reject);
      child.once("error", () => undefined);
      child.stderr.once("data", () => {
        child.off("close", reject);
        const channel = accept();
        channel.on("error", () => child.kill("SIGKILL"));
        channel.pipe(child.stdin);
        child.stdout.pipe(channel);
        channel.once("close", () => child.stdin.destroy());
      });
    });
  }

  const server = new ssh2.Server({ hostKeys: [pair.private], ident: "Evenkeel-in-process" }, serve);
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(options.port, options.address, () => resolve());
  });
  return {
    hostKey: pair.public.split(" ").slice(0, 2).join(" "),
    stop: async () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const child of children) child.kill("SIGKILL");
      for (const connection of connections) connection.end();
      await closed;
    },
  };
}

function connectStreams(channel: Duplex, socket: Duplex): void {
  channel.on("error", () => socket.destroy());
  socket.on("error", () => channel.destroy());
  channel.once("close", () => socket.destroy());
  channel.pipe(socket).pipe(channel);
}

function parsePublicKey(line: string): ssh2.ParsedKey {
  const parsed = ssh2.utils.parseKey(line);
  if (parsed instanceof Error) throw parsed;
  return parsed;
}
