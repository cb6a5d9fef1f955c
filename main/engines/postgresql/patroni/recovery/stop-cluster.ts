import { createMessage } from "../../../../../contract/i18n/message";
import { createStopClusterAction, putLast } from "../../../shared/plans/stop-cluster";
import { isPaused, listWritableMembers, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { patroniStartStopStepBuilders } from "./steps";

/** Patroni stops its PostgreSQL server with a shutdown checkpoint, unless it is paused. */
export const stopCluster = createStopClusterAction<PatroniSnapshot, PatroniMember>({
  engine: "patroni",
  steps: patroniStartStopStepBuilders,
  listMembers: ({ members }) =>
    putLast(members, ({ memberState, takesWrites }) => takesWrites === true || memberState.kind.endsWith("leader")),
  hasWork: (snapshot) => listWritableMembers(snapshot).length > 0,
  prepare: (snapshot) => ({
    blockers: [
      ...(isPaused(snapshot) ? [createMessage("platform/patroni-paused")] : []),
      ...listWritableMembers(snapshot)
        .filter(({ memberState: { kind } }) => kind === "stopped" || kind === "hung")
        .map(({ member }) => createMessage("platform/patroni-absent", { member })),
    ],

    goal: listWritableMembers(snapshot).map(({ member }) => conditions.takesNoWrites(member)),
  }),
});
