import type { ClusterSummary } from "../../../contract/model/assessment";
import type { Level } from "../../../contract/model/health";
import { environments, type Environment } from "../../../contract/model/inventory";
import { bySeverity } from "../../../contract/logic/level";

export interface EnvironmentGroup<T> {
  /** Null: nobody has said what these are for. */
  readonly environment: Environment | null;
  readonly clusters: readonly T[];
}

type Placed = Pick<ClusterSummary, "environment" | "level" | "name">;

/** Pure. Production first; each group with the worst first, then by name. */
export function byEnvironment<T extends Placed>(fleet: readonly T[]): readonly EnvironmentGroup<T>[] {
  return [...environments, null]
    .map((environment) => ({
      environment,
      clusters: worstFirst(fleet.filter((one) => one.environment === environment)),
    }))
    .filter(({ clusters }) => clusters.length > 0);
}

/** Pure. By what they were when they were read: a row must not jump while it grows old. */
export function worstFirst<T extends Placed>(fleet: readonly T[]): readonly T[] {
  return fleet.toSorted((one, other) => bySeverity(one.level, other.level) || one.name.localeCompare(other.name));
}

export interface FleetParts {
  readonly critical: readonly ClusterSummary[];
  readonly needLook: readonly ClusterSummary[];
  /** Not since the start, or since the desktop was away; nothing bad is known of them. */
  readonly unread: readonly ClusterSummary[];
  readonly well: readonly ClusterSummary[];
}

/** Pure. `levels` are those of now, in the order of the fleet. */
export function partsOf(fleet: readonly ClusterSummary[], levels: readonly Level[]): FleetParts {
  const now = new Map(fleet.map((one, at) => [one, levels[at] ?? one.level]));
  const sorted = fleet.toSorted(
    (one, other) =>
      bySeverity(now.get(one) ?? "unknown", now.get(other) ?? "unknown") || one.name.localeCompare(other.name),
  );
  const isUnread = (one: ClusterSummary): boolean => one.staleAfterMs <= 0 && now.get(one) === "unknown";
  return {
    critical: sorted.filter((one) => now.get(one) === "critical"),
    needLook: sorted.filter((one) => !["critical", "ok"].includes(now.get(one) ?? "") && !isUnread(one)),
    unread: sorted.filter(isUnread),
    well: sorted.filter((one) => now.get(one) === "ok"),
  };
}

/** Pure. Rows whose name, engine, or worst finding hold every word that was typed. */
export function matches(text: string, parts: readonly string[]): boolean {
  const whole = parts.join(" ").toLowerCase();
  return text
    .toLowerCase()
    .split(/\s+/)
    .every((word) => whole.includes(word));
}
