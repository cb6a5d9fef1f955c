import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { stateEffect } from "../../api/plan-parts";
import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { findActiveResourceManager, type YarnDaemon, type YarnSnapshot } from "../snapshot";
import { checks } from "./conditions";
import { daemonSteps, isApplicationRecoveryEnabled } from "./restart";

export const stopCluster = createStopClusterAction<YarnSnapshot, YarnDaemon>({
  engine: "yarn",
  steps: daemonSteps,
  // A NodeManager unregisters as it stops, and would wait for a ResourceManager that is gone.
  listMembers: ({ daemons }) =>
    putLast(
      putLast(daemons, ({ memberState }) => memberState.kind === "active"),
      ({ kind }) => kind !== "nodemanager",
    ),
  prepare: (snapshot) => {
    const active = findActiveResourceManager(snapshot);
    if (active === null || checks.noApplications(snapshot, active) === null) return {};
    return isApplicationRecoveryEnabled(active)
      ? { warnings: [createWarning("platform/warning.applications-restart", ["work-ended now"])] }
      : stateEffect("possible-loss", createMessage("platform/warning.applications-lost"));
  },
});
