import type { Consistency, FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf, missing } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { lagBytes, lagTime } from "./members";
import type { Slot } from "../shared/postgresql-server/probes";
import { diskFillerOf, msUntilLost, undeterminedFillerOf } from "../shared/postgresql-server/slots";
import type { ServerState } from "./probes";
import { primariesOf, standbysOf, upstreamOf, whyNoReceiver, type Server, type ServersSnapshot } from "./snapshot";

export function postgresqlConsistency(snapshot: ServersSnapshot): Consistency {
  const claim = (name: string, says: (state: ServerState, server: Server) => string | Sentence): WitnessTable =>
    compareWitnesses(`postgresql/claim.${name}`, snapshot.servers, (server) =>
      figureOf(server.state, "text", (state) => says(state, server)),
    );
  return {
    witnesses: [
      // A primary reports itself, and a standby reports the server that it streams from.
      claim("primary", (state, server) => {
        if (!state.isInRecovery) return server.member;
        if (state.receiver === null) return whyNoReceiver(state);
        const upstream = upstreamOf(state, snapshot.servers);
        return upstream?.member ?? `${state.receiver.senderHost}:${state.receiver.senderPort}`;
      }),
      claim("timeline", (state) => (state.timeline === null ? whyNoReceiver(state) : String(state.timeline))),
      claim("systemIdentifier", ({ systemIdentifier }) => systemIdentifier),
    ],
    tables: [replicaTable(snapshot), slotTable(snapshot), preparedTable(snapshot)],
    maps: [],
  };
}

function replicaTable(snapshot: ServersSnapshot): FactTable {
  const { servers } = snapshot;
  return factTable({
    name: "postgresql/table.replicas",
    rows: standbysOf(snapshot).map((of) => ({ subject: of.member, from: of.state.evidence.id, of })),
    columns: [
      [
        "postgresql/column.upstream",
        "text",
        ({ standing }) => upstreamOf(standing.state, servers)?.member ?? sentence("postgresql/upstream-unknown"),
      ],
      [
        "postgresql/column.receiver",
        "text",
        ({ standing }) => standing.state.receiver?.status ?? whyNoReceiver(standing.state),
      ],
      ["postgresql/column.lagBytes", "bytes", (server) => lagBytes(server, snapshot)],
      ["postgresql/column.lagTime", "duration", lagTime],
    ],
    complete: servers.every(({ standing }) => standing.kind !== "unseen" && standing.kind !== "refusing"),
    evidence: servers.map((server) => server.state.evidence.id),
  });
}

function slotTable({ servers }: ServersSnapshot): FactTable {
  return factTable({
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
      ["postgresql/column.walStatus", "text", ({ slot }) => slot.walStatus ?? sentence("postgresql/slot-never-used")],
      [
        "postgresql/column.retainedBytes",
        "bytes",
        ({ slot }) => slot.retainedBytes ?? sentence("postgresql/slot-never-used"),
      ],
      [
        "postgresql/column.growth",
        "bytes-per-second",
        ({ server, slot }) => server.slotGrowth.get(slot.name) ?? sentence("postgresql/needs-a-minute"),
      ],
      ["postgresql/column.timeLeft", "duration", ({ server, slot }) => timeLeft(server, slot)],
    ],
    complete: isComplete(servers, (server) => server.slots.kind),
    evidence: servers.map((server) => server.slots.evidence.id),
  });
}

/** Returns the time until the disk is full or the slot is invalidated, whichever comes first. */
function timeLeft(server: Server, slot: Slot): number | Sentence | Figure {
  const until = diskFillerOf(server, slot)?.untilFullMs ?? msUntilLost(server, slot);
  if (until !== null) return until;
  const undetermined = undeterminedFillerOf(server, slot);
  if (undetermined !== null) return missing(undetermined.reason, server.walDisk.evidence.id);
  if (slot.isActive) return sentence("postgresql/slot-is-read");
  if (slot.walStatus === "lost") return sentence("postgresql/slot-is-lost");
  if (!server.slotGrowth.has(slot.name)) return sentence("postgresql/needs-a-minute");
  return sentence("postgresql/slot-does-not-grow");
}

function preparedTable(snapshot: ServersSnapshot): FactTable {
  const primaries = primariesOf(snapshot);
  return factTable({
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

function isComplete(servers: readonly Server[], kindOf: (server: Server) => "value" | "not-there" | "failed"): boolean {
  return servers.every((server) => kindOf(server) === "value" || server.standing.kind === "stopped");
}
