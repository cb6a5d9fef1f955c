// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../api/totals";
import { readClientConnections, readClientTraffic } from "../../shared/load/client-sockets";
import { readPrefixes } from "./diagnostics/quota";
import type messages from "../messages.en.json";
import type { EtcdSnapshot } from "../snapshot";

export const totals: EngineTotals<keyof typeof messages, EtcdSnapshot> = {
  "assess/FillingUp": [readPrefixes],
  "etcd/AlarmNoSpace": [readPrefixes, readClientTraffic],
  "etcd/ApplyBehind": [readClientTraffic, "work"],
  "etcd/CommitSlow": [readClientTraffic],
  "etcd/FilesNearLimit": [readClientConnections],
  "etcd/FsyncSlow": "indivisible",
  "etcd/MemberBehind": ["leader-writes"],
  "etcd/PeersSlow": "indivisible",
  "etcd/ProposalsFailing": [readClientTraffic],
  "etcd/ProposalsPending": [readClientTraffic, "work"],
  "etcd/QuotaNear": [readPrefixes, readClientTraffic],
};
