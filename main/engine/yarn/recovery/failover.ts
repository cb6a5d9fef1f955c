import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, layout, nothingToDo, processSteps } from "../../shared/member-process";
import { activeOf, clusterOf, type YarnSnapshot } from "../snapshot";
import { checks, holds } from "./conditions";
import { keepsApplications } from "./restart";

const { stop, start } = processSteps("yarn", holds, { stopMs: 120_000, startMs: 120_000 });

/**
 * Restarts the active ResourceManager so that a standby takes over. With automatic failover this is the only safe
 * method: `yarn rmadmin -transitionToStandby` is refused, and forcing it leaves no active ResourceManager, because the
 * old one keeps the ZooKeeper lock.
 */
export const failover: RecoveryAction<YarnSnapshot> = {
  action: "yarn/failover",
  risk: "R2",
  answers: [],
  verifyWithinMs: 90_000,

  objections: (snapshot) => (activeOf(snapshot) === null ? [sentence("yarn/no-one-active")] : []),
  targets: (snapshot) => {
    const active = activeOf(snapshot);
    if (active === null) return [];
    const { member } = active;
    const reasons = [checks.active(snapshot, active), checks.succeeded(snapshot, active)].filter((one) => one !== null);
    const lost = keepsApplications(active) ? [] : [sentence("yarn/applications-not-kept", { member })];
    return [
      { target: member, objections: [...controlObjections("yarn", active), ...reasons, ...lost], relieves: member },
    ];
  },

  plan: (snapshot, target) => {
    const active = activeOf(snapshot);
    if (active?.member !== target) return nothingToDo;
    const emptying = (clusterOf(snapshot)?.nodeManagers ?? []).filter(({ state }) => state === "DECOMMISSIONING");
    const hosts = emptying
      .map(({ host }) => host)
      .toSorted()
      .join(", ");
    const handedOver = holds.handedOver(target);
    return {
      steps: [
        stop(active, [holds.active(target), holds.succeeded(target)], [handedOver]),
        start(active, [holds.runs(target)]),
      ],
      warnings: [
        sentence("yarn/warning.clients-wait"),
        ...(hosts === "" ? [] : [sentence("yarn/warning.grace-ends", { hosts })]),
      ],
      assumptions: layout("yarn", snapshot.resourceManagers),
      goal: [handedOver, holds.runs(target)],
    };
  },
};
