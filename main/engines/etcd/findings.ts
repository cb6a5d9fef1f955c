import type { FindingCode } from "../../../contract/model/health";
import type { EngineFindings } from "../api/findings";
import { checkFileHolder } from "../shared/investigate/check-clients";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { declareFindings } from "../shared/findings";
import { checkDirectories } from "../shared/investigate/check-paths";
import { exitChecks, peerChecks, processCheck, slowDiskCheck } from "./diagnostics";
import { checkQuotaHolder } from "./diagnostics/quota";
import { checkRefusedCalls } from "./diagnostics/requests";
import type messages from "./messages.en.json";
import type { EtcdSnapshot } from "./snapshot";

const memberFindingCodes: readonly FindingCode[] = [
  "etcd/MemberStopped",
  "etcd/MemberHung",
  "etcd/MemberCutOff",
  "etcd/MemberPartlyRead",
];

const own: EngineFindings<keyof typeof messages, EtcdSnapshot> = {
  "etcd/AddedVoterMissing": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: [...memberFindingCodes, "etcd/MemberNeverStarted"],
    checks: "states-its-cause",
  },
  "etcd/AdvertisesLoopback": {
    level: "degraded",
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "etcd/AlarmCorrupt": {
    level: "critical",
    kind: "data",
    consequences: ["clients-refused now", "data-lost now"],
    checks: "states-its-cause",
  },
  "etcd/AlarmNoSpace": {
    level: "critical",
    traits: ["whole-cluster"],
    consequences: ["clients-refused now"],
    checks: [checkQuotaHolder],
  },
  "etcd/ApplyBehind": {
    level: "watch",
    kind: "data",
    consequences: ["some-clients-refused eventually"],
    checks: [processCheck, slowDiskCheck],
  },
  "etcd/ClusterIdDiffers": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost eventually", "replication-stops now"],
    checks: "states-its-cause",
  },
  "etcd/CommitSlow": { level: "watch", consequences: [], checks: [] },
  "etcd/FilesNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
  },
  "etcd/Fragmented": { level: "watch", consequences: [] },
  "etcd/FsyncSlow": { level: "watch", consequences: [], checks: "states-its-cause" },
  "etcd/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "etcd/KeysDiffer": {
    level: "critical",
    kind: "data",
    consequences: { usually: ["data-lost unchecked"], ifCritical: ["data-lost now"] },
    checks: "states-its-cause",
  },
  "etcd/LeaderChanging": { level: "watch", consequences: [], checks: [slowDiskCheck, ...peerChecks] },
  "etcd/LeaderViewsDiffer": { level: "degraded", kind: "data", consequences: [], checks: peerChecks },
  "etcd/MemberBehind": {
    level: "watch",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: [processCheck, slowDiskCheck, ...peerChecks],
  },
  "etcd/MemberCutOff": { level: "degraded", kind: "data", consequences: ["replication-stops now"], checks: peerChecks },
  // A member that has just started answers no request until it has reached a quorum.
  "etcd/MemberHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    checks: [processCheck, ...peerChecks],
  },
  "etcd/MemberListsDiffer": { level: "degraded", kind: "data", consequences: [], checks: peerChecks },
  "etcd/MemberNeverStarted": { level: "degraded", consequences: ["replication-stops now"], checks: "states-its-cause" },
  "etcd/MemberNotJoined": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["etcd/MemberNotRead"],
    checks: [processCheck, ...peerChecks],
  },
  "etcd/MemberNotRead": { level: "unknown", consequences: [] },
  "etcd/MemberPartlyRead": { level: "unknown", consequences: [] },
  "etcd/MemberRemoved": { level: "degraded", consequences: ["replication-stops now"], checks: "states-its-cause" },
  "etcd/MemberStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: exitChecks,
  },
  "etcd/MemberUnknownHere": { level: "watch", consequences: [] },
  // The level is low, because all members may advertise a load balancer on purpose.
  "etcd/MembersShareAddress": { level: "watch", consequences: [] },
  "etcd/NoLeader": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: memberFindingCodes,
    checks: peerChecks,
  },
  "etcd/PeerAddressOutdated": { level: "watch", consequences: [], checks: [] },
  "etcd/PeerUrlIsLoopback": {
    level: "degraded",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "etcd/PeersSlow": { level: "watch", consequences: [], checks: [] },
  "etcd/ProposalsFailing": { level: "watch", consequences: ["some-clients-refused now"], checks: [] },
  "etcd/ProposalsPending": { level: "watch", consequences: [], checks: [] },
  "etcd/QuorumLost": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [...memberFindingCodes, "etcd/MemberNeverStarted"],
    checks: "states-its-cause",
  },
  "etcd/QuotaNear": { level: "watch", consequences: ["clients-refused eventually"], checks: [checkQuotaHolder] },
  "etcd/RevisionsDiffer": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
  },
  "etcd/TwoLeaders": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    explains: ["etcd/LeaderViewsDiffer", "etcd/MemberCutOff"],
    checks: peerChecks,
  },
  "etcd/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["etcd/NoLeader", "etcd/TwoLeaders", "etcd/LeaderViewsDiffer", "etcd/MemberPartlyRead"],
    checks: [processCheck, checkDirectories(), slowDiskCheck],
  },

  // What differs here for the shared and the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCalls] },
  "assess/RequestsRejected": { checks: [checkRefusedCalls] },
};

export const findings = declareFindings<EtcdSnapshot>("etcd", own, addressCheckFindings);
