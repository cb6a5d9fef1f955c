import type { Findings } from "../../api/findings";
import type messages from "./messages.en.json";

export const clientRoutingFindings: Findings<keyof typeof messages> = {
  ClientAddressDuplicated: {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  ClientAddressOnReplica: {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
  },
  ClientAddressOnStranger: {
    level: "critical",
    consequences: ["clients-refused now", "data-lost eventually"],
    checks: "states-its-cause",
  },
  ClientAddressReadOnly: {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
  },
  ClientAddressUnchecked: { level: "unknown", consequences: ["clients-refused unchecked"] },
  ClientAddressUnreachable: {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [],
  },
};
