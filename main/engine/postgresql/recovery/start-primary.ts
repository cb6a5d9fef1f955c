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

/**
 * The time allowed for crash recovery at startup. A longer wait would block a failover. The server continues recovering
 * after the timeout.
 */
const recoverMs = 180_000;

/** Starts a stopped primary again if no other server has replaced it. No data is lost. */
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

/**
 * Finds the last primary from the running standbys. If no standby is running, it is the only server whose files do not
 * mark it as a standby.
 */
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
    // A runtime mask lasts until the next boot and is visible only through the service manager.
    ...(keeper.kind === "value" && keeper.value.isMasked && !locks.includes("masked")
      ? [sentence("postgresql/kept-down", { member, node, back: masked.back })]
      : []),
    ...(replaced === null ? [] : [replaced]),
  ];
}

/**
 * Lists the standbys that were streaming until the primary stopped, which have WAL past its last checkpoint. Other
 * standbys may have been broken for a long time.
 */
function followersOf(snapshot: ServersSnapshot, primary: Server): readonly Server[] {
  const { controlFile } = primary;
  if (controlFile.kind !== "value") return [];
  return standbysOf(snapshot).filter(
    (one) =>
      upstreamOf(one.standing.state, snapshot.servers) === primary &&
      (receivedBytes(one) ?? 0) > controlFile.value.checkpointBytes,
  );
}
