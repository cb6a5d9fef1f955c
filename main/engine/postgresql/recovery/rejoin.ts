import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import type { PostgresClusterSnapshot } from "../snapshot";
import { conditions, listTopologyConditions } from "./conditions";
import {
  buildStandbyJoinContext,
  listFileAccessBlockers,
  listStandbyJoinBlockers,
  listInvalidatedSlotBlockers,
  listStartBlockers,
  listInvalidatedSlotWarnings,
} from "./join-context";
import { buildConfigureStandbyStep, buildStandbySignalMarker } from "./follow";
import { planEnsureReplicationSlot, buildStartStep, planDropLeftoverSlots } from "./steps";
import { planStartLockRemoval } from "./start-lock";
import { emptyPlannedSteps } from "../../shared/member-process";

/** Starts a stopped server as a standby of the current primary. */
export const rejoinAsStandby: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/rejoin-as-standby",
  risk: "R2",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  byItself: { kind: "rejoin", answers: ["postgresql/ServerStopped"] },

  objections: listStandbyJoinBlockers,
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => memberState.kind === "stopped")
      .map((server) => ({
        target: server.member,
        objections: [
          ...listFileAccessBlockers(server),
          ...listStartBlockers(server),
          ...listInvalidatedSlotBlockers(snapshot, server),
        ],
      })),

  plan: (snapshot, targetName) => {
    const joinContext = buildStandbyJoinContext(snapshot, targetName);
    if (joinContext === null) return emptyPlannedSteps;
    const { primary, target, upstream, slot, joined } = joinContext;
    return {
      steps: [
        ...planEnsureReplicationSlot(primary, slot),
        buildConfigureStandbyStep(target, upstream, slot),
        // Remove the recovery.conf that Evenkeel wrote to keep the server from starting as a second primary. This is
        // safe, because the server is now configured as a standby.
        ...planStartLockRemoval(target, [
          conditions.setAsStandby({
            member: target.member,
            mark: buildStandbySignalMarker(target, upstream.connection, slot),
          }),
        ]),
        buildStartStep(target, [conditions.solePrimary(primary.member)], joined),
        ...planDropLeftoverSlots(snapshot, target),
      ],
      warnings: [
        createMessage("postgresql/warning.may-have-diverged", { member: target.member, primary: primary.member }),
        ...listInvalidatedSlotWarnings(snapshot, target),
      ],
      assumptions: listTopologyConditions(snapshot),
      goal: [conditions.solePrimary(primary.member), ...joined],
    };
  },
};
