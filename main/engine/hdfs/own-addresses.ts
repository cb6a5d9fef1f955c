import type { AddressCheckAdapter } from "../shared/advertised-addresses/with-address-check";
import { parseAddress } from "../shared/hadoop/configuration";
import type { HdfsProbes } from "./readings/probes";
import type { hdfsSettings } from "./settings";

export const hdfsAddressCheck: AddressCheckAdapter<typeof hdfsSettings, HdfsProbes> = {
  engine: "hdfs",
  listOwnAddresses: ({ dataNode }) =>
    dataNode?.kind === "value" ? [{ ...parseAddress(dataNode.value.name, 0), setting: "dfs.datanode.hostname" }] : [],
};
