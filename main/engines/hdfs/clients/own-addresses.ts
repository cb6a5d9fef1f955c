import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import { parseAddress } from "../../shared/hadoop/configuration";
import type { HdfsProbes } from "../reading/probes";
import type { hdfsSettings } from "../settings";

export const hdfsAddressCheck: AddressCheckAdapter<typeof hdfsSettings, HdfsProbes> = {
  engine: "hdfs",
  listOwnAddresses: ({ dataNode }, { settings }) => {
    if (dataNode?.kind !== "value") return [];
    // With SASL, a DataNode logs a connection that ends before the handshake.
    const test = { setting: "dfs.datanode.address", isForMembers: true, isTestLogged: settings.kerberos };
    return [{ ...parseAddress(dataNode.value.name, 0), setting: "dfs.datanode.hostname", test }];
  },
};
