import { createMessage } from "../../../../contract/i18n/message";
import type { ReplicationConnection } from "../../api/member";
import { listLinksToActiveMaster } from "../../shared/hadoop/peer-links";
import type { Outage, PossibleLeader } from "../../shared/safety/leader-replacement";
import {
  listActiveResourceManagers,
  listUnmonitoredResourceManagers,
  type ResourceManager,
  type YarnSnapshot,
} from "../snapshot";

export function listYarnPeerLinks({ resourceManagers, nodeManagers }: YarnSnapshot): readonly ReplicationConnection[] {
  return listLinksToActiveMaster(
    resourceManagers,
    nodeManagers,
    ({ memberConfig }) => memberConfig.settings.trackerPort,
  );
}

export function describeOutage(snapshot: YarnSnapshot): Outage {
  const describeUnseen = (members: readonly string[]) => [
    createMessage("yarn/not-all-seen", { members: members.join(", ") }),
  ];
  const unmonitored = listUnmonitoredResourceManagers(snapshot);
  return {
    leaders: listActiveResourceManagers(snapshot).map(({ member }) => member),
    unmonitoredLeader: unmonitored.length === 0 ? null : (describeUnseen(unmonitored)[0] ?? null),
    possibleLeaders: snapshot.resourceManagers
      .filter(({ memberState }) => memberState.kind !== "standby")
      // A NodeManager's connection outlives a power cut by minutes, so it is no sign of life. The plan tests the port.
      .map((one) => ({ member: one.member, wasLeader: true, state: classifyPossibleLeader(one), receivers: [] })),
    wording: {
      leaderServes: (member) => [createMessage("yarn/already-active", { member })],
      // If all are standbys, there is no leader to replace.
      leaderUnknown: () => [],
      notProvenDown: ({ member }) => describeUnseen([member]),
      mayBeLeader: describeUnseen,
      stillReplicates: ({ member }) => describeUnseen([member]),
    },
  };
}

/** A hung ResourceManager counts as running, because the takeover does not end it. */
function classifyPossibleLeader({ memberState, reachability }: ResourceManager): PossibleLeader["state"] {
  if (memberState.kind === "stopped") return "stopped";
  return reachability.state !== "reachable" ? "unreachable" : "running";
}
