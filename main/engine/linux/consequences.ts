import { declareConsequences, type FindingConsequences } from "../api/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "linux/ClockOff": [],
  "linux/DesktopClockOff": [],
  "linux/DiskFull": ["some-clients-refused eventually"],
  "linux/FileSystemReadOnly": ["some-clients-refused eventually"],
  "linux/HostNotRead": [],
  "linux/InodesFew": ["some-clients-refused eventually"],
  "linux/IoStalled": [],
  "linux/LoadHigh": [],
  "linux/LoginCertificateEnds": [],
  "linux/MemoryLow": ["some-clients-refused eventually"],
  "linux/MemoryStalled": [],
  "linux/NodeUnreachable": [],
  "linux/OutOfMemoryKill": [],
  "linux/RaidDegraded": ["data-lost on-failure"],
  "linux/RaidInactive": [],
  "linux/TrackedConnectionsNearLimit": ["some-clients-refused eventually"],
};

export const consequences = declareConsequences("linux", own);
