import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { primariesOf, standbysOf, upstreamOf, type Server, type ServersSnapshot } from "../snapshot";
import { objectionsToHistory } from "../strangers";
import { compareTimelines } from "../timelines";
import { objectionsToChangeFiles } from "./joining";
import { holds, layoutOf, serverIn } from "./judges";
import { lockRunning } from "./start-lock";
import { noUndo, stopServer } from "./steps";

/** Ends a split brain: locks one of several primaries against starting, then stops it. Its data directory is otherwise untouched. */
export const fencePrimary: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/fence-primary",
  risk: "R2",
  answers: ["postgresql/TwoPrimaries"],
  verifyWithinMs: 30_000,
  byItself: { kind: "fence", answers: ["postgresql/TwoPrimaries"] },

  objections: (snapshot) => (primariesOf(snapshot).length > 1 ? [] : [sentence("postgresql/no-second-primary")]),
  targets: (snapshot) => {
    const primaries = [...primariesOf(snapshot)].sort(compareTimelines);
    return primaries.length < 2
      ? []
      : primaries.map((server) => ({
          target: server.member,
          objections: [
            ...objectionsToChangeFiles(server),
            ...objectionsToHistory(findSurvivor(snapshot, server) ?? server, server),
          ],
        }));
  },

  plan: (snapshot, targetName) => {
    const target = serverIn(snapshot, targetName);
    const survivor = target === null ? undefined : findSurvivor(snapshot, target);
    if (target?.standing.kind !== "primary" || survivor === undefined) return nothingToDo;
    const { member } = target;
    const facts = { member, primary: survivor.member };
    const survives = [holds.primary(survivor.member)];
    const followers = standbysOf(snapshot)
      .filter(
        ({ standing: { state } }) =>
          state.receiver?.status === "streaming" && upstreamOf(state, snapshot.servers) === target,
      )
      .map((standby) => standby.member);
    const doubts = [
      ...(compareTimelines(target, survivor) < 0 ? [] : [sentence("postgresql/warning.fences-newer", facts)]),
      // If standbys still stream from the target, the later timeline may belong to a standby that was promoted by
      // mistake.
      ...(followers.length === 0
        ? []
        : [sentence("postgresql/warning.fences-followed", { ...facts, members: followers.join(", ") })]),
    ];
    const { title, node, effect, deadlineMs, postconditions } = stopServer(target, []);
    const undo = noUndo("postgresql/no-undo.fenced", member);
    return {
      steps: [
        lockRunning(target, survives),
        { title, node, effect, deadlineMs, postconditions, preconditions: survives, changes: true, undo },
      ],
      warnings: [...doubts, sentence("postgresql/warning.fences", facts)],
      assumptions: layoutOf(snapshot),
      goal: [holds.stopped(member), holds.locked(member), ...survives],
      ...(doubts.length > 0 && { risk: "R3" }),
    };
  },
};

/** Returns the primary with the latest timeline, excluding the one to be fenced. */
function findSurvivor(snapshot: ServersSnapshot, fenced: Server): Server | undefined {
  return primariesOf(snapshot)
    .filter(({ member }) => member !== fenced.member)
    .sort(compareTimelines)
    .at(-1);
}
