import type { Assessment } from "../model/assessment";
import type { FactTable } from "../model/consistency";
import type { Figure } from "../model/figure";
import type { Link, Topology } from "../model/topology";

const leading = /\/role\.(?:primary|(?:combined-|standby-)?leader|master|active)$/;
const columnOf = {
  giver: /\.(?:upstream|master)$/,
  link: /\.(?:receiver|link)$/,
  lag: /\.(?:lagBytes|lag|behind)$/,
};

/** Pure. Whether a member of this role is the one that others copy from, or that takes the writes. */
export function isLeading(role: string): boolean {
  return leading.test(role);
}

/** Pure. Whether a recovery gives the leading role to its target. */
export function handsOver(action: string): boolean {
  return /\/(?:failover|switchover|forced-failover|takeover|move-leader)$/.test(action);
}

type Told = Pick<Assessment, "members" | "consistency" | "recoveries" | "drawing">;

/**
 * Pure. The parts that an engine draws, and of all other members the links that its tables tell: a table of members with the one that each copies
 * from, or with how far each is behind the one that leads. Members that nothing links stand alone.
 */
export function topologyOf(assessment: Told): Topology {
  const { parts = [], figures = [] } = assessment.drawing ?? {};
  const shown = new Map(
    assessment.members.map((one) => [one.member, one.figures.filter(({ name }) => figures.includes(name))]),
  );
  const placed = new Set(parts.flatMap(({ members }) => members));
  const rest = new Set([...shown.keys()].filter((member) => !placed.has(member)));
  const links = linksOf(assessment).filter(({ from, to }) => rest.has(from) && rest.has(to));
  const joined = connected([...rest], links).map((members) => ({
    title: null,
    members,
    links: links.filter(({ to }) => members.includes(to)),
  }));
  const successors = successorsIn(assessment);
  return {
    groups: [...parts.filter(({ members }) => members.length > 0), ...joined].map((group) => ({
      ...group,
      members: group.members.map((member) => ({
        member,
        figures: shown.get(member) ?? [],
        isSuccessor: successors.has(member),
      })),
    })),
  };
}

function linksOf(assessment: Told): readonly Link[] {
  const { tables } = assessment.consistency;
  const told = tables.find(({ columns }) => columns.some(({ name }) => columnOf.giver.test(name)));
  if (told !== undefined) return told.rows.flatMap((_row, at) => linkOf(told, at));
  const leader = soleLeader(assessment);
  const behind = tables.find(({ columns }) => columns.some(({ name }) => columnOf.lag.test(name)));
  if (leader === null || behind === undefined) return [];
  return behind.rows
    .filter(({ subject }) => subject !== leader)
    .map((row): Link => {
      const lag = cellOf(behind, row, columnOf.lag);
      return { from: leader, to: row.subject, state: lag?.state === "known" ? "flows" : "unknown", lag };
    });
}

function linkOf(table: FactTable, at: number): readonly Link[] {
  const row = table.rows[at];
  const from = row === undefined ? null : cellOf(table, row, columnOf.giver);
  if (row === undefined || from?.state !== "known") return [];
  const link = cellOf(table, row, columnOf.link);
  const isUp = link?.state === "known" && /(?:^streaming|\.up)$/.test(String(link.value));
  // A standby without a receiver receives nothing; one that could not be read tells nothing.
  const isCut = link?.state === "known" ? !isUp : link?.state === "missing" && /no-receiver$/.test(link.reason.code);
  return [
    {
      from: String(from.value),
      to: row.subject,
      state: isUp ? "flows" : isCut ? "cut" : "unknown",
      lag: cellOf(table, row, columnOf.lag),
    },
  ];
}

function cellOf({ columns }: FactTable, row: FactTable["rows"][number], name: RegExp): Figure | null {
  return row.cells[columns.findIndex((column) => name.test(column.name))] ?? null;
}

function soleLeader({ members }: Told): string | null {
  const leaders = members.filter(({ role }) => role.state === "known" && leading.test(String(role.value)));
  return leaders.length === 1 ? (leaders[0]?.member ?? null) : null;
}

/** Whom the leading role could be handed to now, the best of each list first; an engine lists its best first. */
function successorsIn({ recoveries, members }: Told): ReadonlySet<string> {
  const offers = recoveries.filter(({ action, objections }) => handsOver(action) && objections.length === 0);
  const leaders = new Set(
    members.flatMap(({ member, role }) => (role.state === "known" && leading.test(String(role.value)) ? [member] : [])),
  );
  const possible = offers.flatMap(({ targets }) =>
    targets.filter((one) => one.objections.length === 0 && !leaders.has(one.target)).map(({ target }) => target),
  );
  return new Set(leaders.size > 1 ? possible : possible.slice(0, 1));
}

/** Members that links join, each group in the order of the members. */
function connected(members: readonly string[], links: readonly Link[]): readonly (readonly string[])[] {
  const groupOf = new Map(members.map((member) => [member, member]));
  for (const { from, to } of links) {
    const [kept, given] = [groupOf.get(from), groupOf.get(to)];
    for (const [member, group] of groupOf) if (group === given && kept !== undefined) groupOf.set(member, kept);
  }
  return [...new Set(groupOf.values())].map((group) => members.filter((member) => groupOf.get(member) === group));
}
