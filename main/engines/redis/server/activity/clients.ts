// A server's connections, and the one whose unread replies fill its memory.
import { rankBy } from "../../../../../contract/logic/activity";
import { parseClientList, type ClientListEntry } from "../../../../remote/probe/parse/redis-lists";
import type { Probe } from "../../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { createRedisCommandProbe, getServerInfo, type RedisEngine, type RedisServer } from "../model/server";

const minShareOfMemory = 0.25;

export function createClientListProbe({
  memberConfig,
}: Pick<RedisServer, "memberConfig">): Probe<readonly ClientListEntry[]> {
  return { ...createRedisCommandProbe(memberConfig, ["CLIENT", "LIST"], parseClientList), maxBytes: 16 << 20 };
}

/** A number in a connection's name would make each connection a client of its own. */
export function nameClient({ address, name, user }: ClientListEntry): string {
  const host = address.replace(/:\d+$/, "");
  const account = user === "" || user === "default" ? host : `${user}@${host}`;
  return name === "" ? account : `${account} (${name.replace(/\d.*/, "*")})`;
}

/** A replica's buffer does not count towards maxmemory, so it is no cause. */
export async function checkUnreadReplies(
  engine: RedisEngine,
  { read }: Inquiry<unknown>,
  server: RedisServer,
): Promise<CheckResult> {
  const { member, node } = server;
  const usedBytes = getServerInfo(server)?.memory?.usedBytes;
  if (usedBytes === undefined) return {};
  const clients = await read(node, createClientListProbe(server));
  if (clients.kind !== "value") return { unread: [clients.reason] };
  const [largest] = rankBy(clients.value, ({ isReplica, outputBytes }) => (isReplica ? 0 : outputBytes));
  if (largest === undefined || largest.isReplica || largest.outputBytes < usedBytes * minShareOfMemory) return {};
  const facts = { member, client: nameClient(largest), bytes: Math.min(largest.outputBytes, usedBytes), usedBytes };
  const commands = [{ node, place: "client" as const, text: `CLIENT KILL ADDR ${largest.address}` }];
  return { causes: [createCause(`${engine}/cause.unread-replies`, facts, { commands })] };
}
