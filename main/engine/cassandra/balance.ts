import type { Balance } from "../../../contract/model/balance";
import { computeLimits } from "../../../contract/logic/balance-limits";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { known, missing, numberOf } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import { loadOf, requestRate } from "./members";
import { ownedShares } from "./ring";
import { noRing, placeIn, type CassandraSnapshot, type Node } from "./snapshot";

/** With 16 automatically chosen tokens per node, ownership normally varies by about this factor. */
const shareTolerance = 1.25;
const loadTolerance = 1.5;
/** Below this size, Cassandra's system tables dominate a node's load, so imbalance is not reported. */
const littleDataBytes = 1 << 30;

export function cassandraBalance(snapshot: CassandraSnapshot): readonly Balance[] {
  const { nodes } = snapshot;
  const isLittle = nodes.every((node) => (numberOf(loadOf(node)) ?? 0) < littleDataBytes);
  return [
    ownershipBalance(snapshot),
    withinCentres(snapshot, (some) =>
      shareOut("cassandra/balance.load", "bytes", some, loadOf, { tolerance: isLittle ? null : loadTolerance }),
    ),
    withinCentres(snapshot, (some) => shareOut("cassandra/balance.requests", "per-second", some, requestRate)),
  ];
}

/**
 * Compares each node only with the nodes in its own data centre, because node counts and replication factors differ
 * between data centres. Reports the most uneven data centre.
 */
function withinCentres({ nodes, places }: CassandraSnapshot, among: (some: readonly Node[]) => Balance): Balance {
  const centres = new Map(places.map(({ node, told }) => [node, told.dataCentre]));
  const racks = new Map(places.map(({ name, told }) => [name, `${told.dataCentre} ${told.rack}`]));
  const ungrouped = among(nodes);
  const shares = ungrouped.shares.map((share) => {
    const group = racks.get(share.member);
    return group === undefined ? share : { ...share, group };
  });
  const all = { ...ungrouped, shares };
  if (all.skew.state === "missing") return all;
  const [worst = all] = [...new Set(nodes.map((node) => centres.get(node)))]
    .map((centre) => among(nodes.filter((node) => centres.get(node) === centre)))
    .sort((one, other) => (numberOf(other.skew) ?? 0) - (numberOf(one.skew) ?? 0));
  // A mean across several data centres gives no valid limits for any single one.
  const mean = computeLimits(all)?.mean;
  const hasSeveral = worst.shares.length < shares.length && mean !== undefined;
  return { ...worst, shares, ...(hasSeveral && { limits: { mean, low: null, high: null } }) };
}

/**
 * Assesses ring ownership for the keyspace with the most replicas, because that keyspace determines how much data a
 * node stores.
 */
function ownershipBalance(snapshot: CassandraSnapshot): Balance {
  const { ring, places, keyspaces } = snapshot;
  const [widest] = keyspaces
    .filter(({ replicas }) => replicas.length > 0)
    .sort(
      (one, other) =>
        Number(one.isOwn) - Number(other.isOwn) ||
        (other.replicas[0]?.length ?? 0) - (one.replicas[0]?.length ?? 0) ||
        one.name.localeCompare(other.name),
    );
  const shares = ring === null || widest === undefined ? [] : ownedShares(ring, widest.replicas);
  const shareOf = (node: Node): Figure => {
    const { id } = node.local.evidence;
    const place = placeIn(snapshot, node.member);
    const share = place === null ? undefined : shares[places.indexOf(place)];
    if (share !== undefined) return known(share, "ratio", id);
    return missing(ring === null ? noRing : sentence("cassandra/not-in-ring", { member: node.member }), id);
  };
  return withinCentres(snapshot, (some) =>
    shareOut("cassandra/balance.ownership", "ratio", some, shareOf, { tolerance: shareTolerance }),
  );
}
