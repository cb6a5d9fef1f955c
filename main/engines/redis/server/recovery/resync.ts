// A running server that is pointed at another master replaces its data, which may exist only in its memory.
import { createMessage } from "../../../../../contract/i18n/message";
import type { Condition, Step } from "../../../api/recovery";
import type { DiscardedWrites, WritesCopy } from "../../../api/safety";
import { mapPathToHost } from "../../../shared/control/container";
import { getFilesAccount } from "./next-start/server-files";
import { getReplicaState, getServerInfo, type RedisEngine, type RedisServer } from "../model/server";
import { getRedisLogin, getRedisServiceControl } from "../settings";
import { hasReceivedAllOf } from "../model/stream-history";
import { getRunningSetting } from "./takeover/access";

const snapshotDeadlineMs = 30 * 60_000;

/** Returns null if the server has no keys, if the master has received them all, or if another server still sends them. */
export function describeResyncedWrites(
  engine: RedisEngine,
  server: RedisServer,
  master: RedisServer,
  compareKeys: () => DiscardedWrites["writes"] | null = () => null,
): DiscardedWrites | null {
  const { member } = server;
  if (getServerInfo(server)?.keyCount === 0 || getReplicaState(server)?.isLinkUp === true) return null;
  if (hasReceivedAllOf(master, server)) return null;
  const isOutOfService = createMessage(`${engine}/holds.replaced`, { member });
  const problem = createMessage(`${engine}/compare.not-received`, { member, master: master.member });
  return {
    writes: compareKeys() ?? { problem },
    copies: listSnapshotCopies(engine, server, isOutOfService),
    isOutOfService,
  };
}

/** Lists the copy of a new snapshot, or none if its file cannot be located on the host. */
export function listSnapshotCopies(
  engine: RedisEngine,
  server: RedisServer,
  isOutOfService: Condition,
): readonly WritesCopy[] {
  const { member, node, memberConfig } = server;
  const info = getServerInfo(server);
  const [ownDirectory, file] = [getRunningSetting(server, "dir"), getRunningSetting(server, "dbfilename")];
  if (info?.persistence == null || !ownDirectory || !file) return [];
  const directory = mapPathToHost(getRedisServiceControl(memberConfig), ownDirectory);
  if (directory === null) return [];
  const lastSave = { member, runId: info.runId, sinceMs: info.persistence.lastSavedAt };
  // `redis-cli --rdb` is no alternative: a replica without a link to its master refuses to send its data.
  const step: Step = {
    title: createMessage("redis-replication/step.snapshot", { member }),
    node,
    effect: { kind: "redis", login: getRedisLogin(memberConfig), command: ["BGSAVE", "SCHEDULE"] },
    changes: true,
    deadlineMs: snapshotDeadlineMs,
    preconditions: [isOutOfService, createMessage(`${engine}/holds.serving`, { member })],
    postconditions: [createMessage(`${engine}/holds.saved-since`, lastSave)],
    undo: { kind: "needless", reason: createMessage("redis-replication/no-undo.snapshot") },
  };
  return [
    {
      account: getFilesAccount(memberConfig),
      directory,
      files: [file],
      form: createMessage("redis-replication/warning.saved-form", { member }),
      // A snapshot is no larger than the data in memory.
      unwritten: { step, sizeBytes: info.memory?.usedBytes ?? 0 },
    },
  ];
}
