// Finds the client whose connections have used up a server's open files. It would use up a higher limit too.
import { getNamedMember } from "../../../../contract/i18n/facts";
import { rankBy } from "../../../../contract/logic/activity";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import { getUnderlyingProcessControl, parseServiceControl } from "../../../engines/shared/control/service-control";
import { createCause, maxServersPerCheck } from "../../../engines/shared/investigate/causes";
import { parseClientHosts, type ClientHost } from "../../../engines/shared/investigate/check-clients";
import { formatKernelPort, isInContainer } from "../../../engines/shared/investigate/check-link";
import { openFilesPattern } from "../../../engines/shared/investigate/system-errors";
import { loadScript } from "../../../remote/ssh/script";

interface Sockets {
  readonly clients: readonly ClientHost[];
  /** The host's own connections to that port which only the other side has closed. */
  readonly unclosedCount: number;
  readonly limit: number | null;
  /** The size of the process's table of descriptors, which has grown to hold all that it had open. Any account may read it. */
  readonly slotCount: number;
}

const script = loadScript(new URL("./count-sockets.sh", import.meta.url));
const holderCode = "investigate/connections-take-files";
/** With less than this share of the limit, one client is not what exhausted it. */
const minShare = 0.5;
/** Without an error that says so, this share shows that the limit is reached. The server has other files open too. */
const fullShare = 0.9;

export async function explainOpenFiles(inquiry: Inquiry<unknown>, found: CheckResult): Promise<CheckResult> {
  return { ...found, causes: await Promise.all((found.causes ?? []).map((cause) => refine(inquiry, cause))) };
}

/** A server may report the lack of a file as something else, as Cassandra does with a failed disk, or only stop answering. */
export async function checkOpenFiles(inquiry: Inquiry<unknown>, server: InvestigatedServer): Promise<CheckResult> {
  const { member, node, port, pid } = server;
  if (port == null || pid == null || isInContainer(server)) return {};
  const own = await readSockets(inquiry, node, port, [String(pid), ""]);
  const [largest] = rankBy(own?.clients ?? [], ({ count }) => count);
  if (own?.limit == null || largest === undefined) return {};
  // PostgreSQL has a process for each connection, so they do not count towards the postmaster's limit.
  if (Math.min(largest.count, own.slotCount) < own.limit * fullShare) return {};
  const facts = { member, port, limit: own.limit, client: largest.address, count: largest.count };
  return { causes: [createCause(holderCode, facts)] };
}

async function refine(inquiry: Inquiry<unknown>, cause: Cause): Promise<Cause> {
  const server = inquiry.servers.find(({ member }) => member === getNamedMember(cause.message.facts));
  const { quotes } = cause;
  if (server?.port == null || isInContainer(server) || !quotes.some(({ text }) => openFilesPattern.test(text)))
    return cause;
  const { member, node, port, pid } = server;
  const own = await readSockets(inquiry, node, port, [String(pid ?? ""), findSystemUnit(server)]);
  if (own?.limit == null) return cause;

  const { limit } = own;
  const isCulprit = ({ count }: ClientHost): boolean => count >= limit * minShare;
  const client = own.clients.find(isCulprit) ?? (await listUnclosed(inquiry, port)).find(isCulprit);
  if (client === undefined) return recallHolder(inquiry, server) ?? cause;
  const facts = { member, port, limit, client: client.address, count: client.count };
  return createCause(holderCode, facts, { quotes });
}

/** What an earlier investigation of the same exit has seen stays true after the kernel has forgotten it. */
function recallHolder({ finding }: Inquiry<unknown>, { member, isStopped }: InvestigatedServer): Cause | undefined {
  if (!isStopped) return undefined;
  return finding.diagnosis?.causes.find(
    ({ message }) => message.code === holderCode && getNamedMember(message.facts) === member,
  );
}

/** The host of a server that has exited forgets its connections within a minute. A client on one of the cluster's hosts does not. */
async function listUnclosed(inquiry: Inquiry<unknown>, port: number): Promise<readonly ClientHost[]> {
  const nodes = new Set(inquiry.servers.filter(({ isReachable }) => isReachable).map(({ node }) => node));
  const count = async (node: string): Promise<ClientHost> => ({
    address: node,
    count: (await readSockets(inquiry, node, port, ["", ""]))?.unclosedCount ?? 0,
  });
  return Promise.all([...nodes].slice(0, maxServersPerCheck).map(count));
}

function findSystemUnit({ control }: InvestigatedServer): string {
  const found = getUnderlyingProcessControl(parseServiceControl(control));
  return found?.kind === "systemd" && found.user === undefined ? found.unit : "";
}

/** Without the sockets, the general cause still holds. */
async function readSockets(
  { read }: Inquiry<unknown>,
  node: string,
  port: number,
  process: readonly [pid: string, unit: string],
): Promise<Sockets | null> {
  const command = { argv: ["/bin/sh", "-c", script, "sh", formatKernelPort(port), ...process] } as const;
  const reading = await read(node, { ask: { kind: "run", command }, parse: parseSockets });
  return reading.kind === "value" ? reading.value : null;
}

/** Parses lines such as `3890 0F004D0A`, followed by `unclosed 0` and `LimitNOFILE=4096`. */
function parseSockets(text: string): Sockets {
  return {
    clients: parseClientHosts(text),
    unclosedCount: Number(/^unclosed (\d+)$/m.exec(text)?.[1] ?? 0),
    limit: Number(/^LimitNOFILE=(\d+)$/m.exec(text)?.[1]) || null,
    slotCount: Number(/^FDSize=(\d+)$/m.exec(text)?.[1] ?? 0),
  };
}
