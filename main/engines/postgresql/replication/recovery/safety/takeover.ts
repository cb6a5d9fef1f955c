import { readSubject } from "../../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../../contract/i18n/message";
import type { Shortfall, TakeoverGroup } from "../../../../api/safety";
import { type ServerSetup, compareSuccessor } from "../../../server/model/successor";
import { toShortfalls } from "../../../../shared/safety/takeover";
import {
  checkMajoritySystemId,
  checkSameSystemId,
  listStandbysOfClonedPrimary,
} from "../../model/history/system-identifiers";
import {
  checkListensBeyondLoopback,
  checkSignalFile,
  findSettingLowerThanPrimary,
  findApparentDeficitBytes,
} from "../candidates";
import { findFailedPrimary, isServerDown } from "../lost-primary";
import { checkMostAdvancedStandby, findPausedReplayBlocker } from "../replication-checks";
import { listAsyncReplicationWarnings } from "../synchronous";
import { findStandbySilence } from "../../model/silent-standby";
import {
  type PostgresClusterSnapshot,
  findSolePrimary,
  findUpstreamServer,
  isDelayedStandby,
  isReplayPaused,
  isStreamingFrom,
  getReceivedWalPosition,
  listStandbys,
} from "../../snapshot";
import { findTimeline } from "../../model/history/timelines";

type Standby = ReturnType<typeof listStandbys>[number];

export function describeTakeoverGroup(snapshot: PostgresClusterSnapshot): TakeoverGroup {
  const primary = findSolePrimary(snapshot);
  const leader = primary ?? findFailedPrimary(snapshot);
  const followers = listFollowerSetups(snapshot);
  const standbys = listStandbys(snapshot).map((server) => {
    const own = [...listOwnShortfalls(snapshot, server), ...listReplicationShortfalls(snapshot, server)];
    const differences = [
      ...compareSuccessor("postgresql", leader?.setup, server.setup, followers),
      ...toShortfalls("differs", ...(leader === null ? [] : listAsyncReplicationWarnings(leader, server))),
    ].filter(
      ({ message }) =>
        !own.some((one) => readSubject(one.message.facts).setting === readSubject(message.facts).setting),
    );
    const deficitBytes = primary === null ? 0 : (findApparentDeficitBytes(snapshot, server) ?? 0);
    const penalties = [-(findTimeline(server) ?? 0), -(getReceivedWalPosition(server) ?? 0) - deficitBytes];
    return { member: server.member, shortfalls: [...own, ...differences], penalties };
  });
  const absent = snapshot.servers
    .filter(({ memberState: { kind } }) => kind !== "primary" && kind !== "standby")
    .map((server) => ({
      member: server.member,
      shortfalls: toShortfalls(
        isServerDown(server) ? "down" : "unread",
        createMessage("postgresql/is-not-standby", { member: server.member }),
      ),
    }));
  return {
    leader: primary?.member ?? null,
    candidates: [...standbys, ...absent],
    evidence: snapshot.servers.flatMap(({ state, parameters, hbaRules }) =>
      [state, parameters, hbaRules].map(({ evidence }) => evidence.id),
    ),
  };
}

/** Lists the servers that would replicate from a new primary. A cascading standby keeps its upstream. */
export function listFollowerSetups({ servers }: PostgresClusterSnapshot): readonly ServerSetup[] {
  return servers
    .filter(
      ({ memberState: own }) =>
        own.kind === "primary" ||
        (own.kind === "standby" && findUpstreamServer(own.state, servers)?.memberState.kind !== "standby"),
    )
    .map(({ setup }) => setup);
}

function listOwnShortfalls(snapshot: PostgresClusterSnapshot, server: Standby): readonly Shortfall[] {
  const { member } = server;
  const primary = findSolePrimary(snapshot);
  const [paused, delayed] =
    primary === null
      ? (["warning.replay-paused", "warning.promotes-delayed"] as const)
      : (["replay-is-paused", "is-delayed"] as const);
  const foreign = primary === null ? checkMajoritySystemId(snapshot, server) : checkSameSystemId(primary, server);
  return [
    ...foreign.map((message): Shortfall => ({
      kind: "other-cluster",
      message,
      reportedAs: "postgresql/SystemIdentifierDiffers",
    })),
    ...toShortfalls(
      "cannot-lead",
      findPausedReplayBlocker(server),
      findSettingLowerThanPrimary(snapshot, server),
      checkListensBeyondLoopback(snapshot, server),
      checkSignalFile(server),
    ),
    ...toShortfalls(
      "delayed",
      isReplayPaused(server) ? createMessage(`postgresql/${paused}`, { member }) : null,
      isDelayedStandby(server) ? createMessage(`postgresql/${delayed}`, { member }) : null,
    ),
  ];
}

function listReplicationShortfalls(snapshot: PostgresClusterSnapshot, server: Standby): readonly Shortfall[] {
  const primary = findSolePrimary(snapshot);
  if (primary === null) return toShortfalls("behind-peer", checkMostAdvancedStandby(snapshot, server));
  const params = { member: server.member, primary: primary.member };
  const { state } = server.memberState;
  if (!isStreamingFrom(state, primary.memberState.state) || findStandbySilence(snapshot, server) !== null)
    return toShortfalls(
      state.activity === null ? "unread" : "not-replicating",
      createMessage("postgresql/does-not-stream", params),
    );
  return listStandbysOfClonedPrimary(snapshot).includes(server)
    ? [
        {
          kind: "diverged",
          message: createMessage("postgresql/follows-another", params),
          reportedAs: "postgresql/FollowsAnother",
        },
      ]
    : [];
}
