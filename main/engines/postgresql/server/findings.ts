import type { FindingCode } from "../../../../contract/model/health";
import type { Findings } from "../../api/findings";
import { checkLogs } from "../../shared/investigate/check-logs";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { checkArchiver } from "./investigate/archiving";
import { listSlowLinkChecks } from "./investigate/checks";
import type { PostgresTopology } from "./investigate/server";
import { checkConnectionHolders, checkHolder, checkLockHolder, checkPause } from "./investigate/sessions";
import type { PostgresqlEngineId } from "./messages";
import type messages from "./messages.en.json";

export function createPostgresqlServerFindings<S>(
  engine: PostgresqlEngineId,
  topology: PostgresTopology<S>,
): Findings<keyof typeof messages, S> {
  const clients = [checkConnectionHolders(topology)];
  const idleSlots: readonly FindingCode[] = [`${engine}/SlotInactive`, `${engine}/SlotLeftOver`];
  return {
    ArchivingBehind: {
      level: "watch",
      consequences: ["data-lost on-restore", "clients-refused eventually"],
      checks: "states-its-cause",
    },
    ArchivingFails: {
      level: "watch",
      consequences: ["data-lost on-restore", "clients-refused eventually"],
      checks: [checkArchiver(topology)],
    },
    ChecksumFailures: {
      level: "critical",
      kind: "data",
      consequences: ["data-lost now"],
      checks: [checkLogs({ failure: /invalid page in block|page verification failed/ })],
    },
    ConfigurationBroken: { level: "degraded", consequences: ["start-fails on-restart"], checks: "states-its-cause" },
    ConnectionLimitReached: { level: "watch", consequences: ["some-clients-refused now"] },
    ConnectionsNearLimit: {
      level: "watch",
      thresholds: ["connections"],
      consequences: ["some-clients-refused eventually"],
      checks: clients,
    },
    ConnectionsUsedUp: {
      level: "critical",
      consequences: ["some-clients-refused now"],
      explains: [`${engine}/ConnectionsNearLimit`],
      checks: clients,
    },
    IdleInTransaction: { level: "watch", consequences: [], checks: [checkHolder(topology, "idle-session")] },
    LockTableFull: {
      level: "critical",
      consequences: ["some-clients-refused now"],
      checks: [checkLockHolder(topology)],
    },
    LogicalSlotLost: {
      level: "degraded",
      kind: "data",
      consequences: ["replication-stops now"],
      checks: "states-its-cause",
    },
    PreparedTransactionOld: {
      level: "watch",
      kind: "data",
      consequences: ["some-clients-refused eventually"],
      checks: "states-its-cause",
    },
    PrimaryNotArchiving: { level: "degraded", consequences: ["data-lost on-restore"], checks: "states-its-cause" },
    QueuedBehindLock: {
      level: "watch",
      traits: ["slowness"],
      consequences: ["some-clients-refused now"],
      checks: "states-its-cause",
    },
    ReplayPaused: {
      level: "degraded",
      kind: "data",
      traits: ["backup-effect"],
      consequences: ["replication-stops now"],
      explains: [`${engine}/ReplayBehind`],
      checks: [checkPause(topology)],
    },
    ReplicationLoginStale: {
      level: "watch",
      consequences: ["replication-stops on-leader-change", "replication-stops on-restart"],
    },
    SlotLost: { level: "degraded", kind: "data", consequences: ["replication-stops now"], checks: "states-its-cause" },
    SlotRetainsWal: {
      level: "watch",
      thresholds: ["slot-size"],
      consequences: ["clients-refused eventually"],
      checks: "states-its-cause",
    },
    SlotSoonLost: {
      level: "watch",
      traits: ["forecast", "run-effect"],
      consequences: ["replication-stops eventually"],
      explains: idleSlots,
      checks: "states-its-cause",
    },
    StandbySilent: {
      level: "degraded",
      kind: "data",
      consequences: ["replication-stops now"],
      checks: listSlowLinkChecks(topology),
    },
    StartsReadOnly: { level: "degraded", consequences: ["clients-refused now"], checks: "states-its-cause" },
    WalFillsDisk: {
      level: "degraded",
      traits: ["forecast"],
      consequences: ["clients-refused eventually"],
      explains: [...idleSlots, `${engine}/SlotRetainsWal`],
      checks: "states-its-cause",
    },
    WraparoundNear: {
      level: "watch",
      consequences: ["clients-refused eventually"],
      checks: [checkHolder(topology, "old-snapshot")],
    },
    WritesStalled: {
      level: "critical",
      consequences: ["clients-refused now"],
      checks: [checkDirectories(), checkLogs({ failure: /could not (?:write|extend|fsync)/ })],
    },
  };
}
