import { oneAfterTheOther, turnsBy } from "../../shared/one-after-the-other";
import { activeOf, type YarnSnapshot } from "../snapshot";
import { checks, holds } from "./conditions";
import { failover } from "./failover";
import { restartDaemon } from "./restart";

/** Restarts every daemon, the active ResourceManager last. */
export const rollingRestart = oneAfterTheOther<YarnSnapshot>({
  action: "yarn/rolling-restart",
  between: { holds: holds.allRun, check: checks.allRun },
  turns: (snapshot) => {
    const active = activeOf(snapshot);
    if (active === null) return [];
    const standbys = snapshot.resourceManagers.filter((one) => one !== active);
    const nodeManagers = snapshot.daemons.filter(({ kind }) => kind === "nodemanager");
    return [
      ...turnsBy(restartDaemon, snapshot, [...standbys, ...nodeManagers]),
      ...turnsBy(standbys.length === 0 ? restartDaemon : failover, snapshot, [active]),
    ];
  },
});
