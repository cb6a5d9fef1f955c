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

/** Returns true if a member with this role accepts writes or is the replication source. */
export function isLeading(role: string): boolean {
  return leading.test(role);
}

/** Returns true if a recovery gives the leader role to its target. */
export function handsOver(action: string): boolean {
  return /\/(?:failover|switchover|forced-failover|takeover|move-leader)$/.test(action);
}

type Told = Pick<Assessment, "members" | "consistency" | "recoveries" | "drawing">;

/**
 * Builds the replication topology. The engine's own groups come first. Other members are linked using a table that
 * lists each member's upstream or its lag behind the leader. Members without links each form their own group.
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
  // A standby without a WAL receiver is disconnected. If the standby could not be read, the link state is unknown.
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

/**
 * Returns the members that could take over a leader role now. With a single leader, only the best candidate is
 * returned; engines list it first.
 */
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

/** Groups members that are connected by links, preserving their order. */
function connected(members: readonly string[], links: readonly Link[]): readonly (readonly string[])[] {
  const groupOf = new Map(members.map((member) => [member, member]));
  for (const { from, to } of links) {
    const [kept, given] = [groupOf.get(from), groupOf.get(to)];
    for (const [member, group] of groupOf) if (group === given && kept !== undefined) groupOf.set(member, kept);
  }
  return [...new Set(groupOf.values())].map((group) => members.filter((member) => groupOf.get(member) === group));
}
