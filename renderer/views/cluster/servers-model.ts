import type { Assessment } from "../../../contract/model/assessment";
import type { Figure } from "../../../contract/model/figure";
import type { Level, NamedFigure } from "../../../contract/model/health";
import type { Sentence } from "../../../contract/i18n/message";

/** A member with its own metrics and those of its host. */
export interface ServerRow {
  readonly member: string;
  readonly level: Level;
  readonly role: Figure;
  readonly figures: ReadonlyMap<string, Figure>;
  /** The reason why none of the member's metrics could be read, or null if any could. */
  readonly silent: Sentence | null;
}

/** Builds one table row per member. */
export function serverRows({ members, nodes }: Assessment): readonly ServerRow[] {
  return members.map(({ member, node, level, role, figures }) => {
    const ofHost = nodes.find((one) => one.node === node)?.figures ?? [];
    const missing = figures.filter(({ figure }) => figure.state === "missing");
    return {
      member,
      level,
      role,
      figures: new Map([...figures, ...ofHost].map(({ name, figure }: NamedFigure) => [name, figure])),
      silent: figures.length > 0 && missing.length === figures.length ? reasonOf(missing[0]?.figure) : null,
    };
  });
}

function reasonOf(figure: Figure | undefined): Sentence | null {
  return figure === undefined || figure.state === "known" ? null : figure.reason;
}

const isOfHost = (name: string): boolean => name.startsWith("linux/");

/** Lists all available columns in their original order, with engine metrics before host metrics. */
export function columnsOf(rows: readonly ServerRow[]): readonly string[] {
  return [...new Set(rows.flatMap(({ figures }) => [...figures.keys()]))]
    .filter((name) => !Object.values(limitOf).some((limit) => name.endsWith(limit)))
    .toSorted((one, other) => Number(isOfHost(one)) - Number(isOfHost(other)));
}

/**
 * The engine metrics preferred as default columns, most useful first. If an engine has none of them, its first metrics
 * are used.
 */
const telling = [
  "figure.lagBytes",
  "figure.lag",
  "figure.usedMemory",
  "figure.connections",
  "figure.clients",
  "figure.commandRate",
  "figure.requests",
  "figure.latency",
  "figure.quotaUsed",
  "figure.usable",
  "figure.compactionsPending",
];
const ofHosts = ["linux/figure.cpu", "linux/figure.memoryUsed", "linux/figure.fullestDisk"];
const mostOfEngine = 2;

/** Returns the default columns: up to two engine metrics, plus host CPU, memory and disk usage. */
export function standardColumns(all: readonly string[]): readonly string[] {
  const own = all.filter((name) => !isOfHost(name));
  const chosen = telling.flatMap((end) => own.filter((name) => name.endsWith(end))).slice(0, mostOfEngine);
  const first = chosen.length > 0 ? chosen : own.slice(0, mostOfEngine);
  return all.filter((name) => first.includes(name) || ofHosts.includes(name));
}

/** Returns true if the metric is a utilisation ratio, where higher is worse (unlike a cache hit ratio). */
export function isUse(name: string): boolean {
  return /\.(?:cpu|memoryUsed|fullestDisk|quotaUsed|filesUsed)$/.test(name);
}

const limitOf: Readonly<Record<string, string>> = {
  "figure.connections": "figure.connectionLimit",
  "figure.usedMemory": "figure.memoryLimit",
  "figure.clients": "figure.clientLimit",
};

/** Returns the configured limit for a metric, such as the connection limit, or null if it has none. */
export function limitBeside(name: string, { figures }: ServerRow): number | null {
  const end = Object.keys(limitOf).find((one) => name.endsWith(one));
  if (end === undefined) return null;
  const limit = figures.get(name.replace(end, limitOf[end] ?? ""));
  return limit?.state === "known" && typeof limit.value === "number" && limit.value > 0 ? limit.value : null;
}

export interface Order {
  /** The column to sort by. Null sorts by member name. */
  readonly column: string | null;
  readonly isFalling: boolean;
}

/** Sorts the rows, with unknown values last in both directions. If `order` is null, the engine's order is kept. */
export function ordered(rows: readonly ServerRow[], order: Order | null): readonly ServerRow[] {
  if (order === null) return rows;
  const { column, isFalling } = order;
  const valueOf = (row: ServerRow): string | number | null => {
    if (column === null) return row.member;
    const figure = row.figures.get(column);
    return figure?.state !== "known" ? null : typeof figure.value === "boolean" ? Number(figure.value) : figure.value;
  };
  return rows.toSorted((one, other) => {
    const [mine, theirs] = [valueOf(one), valueOf(other)];
    if (mine === null || theirs === null) return Number(mine === null) - Number(theirs === null);
    const compared =
      typeof mine === "number" && typeof theirs === "number"
        ? mine - theirs
        : String(mine).localeCompare(String(theirs));
    return isFalling ? -compared : compared;
  });
}
