import type { FactTable } from "../../../../contract/model/consistency";
import type { Figure, Unit } from "../../../../contract/model/figure";
import type { NamedFigure } from "../../../../contract/model/health";
import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RedisInfo } from "../../../probe/parse/redis-info";
import { factTable } from "../fact-table";
import { figureOf, known, missing, none, nothing } from "../figure-of";
import { notableRise } from "../notable-rise";
import { gained, infoOf, replicationOf, type RedisEngine, type RedisServer } from "./server";

/** Builds a metric from the server's INFO output. `otherwise` is the reason to show if the value is missing. */
export function told(
  server: RedisServer,
  unit: Unit,
  otherwise: Sentence,
  pick: (info: RedisInfo) => string | number | boolean | null,
): Figure {
  return figureOf(server.info, unit, (info) => pick(info) ?? otherwise);
}

/** Returns the role that a serving server reports, or its state (stopped, hung) if it is not serving. */
export function roleOf(engine: RedisEngine, { standing, info, liveness }: RedisServer): Figure {
  switch (standing.kind) {
    case "serving": {
      const role = standing.info.sentinel === null ? (standing.info.replication?.role ?? null) : "sentinel";
      return role === null
        ? missing(sentence("probe/not-told"), info.evidence.id)
        : known(`${engine}/role.${role}`, "text", info.evidence.id);
    }
    case "stopped":
    case "hung":
      return known(`${engine}/role.${standing.kind}`, "text", liveness.evidence.id);
    case "silent":
    case "refusing":
    case "unseen":
      return missing(standing.reason, info.evidence.id);
  }
}

/** Returns the time since a replica last received data from its master. */
export function lagTime(engine: RedisEngine, { info }: RedisServer): Figure {
  return figureOf(info, "duration", ({ replication }) => {
    if (replication === null) return sentence("probe/not-told");
    if (replication.role === "master") return nothing(sentence(`${engine}/is-a-master`));
    if (!replication.isLinkUp)
      return replication.linkDownSeconds === null
        ? sentence(`${engine}/link-never-up`)
        : replication.linkDownSeconds * 1000;
    return replication.lastHeardSeconds === null ? sentence("probe/not-told") : replication.lastHeardSeconds * 1000;
  });
}

/**
 * Returns how many bytes the replica is behind the last polled offset of its master. `master` is null if it is unknown.
 */
export function lagBehind(engine: RedisEngine, { info }: RedisServer, master: RedisServer | null): Figure {
  return figureOf(info, "bytes", ({ replication }) => {
    if (replication === null) return sentence("probe/not-told");
    if (replication.role === "master") return nothing(sentence(`${engine}/is-a-master`));
    const written = master === null ? null : replicationOf(master);
    if (written === null) return sentence(`${engine}/master-does-not-tell`);
    // Clamp to 0, because the two offsets are read at slightly different times and a replica cannot be ahead of its
    // master.
    return Math.max(0, written.offsetBytes - replication.offsetBytes);
  });
}

/** Returns a counter's increase per second since the previous reading. */
export function rate(server: RedisServer, unit: Unit, counter: (info: RedisInfo) => number): Figure {
  const { id, takenAt } = server.info.evidence;
  const gain = gained(server, counter);
  const seconds = server.before === null ? 0 : (takenAt - server.before.takenAt) / 1000;
  if (gain !== null && seconds > 0) return known(gain / seconds, unit, id);
  return figureOf(server.info, unit, () => sentence("probe/needs-two-readings"));
}

