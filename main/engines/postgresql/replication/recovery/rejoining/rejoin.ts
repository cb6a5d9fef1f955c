import type { RecoveryAction } from "../../../../api/recovery";
import { type PostgresClusterSnapshot, findSolePrimary } from "../../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "../conditions";
import {
  buildStandbySetupParameters,
  listFileAccessBlockers,
  listStandbySetupBlockers,
  listInvalidatedSlotBlockers,
  listStartBlockers,
  listInvalidatedSlotWarnings,
} from "./join-context";
import { buildConfigureStandbyStep, buildSettingsSavedMarker } from "./follow";
import { planCreateSlotIfNeeded, buildStartStep, planDropLeftoverSlots } from "../steps";
import { planFencingFileRemoval } from "../fencing/start-lock";
import { addPrerequisites } from "../../../../shared/control/prerequisites";
import { listDivergenceBlockers, listDivergencePrerequisites, listDivergenceWarnings } from "./divergence";
import { emptyRecoveryPlan } from "../../../../shared/process/member-process";
import { checkSameSystemId } from "../../model/history/system-identifiers";
import { planStalePidFileRemoval } from "../stale-pid-file";

/** Starts a stopped server as a standby of the current primary. */
export const rejoinAsStandby: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/rejoin-as-standby",
  traits: ["rejoin"],
  baseEffect: "interruption",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "rejoin", answers: ["postgresql/ServerStopped"] },

  blockers: listStandbySetupBlockers,
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => memberState.kind === "stopped")
      .map((server) => ({
        target: server.member,
        starts: server.member,
        blockers: [
          ...listFileAccessBlockers(server),
          ...listStartBlockers(server),
          ...listInvalidatedSlotBlockers(snapshot, server),
          ...listDivergenceBlockers(snapshot, server),
          ...checkSameSystemId(findSolePrimary(snapshot) ?? server, server),
        ],
      })),

  plan: (snapshot, targetName, _options, lookUp) => {
    const joinContext = buildStandbySetupParameters(snapshot, targetName);
    if (joinContext === null) return emptyRecoveryPlan;
    const { primary, target, upstream, slot, joined } = joinContext;
    return {
      steps: [
        ...planStalePidFileRemoval(target),
        ...planCreateSlotIfNeeded(primary, slot),
        buildConfigureStandbyStep(target, upstream, slot),
        // Remove the recovery.conf that Evenkeel wrote to keep the server from starting as a second primary. This is
        // safe, because the server is now configured as a standby.
        ...planFencingFileRemoval(target, [
          conditions.setAsStandby({
            member: target.member,
            mark: buildSettingsSavedMarker(target, upstream.connection, slot),
          }),
        ]),
        addPrerequisites(
          {
            ...buildStartStep(target, { upstream: primary }, [conditions.solePrimary(primary.member)], joined),
            joins: { member: target.member, source: primary.member },
          },
          listDivergencePrerequisites(snapshot, target, lookUp),
        ),
        ...planDropLeftoverSlots(snapshot, target),
      ],
      warnings: [...listDivergenceWarnings(snapshot, target, lookUp), ...listInvalidatedSlotWarnings(snapshot, target)],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.solePrimary(primary.member), ...joined],
    };
  },
};
