import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryStepCommand, PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { buildHadoopRpcOrCliOperation } from "../../shared/hadoop/command-line";
import { checkFilesUnmanaged } from "../../shared/control/configuration-manager";
import { buildExcludeEditStep } from "../../shared/hadoop/exclude-file";
import { checkUnappliedExcludeEdits, type WorkerDecommissionState } from "../../shared/hadoop/refresh";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import { compareVersionToBound } from "../../shared/versions";
import type { NodeManagerReport } from "../reading/resource-manager";
import { buildYarnRpcLogin, yarnDaemonDisplayNames } from "../settings";
import {
  findActiveResourceManager,
  isNodeManagerServing,
  listKnownNodeManagers,
  findNodeManagerMember,
  listUnmonitoredResourceManagers,
  type ResourceManager,
  type YarnSnapshot,
} from "../snapshot";
import { checks, conditions, readNodeManagerExcludeEntries } from "./conditions";
import { createUnreadBlocker, mayBeDownUnnoticed } from "../../shared/health/failed-readings";

const deadlineMs = 30_000;
/** Running containers get this long to finish. After that they are killed and restarted on other nodes. */
export const decommissionTimeoutSeconds = 3_600;
/** The value of `DecommissionType.GRACEFUL` in YARN's `refreshNodes` RPC. It lets running containers finish. */
const gracefulDecommissionType = 2;

const { start } = createStopStartStepBuilders("yarn", conditions, { stopMs: 100_000, startMs: 120_000 });

/**
 * Gracefully decommissions a NodeManager: it receives no new containers, and shuts down once the running ones have
 * finished.
 */
