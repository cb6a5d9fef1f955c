import type { Duplex } from "node:stream";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import type { DialTarget } from "../access";
import { formatDialTarget } from "../built-in/built-in-channels";
import { TunnelSocket } from "../built-in/tunnel";
import { performShellHandshake } from "../shell/account-channel";
import { SshError } from "../ssh-error";
import { awaitWhileConnected, createConnectionLossNotifier, type ShellChannel, type SshConnection } from "../transport";
import { encodeFrame, frameTypes, splitFrames, type Frame } from "./relay-frames";
import { buildRelayScript, type RelayPlace } from "./relay-script";
import { RelayedChannel } from "./relayed-channel";

/** A process on the host that carries any number of connections over one SSH session. */
export interface Relay {
  /** Rejects with `dial-refused` only if the relay tried to connect, so that its own faults say nothing about a service. */
  readonly dial: SshConnection["dial"];
  /** Resolves when the relay has begun all earlier dials. */
  ping(): Promise<void>;
  /** Calls the listener once when the relay has ended. */
  readonly onLost: SshConnection["onLost"];
  close(): void;
}

export interface RelayDeps {
  readonly node: string;
  readonly newNonce: () => string;
  readonly connection: Pick<SshConnection, "onLost">;
}

const startTimeoutMs = 20_000;
/** A relay blocks only while it looks up a name. One that is silent for longer than a resolver's retries is replaced. */
const pingTimeoutMs = 45_000;

/** Turns a newly opened shell into a relay. Rejects with SshError. */
export async function startRelay(channel: ShellChannel, place: RelayPlace, deps: RelayDeps): Promise<Relay> {
  const { node } = deps;
  const nonce = deps.newNonce();
  await performShellHandshake(channel, {
    node,
    nonce,
    script: buildRelayScript(nonce, place),
    deadlineMs: startTimeoutMs,
    explain: (stderr) => {
      const problem = escapeInvisibleChars(stderr.trim().split("\n").at(-1) ?? "");
      return new SshError("relay-failed", node, { problem: problem || "ssh/relay.ended" });
    },
  });
  return attachRelay(channel, deps);
}

function attachRelay(channel: ShellChannel, { node, connection }: RelayDeps): Relay {
  const loss = createConnectionLossNotifier();
  const fail = (problem: string): void => loss.lose(new SshError("relay-failed", node, { problem }));
  /** The handler of the next frame for each open stream and each unanswered request. */
  const receivers = new Map<number, (frame: Frame) => void>();
  let lastId = 0;
  let unparsed: Buffer = Buffer.alloc(0);
  let isOver = false;

  function send(type: string, id: number, body?: Buffer): void {
    if (type === frameTypes.close) receivers.delete(id);
    if (!isOver) channel.write(encodeFrame(type, id, body));
  }

  function receive(chunk: Buffer): void {
    try {
      const { frames, rest } = splitFrames(unparsed.length === 0 ? chunk : Buffer.concat([unparsed, chunk]));
      unparsed = rest;
      for (const frame of frames) receivers.get(frame.id)?.(frame);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      fail("ssh/relay.garbled");
    }
  }

  function createSocket(id: number): Duplex {
    const relayed = new RelayedChannel((type, body) => send(type, id, body));
    receivers.set(id, (frame) => relayed.receive(frame));
    // The relay can end before the caller has added its own listener.
    const socket: TunnelSocket = new TunnelSocket(relayed, () => stopListening()).on("error", () => undefined);
    const stopListening = loss.listen((error) => socket.lose(error));
    return socket;
  }

  function dial(target: DialTarget, deadlineMs: number): Promise<Duplex> {
    const id = (lastId += 1);
    const giveUp = (): SshError => {
      send(frameTypes.close, id);
      // A relay that does not answer ends with this ping, and the next dial starts another.
      ping().catch(() => undefined);
      return new SshError("deadline", node, { deadlineMs });
    };
    const discard = (late: Duplex): void => void late.destroy();
    return awaitWhileConnected(loss.listen, { ms: deadlineMs, error: giveUp }, discard, (resolve, reject) => {
      receivers.set(id, ({ type, body }) => {
        if (type === frameTypes.opened) return resolve(createSocket(id));
        receivers.delete(id);
        reject(new SshError("dial-refused", node, { target: formatDialTarget(target), problem: body.toString() }));
      });
      if (target.kind === "tcp") send(frameTypes.openTcp, id, Buffer.from(`${target.port} ${target.host}`));
      else send(frameTypes.openSocket, id, Buffer.from(target.path));
    });
  }

  function ping(): Promise<void> {
    const id = (lastId += 1);
    const giveUp = (): SshError => {
      const error = new SshError("relay-failed", node, { problem: "ssh/relay.silent" });
      loss.lose(error);
      return error;
    };
    const ignore = (): void => undefined;
    return awaitWhileConnected<void>(loss.listen, { ms: pingTimeoutMs, error: giveUp }, ignore, (resolve) => {
      receivers.set(id, () => {
        receivers.delete(id);
        resolve();
      });
      send(frameTypes.ping, id);
    });
  }

  loss.listen(() => {
    isOver = true;
    receivers.clear();
    channel.close();
  });
  loss.listen(connection.onLost(loss.lose));
  // When the whole connection is lost, its channels may close first, and the connection has the better reason.
  channel.on("data", receive).on("close", () => setImmediate(fail, "ssh/relay.ended"));
  channel.stderr.resume();
  channel.resume();
  return { dial, ping, onLost: loss.listen, close: () => loss.lose(new SshError("closed", node)) };
}
