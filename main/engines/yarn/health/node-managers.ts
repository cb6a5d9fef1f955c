// The findings about the NodeManagers.
import type { AffectedResource } from "../../../../contract/model/health";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { hadoopFindings } from "../../shared/hadoop/findings";
import { detectUnregisteredWorkers } from "../../shared/hadoop/registration";
import { checkHostReachable } from "../../shared/investigate/check-host";
import { isLoopback } from "../../shared/network/loopback";
import { checkRegistration, checkHealthReport } from "./diagnostics/node-managers";
import type { NodeManagerReport } from "../reading/resource-manager";
import {
  type YarnSnapshot,
  findActiveResourceManager,
  listKnownNodeManagers,
  findNodeManagerMember,
  findNodeManagerReport,
} from "../snapshot";
import { type Rule, each } from "./common";
import type { NodeManagerFacts, HealthReportFacts } from "./facts";

/**
 * Creates a rule that checks every NodeManager listed by the active ResourceManager, whether or not Evenkeel can reach
 * it.
 */
function createNodeManagerRule(
  detect: (node: NodeManagerReport, isDown: boolean, snapshot: YarnSnapshot) => DetectedProblem["facts"] | null,
): Rule {
  return (snapshot) => {
    const active = findActiveResourceManager(snapshot);
    return (listKnownNodeManagers(snapshot) ?? []).flatMap((node): readonly DetectedProblem[] => {
      if (active === null) return [];
      const evidence = [active.answer.evidence.id, active.gone.evidence.id];
      const found = findNodeManagerMember(snapshot, node);
      const isDown = found?.memberState.kind === "stopped" || found?.memberState.kind === "hung";
      const params = detect(node, isDown, snapshot);
      if (params === null) return [];
      const subject: AffectedResource =
        found === null
          ? { kind: "object", object: node.name, member: active.member }
          : { kind: "member", member: found.member };
      return [{ subject, facts: { name: found?.member ?? node.name, ...params } satisfies NodeManagerFacts, evidence }];
    });
  };
}

export const nodeManagerFindings = {
  // A NodeManager that is stopped or hung has its own finding, so it is not also reported as lost.
  "yarn/NodeManagerLost": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["work-ended now"],
    checks: [checkHostReachable, checkRegistration],
    find: createNodeManagerRule(({ state }, isDown) => (state === "LOST" && !isDown ? {} : null)),
  },
  "yarn/NodeManagerUnhealthy": {
    level: "degraded",
    consequences: ["work-ended eventually"],
    checks: [checkHealthReport],
    find: createNodeManagerRule(({ state, report }, isDown) =>
      state === "UNHEALTHY" && !isDown ? ({ said: report } satisfies HealthReportFacts) : null,
    ),
  },
  "yarn/NodeManagerNotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkRegistration],
    find: (snapshot) => {
      const [master, known] = [findActiveResourceManager(snapshot), listKnownNodeManagers(snapshot)];
      if (master === null || known === null) return [];
      // A ResourceManager resets its start time when it becomes active.
      const activeSince = master.info.kind === "value" ? master.info.value.startedAt : null;
      return detectUnregisteredWorkers(snapshot.nodeManagers, {
        master,
        servingMs: activeSince === null ? null : master.info.evidence.takenAt - activeSince,
        // These two states describe an earlier process of the NodeManager.
        listed: known
          .filter(({ state }) => state !== "SHUTDOWN" && state !== "REBOOTED")
          .map((one) => findNodeManagerMember(snapshot, one)?.member ?? null),
      });
    },
  },
  "yarn/AdvertisesLoopback": {
    ...hadoopFindings.AdvertisesLoopback,
    find: createNodeManagerRule(({ state, host }, _, { daemons }) =>
      state === "RUNNING" && isLoopback(host) && daemons.some(({ node }) => node !== daemons[0]?.node)
        ? { address: host }
        : null,
    ),
  },
  "yarn/NodeManagerEmptying": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    find: createNodeManagerRule(({ state, containers }) =>
      state === "DECOMMISSIONING" ? { count: containers } : null,
    ),
  },
  "yarn/NodeManagerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: each(({ kind, memberState, member }, snapshot) => {
      // A decommissioned NodeManager is expected to shut down.
      const isDecommissioned = findNodeManagerReport(snapshot, member)?.state === "DECOMMISSIONED";
      return kind === "nodemanager" && memberState.kind === "stopped" && !isDecommissioned ? { of: "liveness" } : null;
    }),
  },
} satisfies FindingGroup<"yarn", YarnSnapshot>;
