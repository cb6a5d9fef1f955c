// The first releases stored findings, roles, runs and assessments without traits, so their meaning is read from their names.
import type { FindingKind } from "../../../../contract/model/health";
import type { Trait } from "../../../../contract/model/traits";

type Patterns = Readonly<Partial<Record<Trait, RegExp>>>;

const finding: Patterns = {
  "split-brain":
    /\/(?:Two(?:Leaders|Primaries|Active\w+)|ServesAlone|ClusterSplit|WriterOutsideCluster|SplitView|SeveralMasters)$/,
  "run-effect": new RegExp(
    [
      "^postgresql/(?:Slot(?:Inactive|LeftOver|SoonLost)|StandbyNotStreaming|ReplicaLagging|ReplayBehind)$",
      "^patroni/(?:SlotSoonLost|NotStreaming|ReplicaLagging|ReplayBehind|TimelineBehind)$",
      "^mysql/(?:ReceiverStopped|ApplierStopped|ReplicaDetached|ReplicaLagging)$",
      "^redis-\\w+/(?:NodeLoading|ReplicaCopying|ReplicaLinkDown|SlotOpen)$",
      "^kafka/(?:PartitionsLackReplicas|PartitionsAtMinimum|LeadersNotPreferred)$",
      "^etcd/MemberBehind$|^zookeeper/ServerBehind$",
    ].join("|"),
  ),
};

const role: Patterns = {
  leads: /\/role\.(?:primary|(?:combined-|standby-)?leader|master|active)$/,
  replica: /\/role\.(?:standby|replica)$/,
  stopped: /\/role\.stopped$/,
  hung: /\/role\.hung$/,
  plain: /\/role\.running$/,
};

const recovery: Patterns = {
  failover:
    /(?<!^hdfs|^redis-cluster|^redis-sentinel)\/failover$|\/(?:failover-.+|forced-failover|take-?over|(?:make|force)-active)$/,
  switchover: /\/(?:switchover|move-leader(?:ship)?)$|^(?:hdfs|yarn|spark|redis-cluster|redis-sentinel)\/failover$/,
  demotion: /\/demote-broker$/,
  "needs-redirect": /^(?:postgresql|patroni|mysql|redis-replication)\/(?:failover|switchover)/,
  "pauses-writes": /\/switchover$|^(?:postgresql|patroni)\/rolling-restart$/,
  "restarts-leader": /^(?:postgresql|patroni)\/restart-server$/,
  start: /\/(?:re)?start-(?:server|standby|replica|member|node|daemon|patroni)$/,
  rejoin: /\/rejoin-/,
  rewind: /\/rewind-/,
  rebuild: /\/rebuild-/,
  "cluster-start": /\/start-cluster$/,
  "cluster-stop": /\/stop-cluster$/,
  "resumes-jobs": /\/resume-jobs$/,
  "moves-data": /^kafka\/(?:spread-partitions|empty-broker|relieve-broker)$|^redis-cluster\/rebalance-/,
  "removes-throttle": /\/remove-throttle$/,
};

/** For metrics, tables, columns and tolerances. */
const other: Patterns = {
  lag: /\/figure\.lag/,
  "lag-bytes": /\/figure\.lagBytes$|^patroni\/figure\.lag$/,
  "lag-time": /^(?:postgresql|mysql)\/figure\.lagTime$/,
  "lag-title": /\/figure\.lag(?:Bytes)?$/,
  "lag-time-title": /\/figure\.lagTime$/,
  "lag-chart":
    /\/figure\.(?:lagBytes|hintFiles)$|^patroni\/figure\.lag$|^kafka\/column\.waiting$|^(?:etcd|zookeeper)\/column\.behind$/,
  throughput: /\/figure\.(?:commandRate|requests|messages|bytesIn|bytesOut|logGrowth|networkSent)$/,
  additive: /\/figure\.load$/,
  "cluster-wide": /^hdfs\/figure\.used$/,
  workload: /\/figure\.(?:commandRate|requests|commits|messages|containers)$/,
  utilisation: /\/figure\.(?:cpu|memoryUsed|fullestDisk|quotaUsed|filesUsed)$/,
  service: /\/figure\.service$/,
  "first-column": /^(?:hdfs\/figure\.(?:stored|free)|yarn\/figure\.(?:containers|heap)|mysql\/figure\.pair\w+)$/,
  column:
    /\/figure\.(?:lagBytes|lag|usedMemory|connections|latency|quotaUsed|compactionsWaiting)$|^(?:etcd|cassandra|mysql)\/figure\.requests$/,
  sessions: /\/figure\.(?:connections|clients)$/,
  "sessions-limit": /\/figure\.(?:connection|client)Limit$/,
  memory: /\/figure\.usedMemory$/,
  "memory-limit": /\/figure\.memoryLimit$/,
  files: /\/figure\.openFiles$/,
  "files-limit": /\/figure\.maxFiles$/,
  "in-bytes":
    /^(?:kafka\/figure\.data|cassandra\/figure\.load|yarn\/figure\.memoryUsed|redis-.*\.(?:lagBytes|usedMemory))$/,
  "in-bytes-per-second": /^kafka\/figure\.bytes(?:In|Out)$/,
  "in-per-second": /^(?:kafka\/figure\.messages|cassandra\/figure\.requests)$/,
  "in-count": /^zookeeper\/figure\.connections$/,
  "in-ratio": /^(?:hdfs\/figure\.used|redis-.*\.hitRatio)$/,
  "in-duration": /^(?:zookeeper\/figure\.latency|etcd\/figure\.fsync)$/,

  copies:
    /\/table\.(?:replicas|roles|raft|partitions|lostFiles|shards|openSlots|hints|repairs|checkpoints)$|^(?:hdfs|zookeeper)\/table\.transactions$/,
  integrity: /\/table\.(?:lostFiles|replicas|repairs)$/,
  partitions: /\/table\.partitions$/,
  checkpoints: /\/table\.checkpoints$/,
  queues: /\/table\.queues$/,
  history:
    /^kafka\/column\.(?:waiting|read)$|^(?:kafka|etcd|zookeeper)\/column\.behind$|^(?:etcd|flink|spark|yarn|postgresql)\/column\.(?:unapplied|checkpointAge|backpressure|pendingRecords|inputRate|processingRate|retainedBytes|wanted)$/,
  "retained-log": /^postgresql\/column\.retainedBytes$/,
  "queue-used": /^yarn\/column\.used$/,
  "queue-share": /^yarn\/column\.share$/,
  "link-source": /\/column\.(?:upstream|master)$/,
  "link-state": /\/column\.(?:receiver|link)$/,
  "link-lag": /\/column\.(?:lagBytes|lag|behind)$/,
  "link-up": /^streaming$|\/link\.up$/,
  "link-cut": /\/no-receiver$/,
  leadership: /\/tolerance\.(?:service|nameNodes|resourceManagers|jobManagers|masters)$/,
  "no-data": /^(?:flink|spark|yarn)\/title$/,
};

const patterns = { finding, role, recovery, other };

export function listStoredTraits(code: string, of: keyof typeof patterns): string[] {
  return Object.entries(patterns[of]).flatMap(([trait, pattern]) => (pattern.test(code) ? trait : []));
}

export function inferStoredKind(code: string): FindingKind {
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
