import type { FindingCode, AffectedResource } from "../../../contract/model/health";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { DetectedProblem, FindingRule } from "../api/rules";
import {
  createDaemonHealthRules,
  createIncompleteStatusRule,
  createUnmonitoredDaemonRule,
} from "../shared/daemons/health";
import { detectUnregisteredWorkers } from "../shared/hadoop/registration";
import { rewordRuleForSingleMaster } from "../shared/hadoop/single-master";
import { isLoopback } from "../shared/network/loopback";
import { createUnmonitoredMemberRule } from "../shared/health/unmonitored";
import { createTwoActiveRule, detectNoActiveMaster } from "../shared/daemons/masters";
import type { NodeManagerReport, ResourceManagerStatus } from "./resource-manager";
import { yarnDaemonDisplayNames } from "./settings";
import {
  listActiveResourceManagers,
  findActiveResourceManager,
  getActiveResourceManagerStatus,
  hasZooKeeperSession,
  isNodeManagerServing,
  findNodeManagerReport,
  listKnownNodeManagers,
  findNodeManagerMember,
  listUnmonitoredResourceManagers,
  type YarnDaemon,
  type YarnSnapshot,
  hasSingleResourceManager,
} from "./snapshot";
import { yarnFileChecks } from "./safety/start-files";

/**
 * Warn if a YARN daemon is still starting after this long. Startup normally takes seconds, but a ResourceManager that
 * becomes active must first recover all applications.
 */
const startWatchMs = 2 * 60_000;
/** Warn if an application has been pending for this long. It usually gets its first container within seconds. */
const waitWatchMs = 30_000;
const waitDegradedMs = 15 * 60_000;
/**
 * A queue counts as full at this fraction of its maximum capacity, because the remainder is usually too small for a
 * container.
 */
const fullRatio = 0.95;

type Rule = FindingRule<YarnSnapshot>;

const clusterSubject: AffectedResource = { kind: "cluster" };

const { each, hung, notRead, keepsRestarting } = createDaemonHealthRules<YarnSnapshot, YarnDaemon>(
  "yarn",
  ({ daemons }) => daemons,
  ({ kind }) => yarnDaemonDisplayNames[kind],
);

/** Creates a rule that checks the cluster status reported by the active ResourceManager. */
function createClusterRule(
  code: FindingCode,
  detect: (view: ResourceManagerStatus, snapshot: YarnSnapshot) => DetectedProblem["facts"] | null,
): Rule {
  return {
    code,
    find: (snapshot) => {
      const [active, view] = [findActiveResourceManager(snapshot), getActiveResourceManagerStatus(snapshot)];
      const params = view === null ? null : detect(view, snapshot);
      return params === null || active === null
        ? []
        : [{ subject: clusterSubject, facts: params, evidence: [active.answer.evidence.id] }];
    },
  };
}

/**
 * Creates a rule that checks every NodeManager listed by the active ResourceManager, whether or not Evenkeel can reach
 * it.
 */
function createNodeManagerRule(
  code: FindingCode,
  detect: (node: NodeManagerReport, isDown: boolean, snapshot: YarnSnapshot) => DetectedProblem["facts"] | null,
): Rule {
  return {
    code,
    find: (snapshot) => {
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
        return [{ subject, facts: { name: found?.member ?? node.name, ...params }, evidence }];
      });
    },
  };
}

