import type { Assessment } from "../model/assessment";
import type { ConsistencyDetailsTable } from "../model/consistency";
import type { ObservedMetric } from "../model/metric";
import type { ReplicationLink, Topology } from "../model/topology";
import { hasTrait, hasRoleTrait, isLeaderChange } from "./traits";
import type { TraitTable, Trait } from "../model/traits";

type TopologyInput = Pick<Assessment, "members" | "consistency" | "recoveries" | "drawing" | "traits">;

/**
 * Builds the data for the replication topology diagram. Groups defined by the engine come first. The remaining members
 * are grouped by their replication links, which are read from the engine's upstream or lag table.
 */
export function buildTopology(assessment: TopologyInput): Topology {
  const { parts = [], figures = [] } = assessment.drawing ?? {};
  const shown = new Map(
    assessment.members.map((one) => [
      one.member,
      figures.length === 0 ? [] : one.figures.filter(({ name }) => figures.includes(name)),
    ]),
  );
  const placed = new Set(parts.flatMap(({ members }) => members));
  const rest = new Set([...shown.keys()].filter((member) => !placed.has(member)));
  const links = listReplicationLinks(assessment).filter(({ from, to }) => rest.has(from) && rest.has(to));
  const joined = groupConnectedMembers([...rest], links).map((members) => ({
    title: null,
    members,
    links: [] as ReplicationLink[],
  }));
  const groupByMember = new Map(joined.flatMap((group) => group.members.map((member) => [member, group] as const)));
  for (const link of links) groupByMember.get(link.to)?.links.push(link);
  const successors = listTakeoverCandidates(assessment);
  const successorSet = new Set(successors);
  const leaderCount = listLeaders(assessment).length;
  const best = successors.length > 1 && leaderCount <= 1 ? successors[0] : undefined;
  return {
    groups: [...parts.filter(({ members }) => members.length > 0), ...joined].map((group) => ({
      ...group,
      members: group.members.map((member) => ({
        member,
        figures: shown.get(member) ?? [],
        isSuccessor: successorSet.has(member),
        ...(member === best && { isBest: true }),
      })),
    })),
  };
}

function listReplicationLinks(assessment: TopologyInput): readonly ReplicationLink[] {
  const { traits, consistency } = assessment;
  const findTable = (trait: Trait): ConsistencyDetailsTable | undefined =>
    consistency.tables.find(({ columns }) => columns.some(({ name }) => hasTrait(traits, name, trait)));
  const sources = findTable("link-source");
  if (sources !== undefined) return parseLinkTable(traits, sources);
  const [leader, ...rivals] = listLeaders(assessment);
  const behind = findTable("link-lag");
  if (leader === undefined || rivals.length > 0 || behind === undefined) return [];
  return behind.rows
    .filter(({ subject }) => subject !== leader)
    .map((row): ReplicationLink => {
      const lag = findCell(traits, behind, row, "link-lag");
      return { from: leader, to: row.subject, state: lag?.state === "known" ? "flows" : "unknown", lag };
    });
}

type Row = ConsistencyDetailsTable["rows"][number];

function parseLinkTable(traits: TraitTable | undefined, table: ConsistencyDetailsTable): ReplicationLink[] {
  const sourceAt = findColumnIndex(traits, table, "link-source");
  const stateAt = findColumnIndex(traits, table, "link-state");
  const lagAt = findColumnIndex(traits, table, "link-lag");
  return table.rows.flatMap(({ subject, cells }) => {
    const from = cells[sourceAt];
    if (from?.state !== "known") return [];
    const state = getLinkState(traits, cells[stateAt] ?? null);
    return [{ from: String(from.value), to: subject, state, lag: cells[lagAt] ?? null }];
  });
}

function findColumnIndex(traits: TraitTable | undefined, { columns }: ConsistencyDetailsTable, trait: Trait): number {
  return columns.findIndex(({ name }) => hasTrait(traits, name, trait));
}

/** A replica that could not be queried does not count as cut off. */
function getLinkState(traits: TraitTable | undefined, link: ObservedMetric | null): ReplicationLink["state"] {
  if (link?.state === "known") return hasTrait(traits, String(link.value), "link-up") ? "flows" : "cut";
  return link?.state === "missing" && hasTrait(traits, link.reason.code, "link-cut") ? "cut" : "unknown";
}

export function findCell(
  traits: TraitTable | undefined,
  table: ConsistencyDetailsTable,
  row: Row,
  trait: Trait,
): ObservedMetric | null {
  return row.cells[findColumnIndex(traits, table, trait)] ?? null;
}

function listLeaders({ members }: Pick<Assessment, "members">): readonly string[] {
  return members.filter((one) => hasRoleTrait(one, "leads")).map(({ member }) => member);
}

/** Lists the servers that could be promoted to leader now, best first. */
export function listTakeoverCandidates({
  recoveries,
  members,
}: Pick<Assessment, "recoveries" | "members">): readonly string[] {
  const offers = recoveries.filter((offer) => isLeaderChange(offer) && offer.objections.length === 0);
  const leaders = new Set(listLeaders({ members }));
  const possible = offers.flatMap(({ targets }) =>
    targets.filter((one) => one.objections.length === 0 && !leaders.has(one.target)).map(({ target }) => target),
  );
  const names = new Set(members.map(({ member }) => member));
  return [...new Set(possible)].filter((target) => names.has(target));
}

/** Groups members that are connected by links, preserving their order. */
function groupConnectedMembers(
  members: readonly string[],
  links: readonly ReplicationLink[],
): readonly (readonly string[])[] {
  const groupByMember = new Map(members.map((member) => [member, [member]]));
  for (const { from, to } of links) {
    const [source, target] = [groupByMember.get(from), groupByMember.get(to)];
    if (source === undefined || target === undefined || source === target) continue;
    source.push(...target);
    for (const member of target) groupByMember.set(member, source);
  }
  const positions = new Map(members.map((member, at) => [member, at]));
  return [...new Set(groupByMember.values())].map((group) =>
    group.sort((one, other) => (positions.get(one) ?? 0) - (positions.get(other) ?? 0)),
  );
}
