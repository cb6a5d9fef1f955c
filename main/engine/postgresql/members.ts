import type { Figure, Unit } from "../../../contract/model/figure";
import type { NamedFigure } from "../../../contract/model/health";
import { sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, known, missing, nothing, type NothingOfTheKind } from "../shared/figure-of";
import { notableRise } from "../shared/notable-rise";
import { hitRatio } from "../shared/postgresql-server/blocks";
import type { Activity, ServerState } from "./probes";
import { solePrimary, whyNoReceiver, type Server, type ServersSnapshot } from "./snapshot";

/** Builds one row per server, with the metrics for the members table. Aliases of a server come last. */
export function postgresqlMembers(snapshot: ServersSnapshot): readonly EngineMember[] {
  const servers = snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: roleOf(server),
    figures: figuresOf(server, snapshot),
  }));
  const aliases = snapshot.aliases.map(({ member, node, of }) => {
    const evidence = snapshot.servers.find((server) => server.member === of)?.state.evidence.id ?? "";
    return { member, node, role: known("postgresql/role.alias", "text", evidence), figures: [] };
  });
  return [...servers, ...aliases];
}

export function roleOf(server: Server): Figure {
  const { standing } = server;
  switch (standing.kind) {
    case "primary":
    case "standby":
      return known(`postgresql/role.${standing.kind}`, "text", server.state.evidence.id);
    case "stopped":
    case "hung":
      return known(`postgresql/role.${standing.kind}`, "text", server.liveness.evidence.id);
    case "refusing":
    case "silent":
    case "unseen":
      return missing(standing.reason, server.state.evidence.id);
  }
}

function figuresOf(server: Server, snapshot: ServersSnapshot): readonly NamedFigure[] {
  const of = (unit: Unit, pick: (state: ServerState) => string | number): Figure => figureOf(server.state, unit, pick);
  return [
    {
      name: "postgresql/figure.timeline",
      figure: figureOf(server.state, "count", (state) => state.timeline ?? whyNoReceiver(state)),
    },
    {
      name: "postgresql/figure.lagBytes",
      charted: "bytes",
      notableRise: notableRise.lagBytes,
      figure: lagBytes(server, snapshot),
    },
    { name: "postgresql/figure.lagTime", charted: "duration", notableRise: notableRise.lagMs, figure: lagTime(server) },
    {
      name: "postgresql/figure.connections",
      charted: "count",
      notableRise: notableRise.connections,
      figure: activityFigure(server, "count", (activity) => activity.connectionCount),
    },
    { name: "postgresql/figure.connectionLimit", figure: of("count", (state) => state.maxConnections) },
    {
      name: "postgresql/figure.lockWaits",
      charted: "count",
      notableRise: notableRise.waiting,
      figure: activityFigure(server, "count", (activity) => activity.lockWaitCount),
    },
    {
      name: "postgresql/figure.idleInTransaction",
      charted: "count",
      notableRise: notableRise.waiting,
      figure: activityFigure(server, "count", (activity) => activity.idleInTransactionCount),
    },
    {
      name: "postgresql/figure.longestTransaction",
      charted: "duration",
      figure: activityFigure(
        server,
        "duration",
        (activity) => activity.longestTransactionMs ?? nothing(sentence("postgresql/no-open-transaction")),
      ),
    },
    {
      name: "postgresql/figure.commitWaits",
      charted: "count",
      notableRise: notableRise.waiting,
      figure: activityFigure(server, "count", (activity) => activity.commitWaitCount),
    },
    { name: "postgresql/figure.hitRatio", charted: "ratio", figure: hitRatio(server.state, server.blocks) },
    { name: "postgresql/figure.version", figure: of("text", (state) => versionText(state.versionNumber)) },
    { name: "postgresql/figure.startedAt", figure: of("instant", (state) => state.startedAt) },
  ];
}

export function activityFigure(
  server: Server,
  unit: Unit,
  pick: (activity: Activity) => number | NothingOfTheKind,
): Figure {
  return figureOf(server.state, unit, ({ activity }) =>
    activity === null ? sentence("postgresql/sessions-not-seen") : pick(activity),
  );
}

/**
 * Returns the standby's replay lag behind the primary's write position. The lag is unknown unless there is exactly one
 * primary.
 */
export function lagBytes(server: Server, snapshot: ServersSnapshot): Figure {
  const written = solePrimary(snapshot)?.standing.state.writeBytes ?? null;
  return figureOf(server.state, "bytes", (state) => {
    if (!state.isInRecovery) return nothing(sentence("postgresql/is-the-primary"));
    if (written === null) return sentence("postgresql/no-primary-to-compare");
    if (state.replayBytes === null) return sentence("postgresql/nothing-replayed");
    // The primary and the standby are read at slightly different times, so the difference can be negative.
    return Math.max(0, written - state.replayBytes);
  });
}

export function lagTime(server: Server): Figure {
  if (server.standing.kind === "primary")
    return figureOf(server.state, "duration", () => nothing(sentence("postgresql/is-the-primary")));
  return figureOf(server.replay, "duration", ({ lagMs }) => lagMs ?? sentence("postgresql/lag-time-unknown"));
}

// Formats server_version_num: 180004 becomes 18.4, and 90624 becomes 9.6.24.
function versionText(number: number): string {
  return number >= 100_000
    ? `${Math.floor(number / 10_000)}.${number % 10_000}`
    : `${Math.floor(number / 10_000)}.${Math.floor(number / 100) % 100}.${number % 100}`;
}
