import { parseJsonObject } from "../../../../remote/probe/parse/json";
import { parseTokenSpan, type TokenSpan } from "./subranges";

/**
 * Maps `keyspace.table` to the time of its last complete repair, or to null if part of the ring was never repaired.
 * Keys of the form `keyspace.table DC` also count repairs limited to that data centre (`nodetool repair -local`).
 */
export type RepairHistory = ReadonlyMap<string, number | null>;

/** How long Cassandra keeps entries in its repair history. */
export const repairHistoryTtlMs = 30 * 24 * 3_600_000;

interface RepairRecord {
  readonly startedAt: number;
  readonly ranges: readonly TokenSpan[];
}

/**
 * Computes each table's last complete repair from the rows of `system_distributed.parent_repair_history`:
 * ```
 * [{"keyspace_name": "shop", "columnfamily_names": ["orders"], "started_at": "2026-12-17 17:01:02.936Z",
 *  "successful_ranges": ["(-1537228672809129308,-768614336404564658]"], "options": {"previewKind": "NONE", "hosts": "", …}}]
 * ```
 */
export function parseRepairHistory(text: string): RepairHistory {
  const what = "the history of repairs";
  const byTable = new Map<string, RepairRecord[]>();
  for (const row of parseJsonObject(what, `{"rows":${text}}`).objects("rows")) {
    const keyspace = row.textOrNull("keyspace_name");
    // Skip a row without a keyspace, which has partly expired. The columns written at the start of a repair expire
    // before those written at its end.
    if (keyspace === null) continue;
    const options = row.object("options");
    const isPart = (options.textOrNull("hosts") ?? "") !== "";
    const dataCentre = options.textOrNull("dataCenters") ?? "";
    if (isPart || (options.textOrNull("previewKind") ?? "NONE") !== "NONE") continue;
    // Skip forced repairs, which ignore down nodes, and Paxos-only repairs, which compare no rows.
    if (["forceRepair", "paxosOnly"].some((name) => options.textOrNull(name) === "true")) continue;
    const startedAt = Date.parse((row.textOrNull("started_at") ?? "").replace(" ", "T"));
    const ranges = row.texts("successful_ranges").map(parseTokenSpan);
    if (Number.isNaN(startedAt) || ranges.length === 0) continue;
    for (const table of row.texts("columnfamily_names")) {
      const key = `${keyspace}.${table} ${dataCentre}`.trimEnd();
      const known = byTable.get(key);
      if (known === undefined) byTable.set(key, [{ startedAt, ranges }]);
      else known.push({ startedAt, ranges });
    }
  }
  const listUnlimited = (key: string): readonly RepairRecord[] =>
    key.includes(" ") ? (byTable.get(key.slice(0, key.indexOf(" "))) ?? []) : [];
  return new Map(
    [...byTable].map(([key, repairs]) => [key, findLastCompleteRepairTime([...repairs, ...listUnlimited(key)])]),
  );
}

/**
 * Returns the time since which every part of the token ring has been repaired: the latest T for which the repairs
 * started at or after T cover the whole ring. Returns null if part of the ring was never repaired.
 */
export function findLastCompleteRepairTime(repairs: readonly RepairRecord[]): number | null {
  const bounds = [...new Set(repairs.flatMap(({ ranges }) => ranges.flatMap(({ from, to }) => [from, to])))].sort(
    (one, other) => (one < other ? -1 : 1),
  );
  const indexByBound = new Map(bounds.map((bound, index) => [bound, index]));
  // The sorted range boundaries divide the token ring into segments. `next` is a union-find array for skipping repaired
  // segments: following it from index i leads to the first unrepaired segment at or after i.
  const next = bounds.map((_, index) => index);
  next.push(bounds.length);
  const findNextUncovered = (index: number): number => {
    let at = index;
    while (next[at] !== at) {
      next[at] = next[next[at] ?? at] ?? at;
      at = next[at] ?? at;
    }
    return at;
  };
  let open = bounds.length;
  const fill = (from: number, to: number): void => {
    for (let at = findNextUncovered(from); at < to; at = findNextUncovered(at)) {
      next[at] = at + 1;
      open -= 1;
    }
  };
  for (const { startedAt, ranges } of [...repairs].sort((one, other) => other.startedAt - one.startedAt)) {
    for (const { from, to } of ranges) {
      const [first, last] = [indexByBound.get(from) ?? 0, indexByBound.get(to) ?? 0];
      if (first < last) fill(first, last);
      else {
        fill(first, bounds.length);
        fill(0, last);
      }
    }
    if (open === 0) return startedAt;
  }
  return null;
}
