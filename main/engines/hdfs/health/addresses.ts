import { isForeignAddress } from "../../shared/advertised-addresses/foreign-address";
import { parseAddress } from "../../shared/hadoop/configuration";
import { findDaemon, findDataNodeMemberName } from "../snapshot";
import { createDataNodeHealthRule } from "./rules";

/**
 * The NameNode gives clients the IP address from which a DataNode registered, and keeps that address for as long as
 * heartbeats arrive from anywhere.
 */
export const dataNodeAddressOutdatedRule = createDataNodeHealthRule(
  "hdfs/DataNodeAddressOutdated",
  (listed, isDown, _active, snapshot) => {
    const daemon = findDaemon(snapshot, findDataNodeMemberName(snapshot, listed) ?? "");
    if (isDown || listed.isDead || daemon?.kind !== "datanode") return null;
    const { host: address } = parseAddress(listed.address, 0);
    return isForeignAddress(address, daemon.hostAddresses, daemon.memberConfig.settings.control)
      ? { address, node: daemon.node }
      : null;
  },
);
