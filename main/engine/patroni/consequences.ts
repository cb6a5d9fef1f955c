import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { addressCheckConsequences } from "../shared/advertised-addresses/consequences";
import { clientRoutingConsequences } from "../shared/client-routing/consequences";
import { postgresqlServerConsequences } from "../shared/postgresql-server/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "patroni/AdvertisesLoopback": ["replication-stops on-leader-change"],
  "patroni/CommitsWaiting": ["clients-refused now"],
  "patroni/ConnectionsNearLimit": ["some-clients-refused eventually"],
  "patroni/FailsafeActive": ["clients-refused on-failure"],
  "patroni/KeepsRestarting": ["start-fails now"],
  "patroni/LeaderChanging": [],
  "patroni/LeaderViewsDiffer": [],
  "patroni/MemberNotRead": [],
  "patroni/MemberPartlyRead": [],
  "patroni/MemberUnknownHere": [],
  "patroni/MembersShareAddress": ["replication-stops on-leader-change"],
  "patroni/NoCandidate": ["clients-refused on-failure"],
  "patroni/NoLeader": ["clients-refused now"],
  "patroni/NotListed": [],
  "patroni/NotStreaming": ["replication-stops now"],
  "patroni/PatroniHung": [],
  "patroni/PatroniStopped": [],
  "patroni/Paused": ["clients-refused on-failure"],
  "patroni/PendingRestart": [],
  "patroni/PrimaryUnguarded": ["data-lost eventually"],
  "patroni/ReplayBehind": [],
  "patroni/ReplicaBeingCreated": [],
  "patroni/ReplicaLagging": ["data-lost on-failure"],
  "patroni/ServerNotRunning": ["replication-stops now"],
  "patroni/StandbyClusterUnfed": ["replication-stops now"],
  "patroni/StoreLost": ["clients-refused eventually", "clients-refused on-failure"],
  "patroni/StoreNotSeen": ["clients-refused eventually"],
  "patroni/StoreUnwell": [],
  "patroni/SwitchoverScheduled": [],
  "patroni/SynchronousMissing": { usually: ["data-lost on-failure"], ifCritical: ["clients-refused now"] },
  "patroni/SynchronousTooFew": [],
  "patroni/SystemIdentifierDiffers": ["replication-stops now"],
  "patroni/TimelineBehind": ["replication-stops now"],
  "patroni/TimesUnsafe": ["clients-refused eventually"],
  "patroni/TwoPrimaries": ["data-lost eventually"],
  "patroni/WatchdogFailed": ["data-lost on-failure"],
};

export const consequences = declareConsequences(
  "patroni",
  own,
  addressCheckConsequences,
  clientRoutingConsequences,
  postgresqlServerConsequences,
);
