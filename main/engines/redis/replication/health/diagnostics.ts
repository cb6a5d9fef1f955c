import type { EngineDiagnostics } from "../../../api/investigation";
import { listRedisExitChecks } from "../../server/health/exit";
import { listRedisFiles, type RedisTopology } from "../../server/health/diagnostics";
import type { replicationSettings } from "../settings";
import { findMemberByAddress, findServer, type ReplicationSnapshot } from "../snapshot";

const engine = "redis-replication";

export const topology: RedisTopology<ReplicationSnapshot> = {
  engine,
  listServers: ({ servers }) => servers,
  findMemberAt: (snapshot, address, from) => {
    const replica = findServer(snapshot, from);
    return replica === null ? undefined : findMemberByAddress(snapshot.servers, replica.memberConfig, address)?.member;
  },
};

export const replicationDiagnostics: EngineDiagnostics<typeof replicationSettings, ReplicationSnapshot> = {
  exitChecks: listRedisExitChecks("redis-replication"),
  listFiles: (memberConfig) => listRedisFiles(engine, memberConfig),
};
