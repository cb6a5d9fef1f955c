import type { Figure } from "../../../contract/model/figure";
import type { NamedFigure } from "../../../contract/model/health";
import { sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, known, missing, nothing } from "../shared/figure-of";
import { notableRise } from "../shared/notable-rise";
import { pausedShare } from "./jvm";
import { noRing, type CassandraSnapshot, type Node } from "./snapshot";

/** Returns one entry per node, with the metrics shown in the members table. */
export function cassandraMembers(snapshot: CassandraSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((node) => ({
    member: node.member,
    node: node.node,
    role: roleOf(node),
    figures: figuresOf(snapshot, node),
  }));
}

export function roleOf({ standing, local, liveness }: Node): Figure {
  switch (standing.kind) {
    case "normal":
    case "joining":
    case "leaving":
    case "moving":
    case "left":
    case "withdrawn":
      return known(`cassandra/role.${standing.kind}`, "text", local.evidence.id);
    case "stopped":
    case "hung":
      return known(`cassandra/role.${standing.kind}`, "text", liveness.evidence.id);
    case "silent":
    case "refusing":
    case "unseen":
      return missing(standing.reason, local.evidence.id);
  }
}

function figuresOf({ ring }: CassandraSnapshot, node: Node): readonly NamedFigure[] {
  const { local, pools, hints, tasks } = node.readings;
  const figure = (name: string, value: Figure): NamedFigure => ({ name: `cassandra/figure.${name}`, figure: value });
  const waiting = (name: string, pool: string): NamedFigure => ({
    ...figure(
      name,
      figureOf(
        pools,
        "count",
        (all) => all.find((one) => one.name === pool)?.waiting ?? nothing(sentence("cassandra/pool-unused")),
      ),
    ),
    notableRise: notableRise.waiting,
  });
  return [
    figure(
      "dataCentre",
      figureOf(local, "text", ({ dataCentre }) => dataCentre),
    ),
    figure(
      "rack",
      figureOf(local, "text", ({ rack }) => rack),
    ),
    figure("load", loadOf(node)),
    figure(
      "ringShare",
      figureOf(local, "ratio", ({ hostId }) =>
        ring === null
          ? noRing
          : ring.ranges.reduce(
              (sum, { owner, share }) => (ring.nodes[owner]?.hostId === hostId ? sum + share : sum),
              0,
            ),
      ),
    ),
    figure(
      "tokens",
      figureOf(local, "count", ({ tokens }) => tokens.length),
    ),
    figure("requests", requestRate(node)),
    waiting("readsWaiting", "ReadStage"),
    waiting("writesWaiting", "MutationStage"),
    waiting("compactionsWaiting", "CompactionExecutor"),
    figure(
      "compactionsRunning",
      figureOf(tasks, "count", (all) => all.length),
    ),
    ...jvmFigures(node),
    figure(
      "hintFiles",
      figureOf(hints, "count", (all) => all.reduce((sum, { files }) => sum + files, 0)),
    ),
    figure(
      "version",
      figureOf(local, "text", ({ release }) => release),
    ),
  ];
}

function jvmFigures({ readings: { jvm }, previous }: Node): readonly NamedFigure[] {
  return [
    {
      name: "cassandra/figure.compactionsPending",
      figure: figureOf(jvm, "count", ({ pendingCompactions }) => pendingCompactions),
    },
    { name: "cassandra/figure.heap", figure: figureOf(jvm, "ratio", ({ heapShare }) => heapShare) },
    {
      name: "cassandra/figure.paused",
      figure: figureOf(jvm, "ratio", () => pausedShare(previous?.jvm, jvm) ?? sentence("cassandra/needs-two-readings")),
    },
  ];
}

/** Returns the size of the node's data on disk in bytes, as the node reports it through gossip. */
export function loadOf({ readings: { gossip }, address }: Node): Figure {
  return figureOf(
    gossip,
    "bytes",
    (all) => all.find((one) => one.address === address)?.loadBytes ?? sentence("cassandra/load-untold"),
  );
}

export function requestRate({ readings: { pools }, previous }: Node): Figure {
  return figureOf(pools, "per-second", (now) => {
    const before = previous?.pools;
    const done = (all: typeof now): number | undefined =>
      all.find(({ name }) => name === "Native-Transport-Requests")?.done;
    const [from, to] = [before?.kind === "value" ? done(before.value) : undefined, done(now)];
    const seconds = (pools.evidence.takenAt - (before?.evidence.takenAt ?? 0)) / 1000;
    return from === undefined || to === undefined || to < from || seconds <= 0
      ? sentence("cassandra/needs-two-readings")
      : (to - from) / seconds;
  });
}
