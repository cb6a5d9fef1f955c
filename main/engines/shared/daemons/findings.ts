import type { Findings } from "../../api/findings";
import type messages from "./messages.en.json";

export const daemonFindings: Findings<keyof typeof messages> = {
  DaemonHung: { level: "degraded", kind: "unresponsive", consequences: [] },
  DaemonNotFound: { level: "unknown", consequences: [] },
  DaemonNotRead: { level: "unknown", consequences: [] },
  DaemonPartlyRead: { level: "unknown", consequences: [] },
  KeepsRestarting: { level: "degraded", kind: "start-failure", consequences: ["start-fails now"] },
};
