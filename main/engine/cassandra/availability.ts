import { isUnknown } from "../shared/member-process";
import { copiesOf, spareOf, type Replicas, type Replication, type Spare } from "./ring";
import { isServing, type CassandraSnapshot, type Node, type Place, type Spread } from "./snapshot";

/**
 * Nodes that take requests and reach the same others. There is one side where all is well, and more where the network is split: what one
 * of them can serve another may have to refuse.
 */
export interface Side {
  readonly nodes: readonly Node[];
  /** By the ring's places: proven to be reached from here. */
  readonly reaches: readonly boolean[];
  /** Not proven to be lost to this side. */
  readonly mayReach: readonly boolean[];
}

/** They are asked for anew with every keyspace and level, and each is as large as the ring. */
const known = new WeakMap<CassandraSnapshot, readonly Side[]>();

/** The side that reaches most nodes comes first. */
export function sidesOf(snapshot: CassandraSnapshot): readonly Side[] {
  const sides = known.get(snapshot) ?? sidesIn(snapshot);
  known.set(snapshot, sides);
  return sides;
}

function sidesIn({ nodes, places }: CassandraSnapshot): readonly Side[] {
  const sides = new Map<string, { nodes: Node[]; reaches: boolean[]; mayReach: boolean[] }>();
  for (const own of nodes.filter(isServing)) {
    const views = places.map(({ told, node, state }) => {
      if (node === own || state === "down") return node === own ? "up" : "down";
      const view = own.views.get(told.address) ?? "unknown";
      return view === "unknown" ? state : view;
    });
    const key = views.map((view) => view[0]).join("");
    const side = sides.get(key);
    if (side === undefined)
      sides.set(key, {
        nodes: [own],
        reaches: views.map((view) => view === "up"),
        mayReach: views.map((view) => view !== "down"),
      });
    else side.nodes.push(own);
  }
  const count = ({ reaches }: Side): number => reaches.filter(Boolean).length;
  return [...sides.values()].sort((one, other) => count(other) - count(one));
}

/** A consistency level that clients ask for, with the copies that must answer. */
export interface Level {
  /** As CQL writes it. */
  readonly name: "ONE" | "QUORUM" | "LOCAL_QUORUM" | "ALL";
  /** Where only its copies count; null for all. */
  readonly dataCentre: string | null;
  readonly needs: number;
}

const majority = (copies: number): number => Math.floor(copies / 2) + 1;

/** Of one data centre `QUORUM` and `LOCAL_QUORUM` are the same. */
export function levelsOf(replication: Replication): readonly Level[] {
  const copies = copiesOf(replication);
  if (copies === 0) return [];
  const centres = replication.kind === "by-data-centre" ? [...replication.copies] : [];
  const local =
    centres.length < 2
      ? []
      : centres
          .filter(([, own]) => own > 0)
          .map(([dataCentre, own]) => ({ name: "LOCAL_QUORUM" as const, dataCentre, needs: majority(own) }));
  return [
    { name: "ONE", dataCentre: null, needs: 1 },
    ...local,
    { name: "QUORUM", dataCentre: null, needs: majority(copies) },
    { name: "ALL", dataCentre: null, needs: copies },
  ];
}

/** The levels at which a majority answers, which most clients use. */
export function quorumsOf(replication: Replication): readonly Level[] {
  const levels = levelsOf(replication);
  const local = levels.filter(({ name }) => name === "LOCAL_QUORUM");
  return local.length > 0 ? local : levels.filter(({ name }) => name === "QUORUM");
}

/** `LOCAL_QUORUM in dc1` */
export function levelText({ name, dataCentre }: Level): string {
  return dataCentre === null ? name : `${name} (${dataCentre})`;
}

/** The copies that count at this level. */
export function countedReplicas({ places }: CassandraSnapshot, { replicas }: Spread, { dataCentre }: Level): Replicas {
  if (dataCentre === null) return replicas;
  return replicas.map((nodes) => nodes.filter((node) => places[node]?.told.dataCentre === dataCentre));
}

export type Domain = "node" | "host" | "rack";

/** What may still fail of nodes, hosts or racks before this level is refused for some rows; `without` is taken to be down. */
export function spareAt(
  snapshot: CassandraSnapshot,
  keyspace: Spread,
  level: Level,
  domain: Domain,
  without: string | null = null,
): Spare {
  const { places } = snapshot;
  const [side] = sidesOf(snapshot);
  const nameOf = (at: number): string => {
    const place = places[at];
    if (domain === "rack") return `${place?.told.dataCentre ?? ""} ${place?.told.rack ?? ""}`;
    return domain === "host" ? (place?.node?.node ?? place?.told.address ?? "") : String(at);
  };
  const isLive = (at: number): boolean =>
    side?.reaches[at] === true && (without === null || places[at]?.node?.member !== without);
  return spareOf(countedReplicas(snapshot, keyspace, level), level.needs, isLive, nameOf);
}

/** The part of the ring, 0 to 1, whose rows no node that can be read serves at this level; only what is proven to be down counts as lost. */
export function refusedShare(snapshot: CassandraSnapshot, keyspace: Spread, level: Level): number {
  return shareRefusedBy(sidesOf(snapshot), snapshot, keyspace, level);
}

/**
 * The part of it that nobody else can serve either: nodes that are neither read nor heard, and not proven to have ended, may serve each other on
 * the far side of a split.
 */
export function provenRefusedShare(snapshot: CassandraSnapshot, keyspace: Spread, level: Level): number {
  const farSide = { mayReach: snapshot.places.map(isHidden) };
  return shareRefusedBy([...sidesOf(snapshot), farSide], snapshot, keyspace, level);
}

export function isHidden({ node, state }: Place): boolean {
  return state !== "up" && (node === null || isUnknown(node.standing));
}

function shareRefusedBy(
  sides: readonly Pick<Side, "mayReach">[],
  snapshot: CassandraSnapshot,
  keyspace: Spread,
  level: Level,
): number {
  const counted = countedReplicas(snapshot, keyspace, level);
  const isRefused = (nodes: readonly number[]): boolean =>
    !sides.some(({ mayReach }) => nodes.filter((node) => mayReach[node] === true).length >= level.needs);
  return (snapshot.ring?.ranges ?? []).reduce(
    (sum, { share }, at) => (isRefused(counted[at] ?? []) ? sum + share : sum),
    0,
  );
}
