import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { findSlot } from "../model/server-lookup";
import {
  findSolePrimary,
  findUpstreamServer,
  listStandbys,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
} from "../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { listStandbyReplicatingPostconditions } from "./rejoining/follow";
import { planStandbySlotCreation } from "./steps";

/** Creates the slot that a standby asks its primary for. It is suggested once the standby's log proves that cause. */
export const createSlotAction = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  action: "postgresql/create-slot",
  baseEffect: "change",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => (findSolePrimary(snapshot) === null ? [createMessage("postgresql/no-sole-primary")] : []),
  listMembers: listStandbysWithoutSlot,
  plan: (snapshot, standby) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null) return {};
    return {
      steps: planStandbySlotCreation(primary, standby),
      warnings: [
        createWarning("postgresql/warning.may-lag", ["replication-stops unchecked"], { member: standby.member }),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.solePrimary(primary.member), ...listStandbyReplicatingPostconditions(standby, primary)],
    };
  },
});

function listStandbysWithoutSlot(snapshot: PostgresClusterSnapshot): readonly PostgresServerSnapshot[] {
  const primary = findSolePrimary(snapshot);
  if (primary?.slots.kind !== "value") return [];
  return listStandbys(snapshot).filter(
    ({ memberState: { state } }) =>
      state.primarySlotName !== "" &&
      findUpstreamServer(state, snapshot.servers) === primary &&
      findSlot(primary, state.primarySlotName) === null,
  );
}
