import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import type { ServersSnapshot } from "../snapshot";
import { conditions, listTopologyConditions } from "./conditions";
import {
  buildJoinContext,
  listFileAccessBlockers,
  listJoinBlockers,
  listLostSlotBlockers,
  listStartBlockers,
  listLostSlotWarnings,
} from "./join-context";
import { buildMakeStandbyStep, buildStandbyMarker } from "./follow";
import { ensureSlot, buildStartStep, dropLeftoverSlots } from "./steps";
import { unlockIfLocked } from "./start-lock";
import { emptyPlannedSteps } from "../../shared/member-process";

/** Starts a stopped server as a standby of the current primary. */
export const rejoinAsStandby: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/rejoin-as-standby",
  risk: "R2",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  byItself: { kind: "rejoin", answers: ["postgresql/ServerStopped"] },

  objections: listJoinBlockers,
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => memberState.kind === "stopped")
      .map((server) => ({
        target: server.member,
        objections: [
          ...listFileAccessBlockers(server),
          ...listStartBlockers(server),
          ...listLostSlotBlockers(snapshot, server),
        ],
      })),

  plan: (snapshot, targetName) => {
    const joinContext = buildJoinContext(snapshot, targetName);
    if (joinContext === null) return emptyPlannedSteps;
    const { primary, target, upstream, slot, joined } = joinContext;
    return {
      steps: [
        ...ensureSlot(primary, slot),
        buildMakeStandbyStep(target, upstream, slot),
        // Remove the fencing file that prevents startup. This is safe, because the server is now configured as a
        // standby.
        ...unlockIfLocked(target, [
          conditions.setAsStandby({
            member: target.member,
            mark: buildStandbyMarker(target, upstream.connection, slot),
          }),
        ]),
        buildStartStep(target, [conditions.solePrimary(primary.member)], joined),
        ...dropLeftoverSlots(snapshot, target),
      ],
      warnings: [
        createMessage("postgresql/warning.may-have-diverged", { member: target.member, primary: primary.member }),
        ...listLostSlotWarnings(snapshot, target),
      ],
      assumptions: listTopologyConditions(snapshot),
      goal: [conditions.solePrimary(primary.member), ...joined],
    };
  },
};
