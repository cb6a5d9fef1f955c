import type { FindingConsequences } from "../../api/consequences";
import type messages from "./messages.en.json";

export const clientRoutingConsequences: FindingConsequences<keyof typeof messages> = {
  ClientAddressDuplicated: ["some-clients-refused now"],
  ClientAddressOnReplica: ["clients-refused now"],
  ClientAddressOnStranger: ["clients-refused now", "data-lost eventually"],
  ClientAddressReadOnly: ["clients-refused now"],
  ClientAddressUnchecked: ["clients-refused unchecked"],
  ClientAddressUnreachable: ["clients-refused now"],
};
