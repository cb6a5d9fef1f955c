// A former master that becomes a replica replaces its files with its successor's data.
import { createMessage } from "../../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../../api/recovery";
import type { DiscardedWrites, FailedComparison, WritesCopy } from "../../../../api/safety";
import { type RedisEngine, type RedisServer, isServerDown } from "../../model/server";
import { findReceivedOffset, mayBeOnlyPings } from "../../model/stream-history";
import type { RedisDataFiles } from "./data-files";
import { type NextStart, getFilesAccount, readServerFiles } from "./server-files";
import { findLoadedFile } from "./start-facts";

/** For a server that is not known to have been a replica, and would become one of `successor`, if that is monitored. */
export function describeOwnWrites(
  engine: RedisEngine,
  server: RedisServer,
  successor: RedisServer | null,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  if (!isServerDown(server)) return null;
  const { member } = server;
  const files = readServerFiles(server, lookUp);
  const file = findLoadedFile(server, files);
  if (file === null || file?.hasKeys === false) return null;
  const writes = compareFiles(engine, server, files, successor);
  if (writes === null) return null;
  return {
    writes,
    copies: files?.dataFiles == null ? [] : [locateDataFiles(server, files, files.dataFiles)],
    isOutOfService: createMessage(`${engine}/holds.stopped`, { member }),
  };
}

/** Only a snapshot records its place in the replication stream. Returns null if the successor has received all of it. */
function compareFiles(
  engine: RedisEngine,
  server: RedisServer,
  files: NextStart | null,
  successor: RedisServer | null,
): FailedComparison | null {
  const { member, memberConfig } = server;
  const account = getFilesAccount(memberConfig);
  if (files?.dataFiles == null)
    return { problem: createMessage("redis-replication/files-unread", { member, account }) };
  const { snapshot } = files.dataFiles;
  if (snapshot === null || findLoadedFile(server, files) !== snapshot)
    return { problem: createMessage(`${engine}/compare.append-only`, { member }) };
  const receivedBytes = successor && findReceivedOffset(successor, snapshot.replicationId);
  if (successor === null || receivedBytes === null || snapshot.offsetBytes === null)
    return { problem: createMessage(`${engine}/compare.other-history`, { member }) };
  const bytes = snapshot.offsetBytes - receivedBytes;
  if (bytes <= 0) return null;
  const problem = createMessage(`${engine}/compare.ahead`, { member, bytes });
  return mayBeOnlyPings(bytes) ? { problem } : { problem, unsent: { successor: successor.member, bytes } };
}

function locateDataFiles(
  { member, memberConfig }: RedisServer,
  { directives }: NextStart,
  { snapshot, appendOnly, hasManifest }: RedisDataFiles,
): WritesCopy {
  const name = directives.get("appendfilename") ?? "appendonly.aof";
  const log = hasManifest ? `${directives.get("appenddirname") ?? "appendonlydir"}/${name}.*` : name;
  return {
    account: getFilesAccount(memberConfig),
    directory: memberConfig.settings.dataDirectory,
    files: [...(snapshot ? [directives.get("dbfilename") ?? "dump.rdb"] : []), ...(appendOnly ? [log] : [])],
    form: createMessage("redis-replication/warning.saved-form", { member }),
  };
}
