import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import type { ServersSnapshot } from "../snapshot";
import { holds, layoutOf } from "./judges";
import {
  joiningOf,
  objectionsToChangeFiles,
  objectionsToJoin,
  objectionsToSlot,
  objectionsToStart,
  slotWarnings,
} from "./joining";
import { makeStandby, markOfStandby } from "./follow";
import { provideSlot, startServer, dropLeftSlots } from "./steps";
import { unlockIfLocked } from "./start-lock";
import { nothingToDo } from "../../shared/member-process";

/** Starts a stopped server as a standby of the current primary. */
export const rejoin: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/rejoin-as-standby",
  risk: "R2",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  byItself: { kind: "rejoin", answers: ["postgresql/ServerStopped"] },

  objections: objectionsToJoin,
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ standing }) => standing.kind === "stopped")
      .map((server) => ({
        target: server.member,
        objections: [
          ...objectionsToChangeFiles(server),
          ...objectionsToStart(server),
          ...objectionsToSlot(snapshot, server),
        ],
      })),

  plan: (snapshot, targetName) => {
    const joining = joiningOf(snapshot, targetName);
    if (joining === null) return nothingToDo;
    const { primary, target, upstream, slot, joined } = joining;
    return {
      steps: [
        ...provideSlot(primary, slot),
        makeStandby(target, upstream, slot),
        // Removing the start lock is safe here, because the server can only start as a standby.
        ...unlockIfLocked(target, [
          holds.setAsStandby({ member: target.member, mark: markOfStandby(target, upstream.connection, slot) }),
        ]),
        startServer(target, [holds.solePrimary(primary.member)], joined),
        ...dropLeftSlots(snapshot, target),
      ],
      warnings: [
        sentence("postgresql/warning.may-have-diverged", { member: target.member, primary: primary.member }),
        ...slotWarnings(snapshot, target),
      ],
      assumptions: layoutOf(snapshot),
      goal: [holds.solePrimary(primary.member), ...joined],
    };
  },
};
