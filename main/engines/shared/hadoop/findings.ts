import type { SharedProperties } from "../../api/findings";
import type messages from "./messages.en.json";

/** HDFS and YARN each add their own rule. */
export const hadoopFindings = {
  AdvertisesLoopback: { level: "degraded", consequences: ["some-clients-refused now"], checks: "states-its-cause" },
  StillStarting: { level: "degraded", traits: ["run-effect"], consequences: [] },
} satisfies SharedProperties<keyof typeof messages>;
