import { type Message, createMessage } from "../../../../../../contract/i18n/message";
import type { Outage, PossibleLeader } from "../../../../shared/safety/leader-replacement";
import {
  findFailedPrimary,
  findRecentlyStreamingStandby,
  findStreamingStandby,
  listOtherPossiblePrimaries,
} from "../lost-primary";
import { mayHostBePoweredOff } from "../role-checks";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  detectUnmonitoredPrimary,
  listPrimaries,
  listStandbys,
} from "../../snapshot";
import type { Replacement } from "../../../../api/recovery";

export function describeOutage(snapshot: PostgresClusterSnapshot, { isAttested }: Replacement): Outage {
  const leaders = listPrimaries(snapshot).map(({ member }) => member);
  const failed = leaders.length > 0 ? null : findFailedPrimary(snapshot);
  const suspects = failed === null ? [] : [failed, ...listOtherPossiblePrimaries(snapshot, failed)];
  const possibleLeaders = suspects.map((server) => ({
    member: server.member,
    wasLeader: server === failed,
    state: classifyPossibleLeader(server),
    receivers: listReceivers(snapshot, server, isAttested),
  }));
  return {
    leaders,
    unmonitoredLeader: detectUnmonitoredPrimary(snapshot),
    possibleLeaders,
    wording: {
      leaderServes: () => [createMessage("postgresql/a-primary-is-there")],
      leaderUnknown: () => [createMessage("postgresql/lost-primary-unknown")],
      notProvenDown: ({ member }) =>
        failed?.memberState.kind === "silent"
          ? [createMessage("postgresql/primary-may-work", { member }), failed.memberState.reason]
          : [createMessage("postgresql/primary-not-proven-gone", { member })],
      mayBeLeader: (names) => [
        createMessage("postgresql/may-be-primary", { members: names.join(", ") }),
        ...(isAttested ? [createMessage("postgresql/stop-it-first", { members: names.join(", ") })] : []),
      ],
      stillReplicates: ({ member: primary, receivers }) => [
        receivers === null
          ? createMessage("postgresql/sessions-not-seen")
          : createMessage("postgresql/standby-still-receives", { member: receivers.join(", "), primary }),
      ],
    },
  };
}

/** Returns a blocker for a forced failover if the ordinary one would do, and would also fence the primary. */
export function listNeedlessForceBlockers(snapshot: PostgresClusterSnapshot): readonly Message[] {
  const {
    unmonitoredLeader,
    possibleLeaders: [failed, ...others],
  } = describeOutage(snapshot, { isAttested: true });
  if (failed?.state !== "hung" || others.length > 0 || unmonitoredLeader !== null) return [];
  return [createMessage("postgresql/host-answers", { member: failed.member })];
}

function classifyPossibleLeader(server: PostgresServerSnapshot): PossibleLeader["state"] {
  const { kind } = server.memberState;
  if (kind === "stopped" || kind === "hung") return kind;
  if (kind === "silent") return "stoppable";
  return mayHostBePoweredOff(server) ? "unreachable" : "running";
}

/** A forced failover disregards a connection that has gone silent, as it does when the primary's host reboots. */
function listReceivers(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  isAttested: boolean,
): readonly string[] | null {
  const receiver = isAttested ? findRecentlyStreamingStandby(snapshot, server) : findStreamingStandby(snapshot, server);
  if (receiver !== undefined) return [receiver.member];
  return listStandbys(snapshot).some(({ memberState }) => memberState.state.activity === null) ? null : [];
}
