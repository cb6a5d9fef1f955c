import type { FindingConsequences } from "../../api/consequences";
import type messages from "./messages.en.json";

export const redisServerConsequences: FindingConsequences<keyof typeof messages> = {
  BlockedClientsNotRead: [],
  ClientsNearLimit: ["some-clients-refused eventually"],
  ConnectionsRejected: ["some-clients-refused now"],
  ConnectionsUsedUp: ["some-clients-refused now"],
  ForkSlow: [],
  FullCopies: [],
  KeysEvicted: [],
  MemoryFragmented: [],
  MemoryNearLimit: ["clients-refused eventually"],
  NodeHung: ["replication-stops now"],
  NodeLoading: ["replication-stops now"],
  NodeNotRead: [],
  NodePartlyRead: [],
  NodeStopped: ["replication-stops now"],
  PersistenceFails: ["data-lost on-restart"],
  RemoteClientsRefused: ["some-clients-refused now", "replication-stops on-restart"],
  ReplicaCopying: [],
  ReplicaLagging: ["data-lost on-failure"],
  ReplicaLinkDown: ["replication-stops now"],
  Restarted: [],
  ScriptRuns: ["clients-refused now"],
  WritesPaused: ["clients-refused now"],
  WritesRefused: ["clients-refused now"],
};
