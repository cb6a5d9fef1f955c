// Divides a server's connections and traffic by client address. It asks the kernel, so it works for every engine, and
// while the server admits nobody.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { divideTotal } from "../../../../contract/logic/parts";
import type { Breakdown } from "../../../../contract/model/parts";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import type { PartsInquiry } from "../../api/totals";
import { findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";

interface ClientSockets {
  readonly address: string;
  readonly openCount: number;
  /** The kernel remembers a connection for a minute, and only if the server closed it first. */
  readonly closedCount: number;
  readonly bytesPerSecond: number;
  readonly packetsPerSecond: number;
  /** How long ago the server received the oldest request after which it has sent nothing. */
  readonly longestWaitMs: number;
}

const script = loadScript(new URL("./client-sockets.sh", import.meta.url));
/** A critical alert waits only three seconds for its diagnosis. */
const trafficSeconds = 1;
/** A few health checks close fewer connections in a minute. So do Evenkeel's polls, which SSH forwards to loopback. */
const minClosedCounts = { remote: 40, loopback: 300 };
const isLoopback = (address: string): boolean => /^(?:127\.|::1$)/.test(address);

export async function readClientConnections(inquiry: PartsInquiry<unknown>): Promise<readonly Breakdown[]> {
  const { member } = inquiry.server;
  const title = createMessage("parts/connections", { member });
  const clients = await readSockets(inquiry, 0);
  if ("code" in clients) return [{ title, reason: clients }];
  const open = clients.map(({ address, openCount }) => ({ name: address, amount: openCount }));
  return [divideTotal(title, "count", open), ...divideClosed(member, clients)];
}

export async function readClientTraffic(inquiry: PartsInquiry<unknown>): Promise<readonly Breakdown[]> {
  const { member } = inquiry.server;
  const title = createMessage("parts/traffic", { member });
  const clients = await readSockets(inquiry, trafficSeconds);
  if ("code" in clients) return [{ title, reason: clients }];
  const parts = clients.map(({ address, bytesPerSecond, packetsPerSecond, openCount }) => ({
    name: address,
    amount: bytesPerSecond,
    note: createMessage("parts/note.packets", { rate: packetsPerSecond, count: openCount }),
  }));
  return [divideTotal(title, "bytes-per-second", parts), ...divideClosed(member, clients)];
}

/** A client that waits sends nothing, and so is missing from the traffic. */
export async function readWaitingClients(inquiry: PartsInquiry<unknown>): Promise<readonly Breakdown[]> {
  const title = createMessage("parts/waiting", { member: inquiry.server.member });
  const clients = await readSockets(inquiry, trafficSeconds);
  if ("code" in clients) return [{ title, reason: clients }];
  const parts = clients.map(({ address, longestWaitMs }) => ({ name: address, amount: longestWaitMs }));
  return [divideTotal(title, "duration", parts, null)];
}

/** A client that connects for each request, or is thrown out each time, has hardly any connection open. */
function divideClosed(member: string, clients: readonly ClientSockets[]): readonly Breakdown[] {
  const parts = clients
    .filter(({ address, closedCount }) => closedCount >= minClosedCounts[isLoopback(address) ? "loopback" : "remote"])
    .map(({ address, closedCount }) => ({ name: address, amount: closedCount }));
  return parts.length === 0 ? [] : [divideTotal(createMessage("parts/closed", { member }), "count", parts)];
}

async function readSockets(
  { read, server, port }: PartsInquiry<unknown>,
  seconds: number,
): Promise<readonly ClientSockets[] | Message> {
  if (port === 0) return createMessage("parts/no-port");
  const command = { argv: ["/bin/sh", "-c", script, "sh", String(port), String(seconds)] } as const;
  const reading = await read({ ask: { kind: "run", command }, parse: parseClientSockets, deadlineMs: 10_000 });
  if (reading.kind !== "value") return reading.reason;
  // The host sees only its own connections to a container with a network of its own.
  const isHidden =
    findContainer(parseServiceControl(server.control)) !== null &&
    reading.value.every(({ address }) => isLoopback(address));
  return isHidden ? createMessage("parts/in-container") : reading.value;
}

/** Parses lines such as `[::ffff:10.0.0.9] 87 0 5120 40.5 8200`. */
export function parseClientSockets(text: string): readonly ClientSockets[] {
  if (text.startsWith("absent")) throw new ValueUnavailableError(createMessage("parts/no-ss"));
  const rows = text.matchAll(/^\[?(?:::ffff:)?([^\s\]]+)\S* (\d+) (\d+) (\d+) ([\d.]+) (\d+)$/gm);
  return [...rows].map(([, address = "", open, closed, bytes, packets, waitMs]) => ({
    address,
    openCount: Number(open),
    closedCount: Number(closed),
    bytesPerSecond: Number(bytes),
    packetsPerSecond: Number(packets),
    longestWaitMs: Number(waitMs),
  }));
}
