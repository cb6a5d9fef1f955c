import type { ClientEndpoint } from "../../api/clients";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { getValue } from "../reading/probes";
import type { HbaseSnapshot } from "../snapshot";

const listenSetting = "hbase.regionserver.ipc.address";

export function listHbaseEndpoints(snapshot: HbaseSnapshot): readonly ClientEndpoint[] {
  return [...listRegionServerPorts(snapshot), ...listMasterPorts(snapshot)];
}

/** Clients read and write without the Master, so its port is no more than one among several. */
function listMasterPorts({ masters }: HbaseSnapshot): readonly ClientEndpoint[] {
  return masters
    .filter(({ memberState }) => memberState.kind === "active")
    .map(({ member, node, memberConfig: { settings } }) => {
      const { host, port } = settings;
      return { member, node, host, port, setting: "hbase.master.ipc.address", isForMembers: false };
    });
}

/** Clients take a RegionServer's address from its name, such as `hb2,16020,1798615941165`. Any other one may need it for `hbase:meta`. */
function listRegionServerPorts({ servers }: HbaseSnapshot): readonly ClientEndpoint[] {
  return servers.flatMap(({ member, node, liveName, isServing, readings }) => {
    const metrics = getValue(readings.server);
    if (liveName === null || !isServing || metrics === null) return [];
    const [host = "", port] = liveName.split(",");
    if (isLocalOnlyAddress(host)) return [];
    return {
      member,
      node,
      host,
      port: Number(port),
      setting: listenSetting,
      isForMembers: true,
      leadsData: metrics.regionCount > 0,
    };
  });
}
