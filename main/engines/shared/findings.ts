import type { SharedProperties } from "../api/findings";
import type messages from "./messages.en.json";

/** Each engine that raises one of these adds its own rule. */
export const serverFindings = {
  VersionsDiffer: { level: "watch", consequences: [] },
} satisfies SharedProperties<keyof typeof messages>;
