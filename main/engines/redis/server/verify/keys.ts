import { createMessage } from "../../../../../contract/i18n/message";
import { parseRedisInfoFields } from "../../../../remote/probe/parse/redis-info";
import { getRedisError, parseRedisReply, type RedisReply } from "../../../../remote/probe/parse/redis-reply";
import { ParseError, type RedisCall } from "../../../../remote/probe/probe";
import {
  CopyError,
  LeaderChangedError,
  unreadableHash,
  unsettledHash,
  type DataIo,
  type Guard,
  type HashedChunk,
  type ItemHashes,
  type ReplicationFence,
} from "../../../shared/verify/api";
import { getFailureReason, getMember, nameByKey, readCopies } from "../../../shared/verify/units";
import { getReplicationInfo, getServerInfo, type RedisServer } from "../model/server";
import { getRedisLogin } from "../settings";
import { absentKeysScript, hashScript, scanScript } from "./scripts";
import { isCanaryKey } from "../clients/canary/scripts";

export interface Shard {
  readonly io: DataIo;
  readonly master: RedisServer;
  readonly servers: readonly RedisServer[];
  /** The oldest version among the servers, such as 7.2. */
  readonly version: number;
}

export interface Keyspace extends Shard {
  readonly database: string;
  readonly keyCount: number;
}

