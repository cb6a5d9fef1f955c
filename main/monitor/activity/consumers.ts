import { createMessage, type Message } from "../../../contract/i18n/message";
import type { GroupLag, OffsetReset } from "../../../contract/model/consumers";
import type { Cluster } from "../../../contract/model/inventory";
import { RequestError } from "../../base/ipc/request-error";
import type { OffsetMove } from "../../engines/api/consumers";
import { resolveLookups } from "../../engines/api/lookups";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { Services } from "../../services";
import { createOnDemandReader } from "./server-load";

type Deps = Parameters<typeof createOnDemandReader>[0] & Pick<Services, "getEngineForCluster">;

/** Throws RequestError with the reason if the group cannot be read. */
export async function readGroupLag(deps: Deps, cluster: Cluster, group: string): Promise<GroupLag> {
  const lag = await deps.getEngineForCluster(cluster).open((engine) => {
    const members = cluster.members.map((one) => buildMemberConfig(engine, one));
    return resolveLookups(createOnDemandReader(deps), (lookUp) =>
      engine.activity?.consumers?.readGroup(members, group, lookUp),
    );
  });
  if (lag === undefined || "code" in lag)
    throw new RequestError("unavailable", lag ?? createMessage("consumers/unsupported"));
  return lag;
}

/** Returns the offsets that a reset comes to now, or why it is refused. */
export async function readOffsetMoves(
  deps: Deps,
  cluster: Cluster,
  group: string,
  reset: OffsetReset,
): Promise<readonly OffsetMove[] | Message> {
  if (typeof reset.to === "number" && reset.to > deps.clock.nowMs()) return createMessage("consumers/future");
  const moves = await deps.getEngineForCluster(cluster).open((engine) => {
    const members = cluster.members.map((one) => buildMemberConfig(engine, one));
    return resolveLookups(createOnDemandReader(deps), (lookUp) =>
      engine.activity?.consumers?.listMoves(members, group, reset, lookUp),
    );
  });
  return moves ?? createMessage("consumers/unsupported");
}
