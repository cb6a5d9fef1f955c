import { canaryName } from "../../../api/clients";
import { parseAddress } from "../../server/model/address";
import { createRedisCanary } from "../../server/clients/canary";
import { findDataServerByAddress, findSoleMaster, listMasters, type SentinelSnapshot } from "../snapshot";

/** Clients write where the sentinels send them. */
export const sentinelCanary = createRedisCanary<SentinelSnapshot>("redis-sentinel", (snapshot) => {
  if (listMasters(snapshot).length > 1) return "two-masters";
  const { advertisedMaster, data } = snapshot;
  const master =
    advertisedMaster === null ? findSoleMaster(snapshot) : findDataServerByAddress(snapshot, advertisedMaster.address);
  const members = data.map((server) => ({ server, address: parseAddress(server.memberConfig.settings.announced) }));
  return [{ key: canaryName, possibleKeys: [canaryName], master, members }];
});
