import type { FindingCode } from "../../../../../contract/model/health";
import type { SharedFindings } from "../../../api/findings";
import type { DetectedProblem, ConfirmedOrSuspectedProblem } from "../../../api/rules";
import type { PostgresTopology } from "./diagnostics/server";
import type { PostgresqlEngineId } from "../messages";
import type messages from "../messages.en.json";
import type { ReplicationSlot } from "../reading/probes";
import { estimateMsUntilSlotInvalidated, forecastDiskFull, detectUnboundedSlotGrowth } from "../model/slots";
import type { ServerSelector, PostgresqlServer, PartialDetection } from "./common";

const slotTimeLeftWatchMs = 24 * 60 * 60_000;
const slotTimeLeftDegradedMs = 60 * 60_000;
const diskTimeLeftDegradedMs = 24 * 60 * 60_000;
const diskTimeLeftCriticalMs = 4 * 60 * 60_000;
/**
 * The default size of a WAL segment. A slot that retains less keeps at most one more file, and its growth may be a
 * single transaction, so nothing is forecast for it.
 */
const minForecastBytes = 16 * 2 ** 20;

/** Declares the findings about the WAL that replication slots retain and the disk space that remains. */
export function declareSlotFindings<S>(topology: PostgresTopology<S>, getServers: ServerSelector<S>) {
  const { engine } = topology;
  const idleSlots: readonly FindingCode[] = [`${engine}/SlotInactive`, `${engine}/SlotLeftOver`];
  return {
    SlotLost: {
      level: "degraded",
      kind: "data",
      consequences: ["replication-stops now"],
      checks: "states-its-cause",
      find: createReplicationSlotProblemDetector(getServers, ({ role }, { walStatus, kind }) => {
        if (walStatus !== "lost" || kind === "logical") return null;
        const on = role === "standby" ? "-on-standby" : "";
        return { facts: { whose: `${engine}/slot-lost.whose${on}`, mend: `${engine}/slot-lost.mend${on}` } };
      }),
    },
    LogicalSlotLost: {
      level: "degraded",
      kind: "data",
      consequences: ["replication-stops now"],
      checks: "states-its-cause",
      find: createReplicationSlotProblemDetector(getServers, (_, { walStatus, kind }) =>
        walStatus === "lost" && kind === "logical" ? { facts: {} } : null,
      ),
    },
    SlotRetainsWal: {
      level: "watch",
      thresholds: ["slot-size"],
      consequences: ["clients-refused eventually"],
      checks: "states-its-cause",
      find: createReplicationSlotProblemDetector(getServers, (_, { walStatus, retainedBytes }) => {
        if (walStatus === "lost" || retainedBytes === null) return null;
        return {
          facts: {},
          measured: { "slot-size": retainedBytes },
          ...(walStatus === "unreserved" && { level: "degraded" }),
        };
      }),
    },
    SlotSoonLost: {
      level: "watch",
      traits: ["forecast", "run-effect"],
      consequences: ["replication-stops eventually"],
      explains: idleSlots,
      checks: "states-its-cause",
      find: createReplicationSlotProblemDetector(getServers, (server, slot) => {
        const lastsMs = estimateMsUntilSlotInvalidated(server, slot);
        if (lastsMs === null || lastsMs >= slotTimeLeftWatchMs) return null;
        const bytesPerSecond = server.slotGrowth.get(slot.name) ?? 0;
        return { facts: { lastsMs, bytesPerSecond }, level: lastsMs < slotTimeLeftDegradedMs ? "degraded" : "watch" };
      }),
    },
    WalFillsDisk: {
      level: "degraded",
      traits: ["forecast"],
      consequences: ["clients-refused eventually"],
      explains: [...idleSlots, `${engine}/SlotRetainsWal`],
      checks: "states-its-cause",
      find: (snapshot) =>
        getServers(snapshot).flatMap((server) =>
          listSlots(server).flatMap((slot) => detectWalFillingDisk(engine, server, slot) ?? []),
        ),
    },
  } satisfies SharedFindings<keyof typeof messages, S>;
}

function listSlots({ slots }: PostgresqlServer): readonly ReplicationSlot[] {
  return slots.kind === "value" ? slots.value : [];
}

function buildSlotSubject(
  { member, slots }: PostgresqlServer,
  { name }: ReplicationSlot,
): Pick<DetectedProblem, "subject" | "evidence"> {
  return { subject: { kind: "object", object: name, member }, evidence: [slots.evidence.id] };
}

/** Wraps a per-slot health check in a function that runs it on every replication slot of every server. */
export function createReplicationSlotProblemDetector<S>(
  getServers: ServerSelector<S>,
  detect: (server: PostgresqlServer, slot: ReplicationSlot, snapshot: S) => PartialDetection | null,
): (snapshot: S) => readonly DetectedProblem[] {
  return (snapshot) =>
    getServers(snapshot).flatMap((server) =>
      listSlots(server).flatMap((slot): readonly DetectedProblem[] => {
        const detection = detect(server, slot, snapshot);
        if (detection === null) return [];
        const { name, retainedBytes } = slot;
        const params = { member: server.member, slot: name, ...(retainedBytes !== null && { retainedBytes }) };
        return [{ ...buildSlotSubject(server, slot), ...detection, facts: { ...params, ...detection.facts } }];
      }),
    );
}

function detectWalFillingDisk(
  engine: PostgresqlEngineId,
  server: PostgresqlServer,
  slot: ReplicationSlot,
): ConfirmedOrSuspectedProblem | null {
  if ((slot.retainedBytes ?? 0) < minForecastBytes) return null;
  const diskForecast = forecastDiskFull(server, slot);
  const undetermined = detectUnboundedSlotGrowth(server, slot);
  const detection = {
    ...buildSlotSubject(server, slot),
    evidence: [server.slots.evidence.id, server.walDisk.evidence.id],
  };
  const params = { member: server.member, slot: slot.name };
  if (undetermined !== null) {
    const { bytesPerSecond, reason } = undetermined;
    const unknown = { untilFullMs: `${engine}/unknown.duration`, availableBytes: `${engine}/unknown.bytes` };
    return { ...detection, facts: { ...params, ...unknown, bytesPerSecond }, unconfirmedReason: reason };
  }
  if (diskForecast === null || diskForecast.untilFullMs >= diskTimeLeftDegradedMs) return null;
  const { untilFullMs, bytesPerSecond, availableBytes } = diskForecast;
  return {
    ...detection,
    facts: { ...params, untilFullMs, bytesPerSecond, availableBytes },
    level: untilFullMs < diskTimeLeftCriticalMs ? "critical" : "degraded",
  };
}
