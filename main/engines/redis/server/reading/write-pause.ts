import type { EvidenceId } from "../../../../../contract/model/metric";
import type { Message } from "../../../../../contract/i18n/message";
import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { parseBlockedClients, type BlockedClient } from "../../../../remote/probe/parse/redis-lists";
import type { Probe, Reading, RedisLogin } from "../../../../remote/probe/probe";

/** Whether a master is holding back writes, as it does after CLIENT PAUSE WRITE. */
export type WritePause =
  | { readonly kind: "not-seen" }
  | { readonly kind: "unread"; readonly reason: Message; readonly evidence: EvidenceId }
  /** `pausedMs` is a lower bound, because no server reports when a pause began. */
  | { readonly kind: "paused"; readonly pausedMs: number; readonly evidence: EvidenceId };

interface PauseReadings {
  readonly info: Reading<RedisInfo>;
  /** The clients that are blocked on a command that only a pause can block. */
  readonly pausedClients: Reading<readonly BlockedClient[]>;
}

/** The commands that can block a client without a pause. A name with a dot belongs to a module, and may block too. */
const blockingCommandPattern =
  /^(b[lr]pop|brpoplpush|blmove|b[lz]mpop|bzpop(min|max)|xread(group)?|wait(aof)?|shutdown|flush(all|db)|sflush|cluster|vadd|vsim|tfcall(async)?)$|\./;

const skipReasonCodes: readonly string[] = ["probe/asked-when-needed", "probe/asked-seldom"];
const clientListIntervalMs = 10_000;
/** Allows for about 60,000 clients. */
const maxClientListBytes = 32 << 20;

/**
 * Creates the probe that finds clients held back by a pause. The cost of CLIENT LIST grows with the number of clients,
 * so the probe runs only if INFO suggests a pause.
 */
export function createPausedClientsProbe(login: RedisLogin, deadlineMs: number): Probe<readonly BlockedClient[]> {
  // The casts are safe because every Redis engine gives these two probes the names in `PauseReadings`.
  return {
    ask: { kind: "redis", login, command: ["CLIENT", "LIST", "TYPE", "normal"] },
    parse: (text) => parseBlockedClients(text).filter(({ command }) => !blockingCommandPattern.test(command)),
    deadlineMs,
    maxBytes: maxClientListBytes,
    everyMs: clientListIntervalMs,
    cachesFailure: true,
    asked: "in-cycles",
    isNeeded: ({ info }, before) =>
      mayBePaused(info as Reading<RedisInfo>, before?.info as Reading<RedisInfo> | undefined),
    isOngoing: ({ info, pausedClients }) => isPauseSeen({ info, pausedClients } as PauseReadings),
  };
}

/** Returns true for a master that reports a pause, or that has blocked clients and has not written since `before`. */
function mayBePaused(info: Reading<RedisInfo>, before: Reading<RedisInfo> | undefined): boolean {
  if (info.kind !== "value" || info.value.replication?.role !== "master") return false;
  const { clients, persistence } = info.value;
  if (clients.isPaused !== null) return clients.isPaused;
  // The replication offset cannot show writes, because a paused master still sends PING to its replicas.
  const changesBefore = before?.kind === "value" ? before.value.persistence?.changesSinceSave : undefined;
  const hasWritten = persistence !== null && persistence.changesSinceSave > (changesBefore ?? Infinity);
  return (clients.blocked ?? 0) > 0 && !hasWritten;
}

function isPauseSeen({ info, pausedClients }: PauseReadings): boolean {
  if (info.kind !== "value" || info.value.replication?.role !== "master") return false;
  return info.value.clients.isPaused ?? (pausedClients.kind === "value" && pausedClients.value.length > 0);
}

/**
 * Determines whether writes are paused, and for how long. Clients that time out and reconnect never wait long, so the
 * time since the first poll that saw the pause counts as well. The pause's remaining time does not count, because
 * failover tools set a long timeout and end the pause early.
 */
export function determineWritePause(readings: PauseReadings, previous: PauseReadings | undefined): WritePause {
  const { info, pausedClients } = readings;
  const { id: evidence, takenAt } = pausedClients.evidence;
  if (isPauseSeen(readings)) {
    const clients = pausedClients.kind === "value" ? pausedClients.value : [];
    const seenMs = takenAt - (previous?.pausedClients.evidence.takenAt ?? takenAt);
    const pausedMs = clients.reduce((most, { idleSeconds }) => Math.max(most, idleSeconds * 1000), seenMs);
    return { kind: "paused", pausedMs, evidence };
  }
  const isUnread = pausedClients.kind !== "value" && !skipReasonCodes.includes(pausedClients.reason.code);
  return isUnread && mayBePaused(info, previous?.info)
    ? { kind: "unread", reason: pausedClients.reason, evidence }
    : { kind: "not-seen" };
}
