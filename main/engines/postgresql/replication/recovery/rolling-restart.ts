import { createWarning } from "../../../../../contract/model/warning";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../../shared/plans/rolling-restart";
import { getSyncStandbyCommitRequirement } from "../model/commits";
import { findSolePrimary, listStandbys, type PostgresClusterSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { restartServerAction } from "./restart";

/**
 * Restarts every server in turn. The primary goes last and keeps its role, because this plan does not redirect clients
 * to another server.
 */
export const rollingRestart = createRollingRestartAction<PostgresClusterSnapshot>({
  action: "postgresql/rolling-restart",
  traits: ["pauses-writes"],
  between: { holds: conditions.allStream, check: checks.allStream },
  turns: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    return primary === null
      ? []
      : planRollingRestartPerMember(restartServerAction, snapshot, [...listStandbys(snapshot), primary]);
  },
  describeWhole: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null || getSyncStandbyCommitRequirement(primary.memberState.state) === null) return {};
    return { warnings: [createWarning("postgresql/warning.commits-may-wait", ["clients-refused during-run"])] };
  },
});
