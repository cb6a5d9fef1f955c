import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import type { MysqlProbes } from "../reading/probes";
import type { mysqlSettings } from "../settings";

/**
 * Routers and failover tools learn a server's address from `report_host`, and so do the members of a group.
 * It is not tested where that would do harm; see `refused-logins.ts`.
 */
export const mysqlAddressCheck: AddressCheckAdapter<typeof mysqlSettings, MysqlProbes> = {
  engine: "mysql",
  protocol: "mysql",
  listOwnAddresses: ({ variables }) =>
    variables.kind === "value" && !variables.value.delaysRefusedLogins
      ? [{ host: variables.value.reportHost, port: variables.value.reportPort, setting: "report_host / report_port" }]
      : [],
};
