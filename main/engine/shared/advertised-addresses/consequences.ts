import type { FindingConsequences } from "../../api/consequences";
import type messages from "./messages.en.json";

export const addressCheckConsequences: FindingConsequences<keyof typeof messages> = {
  AdvertisedAddressUnreachable: ["some-clients-refused unchecked"],
};
