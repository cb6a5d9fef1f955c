import type { PlanLookup } from "../../../../api/recovery";
import type { Interruption, WorkReading } from "../../../../api/work-in-flight";
import { createWorkProbe } from "../../../server/recovery/work-in-flight";
import { buildPostgresLogin } from "../../settings";
import { findMember, isPaused, type PatroniSnapshot } from "../../snapshot";

export function readWorkInFlight(
  snapshot: PatroniSnapshot,
  { member, kind }: Interruption,
  lookUp: PlanLookup,
): readonly WorkReading[] {
  const found = findMember(snapshot, member);
  if (found?.status.kind !== "value" || found.status.value.state !== "running") return [];
  const { serverVersion } = found.status.value;
  // A paused Patroni leaves its server running when it stops.
  if (kind === "stop" && isPaused(snapshot)) return [];
  // Before version 13, a new primary_conninfo needs a restart.
  if (kind === "new-leader" && (serverVersion ?? 0) >= 130_000) return [];
  if (found.server.kind !== "value") return [found.server];
  const login = buildPostgresLogin(found.memberConfig);
  return [lookUp(found.node, createWorkProbe(login, serverVersion, kind === "promotion" ? kind : "restart"))];
}
