import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { addressCheckConsequences } from "../shared/advertised-addresses/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "cassandra/AdvertisesLoopback": { usually: ["some-clients-refused eventually"], ifCritical: ["clients-refused now"] },
  "cassandra/ClientPortClosed": [],
  "cassandra/CompactionsBehind": [],
  "cassandra/DataCentreUnknown": {
    usually: ["some-clients-refused eventually"],
    ifCritical: ["some-clients-refused now"],
  },
  "cassandra/DiskGuardrailReached": ["some-clients-refused now"],
  "cassandra/GossipStopped": ["replication-stops now"],
  "cassandra/HeapFull": ["some-clients-refused eventually"],
  "cassandra/HintsOld": ["replication-stops eventually"],
  "cassandra/KeepsRestarting": ["start-fails now"],
  "cassandra/LoginsFailOnNodes": ["some-clients-refused now"],
  "cassandra/LoginsUnavailable": ["some-clients-refused now"],
  "cassandra/MessagesDropped": [],
  "cassandra/NobodyServes": ["clients-refused now"],
  "cassandra/NodeHung": ["replication-stops now"],
  "cassandra/NodeNotHeard": ["replication-stops now"],
  "cassandra/NodeNotRead": [],
  "cassandra/NodePartlyRead": [],
  "cassandra/NodeRemoved": [],
  "cassandra/NodeStopped": ["replication-stops now"],
  "cassandra/NodeUnknownHere": [],
  "cassandra/NodesShareAddress": ["some-clients-refused on-failure"],
  "cassandra/OneCopy": ["some-clients-refused on-failure", "data-lost on-failure"],
  "cassandra/PausesLong": [],
  "cassandra/PeerAddressOutdated": [],
  "cassandra/RepairOverdue": ["data-lost eventually"],
  "cassandra/RequestsFail": ["some-clients-refused now"],
  "cassandra/RingOfItsOwn": ["data-lost eventually", "replication-stops now"],
  "cassandra/RowsRefused": ["some-clients-refused now"],
  "cassandra/SchemasDiffer": ["some-clients-refused eventually"],
  "cassandra/Split": ["some-clients-refused now", "replication-stops now"],
  "cassandra/StalePeer": [],
  "cassandra/TasksWaiting": [],
  "cassandra/TooFewNodes": [],
  "cassandra/WritesStalled": ["some-clients-refused now"],
};

export const consequences = declareConsequences("cassandra", own, addressCheckConsequences);
