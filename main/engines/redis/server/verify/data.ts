import { getProblemText } from "../../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { DataIo, DataPlan, DataUnit } from "../../../shared/verify/api";
import { createSkippedUnit, getFailureReason, readCopies } from "../../../shared/verify/units";
import { getReplicaState, getReplicationInfo, getServerInfo, type RedisServer } from "../model/server";
import { createOffsetFence, openKeyChunk, readText, tryCommands, type Shard } from "./keys";

export interface ShardMembers {
  /** Empty unless the cluster has several shards. */
  readonly name: string;
  readonly master: RedisServer | null;
  readonly servers: readonly RedisServer[];
}

/** A key's name crosses SSH about three times per server, and its length is not known beforehand. */
const transferBytesPerCopy = 150;

function explainSkip(master: RedisServer, server: RedisServer): Message | undefined {
  if (server.info.kind !== "value") return server.info.reason;
  const replica = getReplicaState(server);
  const follows = replica?.isLinkUp === true && replica.replicationId === getReplicationInfo(master)?.replicationId;
  return server === master || follows ? undefined : createMessage("verify/skip.not-replicating");
}

function openShard(
  io: DataIo,
  { master, servers }: ShardMembers,
): (Shard & { readonly members: readonly string[] }) | null {
  if (master === null || getServerInfo(master) === null) return null;
  const compared = servers.filter((server) => explainSkip(master, server) === undefined);
  const version = Math.min(...compared.map((server) => Number.parseFloat(getServerInfo(server)?.version ?? "0")));
  return { io, master, servers, version, members: compared.map(({ member }) => member) };
}

export async function planRedisData(shards: readonly ShardMembers[], io: DataIo): Promise<DataPlan> {
  const units = await Promise.all(
    shards.map(async (one): Promise<readonly DataUnit[]> => {
      const shard = openShard(io, one);
      if (shard === null)
        return [createSkippedUnit(`${one.name} *`.trim(), 0, one.servers, createMessage("verify/no-leader"))];
      const { master, servers, members } = shard;
      const keyCounts = new Map([["0", 0]]);
      for (const text of (await readCopies(members, (member) => readText(shard, member, "INFO", "keyspace"))).values())
        for (const [, database = "", count] of text.matchAll(/^db(\d+):keys=(\d+)/gm))
          keyCounts.set(database, Math.max(keyCounts.get(database) ?? 0, Number(count)));
      const bytesPerKey =
        (getServerInfo(master)?.memory?.usedBytes ?? 0) /
        [...keyCounts.values()].reduce((sum, count) => sum + count, 1);
      return [...keyCounts].map(([database, keyCount]) => ({
        name: one.name !== "" && database === "0" ? one.name : `${one.name} db${database}`.trim(),
        sizeBytes: Math.round(keyCount * bytesPerKey),
        transferBytes: keyCount * members.length * transferBytesPerCopy,
        leader: master.member,
        copies: servers.map((server) => ({ member: server.member, skipped: explainSkip(master, server) })),
        replication: createOffsetFence(shard),
        chunkSizes: { listed: 100, max: 1_000, maxThrottled: 100 },
        openChunk: (...range) => openKeyChunk({ ...shard, database, keyCount }, ...range),
      }));
    }),
  );
  const version = Math.min(...shards.flatMap((one) => openShard(io, one)?.version ?? []));
  const evicts = shards.some(
    ({ master }) => master !== null && /l[rf]u/.test(getServerInfo(master)?.memory?.policy ?? ""),
  );
  return {
    units: units.flat(),
    notes: [
      createMessage("verify/redis.key-names"),
      ...(version < 7 ? [createMessage("verify/redis.expiry-presence")] : []),
      ...(version < 7.2 && evicts ? [createMessage("verify/redis.eviction-order")] : []),
    ],
  };
}

/** Tries a verification's commands on each server, because ACL rules cannot be read without a right of their own. */
export async function listMissingRedisGrants(shards: readonly ShardMembers[], io: DataIo): Promise<readonly Message[]> {
  const missing: Message[] = [];
  for (const shard of shards.flatMap((one) => openShard(io, one) ?? []))
    for (const server of shard.servers.filter(({ member }) => shard.members.includes(member))) {
      const { member, memberConfig } = server;
      try {
        await tryCommands({ ...shard, database: "0", keyCount: 0 }, member);
      } catch (error) {
        const reason = getFailureReason(error);
        if (
          reason.code !== "wire/permission-denied" &&
          !/ACL|NOPERM|permission|can't (run|access)/.test(getProblemText(reason.facts))
        )
          throw error;
        const rules = `${shard.version >= 7 ? "%R~* +eval_ro" : "~* +eval"} +@read +@transaction +select +readonly +client|id${shard.version >= 7.2 ? " +client|no-touch" : ""}`;
        missing.push(
          createMessage("verify/grant.on-member", {
            member,
            statements: `ACL SETUSER ${memberConfig.settings.user || "default"} ${rules}`,
          }),
        );
      }
    }
  return missing;
}
