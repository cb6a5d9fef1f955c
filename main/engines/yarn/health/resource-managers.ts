// The findings about the ResourceManagers and the service that they give.
import type { FindingGroup } from "../../api/findings";
import { detectNoActiveMaster, createTwoActiveRule } from "../../shared/daemons/masters";
import { checkLogs } from "../../shared/investigate/check-logs";
import { checkElectionLogs, selectResourceManagers } from "./diagnostics";
import {
  listUnmonitoredResourceManagers,
  listActiveResourceManagers,
  isNodeManagerServing,
  hasZooKeeperSession,
  type YarnSnapshot,
} from "../snapshot";
import { createClusterRule, each } from "./common";

export const resourceManagerFindings = {
  "yarn/NoActiveResourceManager": {
    level: "critical",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    explains: ["yarn/ResourceManagerStopped", "yarn/NoZooKeeper"],
    checks: [checkElectionLogs],
    find: (snapshot) =>
      detectNoActiveMaster("yarn", snapshot.resourceManagers, () => listUnmonitoredResourceManagers(snapshot)),
  },
  "yarn/TwoActiveResourceManagers": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["work-ended eventually"],
    checks: [checkLogs({ of: selectResourceManagers })],
    find: createTwoActiveRule(listActiveResourceManagers),
  },
  "yarn/NoNodeManager": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [
      "yarn/NodeManagerNotRegistered",
      "yarn/NodeManagerStopped",
      "yarn/NodeManagerLost",
      "yarn/NodeManagerUnhealthy",
      "yarn/ApplicationsWait",
    ],
    checks: "states-its-cause",
    find: createClusterRule(({ nodeManagers, applications }, snapshot) =>
      nodeManagers.some((one) => isNodeManagerServing(snapshot, one) && one.hasNoMemory !== true)
        ? null
        : {
            count: nodeManagers.length,
            ...(applications.waiting > 0 && { headline: "yarn/NoNodeManager.waiting", waiting: applications.waiting }),
            ...(nodeManagers.some((one) => isNodeManagerServing(snapshot, one)) && { cause: "memory" }),
            ...(nodeManagers.some(({ state }) => state === "UNHEALTHY") && { cause: "unhealthy" }),
          },
    ),
  },
  "yarn/ResourceManagerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: each(({ kind, memberState }) =>
      kind === "resourcemanager" && memberState.kind === "stopped" ? { of: "liveness" } : null,
    ),
  },
  "yarn/NoZooKeeper": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: [checkLogs({ failure: /ClientCnxn: .{0,200}(?:error|Closing socket|timed out)/ })],
    find: each((daemon) => (daemon.kind === "resourcemanager" && hasZooKeeperSession(daemon) === false ? {} : null)),
  },
  "yarn/ApplicationsNotKept": {
    level: "watch",
    consequences: ["work-ended on-restart", "work-ended on-leader-change"],
    find: (snapshot) =>
      listActiveResourceManagers(snapshot).flatMap(({ member, info }) =>
        info.kind === "value" && !info.value.keepsApplications
          ? [{ subject: { kind: "member", member } as const, facts: { member }, evidence: [info.evidence.id] }]
          : [],
      ),
  },
} satisfies FindingGroup<"yarn", YarnSnapshot>;