async function sendCommand(
  { io, servers }: Shard,
  member: string,
  ...command: RedisCall["command"]
): Promise<RedisReply> {
  const { node, memberConfig } = getMember(servers, member);
  const text = await io
    .send(node, { kind: "redis", login: getRedisLogin(memberConfig), command, isBinary: true })
    .catch((error: unknown) => {
      throw new CopyError("unread", member, getFailureReason(error));
    });
  const reply = parseRedisReply(command[0], text);
  // An error goes on to quote the command's arguments, which include keys.
  const problem = getRedisError(reply)?.replace(/\s+['"`].*/s, "");
  if (problem !== undefined)
    throw new CopyError("unread", member, createMessage("verify/redis.refused", { command: command[0], problem }));
  return reply;
}

export async function readText(shard: Shard, member: string, ...command: RedisCall["command"]): Promise<string> {
  const reply = await sendCommand(shard, member, ...command);
  if (typeof reply !== "string") throw new ParseError(command[0], "");
  return reply;
}

async function runScript(
  keyspace: Keyspace,
  member: string,
  script: string,
  ...args: readonly string[]
): Promise<string[]> {
  const text = await readText(
    keyspace,
    member,
    keyspace.version >= 7 ? "EVAL_RO" : "EVAL",
    script,
    "0",
    keyspace.database,
    ...args,
  );
  return text === "" ? [] : text.split(" ");
}

async function prepareSession(shard: Shard, member: string): Promise<void> {
  if (getServerInfo(shard.master)?.mode === "cluster") await sendCommand(shard, member, "READONLY");
  // Reading every key would otherwise erase the order in which keys are evicted.
  if (shard.version >= 7.2) await sendCommand(shard, member, "CLIENT", "NO-TOUCH", "ON");
}

/**
 * Scans the master, and then each replica for the keys that the servers before it lack. A cursor is JSON: the server,
 * its run ID, its SCAN cursor and the number of keys seen.
 */
export async function openKeyChunk(
  keyspace: Keyspace,
  cursor: string | null,
  size: number,
  members: readonly string[],
): Promise<HashedChunk> {
  const { master, servers } = keyspace;
  const order = [master, ...servers.filter((one) => one !== master)].map(({ member }) => member);
  const [saved, savedRunId, position, seenCount] =
    cursor === null ? [master.member, "", "0", 0] : (JSON.parse(cursor) as [string, string, string, number]);
  const [scanned, following] = order.slice(order.indexOf(saved)).filter((one) => members.includes(one));
  if (scanned === undefined)
    return { next: null, progress: 1, list: () => Promise.resolve(new Map()), proof: "immutable" };
  await readCopies(members, (member) => prepareSession(keyspace, member));
  // A SCAN cursor means nothing to a restarted server.
  const runId = getServerInfo(getMember(servers, scanned))?.runId;
  const [nextPosition, ...found] = await runScript(
    keyspace,
    scanned,
    scanScript,
    runId === savedRunId ? position : "0",
    String(size),
  );
  const mode = getServerInfo(master)?.mode ?? "";
  let keys = found.filter((word) => !isCanaryKey(word.slice(1)));
  for (const earlier of order.slice(0, order.indexOf(scanned)).filter((one) => members.includes(one)))
    if (keys.length > 0) keys = await runScript(keyspace, earlier, absentKeysScript, keys.join(" "), mode);
  const count = seenCount + found.length;
  const next =
    nextPosition !== "0"
      ? [scanned, runId, nextPosition, count]
      : following === undefined
        ? null
        : [following, "", "0", count];
  const passes = count / Math.max(1, keyspace.keyCount);
  return {
    next: next && JSON.stringify(next),
    // The master's pass hashes the values, which is most of the work.
    progress: passes <= 1 ? 0.75 * passes : 0.75 + (0.25 * (passes - 1)) / (members.length - 1),
    list: (member, ids = keys) => hashKeys(keyspace, member, ids),
    proof: createWatchGuard(keyspace),
    nameItems: nameByKey((word) => Buffer.from(decodeKey(word), "latin1")),
  };
}

/** Returns a key's bytes as characters, given the word in which the scripts send it. */
function decodeKey(word: string): string {
  return word.slice(1).replace(/%(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** Sends each kind of command that a verification needs, and rejects if one is refused. */
export async function tryCommands(keyspace: Keyspace, member: string): Promise<void> {
  await prepareSession(keyspace, member);
  const [, ...keys] = await runScript(keyspace, member, scanScript, "0", "1");
  await runScript(keyspace, member, hashScript, "", "presence", "0", keys.join(" "));
  for (const [name, ...args] of [["CLIENT", "ID"], ["SELECT", "0"], ["UNWATCH"]] as const)
    await sendCommand(keyspace, member, name, ...args);
}

async function hashKeys(keyspace: Keyspace, member: string, keys: readonly string[]): Promise<ItemHashes> {
  // Before version 7, a replica counts a relative expiry from the time at which it receives it.
  const expiryMode = keyspace.version >= 7 ? "exact" : "presence";
  const hash = (position: string, some: readonly string[]) =>
    runScript(keyspace, member, hashScript, String(keyspace.io.salt), expiryMode, position, some.join(" "));
  const hashes = new Map<string, string>();
  for (let at = 0; at < keys.length;) {
    const words = await hash("0", keys.slice(at));
    if (words.length === 0) throw new ParseError("the hashes of keys", "");
    for (const word of words) {
      const key = keys[at++] ?? "";
      if (word === "module" || word === "moved") hashes.set(key, word === "module" ? unreadableHash : unsettledHash);
      else if (word.indexOf(",") !== word.lastIndexOf(","))
        hashes.set(key, await addRemainingParts(word, (position) => hash(position, [key])));
      else if (word !== "none") hashes.set(key, word);
    }
  }
  return hashes;
}

async function addRemainingParts(
  firstPart: string,
  readPart: (position: string) => Promise<readonly string[]>,
): Promise<string> {
  const [head = "", , , length] = firstPart.split(",");
  let [sum, count] = [0, 0];
  for (let part = firstPart; ;) {
    const [partHead, partSum, partCount, partLength, next] = part.split(",");
    if (partHead !== head || partLength !== length || next === undefined) return unsettledHash;
    sum = (sum + Number(partSum)) % 2 ** 48;
    count += Number(partCount);
    // A scan repeats elements while its table shrinks.
    if (next === "end" || count > Number(length)) return count === Number(length) ? `${head},${sum}` : unsettledHash;
    [part = ""] = await readPart(next);
  }
}

/** A replica hides an expired key by its own clock, so a key that is about to expire proves nothing. */
const expiryMarginMs = 60_000;

/** An empty transaction fails if a watched key was written, even with the same value. It locks and writes nothing. */
function createWatchGuard(keyspace: Keyspace): Guard {
  const send = (...command: RedisCall["command"]) => sendCommand(keyspace, keyspace.master.member, ...command);
  return {
    maxItems: 1,
    acquire: async (ids) => {
      const key = decodeKey(ids[0] ?? "");
      const clientId = await send("CLIENT", "ID");
      // A watch stays with the database in which it was set, and the scripts expect the session to be in the first.
      await send("SELECT", keyspace.database);
      await send("WATCH", key);
      const remainingMs = Number(await send("PTTL", key));
      await send("SELECT", "0");
      return async () => {
        await send("MULTI");
        const isUnchanged = (await send("EXEC")) !== null && (await send("CLIENT", "ID")) === clientId;
        return isUnchanged && (remainingMs < 0 || remainingMs > expiryMarginMs) ? [] : ids;
      };
    },
  };
}

export function createOffsetFence(shard: Shard): ReplicationFence {
  const read = async (member: string) => parseRedisInfoFields(await readText(shard, member, "INFO", "replication"));
  return {
    guardedWaitMs: 5_000,
    mark: async () => {
      const master = await read(shard.master.member);
      const id = master.text("master_replid");
      if (master.text("role") !== "master" || id !== getReplicationInfo(shard.master)?.replicationId)
        throw new LeaderChangedError();
      return async (member) => {
        const replica = await read(member);
        if (replica.text("role") === "master") throw new LeaderChangedError();
        return (
          replica.text("master_link_status") === "up" &&
          replica.text("master_replid") === id &&
          replica.number("slave_repl_offset") >= master.number("master_repl_offset")
        );
      };
    },
  };
}
