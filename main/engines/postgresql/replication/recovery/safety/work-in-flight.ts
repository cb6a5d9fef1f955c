import type { PlanLookup } from "../../../../api/recovery";
import type { Interruption, WorkReading } from "../../../../api/work-in-flight";
import { createWorkProbe } from "../../../server/recovery/work-in-flight";
import { findServer } from "../../model/server-lookup";
import { buildPostgresLogin } from "../../settings";
import type { PostgresClusterSnapshot } from "../../snapshot";

/** A standby keeps its sessions when it follows another primary. Where that needs a restart, the plan has a stop of its own. */
export function readWorkInFlight(
  snapshot: PostgresClusterSnapshot,
  { member, kind }: Interruption,
  lookUp: PlanLookup,
): readonly WorkReading[] {
  const server = findServer(snapshot, member);
  if (server?.state.kind !== "value" || kind === "new-leader") return [];
  const login = buildPostgresLogin(server.memberConfig);
  return [
    lookUp(
      server.node,
      createWorkProbe(login, server.state.value.versionNumber, kind === "promotion" ? kind : "restart"),
    ),
  ];
}