const rules: readonly Rule[] = [
  {
    code: "yarn/NoActiveResourceManager",
    find: (snapshot) =>
      detectNoActiveMaster("yarn", snapshot.resourceManagers, () => listUnmonitoredResourceManagers(snapshot)),
  },
  createTwoActiveRule("yarn/TwoActiveResourceManagers", listActiveResourceManagers),
  createClusterRule("yarn/NoNodeManager", ({ nodeManagers, applications }, snapshot) =>
    nodeManagers.some((one) => isNodeManagerServing(snapshot, one) && one.hasNoMemory !== true)
      ? null
      : {
          count: nodeManagers.length,
          ...(applications.waiting > 0 && { headline: "yarn/NoNodeManager.waiting", waiting: applications.waiting }),
          ...(nodeManagers.some((one) => isNodeManagerServing(snapshot, one)) && { cause: "memory" }),
          ...(nodeManagers.some(({ state }) => state === "UNHEALTHY") && { cause: "unhealthy" }),
        },
  ),
  each("yarn/ResourceManagerStopped", ({ kind, memberState }) =>
    kind === "resourcemanager" && memberState.kind === "stopped" ? { of: "liveness" } : null,
  ),
  each("yarn/NoZooKeeper", (daemon) =>
    daemon.kind === "resourcemanager" && hasZooKeeperSession(daemon) === false ? {} : null,
  ),
  {
    code: "yarn/ApplicationsNotKept",
    find: (snapshot) =>
      listActiveResourceManagers(snapshot).flatMap(({ member, info }) =>
        info.kind === "value" && !info.value.keepsApplications
          ? [{ subject: { kind: "member", member } as const, facts: { member }, evidence: [info.evidence.id] }]
          : [],
      ),
  },
  // A NodeManager that is stopped or hung has its own finding, so it is not also reported as lost.
  createNodeManagerRule("yarn/NodeManagerLost", ({ state }, isDown) => (state === "LOST" && !isDown ? {} : null)),
  createNodeManagerRule("yarn/NodeManagerUnhealthy", ({ state, report }, isDown) =>
    state === "UNHEALTHY" && !isDown ? { said: report } : null,
  ),
  {
    code: "yarn/NodeManagerNotRegistered",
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
  createNodeManagerRule("yarn/AdvertisesLoopback", ({ state, host }, _, { daemons }) =>
    state === "RUNNING" && isLoopback(host) && daemons.some(({ node }) => node !== daemons[0]?.node)
      ? { address: host }
      : null,
  ),
  createNodeManagerRule("yarn/NodeManagerEmptying", ({ state, containers }) =>
    state === "DECOMMISSIONING" ? { count: containers } : null,
  ),
  each("yarn/NodeManagerStopped", ({ kind, memberState, member }, snapshot) => {
    // A decommissioned NodeManager is expected to shut down.
    const isDecommissioned = findNodeManagerReport(snapshot, member)?.state === "DECOMMISSIONED";
    return kind === "nodemanager" && memberState.kind === "stopped" && !isDecommissioned ? { of: "liveness" } : null;
  }),
  {
    code: "yarn/WritesStalled",
    find: (snapshot) =>
      listActiveResourceManagers(snapshot).flatMap(({ member, storeStall, waiting }): readonly DetectedProblem[] =>
        storeStall === null
          ? []
          : [
              {
                subject: { kind: "member", member },
                facts: { member, ...storeStall },
                evidence: [waiting.evidence.id],
              },
            ],
      ),
  },
  {
    code: "yarn/ApplicationsWait",
    find: (snapshot) => {
      const waiting = findActiveResourceManager(snapshot)?.waiting;
      if (waiting?.kind !== "value") return [];
      const long = waiting.value
        .filter(({ waitMs }) => waitMs >= waitWatchMs)
        .toSorted((one, other) => other.waitMs - one.waitMs);
      const [first] = long;
      if (first === undefined) return [];
      const { name, queue, waitMs, said } = first;
      return [
        {
          subject: clusterSubject,
          facts: {
            count: long.length,
            name,
            queue,
            waitMs,
            said,
            ...(/AM resource limit|maxAMShare/i.test(said) && { cause: "masters" }),
          },
          evidence: [waiting.evidence.id],
          level: waitMs >= waitDegradedMs ? "degraded" : "watch",
        },
      ];
    },
  },
  {
    code: "yarn/QueuesRejectApplications",
    find: (snapshot) => {
      const loaded = findActiveResourceManager(snapshot)?.loadedQueues;
      if (loaded?.kind !== "value") return [];
      const leaves = (loaded.value ?? []).filter(({ isLeaf }) => isLeaf);
      const isNoneOpen = leaves.every(({ isRunning, isAtLimit }) => !isRunning || isAtLimit);
      // Stopping some queues is routine.
      const closed = isNoneOpen ? leaves : leaves.filter(({ isAtLimit }) => isAtLimit);
      if (closed.length === 0) return [];
      const facts = { queues: formatNameList(closed.map(({ path }) => path)) };
      return [
        { subject: clusterSubject, facts, evidence: [loaded.evidence.id], level: isNoneOpen ? "critical" : "degraded" },
      ];
    },
  },
  createClusterRule("yarn/QueueFull", ({ queues }) => {
    const full = queues.filter(
      ({ pendingMb, usedMb, maxMb }) => pendingMb > 0 && maxMb !== null && maxMb > 0 && usedMb >= maxMb * fullRatio,
    );
    return full.length === 0 ? null : { queues: full.map(({ name }) => name).join(", "), count: full.length };
  }),
  createClusterRule("yarn/QueueStarved", ({ queues }) => {
    const over = queues.filter(({ usedMb, shareMb }) => shareMb !== null && usedMb > shareMb);
    const starved = queues.filter(
      ({ pendingMb, usedMb, shareMb }) => pendingMb > 0 && shareMb !== null && usedMb < shareMb,
    );
    if (over.length === 0 || starved.length === 0) return null;
    return { queues: starved.map(({ name }) => name).join(", "), over: over.map(({ name }) => name).join(", ") };
  }),
  hung,
  each("yarn/StillStarting", ({ memberState, liveness }) => {
    const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
    return memberState.kind !== "starting" || ageMs === null || ageMs < startWatchMs ? null : { facts: { ageMs } };
  }),
  notRead,
  createUnmonitoredMemberRule((snapshot: YarnSnapshot) => {
    const evidence = snapshot.resourceManagers.map(({ answer }) => answer.evidence.id);
    const unmatched = (getActiveResourceManagerStatus(snapshot)?.nodeManagers ?? []).filter(
      (one) => findNodeManagerMember(snapshot, one) === null,
    );
    return unmatched.map(({ name, host }) => ({ name, address: host, evidence }));
  }),
  createUnmonitoredDaemonRule(
    "yarn",
    (snapshot) =>
      listUnmonitoredResourceManagers(snapshot).map((name) => ({
        service: yarnDaemonDisplayNames.resourcemanager,
        name,
      })),
    ({ daemons }) => daemons,
  ),
  createIncompleteStatusRule(
    "yarn",
    ({ resourceManagers }) => resourceManagers,
    // The lists of inactive nodes and pending applications are expected only from the active ResourceManager, because a
    // standby does not report them.
    ({ memberState, info, gone, waiting }) => [info, ...(memberState.kind === "active" ? [gone, waiting] : [])],
  ),
  keepsRestarting,
  yarnFileChecks.rule,
];

export const yarnHealthRules = rules.map((rule) => rewordRuleForSingleMaster(rule, hasSingleResourceManager));
