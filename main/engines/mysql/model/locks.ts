import { getProblemCode } from "../../../../contract/i18n/facts";
import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { ClientSession, LockWait } from "../reading/locks";
import type { RunningServer } from "../snapshot";

const lockTimeoutError = "1205";

export function formatSessions(sessions: readonly ClientSession[]): string {
  return sessions.map(({ id, account }) => `${id} (${account})`).join(", ");
}

export function listBackupSessions({ backupLocks }: RunningServer): readonly ClientSession[] {
  return backupLocks.kind === "value" ? backupLocks.value : [];
}

/** Describes a lock that would hold up a change of this server's role, or returns null if none is seen. */
export function describeBackupLock(server: RunningServer): Message | null {
  const { member, memberState, readLockTest } = server;
  const sessions = formatSessions(listBackupSessions(server));
  if (sessions !== "") return createMessage("mysql/backup-lock.held", { member, sessions });
  const isLocked =
    (readLockTest.kind === "failed" && getProblemCode(readLockTest.reason.facts) === lockTimeoutError) ||
    memberState.state.channels.some(({ applierState }) => /(?:backup|global read|commit) lock/i.test(applierState));
  return isLocked ? createMessage("mysql/backup-lock.holder-unknown", { member }) : null;
}

function listLockWaits({ rowLockWaits, metadataLockWaits }: RunningServer): readonly LockWait[] {
  return [rowLockWaits, metadataLockWaits].flatMap((reading) => (reading.kind === "value" ? reading.value : []));
}

/** Lists the sessions that others wait for, and that wait for no one themselves. */
export function listBlockingSessions(server: RunningServer): readonly ClientSession[] {
  const waits = listLockWaits(server);
  const waiterIds = new Set(waits.map(({ waiterId }) => waiterId));
  const isBackupBlocking = server.sessions.kind === "value" && server.sessions.value.globalLockWaitCount > 0;
  const holders = [
    ...waits.map(({ holder }) => holder),
    ...(isBackupBlocking ? listBackupSessions(server) : []),
  ].filter(({ id, account }) => !waiterIds.has(id) && !account.startsWith("system user@"));
  return [...new Map(holders.map((one) => [one.id, one])).values()].toSorted((one, other) => one.id - other.id);
}

const maxChainLength = 4;

/** Formats one chain of waiting sessions that ends at `blocker`, such as `33 → 31 → 27 (app@localhost)`. */
export function formatWaitChain(server: RunningServer, blocker: ClientSession): string {
  const waits = listLockWaits(server);
  const chain = [blocker.id];
  while (chain.length < maxChainLength) {
    const next = waits.find(({ waiterId, holder }) => holder.id === chain[0] && !chain.includes(waiterId));
    if (next === undefined) break;
    chain.unshift(next.waiterId);
  }
  return `${chain.join(" → ")} (${blocker.account})`;
}
