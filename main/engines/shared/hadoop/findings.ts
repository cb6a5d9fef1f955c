import type { Findings } from "../../api/findings";
import type messages from "./messages.en.json";

export const hadoopFindings: Findings<keyof typeof messages> = {
  AdvertisesLoopback: { level: "degraded", consequences: ["some-clients-refused now"], checks: "states-its-cause" },
  ConfigurationInvalid: { level: "degraded", consequences: ["start-fails on-restart"], checks: "states-its-cause" },
  StillStarting: { level: "degraded", traits: ["run-effect"], consequences: [] },
};