export const decommissionNodeManager: RecoveryAction<YarnSnapshot> = {
  action: "yarn/empty-nodemanager",
  traits: ["drain"],
  baseEffect: "change",
  answers: ["yarn/NodeManagerUnhealthy"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => listEditBlockers(snapshot, "decommission"),
  targets: (snapshot) =>
    listNodes(snapshot)
      .filter(({ state }) => state === "RUNNING" || state === "UNHEALTHY")
      .map((one) => ({ target: getTargetName(snapshot, one), blockers: listDecommissionBlockers(snapshot, one) })),
  plan: (snapshot, target) => planExcludeChange(snapshot, target, "exclude"),
};

/** Returns a decommissioned or decommissioning NodeManager to service. */
export const recommissionNodeManager: RecoveryAction<YarnSnapshot> = {
  action: "yarn/return-nodemanager",
  traits: ["ends-drain"],
  baseEffect: "change",
  answers: ["yarn/NodeManagerEmptying"],
  verifyWithinMs: 120_000,
  blockers: (snapshot) => listEditBlockers(snapshot, "recommission"),
  targets: (snapshot) =>
    listNodes(snapshot)
      .filter(({ state }) => state.startsWith("DECOMMISSION"))
      .map((one) => ({ target: getTargetName(snapshot, one), blockers: listRecommissionBlockers(snapshot, one) })),
  plan: (snapshot, target) => planExcludeChange(snapshot, target, "include"),
};

const listNodes = (snapshot: YarnSnapshot): readonly NodeManagerReport[] => listKnownNodeManagers(snapshot) ?? [];
const getTargetName = (snapshot: YarnSnapshot, one: NodeManagerReport): string =>
  findNodeManagerMember(snapshot, one)?.member ?? one.name;

export function listNodeManagerDecommissionStates(snapshot: YarnSnapshot): readonly WorkerDecommissionState[] {
  return listNodes(snapshot).map(({ host, state }) => ({
    name: host,
    hostAliases: [host],
    isServing: state === "RUNNING" || state === "UNHEALTHY",
    isOnlyExcluded: state === "DECOMMISSIONING",
  }));
}

function listEditBlockers(snapshot: YarnSnapshot, task: "decommission" | "recommission"): readonly Message[] {
  const managed = checkFilesUnmanaged(snapshot.resourceManagers, task);
  return managed.length > 0 ? managed : listRefreshNodesBlockers(snapshot);
}

export function listRefreshNodesBlockers(snapshot: YarnSnapshot): readonly Message[] {
  const { resourceManagers } = snapshot;
  const active = findActiveResourceManager(snapshot);
  if (active === null) return [createMessage("yarn/no-one-active")];
  // Hadoop 2.7 ignores the request for a graceful decommission and kills the containers. 2.8 ignores its time limit.
  const version = (active.info.kind === "value" ? active.info.value.version : null) ?? "";
  const order = compareVersionToBound(version, "2.9");
  if (order === null) return [createMessage("yarn/not-read", { member: active.member })];
  if (order < 0) return [createMessage("yarn/no-graceful-decommission", { version })];
  // Every ResourceManager must be monitored. An unmonitored one would keep its old exclude file and return the
  // NodeManager to service after the next failover.
  const unmonitored = listUnmonitoredResourceManagers(snapshot);
  return [
    ...unmonitored.map((name) =>
      createMessage("yarn/DaemonNotFound", { service: yarnDaemonDisplayNames.resourcemanager, name }),
    ),
    ...resourceManagers.flatMap(({ member }) => checks.runs(snapshot, { member }) ?? []),
    ...resourceManagers
      .filter(({ memberConfig }) => memberConfig.settings.excludeFile === "")
      .map(({ member }) => createMessage("yarn/no-exclude-file", { member })),
    // Refuses to edit an exclude file whose name ends in .xml. YARN parses it as XML, so adding a plain-text line would
    // prevent the next ResourceManager from becoming active.
    ...resourceManagers
      .filter(({ memberConfig }) => /\.xml$/i.test(memberConfig.settings.excludeFile))
      .map(({ member, memberConfig }) =>
        createMessage("yarn/exclude-file-xml", { member, file: memberConfig.settings.excludeFile }),
      ),
  ];
}

function listDecommissionBlockers(snapshot: YarnSnapshot, target: NodeManagerReport): readonly Message[] {
  const others = listNodes(snapshot).filter((one) => one !== target && isNodeManagerServing(snapshot, one));
  if (others.length === 0) return [createMessage("yarn/nowhere-else")];
  const findUnconfirmed = (report: NodeManagerReport): string | null => {
    const daemon = findNodeManagerMember(snapshot, report);
    return daemon !== null && mayBeDownUnnoticed(daemon, daemon.liveness) ? daemon.member : null;
  };
  // One other NodeManager is enough, so a failed reading matters only if every one of them may be down.
  return others.some((one) => findUnconfirmed(one) === null)
    ? []
    : others
        .flatMap((one) => findUnconfirmed(one) ?? [])
        .map((member) => createUnreadBlocker("yarn", member, "process"));
}

/**
 * Lists the reasons why a NodeManager cannot be returned to service. A fully decommissioned NodeManager has shut down,
 * so Evenkeel must be able to start it.
 */
function listRecommissionBlockers(snapshot: YarnSnapshot, target: NodeManagerReport): readonly Message[] {
  if (target.state === "DECOMMISSIONING") return [];
  const found = findNodeManagerMember(snapshot, target);
  if (found === null)
    return [createMessage("yarn/not-found", { service: yarnDaemonDisplayNames.nodemanager, name: target.name })];
  return listMemberStopStartBlockers("yarn", found);
}

function planExcludeChange(snapshot: YarnSnapshot, target: string, edit: "exclude" | "include"): PlannedSteps {
  const { resourceManagers } = snapshot;
  const active = findActiveResourceManager(snapshot);
  const found = listNodes(snapshot).find((one) => getTargetName(snapshot, one) === target);
  if (found === undefined || active === null) return emptyRecoveryPlan;
  const files = [...new Set(resourceManagers.map(({ memberConfig }) => memberConfig.settings.excludeFile))].join(", ");
  // Identify the NodeManager by its host name alone, because YARN's exclude files list hosts without a port.
  const name = found.host;
  const edits = resourceManagers.map((master) => {
    const { member } = master;
    const others = readNodeManagerExcludeEntries(snapshot, { member, name })?.others ?? "";
    const othersKept = conditions.othersKept({ member, name, others });
    return buildExcludeEditStep("yarn", conditions, edit, { master, name, hostAliases: [name], othersKept });
  });
  const nodeManager = findNodeManagerMember(snapshot, found);
  const needsStart = edit === "include" && nodeManager?.memberState.kind === "stopped";
  const goal = edit === "exclude" ? conditions.emptying({ name }) : conditions.inService({ name });
  return {
    // All exclude files are edited before the active ResourceManager reloads its own. A standby reloads its file when
    // it takes over.
    steps: [
      ...edits,
      buildRefreshStep(active, name, edit, needsStart ? [] : [goal]),
      ...(needsStart ? [start(nodeManager, [conditions.runs(nodeManager.member), goal])] : []),
    ],
    warnings: [
      createWarning("yarn/warning.exclude-file", [], { files }),
      createWarning("yarn/warning.include-file", ["some-clients-refused unchecked"]),
      ...(edit === "exclude"
        ? [
            createWarning("yarn/warning.grace", ["work-ended eventually"], {
              graceMs: decommissionTimeoutSeconds * 1_000,
            }),
          ]
        : []),
    ],
    blockers: checkUnappliedExcludeEdits("yarn", active.excluded, listNodeManagerDecommissionStates(snapshot), name),
    assumptions: buildRolesUnchangedConditions("yarn", resourceManagers),
    goal: [goal, ...edits.flatMap(({ postconditions }) => postconditions)],
  };
}

function buildRefreshStep(
  { member, node, memberConfig }: ResourceManager,
  name: string,
  edit: "exclude" | "include",
  postconditions: Step["postconditions"],
): Step {
  const isExclude = edit === "exclude";
  return {
    title: createMessage("yarn/step.refreshNodes", { member }),
    node,
    effect: buildRefreshNodesOperation(memberConfig),
    changes: true,
    deadlineMs,
    preconditions: [
      conditions.active(member),
      isExclude ? conditions.excluded({ member, name }) : conditions.notExcluded({ member, name }),
    ],
    postconditions,
    undo:
      postconditions.length === 0
        ? { kind: "needless", reason: createMessage("yarn/no-undo.refreshed") }
        : {
            kind: "none",
            reason: createMessage(isExclude ? "yarn/no-undo.emptying" : "yarn/no-undo.returned", { name }),
          },
  };
}

export function buildRefreshNodesOperation(memberConfig: ResourceManager["memberConfig"]): RecoveryStepCommand {
  return buildHadoopRpcOrCliOperation(
    memberConfig,
    {
      kind: "hadoop",
      login: buildYarnRpcLogin(memberConfig),
      protocol: "org.apache.hadoop.yarn.server.api.ResourceManagerAdministrationProtocolPB",
      method: "refreshNodes",
      request: { 1: gracefulDecommissionType, 2: decommissionTimeoutSeconds },
    },
    ["rmadmin", "-refreshNodes", "-g", String(decommissionTimeoutSeconds), "-server"],
  );
}
