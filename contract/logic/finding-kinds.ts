import type { Finding, FindingKind } from "../model/health";

/** Returns the kind that the finding's rule declared. Only findings that were stored without a kind are classified by name. */
export function getFindingKind({ kind, code }: Pick<Finding, "kind" | "code">): FindingKind {
  if (kind !== undefined) return kind;
  if (/(?<!Gossip|Receiver|Applier)Stopped$/.test(code)) return "stopped";
  if (/(?:Hung|Dead)$/.test(code)) return "unresponsive";
  if (/(?:KeepsRestarting|NotRunning)$/.test(code)) return "start-failure";
  if (placementFindings.test(code)) return "placement";
  return dataFindings.test(code) ? "data" : "other";
}

/** Matches the codes of findings about the placement of data and roles, for all engines. */
const placementFindings =
  /\/(?:BrokerEmpty|LeadersNotPreferred|PartitionsShareRack|DataNodeFull|BlocksMisplaced|VotesOnOneHost|ReplicaBesideMaster|QueueStarved|SubtasksSkewed)$/;

/** Matches the codes of findings about data integrity or replication, for all engines. */
const dataFindings = new RegExp(
  [
    // Data that is lost, damaged or unavailable.
    "Blocks(?:Missing|Corrupt|UnderReplicated|Unavailable)|Corrupt|Checksum|Digest|KeysDiffer|RevisionsDiffer|RowsRefused|SlotsUnowned|SlotOpen",
    "Partitions(?:Offline|ReadOnly|LackReplicas|AtMinimum|NotTold)|Shard(?:NotServed|Without)|LogDirectoryFailed|VolumeFailed",
    "^flink/(?:Checkpoint|StartedWithoutState|JobFailed|JobVanished|Duplicate|SharedClusterId)",
    // Replication that lags or has stopped.
    "Lagging|(?:Replay|Server|Member|Apply|Standby|Timeline|Controllers)Behind|ReplayPaused|StandbySilent|NotStreaming|NotSynced|Unfed",
    "(?:Receiver|Applier)Stopped|ReceiverBehind|Replica(?:Silent|Ahead|Detached)|Errant|LogsPurged|SemiSync(?:FellBack|ReplicasMissing)",
    "Replica(?:LinkDown|Astray|Copying)|LastReplicas|LastCopies|Synchronous|SlotLost|Journal(?:NodesSkipped|Empty|QuorumLost)",
    "TopicNotReplicated|NoDataNode|RepairOverdue|HintsOld|TransactionHangs|PreparedTransactionOld|CutOff",
    // Finding codes for servers that disagree about the leader or the data history, as in a split brain.
    "/Two[A-Z]|SeveralMasters|Split|Disagree|FollowsAnother|Of(?:Ano|O)therCluster|RingOfItsOwn|ServesAlone|WriterOutsideCluster|MasterNotAsTold",
    "(?:Views|Lists|Epochs|Schemas|Timeline|Identifier|ClusterId)Differ",
  ].join("|"),
);
