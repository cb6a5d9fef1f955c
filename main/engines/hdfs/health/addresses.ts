import type { FindingGroup } from "../../api/findings";
import { isForeignAddress } from "../../shared/advertised-addresses/foreign-address";
import { parseAddress } from "../../shared/hadoop/configuration";
import { findDaemon, findDataNodeMemberName, type HdfsSnapshot } from "../snapshot";
import { createDataNodeHealthRule } from "./rules";

/**
 * The NameNode gives clients the IP address from which a DataNode registered, and keeps that address for as long as
 * heartbeats arrive from anywhere.
 */
export const dataNodeAddressOutdatedFindings = {
  // The level is low, because the address may belong to a NAT gateway.
  "hdfs/DataNodeAddressOutdated": {
    level: "watch",
    consequences: ["some-clients-refused unchecked"],
    find: createDataNodeHealthRule((listed, isDown, _active, snapshot) => {
      const daemon = findDaemon(snapshot, findDataNodeMemberName(snapshot, listed) ?? "");
      if (isDown || listed.isDead || daemon?.kind !== "datanode") return null;
      const { host: address } = parseAddress(listed.address, 0);
      return isForeignAddress(address, daemon.hostAddresses, daemon.memberConfig.settings.control)
        ? { address, node: daemon.node }
        : null;
    }),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
