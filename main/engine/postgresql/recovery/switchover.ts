import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import {
  isDelayed,
  isReplayPaused,
  isStreamingFrom,
  solePrimary,
  standbysOf,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { canBeModel, followsPromoted, holds, layoutOf, receivesTooLate, serverIn, tooFarBehind } from "./judges";
import { objectionsToChangeFiles, objectionsToStart } from "./joining";
import { chooseStandbyName, findStandbyName } from "../standby-names";
import { findLowLimit, findUnreachableListener } from "./candidates";
import { listJoinedConditions, makeStandby, markOfStandby } from "./follow";
import { planRegrouping, warnOfDelay, warnOfUnloggedTables } from "./promotion";
import { findSynchronousShortage, warnOfLostGuarantee } from "./synchronous";
import { buildUpstream } from "./upstream";
import {
  checkpointBeforeStop,
  promote,
  provideSlot,
  slotNameOf,
  startServer,
  stopServer,
  dropLeftSlots,
} from "./steps";
import { followersOfClones } from "../strangers";
import { lockStopped, unlock } from "./start-lock";
import { managersBeside, managersNotSeen } from "./beside-managers";
import { nothingToDo } from "../../shared/member-process";

/**
 * The maximum standby lag when the primary's shutdown starts. The standby receives the remaining WAL during the
 * shutdown.
 */
const lagAllowedBytes = 16 << 20;

/** Moves the primary role to the chosen standby in a healthy cluster, without data loss. */
export const switchover: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/switchover",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,

  objections: (snapshot) => (solePrimary(snapshot) === null ? [sentence("postgresql/no-sole-primary")] : []),
  targets: (snapshot) =>
    snapshot.servers
      .filter((server) => server.standing.kind !== "primary")
      .map((server) => ({
        target: server.member,
        objections: objectionsTo(snapshot, server),
        relieves: solePrimary(snapshot)?.member,
      })),

  plan: (snapshot, targetName) => {
    const primary = solePrimary(snapshot);
    const target = serverIn(snapshot, targetName);
    if (primary === null || target?.standing.kind !== "standby") return nothingToDo;
    const rejoined = listJoinedConditions(primary, target);
    const slot = slotNameOf(primary);
    const beside = managersBeside(snapshot);
    const upstream = buildUpstream(target, target, chooseStandbyName(primary, target, snapshot.servers));
    const regrouping = planRegrouping(snapshot, target, primary.member);
    return {
      steps: [
        checkpointBeforeStop(primary),
        stopServer(primary, [
          holds.solePrimary(primary.member),
          holds.streams({ member: target.member, primary: primary.member }),
          holds.near({ member: target.member, allowedBytes: lagAllowedBytes }),
          holds.replays(target.member),
          ...standbysOf(snapshot)
            .filter(({ member }) => member !== target.member)
            .map(({ member }) => holds.receivesClosely({ member, allowedBytes: lagAllowedBytes })),
        ]),
        // The old primary stays locked against starting until it has been reconfigured as a standby.
        lockStopped(primary),
        promote(target, [
          holds.stopped(primary.member),
          // Another operator or an HA manager may have promoted a different standby as soon as the primary stopped.
          holds.noOtherPrimary(target.member),
          // If the replication link failed unnoticed, the target lacks the last WAL. The old primary is then started
          // again.
          holds.receivedAll({ member: target.member, primary: primary.member }),
        ]),
        ...regrouping.steps,
        ...provideSlot(target, slot),
        makeStandby(primary, upstream, slot),
        unlock(primary, [
          holds.setAsStandby({ member: primary.member, mark: markOfStandby(primary, upstream.connection, slot) }),
        ]),
        startServer(primary, [holds.solePrimary(target.member)], rejoined),
        ...dropLeftSlots(snapshot, primary),
      ],
      warnings: [
        ...beside.warnings,
        sentence("postgresql/warning.writes-stop", { primary: primary.member }),
        ...regrouping.warnings,
        ...warnOfDelay(primary, target),
        ...warnOfLostGuarantee(primary, target),
        ...warnOfUnloggedTables(primary),
        ...logicalSlotWarnings(primary, target),
        ...managersNotSeen(snapshot),
      ],
      assumptions: layoutOf(snapshot),
      goal: [...regrouping.goal, ...rejoined, holds.commitsComplete(target.member)],
      ...(beside.risk !== undefined && { risk: beside.risk }),
    };
  },
};

/** Warns that logical slots do not move to the new primary, so their consumers must be set up again. */
function logicalSlotWarnings({ slots, member }: Server, target: Server): readonly Sentence[] {
  const logical = slots.kind === "value" ? slots.value.filter(({ kind }) => kind === "logical") : [];
  const names = logical.map(({ name }) => name).join(", ");
  return logical.length === 0
    ? []
    : [sentence("postgresql/warning.logical-slots-stay", { slots: names, primary: member, target: target.member })];
}

function objectionsTo(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const primary = solePrimary(snapshot);
  const { member } = server;
  if (primary === null || server.standing.kind !== "standby")
    return [sentence("postgresql/is-not-standby", { member })];
  const reasons: Sentence[] = [];
  const promoted = followsPromoted(snapshot, primary.standing.state.timeline ?? Infinity);
  if (promoted !== null) reasons.push(promoted);
  if (!isStreamingFrom(server.standing.state, primary.standing.state))
    reasons.push(sentence("postgresql/does-not-stream", { member, primary: primary.member }));
  if (followersOfClones(snapshot).includes(server))
    reasons.push(sentence("postgresql/follows-another", { member, primary: primary.member }));
  const behind = tooFarBehind(snapshot, member, lagAllowedBytes);
  if (behind !== null) reasons.push(behind);
  for (const { member: other } of standbysOf(snapshot).filter((one) => one.member !== member)) {
    const late = receivesTooLate(snapshot, other, lagAllowedBytes);
    if (late !== null) reasons.push(sentence("postgresql/stop-would-wait", { primary: primary.member, other }), late);
  }
  // A standby that paused because its settings are lower than the primary's cannot be promoted, which would leave the
  // cluster without a primary.
  if (isReplayPaused(server)) reasons.push(sentence("postgresql/replay-is-paused", { member }));
  if (isDelayed(server)) reasons.push(sentence("postgresql/is-delayed", { member }));
  const names = [
    chooseStandbyName(primary, server, snapshot.servers),
    ...planRegrouping(snapshot, server, primary.member).direct.map(findStandbyName),
  ];
  reasons.push(
    ...[
      findLowLimit(snapshot, server),
      findUnreachableListener(snapshot, server),
      findSynchronousShortage(server, names),
    ].filter((one) => one !== null),
  );
  if (!canBeModel(server)) reasons.push(sentence("postgresql/connection-not-readable", { member }));
  reasons.push(...objectionsToChangeFiles(primary), ...objectionsToStart(primary));
  if (standbysOf(snapshot).length + 1 < snapshot.servers.length) reasons.push(sentence("postgresql/not-all-well"));
  return reasons;
}
