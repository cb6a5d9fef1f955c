import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { buildDetailTable } from "../../../shared/views/detail-table";
import { extractMetric, createMissingMetric } from "../../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../../shared/views/member-agreement";
import { getLagBytesMetric, getLagTimeMetric } from "./metrics";
import type { ReplicationSlot } from "../../server/reading/probes";
import { forecastDiskFull, estimateMsUntilSlotInvalidated, detectUnboundedSlotGrowth } from "../../server/model/slots";
import type { ServerState } from "../reading/probes";
import {
  hasStandbySignalFile,
  listPrimaries,
  listStandbys,
  findUpstreamServer,
  explainMissingWalReceiver,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";

export function checkPostgresqlConsistency(snapshot: PostgresClusterSnapshot): ClusterConsistencyReport {
  const compareValue = (
    name: string,
    getValue: (state: ServerState, server: PostgresServerSnapshot) => string | Message,
  ): CrossServerAgreementCheck =>
    checkMembersAgreeOnValue(`postgresql/claim.${name}`, snapshot.servers, (server) =>
      extractMetric(server.state, "text", (state) => getValue(state, server)),
    );
  return {
    witnesses: [
      compareValue("primary", (state, server) => findWalOrigin(snapshot, server, state)),
      compareValue("timeline", (state) =>
        state.timeline === null ? explainMissingWalReceiver(state) : String(state.timeline),
      ),
      compareValue("systemIdentifier", ({ systemIdentifier }) => systemIdentifier),
    ],
    tables: [buildReplicaTable(snapshot), buildSlotTable(snapshot), buildPreparedTransactionTable(snapshot)],
    maps: [],
  };
}

/**
 * Returns the name of the server that a member regards as the primary, or the reason why that is unknown. A primary names
 * itself. A standby names the server at the start of its replication chain, so a cascading standby agrees with its
 * upstream. `visited` ends the search if standbys stream from each other in a circle.
 */
function findWalOrigin(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  state: ServerState,
  visited: readonly PostgresServerSnapshot[] = [],
): string | Message {
  if (!state.isInRecovery || visited.includes(server)) return server.member;
  if (state.receiver === null)
    return visited.length === 0
      ? explainMissingWalReceiver(state)
      : createMessage("postgresql/origin-unknown", { member: server.member });
  const upstream = findUpstreamServer(state, snapshot.servers);
  if (upstream === null) return `${state.receiver.senderHost}:${state.receiver.senderPort}`;
  if (upstream.state.kind === "value")
    return findWalOrigin(snapshot, upstream, upstream.state.value, [...visited, server]);
  return hasStandbySignalFile(upstream)
    ? createMessage("postgresql/origin-unknown", { member: upstream.member })
    : upstream.member;
}

function buildReplicaTable(snapshot: PostgresClusterSnapshot): ConsistencyDetailsTable {
  const { servers } = snapshot;
  return buildDetailTable({
    name: "postgresql/table.replicas",
    rows: listStandbys(snapshot).map((of) => ({ subject: of.member, from: of.state.evidence.id, of })),
    columns: [
      [
        "postgresql/column.upstream",
        "text",
        ({ memberState }) =>
          findUpstreamServer(memberState.state, servers)?.member ?? createMessage("postgresql/upstream-unknown"),
      ],
      [
        "postgresql/column.receiver",
        "text",
        ({ memberState }) => memberState.state.receiver?.status ?? explainMissingWalReceiver(memberState.state),
      ],
      ["postgresql/column.lagBytes", "bytes", (server) => getLagBytesMetric(server, snapshot)],
      ["postgresql/column.lagTime", "duration", (server) => getLagTimeMetric(server, snapshot)],
    ],
    complete: servers.every(({ memberState }) => memberState.kind !== "unseen" && memberState.kind !== "refusing"),
    evidence: servers.map((server) => server.state.evidence.id),
  });
}

function buildSlotTable({ servers }: PostgresClusterSnapshot): ConsistencyDetailsTable {
  return buildDetailTable({
    name: "postgresql/table.slots",
    rows: servers.flatMap((server) => {
      const { slots } = server;
      const from = slots.evidence.id;
      const named = slots.kind === "value" ? slots.value : [];
      return named.map((slot) => ({ subject: `${server.member} / ${slot.name}`, from, of: { server, slot } }));
    }),
    columns: [
      ["postgresql/column.slotKind", "text", ({ slot }) => slot.kind],
      ["postgresql/column.active", "flag", ({ slot }) => slot.isActive],
      [
        "postgresql/column.walStatus",
        "text",
        ({ slot }) => slot.walStatus ?? createMessage("postgresql/slot-never-used"),
      ],
      [
        "postgresql/column.retainedBytes",
        "bytes",
        ({ slot }) => slot.retainedBytes ?? createMessage("postgresql/slot-never-used"),
      ],
      [
        "postgresql/column.growth",
        "bytes-per-second",
        ({ server, slot }) => server.slotGrowth.get(slot.name) ?? createMessage("postgresql/needs-a-minute"),
      ],
      ["postgresql/column.timeLeft", "duration", ({ server, slot }) => estimateSlotTimeLeft(server, slot)],
    ],
    complete: isComplete(servers, (server) => server.slots.kind),
    evidence: servers.map((server) => server.slots.evidence.id),
  });
}

/**
 * Returns the time until the WAL retained by this slot fills the disk or PostgreSQL invalidates the slot. If there is
 * no estimate, returns the reason.
 */
function estimateSlotTimeLeft(
  server: PostgresServerSnapshot,
  slot: ReplicationSlot,
): number | Message | ObservedMetric {
  const until = forecastDiskFull(server, slot)?.untilFullMs ?? estimateMsUntilSlotInvalidated(server, slot);
  if (until !== null) return until;
  const undetermined = detectUnboundedSlotGrowth(server, slot);
  if (undetermined !== null) return createMissingMetric(undetermined.reason, server.walDisk.evidence.id);
  if (slot.isActive) return createMessage("postgresql/slot-is-read");
  if (slot.walStatus === "lost") return createMessage("postgresql/slot-is-lost");
  if (!server.slotGrowth.has(slot.name)) return createMessage("postgresql/needs-a-minute");
  return createMessage("postgresql/slot-does-not-grow");
}

function buildPreparedTransactionTable(snapshot: PostgresClusterSnapshot): ConsistencyDetailsTable {
  const primaries = listPrimaries(snapshot);
  return buildDetailTable({
    name: "postgresql/table.prepared",
    rows: primaries.flatMap(({ member, prepared }) => {
      const from = prepared.evidence.id;
      const open = prepared.kind === "value" ? prepared.value : [];
      return open.map((one) => ({ subject: one.gid, from, of: { ...one, member } }));
    }),
    columns: [
      ["postgresql/column.on", "text", ({ member }) => member],
      ["postgresql/column.owner", "text", ({ owner }) => owner],
      ["postgresql/column.database", "text", ({ database }) => database],
      ["postgresql/column.age", "duration", ({ ageMs }) => ageMs],
      ["postgresql/column.locked", "count", ({ lockedCount }) => lockedCount],
    ],
    complete: primaries.length > 0 && isComplete(primaries, (server) => server.prepared.kind),
    evidence: snapshot.servers.map((server) => server.prepared.evidence.id),
  });
}

function isComplete(
  servers: readonly PostgresServerSnapshot[],
  getReadingKind: (server: PostgresServerSnapshot) => "value" | "not-there" | "failed",
): boolean {
  return servers.every((server) => getReadingKind(server) === "value" || server.memberState.kind === "stopped");
}