/** Builds the memory, cache and client metrics of a data server for the members table. */
export function workFigures(engine: string, server: RedisServer): readonly NamedFigure[] {
  const undetermined = sentence("probe/not-told");
  const of = (name: string, figure: Figure): NamedFigure => ({ name: `${engine}/figure.${name}`, figure });
  return [
    of(
      "usedMemory",
      told(server, "bytes", undetermined, (info) => info.memory?.usedBytes ?? null),
    ),
    of(
      "memoryLimit",
      figureOf(server.info, "bytes", ({ memory }) =>
        memory === null
          ? undetermined
          : memory.mostBytes === 0
            ? nothing(sentence("probe/no-limit"))
            : memory.mostBytes,
      ),
    ),
    of(
      "fragmentation",
      told(server, "count", undetermined, (info) => info.memory?.fragmentation ?? null),
    ),
    of(
      "keys",
      told(server, "count", undetermined, (info) => info.keyCount),
    ),
    {
      ...of(
        "commandRate",
        told(server, "per-second", undetermined, (info) => info.statistics.commandsPerSecond),
      ),
      charted: "per-second",
    },
    of("hitRatio", hitRatio(server)),
    of(
      "evictionRate",
      rate(server, "per-second", (info) => info.statistics.evictedKeys),
    ),
    {
      ...of(
        "clients",
        told(server, "count", undetermined, (info) => info.clients.connected),
      ),
      notableRise: notableRise.connections,
    },
    of(
      "clientLimit",
      told(server, "count", undetermined, (info) => info.clients.most),
    ),
    of(
      "blockedClients",
      told(server, "count", undetermined, (info) => info.clients.blocked),
    ),
    of(
      "forkTime",
      told(server, "duration", undetermined, (info) => forkMs(info)),
    ),
    of(
      "fullCopies",
      told(server, "count", undetermined, (info) => info.statistics.fullSyncs),
    ),
    of(
      "unsavedChanges",
      told(server, "count", undetermined, (info) => info.persistence?.changesSinceSave ?? null),
    ),
    of(
      "lastSave",
      told(server, "instant", undetermined, (info) => info.persistence?.lastSavedAt ?? null),
    ),
    of(
      "version",
      told(server, "text", undetermined, (info) => info.version),
    ),
    of(
      "uptime",
      told(server, "duration", undetermined, (info) => info.uptimeSeconds * 1000),
    ),
  ];
}

function forkMs({ statistics }: RedisInfo): number | null {
  return statistics.lastForkMicroseconds === null ? null : statistics.lastForkMicroseconds / 1000;
}

/**
 * Computes the hit ratio since the previous reading, because the ratio since startup would hide the current behavior.
 */
function hitRatio(server: RedisServer): Figure {
  const hits = gained(server, (info) => info.statistics.hits);
  const misses = gained(server, (info) => info.statistics.misses);
  const { id } = server.info.evidence;
  if (hits === null || misses === null)
    return figureOf(server.info, "ratio", () => sentence("probe/needs-two-readings"));
  return hits + misses === 0 ? none(sentence("probe/nothing-read"), id) : known(hits / (hits + misses), "ratio", id);
}

/** Builds a table of the latest SLOWLOG entries, without command arguments. */
export function slowCallTable(engine: RedisEngine, servers: readonly RedisServer[]): FactTable {
  const asked = servers.flatMap((server) =>
    server.slowCalls === null ? [] : [{ server, member: server.member, slowCalls: server.slowCalls }],
  );
  return factTable({
    name: `${engine}/table.slowCalls`,
    rows: asked.flatMap(({ member, slowCalls }) =>
      (slowCalls.kind === "value" ? slowCalls.value : []).map((of) => ({
        subject: member,
        from: slowCalls.evidence.id,
        of,
      })),
    ),
    columns: [
      [`${engine}/column.at`, "instant", ({ at }) => at],
      [`${engine}/column.took`, "duration", ({ microseconds }) => microseconds / 1000],
      [`${engine}/column.command`, "text", ({ command }) => command],
      [`${engine}/column.client`, "text", ({ client }) => client],
    ],
    complete: asked.every(({ server, slowCalls }) => slowCalls.kind === "value" || infoOf(server) === null),
    evidence: asked.map(({ slowCalls }) => slowCalls.evidence.id),
  });
}
