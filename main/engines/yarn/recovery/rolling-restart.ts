import { createRollingRestartAction, planRollingRestartPerMember } from "../../shared/plans/rolling-restart";
import { findActiveResourceManager, type YarnSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { failover } from "./failover";
import { restartDaemon } from "./restart";

/** Restarts every daemon, the active ResourceManager last. */
export const rollingRestart = createRollingRestartAction<YarnSnapshot>({
  action: "yarn/rolling-restart",
  between: { holds: conditions.allRun, check: checks.allRun },
  turns: (snapshot) => {
    const active = findActiveResourceManager(snapshot);
    if (active === null) return [];
    const standbys = snapshot.resourceManagers.filter((one) => one !== active);
    const nodeManagers = snapshot.daemons.filter(({ kind }) => kind === "nodemanager");
    return [
      ...planRollingRestartPerMember(restartDaemon, snapshot, [...standbys, ...nodeManagers]),
      ...planRollingRestartPerMember(standbys.length === 0 ? restartDaemon : failover, snapshot, [active]),
    ];
  },
});
