import type { FindingConsequences } from "../../api/consequences";
import type messages from "./messages.en.json";

export const daemonConsequences: FindingConsequences<keyof typeof messages> = {
  DaemonHung: [],
  DaemonNotFound: [],
  DaemonNotRead: [],
  DaemonPartlyRead: [],
  KeepsRestarting: ["start-fails now"],
};
