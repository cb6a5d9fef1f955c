import { createMessage } from "../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../ssh/quote";
import type { FailedComparison, StrandedWrites } from "../../api/safety";
import { countExtraTransactions, findExtraGtids, findKnownGtids, getHeldGtids, hasSource } from "../recovery/history";
import { type MysqlSnapshot, findServer, findSolePrimary, isRunning } from "../snapshot";

/** Counts the transactions in a stopped primary's binary log that its successor lacks. */
export function describeStrandedWrites(
  snapshot: MysqlSnapshot,
  member: string,
): StrandedWrites | FailedComparison | null {
  const server = findServer(snapshot, member);
  if (server === null || isRunning(server) || hasSource(server) === true) return null;
  const successor = findSolePrimary(snapshot);
  if (successor === null) return { problem: createMessage("safety/no-successor-to-compare") };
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
  return { successor: successor.member, lostCount: countExtraTransactions(own, held), command };
}
