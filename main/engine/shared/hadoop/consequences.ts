import type { FindingConsequences } from "../../api/consequences";
import type messages from "./messages.en.json";

export const hadoopConsequences: FindingConsequences<keyof typeof messages> = {
  AdvertisesLoopback: ["some-clients-refused now"],
  ConfigurationInvalid: ["start-fails on-restart"],
  StillStarting: [],
};
