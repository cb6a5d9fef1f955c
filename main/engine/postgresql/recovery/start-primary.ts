import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import {
  primariesOf,
  receivedBytes,
  standbysOf,
  upstreamOf,
  wasStandby,
  whyPrimaryElsewhere,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { managersBeside, managersNotSeen } from "./beside-managers";
import { objectionsToStart } from "./joining";
import { holds, layoutOf, serverIn } from "./judges";
import { lostPrimary, namesOf, undeterminedBeside } from "./lost-primary";
import { slotsOfOthers } from "./other-slots";
import { whyReplaced } from "./replaced";
import { lockCommands } from "./start-lock";
import { startServer } from "./steps";

/** One that crashed recovers first. For longer a run must not stand in the way of a failover; the server goes on all the same. */
const recoverMs = 180_000;

/** Starts a stopped primary again as what it was, where nobody took its place: nothing is lost. */
export const startPrimary: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/start-primary",
  risk: "R2",
  answers: ["postgresql/NoPrimary", "postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  byItself: { kind: "start", answers: ["postgresql/ServerStopped"] },

  objections: (snapshot) => {
    const [primary] = primariesOf(snapshot);
    if (primary !== undefined) return [sentence("postgresql/is-the-primary-now", { primary: primary.member })];
    const elsewhere = whyPrimaryElsewhere(snapshot);
    if (elsewhere !== null) return [elsewhere];
    const last = lastPrimary(snapshot);
    return "code" in last ? [last] : [];
  },
  targets: (snapshot) => {
    const last = lastPrimary(snapshot);
    return "code" in last ? [] : [{ target: last.member, objections: objectionsTo(snapshot, last) }];
  },

  plan: (snapshot, targetName) => {
    const target = serverIn(snapshot, targetName);
    if (target?.standing.kind !== "stopped") return nothingToDo;
    const { member } = target;
    const nobodyElse = [holds.unlocked(member), holds.noOtherPrimary(member), holds.notReplaced(member)];
    const beside = managersBeside(snapshot);
    const slots = slotsOfOthers(snapshot, target);
    return {
      steps: [startServer(target, nobodyElse, [holds.solePrimary(member)], recoverMs)],
      warnings: [
        ...beside.warnings,
        ...slots.warnings,
        target.controlFile.kind === "value" && target.controlFile.value.isShutDown
          ? sentence("postgresql/warning.was-shut-down", { primary: member })
          : sentence("postgresql/warning.recovers-first", { primary: member }),
        ...managersNotSeen(snapshot),
      ],
      assumptions: [...layoutOf(snapshot), ...nobodyElse],
      goal: [
        holds.solePrimary(member),
        ...followersOf(snapshot, target).map((one) => holds.streams({ member: one.member, primary: member })),
      ],
      ...((beside.risk ?? slots.risk) !== undefined && { risk: "R3" }),
    };
  },
};

/** Whom the running standbys name; where none runs, the one server whose files do not make it a standby. */
function lastPrimary(snapshot: ServersSnapshot): Server | Sentence {
  if (standbysOf(snapshot).length > 0) return lostPrimary(snapshot) ?? sentence("postgresql/lost-primary-unknown");
  const unmarked = snapshot.servers.filter((server) => !wasStandby(server));
  const [only] = unmarked;
  return only !== undefined && unmarked.length === 1
    ? only
    : sentence("postgresql/any-was-primary", { members: namesOf(only === undefined ? snapshot.servers : unmarked) });
}

function objectionsTo(snapshot: ServersSnapshot, last: Server): readonly Sentence[] {
  const { member, node, site, standing, liveness, keeper } = last;
  if (standing.kind !== "stopped" || liveness.kind !== "value")
    return [sentence("postgresql/not-proven-stopped", { member })];
  const { isDirectoryClosed, locks } = liveness.value;
  if (isDirectoryClosed) return [sentence("postgresql/role-not-seen", { member, node })];
  if (wasStandby(last)) return [sentence("postgresql/was-standby", { member })];
  const undetermined = undeterminedBeside(snapshot, last);
  if (undetermined.length > 0) return [sentence("postgresql/may-be-primary", { members: namesOf(undetermined) })];
  const masked = lockCommands(site, "masked");
  const replaced = whyReplaced(snapshot, last);
  return [
    ...(locks.includes("own")
      ? [sentence("postgresql/was-replaced", { member, node, back: lockCommands(site, "own").back })]
      : []),
    ...objectionsToStart(last),
    // Until the next boot alone, which only its keeper tells.
    ...(keeper.kind === "value" && keeper.value.isMasked && !locks.includes("masked")
      ? [sentence("postgresql/kept-down", { member, node, back: masked.back })]
      : []),
    ...(replaced === null ? [] : [replaced]),
  ];
}

/** Standbys that received from it up to its end: they have more than its last checkpoint. Others may have been broken for long. */
function followersOf(snapshot: ServersSnapshot, primary: Server): readonly Server[] {
  const { controlFile } = primary;
  if (controlFile.kind !== "value") return [];
  return standbysOf(snapshot).filter(
    (one) =>
      upstreamOf(one.standing.state, snapshot.servers) === primary &&
      (receivedBytes(one) ?? 0) > controlFile.value.checkpointBytes,
  );
}
