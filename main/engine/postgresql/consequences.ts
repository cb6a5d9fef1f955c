import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { clientRoutingConsequences } from "../shared/client-routing/consequences";
import { postgresqlServerConsequences } from "../shared/postgresql-server/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "postgresql/CommitsHang": ["clients-refused now"],
  "postgresql/FollowsAnother": ["replication-stops now"],
  "postgresql/KeepsRestarting": ["start-fails now"],
  "postgresql/NoPrimary": ["clients-refused now"],
  "postgresql/ReplayBehind": [],
  "postgresql/ReplicaLagging": ["data-lost on-failure"],
  "postgresql/RepmgrRecordsWrong": ["replication-stops on-leader-change"],
  "postgresql/RepmgrdNotRunning": ["replication-stops on-leader-change"],
  "postgresql/ServerHung": ["replication-stops now"],
  "postgresql/ServerNotRead": [],
  "postgresql/ServerPartlyRead": [],
  "postgresql/ServerStopped": ["replication-stops now"],
  "postgresql/ServerWillNotStart": ["start-fails on-restart"],
  "postgresql/SlotInactive": ["clients-refused eventually"],
  "postgresql/SlotLeftOver": ["replication-stops eventually"],
  "postgresql/StandbyNotStreaming": ["replication-stops now"],
  "postgresql/SynchronousStandbyMissing": ["clients-refused now"],
  "postgresql/SystemIdentifierDiffers": ["replication-stops now"],
  "postgresql/TimelineDiffers": ["replication-stops now"],
  "postgresql/TwoPrimaries": ["data-lost eventually"],
};

export const consequences = declareConsequences(
  "postgresql",
  own,
  clientRoutingConsequences,
  postgresqlServerConsequences,
);
