import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../api/recovery";
import { createBootOptionsProbe } from "../../reading/option-files";
import type { DiscardedWrites, FailedComparison, StrandedWrites } from "../../../api/safety";
import { countExtraTransactions, findExtraGtids, findKnownGtids, getHeldGtids, hasSource } from "../history";
import { findErrantGtids } from "../../model/divergence";
import { filterGtidsByServer } from "../../model/gtid";
import { scannedLogBytes } from "../stored-logs";
import {
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  assignsGtids,
  findServer,
  getGtidOrigin,
  findSolePrimary,
  isRunning,
} from "../../snapshot";
import { scanExtraTransactions } from "../../clients/canary/extra-transactions";

/** Counts the transactions in a replaced primary's binary log that its successor lacks. */
export function describeStrandedWrites(
  snapshot: MysqlSnapshot,
  member: string,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison | null {
  const server = findServer(snapshot, member);
  if (server === null) return null;
  const isReplacedPeer =
    isRunning(server) && snapshot.servers.some(({ remembered }) => remembered?.replacedMaster === member);
  if (!isReplacedPeer && (isRunning(server) || hasSource(server) === true)) return null;
  const successor = findSolePrimary(snapshot);
  if (successor === null) return { problem: createMessage("safety/no-successor-to-compare") };
  if (isRunning(server)) return server === successor ? null : compareReturnedPeer(server, successor, lookUp);
  if (server.storedLogs.kind !== "value") return { problem: server.storedLogs.reason };
  if (server.storedLogs.value.gtids === null) return { problem: createMessage("mysql/log-without-gtids", { member }) };
  const [own, held] = [findKnownGtids(server) ?? "", getHeldGtids(successor)];
  const extra = findExtraGtids(own, held);
  // The boot began a new file, so the transactions can be in the two last ones.
  const files = server.storedLogs.value.files.slice(-2).map(({ file }) => file);
  const command = quoteShellArgs([
    "mysqlbinlog",
    "--verbose",
    ...(extra.includes(":") ? [`--include-gtids=${extra}`] : []),
    ...files,
  ]);
  const { newest, files: stored } = server.storedLogs.value;
  const isEndRead = newest !== null || (stored.at(-1)?.sizeBytes ?? Infinity) <= scannedLogBytes;
  return {
    successor: successor.member,
    lostCount: scanExtraTransactions(server, successor, lookUp)?.clientCount ?? countExtraTransactions(own, held),
    unit: "transactions",
    doubts: isEndRead ? [] : [createMessage("mysql/log-end-unread", { member })],
    crashDoubt: findDurabilityDoubt(server, successor, lookUp),
    command,
  };
}

/** A rebuild sets the old data aside, so no copy is needed. */
export function describeOverwrittenWrites(
  snapshot: MysqlSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const writes = describeStrandedWrites(snapshot, member, lookUp) ?? countErrantTransactions(snapshot, member);
  return writes && { writes, copies: [], isOutOfService: createMessage("mysql/holds.stopped", { member }) };
}

/** Returns null if the replica is not known to have any. Writes that bypass its binary log leave no GTID. */
function countErrantTransactions(snapshot: MysqlSnapshot, member: string): StrandedWrites | null {
  const [server, primary] = [findServer(snapshot, member), findSolePrimary(snapshot)];
  if (server === null || primary === null) return null;
  const errant = findErrantGtids(snapshot, server, primary);
  if (errant === "") return null;
  // MariaDB's sequence numbers show that a replica has written, but not how often.
  const isExact = primary.memberState.state.flavor === "mysql";
  return {
    successor: primary.member,
    lostCount: isExact ? countExtraTransactions(errant, "") : 1,
    unit: "transactions",
    doubts: isExact ? [] : [createMessage("mysql/log-mixed", { member, gtids: errant })],
    crashDoubt: null,
  };
}

/** One of a pair of masters returns as a read-only replica of the other, so no fence stops it. */
function compareReturnedPeer(
  server: RunningServer,
  successor: RunningServer,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison {
  const { member, memberState } = server;
  if (!assignsGtids(memberState.state)) return { problem: createMessage("mysql/log-without-gtids", { member }) };
  const extra = findExtraGtids(memberState.state.gtids.history, getHeldGtids(successor));
  // The successor's own transactions can seem extra too, because the servers are not read at the same instant.
  const own = filterGtidsByServer(extra, (origin) => origin === getGtidOrigin(memberState.state));
  // MariaDB's sequence numbers no longer show where the logs part, once the server has applied its successor's writes.
  const isExact = own === "" || memberState.state.flavor === "mysql";
  return {
    successor: successor.member,
    lostCount: own === "" ? 0 : isExact ? countExtraTransactions(own, "") : 1,
    unit: "transactions",
    doubts: isExact ? [] : [createMessage("mysql/log-mixed", { member, gtids: own })],
    crashDoubt: findDurabilityDoubt(server, successor, lookUp),
  };
}

/** Says why a failed primary's binary log may lack commits if its host crashed. `peer` tells the product, and so the default. */
export function findDurabilityDoubt(server: MysqlServer, peer: RunningServer, lookUp: PlanLookup): Message | null {
  const { member, node, lastState, memberConfig } = server;
  const doubt = createMessage("mysql/warning.log-not-synced", { primary: member });
  if (lastState !== null) return lastState.syncBinlog === 1 ? null : doubt;
  const saved = lookUp(node, createBootOptionsProbe({ ...memberConfig.settings, optionNames: ["sync_binlog"] }));
  if (saved?.kind !== "value") return doubt;
  const byDefault = peer.memberState.state.flavor === "mysql" ? "1" : "0";
  return (saved.value.options["sync_binlog"]?.value ?? byDefault) === "1" ? null : doubt;
}
