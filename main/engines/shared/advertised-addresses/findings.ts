import type { Findings } from "../../api/findings";
import type messages from "./messages.en.json";

export const addressCheckFindings: Findings<keyof typeof messages> = {
  // The level is only `watch`, because some NAT gateways do not route a host back to itself.
  AdvertisedAddressUnreachable: {
    level: "watch",
    consequences: ["some-clients-refused unchecked"],
    checks: "states-its-cause",
  },
};
