// Serves thousands of hosts from a few real ones, as a caching SSH proxy. Real servers for that many would need more
// processors than Evenkeel does. Each distinct request is sent to the real host, and its response is replayed with the
// packet boundaries and delays that OpenSSH gave it.
//   replay-server.ts KEY_FILE SSH_PORT ADDRESS...     sends its parent one loopback port per address
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import ssh2, { type Client, type ClientChannel, type Connection, type ServerChannel } from "ssh2";
import { corkUntilNextTick } from "../../../main/base/cork";
import { buildGuardedShellScript, shellLauncherCommand } from "../../../main/remote/ssh/shell/launch";
import { waitForPostgresResults, waitForQuiet } from "./response-end";

type Response = readonly {
  readonly atMs: number;
  readonly afterMs: number;
  readonly text: string;
  readonly isError: boolean;
}[];

/** Shorter than the interval between polls, so that no poll sees the counters of its previous one. */
const maxAgeMs = 30_000;
const postgresTargetPattern = /[.:]5432$/;
const noncePattern = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?=[ +=-])/;
/** PostgreSQL's Parse message, with a length, the statement's name and its text. */
const prepareStatementPattern = /P[^]{4}(evenkeel_\d+)\0([^\0]*)/g;
const recordedNonce = "00000000-0000-0000-0000-000000000000";

const [guardStart = "", guardEnd = ""] = buildGuardedShellScript("first input").split("first input");

const [keyFile = "", sshPort, ...addresses] = process.argv.slice(2);
const privateKey = readFileSync(keyFile);

/** Collects what a channel sends until `ended` resolves. Only delays of more than a millisecond can be replayed. */
async function record(channel: ClientChannel, ended: () => Promise<unknown>): Promise<Response> {
  const packets: Response[number][] = [];
  let lastAtMs: number | null = null;
  const collect = (isError: boolean) => (chunk: Buffer) => {
    const afterMs = Math.min(5, performance.now() - (lastAtMs ?? -Infinity));
    lastAtMs = performance.now();
    packets.push({ atMs: lastAtMs, afterMs, text: chunk.toString("latin1"), isError });
  };
  channel.on("data", collect(false)).stderr.on("data", collect(true));
  await ended();
  channel.close();
  return packets;
}

function openChannel(
  open: (done: (error: Error | undefined, channel: ClientChannel) => void) => void,
): Promise<ClientChannel> {
  return new Promise((resolve, reject) => open((error, channel) => (error ? reject(error) : resolve(channel))));
}

/** Returns a function that gives the last response to a request, and renews an old one in the background. */
function createCache(): (key: string, read: () => Promise<Response>) => Promise<Response> {
  const entries = new Map<string, { response: Promise<Response>; readAtMs: number }>();
  return (key, read) => {
    const entry = entries.get(key) ?? { response: read(), readAtMs: performance.now() };
    entries.set(key, entry);
    if (performance.now() - entry.readAtMs > maxAgeMs) {
      entry.readAtMs = performance.now();
      const renewed = read();
      void renewed.then(() => (entry.response = renewed));
    }
    return entry.response;
  };
}

/** The host's clocks must not be old. With an old uptime, every server would seem to have restarted. */
function advanceClocks(text: string, ageMs: number): string {
  return text
    .replace(/^\d{19}$/m, `${Date.now()}000000`)
    .replaceAll(/(?<=^uptime )\d+\.\d\d(?= )/gm, (seconds) => (Number(seconds) + ageMs / 1_000).toFixed(2));
}

type Edit = (text: string, ageMs: number) => string;

async function replay(channel: ServerChannel, response: Response, edit: Edit = (text) => text): Promise<void> {
  for (const { atMs, afterMs, text, isError } of response) {
    if (afterMs >= 1) await pause(afterMs);
    if (channel.writable) (isError ? channel.stderr : channel).write(edit(text, performance.now() - atMs), "latin1");
  }
}

/** A persistent shell's first input arrives as a quoted argument of the script that guards the shell. */
function removeGuard(input: string): string {
  if (!input.startsWith(guardStart) || !input.endsWith(guardEnd)) return input;
  return input.slice(guardStart.length, -guardEnd.length).replaceAll("'\\''", "'");
}

