import { createMessage } from "../../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../../api/recovery";
import {
  hasStandbySignalFile,
  isConfirmedNotStreaming,
  findSolePrimary,
  listStandbys,
  findUpstreamServer,
  type PostgresClusterSnapshot,
} from "../../snapshot";
import { checkSameSystemId } from "../../model/history/system-identifiers";
import { hasReadableConninfo, findServer } from "../../model/server-lookup";
import { conditions, listUnchangedTopologyPreconditions } from "../conditions";
import { listApplyDelayBlockers, listInvalidatedSlotBlockers, listInvalidatedSlotWarnings } from "./join-context";
import { buildRepointSteps, listStandbyReplicatingPostconditions } from "./follow";
import { listDelayedStandbyWarnings } from "../promotion";
import { planStandbySlotCreation } from "../steps";
import { listDivergenceBlockers, listDivergenceWarnings } from "./divergence";
import { emptyRecoveryPlan } from "../../../../shared/process/member-process";
import { checkReadingSucceeded } from "../../../../shared/health/failed-readings";

/** Points a standby at the current primary if it is not streaming from it, for example because it missed a failover. */
export const repointStandby: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/point-at-primary",
  baseEffect: "change",
  answers: ["postgresql/StandbyNotStreaming"],
  verifyWithinMs: 60_000,
  automatic: { kind: "rejoin", answers: ["postgresql/StandbyNotStreaming"] },

  blockers: (snapshot) =>
    findSolePrimary(snapshot) === null
      ? [createMessage("postgresql/no-sole-primary")]
      : // A running server without standby.signal that could not be queried may be a second primary with newer data.
        snapshot.servers
          .filter((server) => !hasStandbySignalFile(server))
          .flatMap((server) => checkReadingSucceeded("postgresql", server, "status", server.state) ?? []),
  targets: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    return listStandbys(snapshot)
      .filter(
        ({ memberState }) => primary === null || isConfirmedNotStreaming(memberState.state, primary.memberState.state),
      )
      .map((server) => ({
        target: server.member,
        blockers: [
          ...(hasReadableConninfo(server)
            ? []
            : [createMessage("postgresql/connection-not-readable", { member: server.member })]),
          ...(primary === null ? [] : checkSameSystemId(primary, server)),
          ...listInvalidatedSlotBlockers(snapshot, server),
          ...listDivergenceBlockers(snapshot, server),
          ...(findUpstreamServer(server.memberState.state, snapshot.servers) === primary
            ? listApplyDelayBlockers(server)
            : []),
        ],
      }));
  },

  plan: (snapshot, targetName) => {
    const primary = findSolePrimary(snapshot);
    const target = findServer(snapshot, targetName);
    if (primary === null || target?.memberState.kind !== "standby") return emptyRecoveryPlan;
    const before = target.memberState.state.primaryConnection;
    const joins = { member: target.member, source: primary.member, keepsLogin: true } as const;
    const repoint = buildRepointSteps(target, primary).map((step) => ({ ...step, joins }));
    return {
      steps: [...planStandbySlotCreation(primary, target), ...repoint],
      warnings: [
        ...listDivergenceWarnings(snapshot, target),
        ...listDelayedStandbyWarnings(target, primary),
        ...listInvalidatedSlotWarnings(snapshot, target),
      ],
      assumptions: [
        ...listUnchangedTopologyPreconditions(snapshot),
        ...(before === null ? [] : [conditions.pointsAt({ member: target.member, connection: before })]),
      ],
      goal: [conditions.solePrimary(primary.member), ...listStandbyReplicatingPostconditions(target, primary)],
    };
  },
};
