import type { FindingConsequences } from "../../api/consequences";
import type messages from "./messages.en.json";

export const postgresqlServerConsequences: FindingConsequences<keyof typeof messages> = {
  ArchivingBehind: ["data-lost on-restore", "clients-refused eventually"],
  ArchivingFails: ["data-lost on-restore", "clients-refused eventually"],
  ChecksumFailures: ["data-lost now"],
  ConfigurationBroken: ["start-fails on-restart"],
  ConnectionLimitReached: ["some-clients-refused now"],
  ConnectionsNearLimit: ["some-clients-refused eventually"],
  ConnectionsUsedUp: ["some-clients-refused now"],
  IdleInTransaction: [],
  LogicalSlotLost: ["replication-stops now"],
  PreparedTransactionOld: ["some-clients-refused eventually"],
  PrimaryNotArchiving: ["data-lost on-restore"],
  QueuedBehindLock: ["some-clients-refused now"],
  ReplayPaused: ["replication-stops now"],
  ReplicationLoginStale: ["replication-stops on-leader-change", "replication-stops on-restart"],
  SlotLost: ["replication-stops now"],
  SlotRetainsWal: ["clients-refused eventually"],
  SlotSoonLost: ["replication-stops eventually"],
  StandbySilent: ["replication-stops now"],
  StartsReadOnly: ["clients-refused now"],
  WalFillsDisk: ["clients-refused eventually"],
  WraparoundNear: ["clients-refused eventually"],
  WritesStalled: ["clients-refused now"],
};