function createHost(real: Client): (connection: Connection) => void {
  const recall = createCache();

  async function runScript(channel: ServerChannel, script: string, nonce: string): Promise<void> {
    const text = script.replaceAll(nonce, recordedNonce);
    const response = await recall(text, async () => {
      const shell = await openChannel((done) => real.exec(shellLauncherCommand, done));
      return record(shell, () => once(shell.end(text, "latin1"), "close"));
    });
    await replay(channel, response, (one, ageMs) => advanceClocks(one.replaceAll(recordedNonce, nonce), ageMs));
  }

  /** A persistent shell defines each script as a function and calls it later. Any other gets one script and its end. */
  function serveShell(channel: ServerChannel): void {
    const bodies = new Map<string, string>();
    let [input, setup] = ["", ""];
    channel.on("data", (chunk: Buffer) => {
      input = removeGuard(input + chunk.toString("latin1"));
      const [line, nonce = "", names = ""] = /(?:^|\n)ek (\S+) (.*)\n$/.exec(input) ?? [];
      if (line === undefined) return;
      const [head = "", ...definitions] = `\n${input.slice(0, -line.length)}`.split(/^(?=ek\d+\(\) \{$)/m);
      setup ||= head.replace(/^.*ek_boot.*\n/m, "");
      for (const one of definitions) bodies.set(one.slice(0, one.indexOf("(")), one.slice(one.indexOf("(")).trim());
      input = "";
      const called = names.split(" ");
      const defined = called.map((name, at) => `ek${at}${bodies.get(name)}\n`).join("");
      void runScript(channel, `${setup}\n${defined}ek ${nonce} ${called.map((_, at) => `ek${at}`).join(" ")}\n`, nonce);
    });
    channel.on("end", () => {
      if (input === "" || setup !== "") return channel.close();
      void runScript(channel, input, noncePattern.exec(input)?.[0] ?? recordedNonce).then(() => channel.close());
    });
  }

  /** Earlier requests have logged in to the service and prepared statements, so a new one is recorded after them. */
  function serveStream(channel: ServerChannel, target: string, dial: () => Promise<ClientChannel>): void {
    const earlier = new Set<string>();
    const statements = new Map<string, string>();
    let replayed = Promise.resolve();
    channel.on("data", (chunk: Buffer) => {
      const request = chunk.toString("latin1");
      const prepared = [...request.matchAll(prepareStatementPattern)];
      for (const [, name = "", text = ""] of prepared) statements.set(name, text);
      // Each session numbers its statements in the order of their first use, so a name alone does not identify one.
      const meanings = (request.match(/evenkeel_\d+/g) ?? []).map((name) => statements.get(name));
      const response = recall([target, request, ...meanings].join(" "), async () => {
        const all = [...earlier];
        const history = earlier.has(request) ? all.slice(0, all.indexOf(request)) : all;
        const stream = await dial();
        const send = (text: string): Promise<void> => {
          const bytes = Buffer.from(text, "latin1");
          stream.write(bytes);
          return postgresTargetPattern.test(target) ? waitForPostgresResults(stream, bytes) : waitForQuiet(stream);
        };
        for (const text of history) await send(text);
        return record(stream, () => send(request));
      });
      if (earlier.size === 0 || prepared.length > 0) earlier.add(request);
      replayed = replayed.then(async () => replay(channel, await response));
    });
    channel.on("end", () => channel.close());
  }

  return (connection) => {
    // Evenkeel resets its connections when it stops.
    connection.on("error", (error: NodeJS.ErrnoException) => error.syscall !== undefined || console.error(error));
    connection.on("authentication", (login) =>
      login.method === "publickey" ? login.accept() : login.reject(["publickey"]),
    );
    connection.on("session", (accept) => accept().on("exec", (start) => serveShell(start())));
    connection.on("tcpip", (accept, _reject, { destIP, destPort }) =>
      serveStream(accept(), `${destIP}:${destPort}`, () =>
        openChannel((done) => real.forwardOut("127.0.0.1", 0, destIP, destPort, done)),
      ),
    );
    connection.on("openssh.streamlocal", (accept, _reject, { socketPath }) =>
      serveStream(accept(), socketPath, () =>
        openChannel((done) => real.openssh_forwardOutStreamLocal(socketPath, done)),
      ),
    );
  };
}

async function startProxy(host: string): Promise<number> {
  const real = new ssh2.Client();
  await once(real.connect({ host, port: Number(sshPort), username: "root", privateKey }), "ready");
  const ssh = new ssh2.Server({ hostKeys: [privateKey] }, createHost(real.setNoDelay(true)));
  const listener = createServer({ noDelay: true }, (socket) => {
    // ssh2 writes a packet in three parts, and OpenSSH in one.
    const write = socket.write.bind(socket);
    socket.write = (chunk: Buffer): boolean => (corkUntilNextTick(socket), write(chunk));
    ssh.injectSocket(socket);
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  return (listener.address() as AddressInfo).port;
}

process.on("disconnect", () => process.exit());
process.send?.(await Promise.all(addresses.map(startProxy)));
