import { tryParseUrl } from "../../../../remote/probe/parse/url";
import type { AddressCheckAdapter } from "../../../shared/advertised-addresses/with-address-check";
import type { PatroniProbes } from "../reading/probes";
import type { patroniSettings } from "../settings";

export const patroniAddressCheck: AddressCheckAdapter<typeof patroniSettings, PatroniProbes> = {
  engine: "patroni",
  listOwnAddresses: ({ status, cluster }, { settings }) => {
    if (status.kind !== "value" || cluster.kind !== "value") return [];
    const own = cluster.value.members.find(({ name }) => name === settings.name);
    if (own === undefined) return [];
    const api = tryParseUrl(own.apiUrl ?? "");
    const isServerRunning = ["running", "streaming"].includes(status.value.state);
    return [
      ...(isServerRunning
        ? [{ host: own.host ?? "", port: own.port ?? 0, setting: "postgresql.connect_address" }]
        : []),
      ...(api ? [{ host: api.hostname, port: Number(api.port), setting: "restapi.connect_address" }] : []),
    ];
  },
};
