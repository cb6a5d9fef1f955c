import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { addressCheckConsequences } from "../shared/advertised-addresses/consequences";
import { daemonConsequences } from "../shared/daemons/consequences";
import { hadoopConsequences } from "../shared/hadoop/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "yarn/ApplicationsNotKept": ["work-ended on-restart", "work-ended on-leader-change"],
  "yarn/ApplicationsWait": [],
  "yarn/NoActiveResourceManager": ["clients-refused now"],
  "yarn/NoNodeManager": ["clients-refused now"],
  "yarn/NoZooKeeper": ["clients-refused on-failure"],
  "yarn/NodeManagerEmptying": [],
  "yarn/NodeManagerLost": ["work-ended now"],
  "yarn/NodeManagerNotRegistered": [],
  "yarn/NodeManagerStopped": [],
  "yarn/NodeManagerUnhealthy": ["work-ended eventually"],
  "yarn/QueueFull": [],
  "yarn/QueueStarved": [],
  "yarn/QueuesRejectApplications": { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
  "yarn/ResourceManagerStopped": [],
  "yarn/TwoActiveResourceManagers": ["work-ended eventually"],
  "yarn/WritesStalled": ["clients-refused now"],
};

export const consequences = declareConsequences(
  "yarn",
  own,
  addressCheckConsequences,
  daemonConsequences,
  hadoopConsequences,
);
