import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import type { FlinkProbes } from "../reading/probes";
import type { flinkSettings } from "../settings";

/** A TaskManager's address needs no test, because the leader connects to it before it lists the TaskManager. */
export const flinkAddressCheck: AddressCheckAdapter<typeof flinkSettings, FlinkProbes> = {
  engine: "flink",
  listOwnAddresses: ({ configuration }) => {
    const address = configuration?.kind === "value" ? configuration.value.rpcAddress : null;
    return address === null ? [] : [{ ...address, setting: "jobmanager.rpc.address" }];
  },
};
