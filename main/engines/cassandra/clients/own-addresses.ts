import { getValueReadSinceStart } from "../../shared/advertised-addresses/since-start";
import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import type { CassandraProbes } from "../reading/probes";
import type { cassandraSettings } from "../settings";

export const cassandraAddressCheck: AddressCheckAdapter<typeof cassandraSettings, CassandraProbes> = {
  engine: "cassandra",
  listOwnAddresses: ({ local, options, liveness }, { settings }) => {
    if (local.kind !== "value") return [];
    // In some versions, `system.local` holds `rpc_address` instead of `broadcast_rpc_address`.
    const host = getValueReadSinceStart(options, liveness)?.broadcastRpcAddress ?? local.value.clientAddress;
    const test = { setting: "rpc_address", isForMembers: false };
    return [{ host, port: settings.port, setting: "broadcast_rpc_address", test }];
  },
};
