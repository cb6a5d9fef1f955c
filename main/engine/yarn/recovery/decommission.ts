import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Effect, PlannedSteps, RecoveryAction, Step } from "../../engine";
import { callOrTool } from "../../shared/hadoop/command-line";
import { editStep } from "../../shared/hadoop/exclude-file";
import { whyOthersChange, type Worker } from "../../shared/hadoop/refresh";
import { controlObjections, layout, nothingToDo, processSteps } from "../../shared/member-process";
import type { ListedNodeManager } from "../resource-manager";
import { rpcLogin, serviceNames } from "../settings";
import {
  activeOf,
  listedIn,
  nodeManagerOf,
  resourceManagersNotFound,
  type ResourceManager,
  type YarnSnapshot,
} from "../snapshot";
import { checks, holds, listOf } from "./conditions";

const deadlineMs = 30_000;
/** Running containers get this long to finish. After that they are killed and restarted on other nodes. */
export const graceSeconds = 3_600;
/** The protocol's value for graceful decommissioning, which lets running containers finish. */
const graceful = 2;

const { start } = processSteps("yarn", holds, { stopMs: 100_000, startMs: 120_000 });

/**
 * Gracefully decommissions a NodeManager: it receives no new containers, and shuts down once the running ones have
 * finished.
 */
export const emptyNodeManager: RecoveryAction<YarnSnapshot> = {
  action: "yarn/empty-nodemanager",
  risk: "R1",
  answers: ["yarn/NodeManagerUnhealthy"],
  verifyWithinMs: 60_000,
  objections: objectionsTo,
  targets: (snapshot) =>
    listed(snapshot)
      .filter(({ state }) => state === "RUNNING" || state === "UNHEALTHY")
      .map((one) => ({ target: targetOf(snapshot, one), objections: whyNotEmptied(snapshot, one) })),
  plan: (snapshot, target) => planned(snapshot, target, "exclude"),
};

/** Returns a decommissioned or decommissioning NodeManager to service. */
export const returnNodeManager: RecoveryAction<YarnSnapshot> = {
  action: "yarn/return-nodemanager",
  risk: "R1",
  answers: ["yarn/NodeManagerEmptying"],
  verifyWithinMs: 120_000,
  objections: objectionsTo,
  targets: (snapshot) =>
    listed(snapshot)
      .filter(({ state }) => state.startsWith("DECOMMISSION"))
      .map((one) => ({ target: targetOf(snapshot, one), objections: whyNotStarted(snapshot, one) })),
  plan: (snapshot, target) => planned(snapshot, target, "include"),
};

const listed = (snapshot: YarnSnapshot): readonly ListedNodeManager[] => listedIn(snapshot) ?? [];
const targetOf = (snapshot: YarnSnapshot, one: ListedNodeManager): string =>
  nodeManagerOf(snapshot, one)?.member ?? one.name;

export function workersOf(snapshot: YarnSnapshot): readonly Worker[] {
  return listed(snapshot).map(({ host, state }) => ({
    name: host,
    ways: [host],
    isServing: state === "RUNNING" || state === "UNHEALTHY",
    isKeptOut: state === "DECOMMISSIONING",
  }));
}

export function objectionsTo(snapshot: YarnSnapshot): readonly Sentence[] {
  const { resourceManagers } = snapshot;
  const active = activeOf(snapshot);
  if (active === null) return [sentence("yarn/no-one-active")];
  // An unmonitored ResourceManager would miss the change and put the NodeManager back in service after the next
  // failover.
  const unwatched = resourceManagersNotFound(snapshot);
  return [
    ...unwatched.map((name) => sentence("yarn/DaemonNotFound", { service: serviceNames.resourcemanager, name })),
    ...resourceManagers.flatMap(({ member }) => checks.runs(snapshot, { member }) ?? []),
    ...resourceManagers
      .filter(({ site }) => site.settings.excludeFile === "")
      .map(({ member }) => sentence("yarn/no-exclude-file", { member })),
    // YARN chooses the file format by its extension. A plain-text line in an XML file would prevent the next
    // ResourceManager from becoming active.
    ...resourceManagers
      .filter(({ site }) => /\.xml$/i.test(site.settings.excludeFile))
      .map(({ member, site }) => sentence("yarn/exclude-file-xml", { member, file: site.settings.excludeFile })),
  ];
}

function whyNotEmptied(snapshot: YarnSnapshot, target: ListedNodeManager): readonly Sentence[] {
  const isOneLeft = listed(snapshot).some((one) => one !== target && one.state === "RUNNING");
  return isOneLeft ? [] : [sentence("yarn/nowhere-else")];
}

/** A decommissioned NodeManager has shut down, so Evenkeel must be able to start it. */
function whyNotStarted(snapshot: YarnSnapshot, target: ListedNodeManager): readonly Sentence[] {
  if (target.state === "DECOMMISSIONING") return [];
  const found = nodeManagerOf(snapshot, target);
  if (found === null) return [sentence("yarn/not-found", { service: serviceNames.nodemanager, name: target.name })];
  return controlObjections("yarn", found);
}

function planned(snapshot: YarnSnapshot, target: string, edit: "exclude" | "include"): PlannedSteps {
  const { resourceManagers } = snapshot;
  const active = activeOf(snapshot);
  const found = listed(snapshot).find((one) => targetOf(snapshot, one) === target);
  if (found === undefined || active === null) return nothingToDo;
  const files = [...new Set(resourceManagers.map(({ site }) => site.settings.excludeFile))].join(", ");
  // YARN's exclude files list host names without a port.
  const name = found.host;
  const edits = resourceManagers.map((master) => {
    const { member } = master;
    const others = listOf(snapshot, { member, name })?.others ?? "";
    const othersKept = holds.othersKept({ member, name, others });
    return editStep("yarn", holds, edit, { master, name, ways: [name], othersKept });
  });
  const nodeManager = nodeManagerOf(snapshot, found);
  const isEnded = edit === "include" && nodeManager?.standing.kind === "stopped";
  const goal = edit === "exclude" ? holds.emptying({ name }) : holds.inService({ name });
  return {
    // All exclude files are edited before the active ResourceManager reloads its own. A standby reloads its file when
    // it takes over.
    steps: [
      ...edits,
      refreshStep(active, name, edit, isEnded ? [] : [goal]),
      ...(isEnded ? [start(nodeManager, [holds.runs(nodeManager.member), goal])] : []),
    ],
    warnings: [
      sentence("yarn/warning.exclude-file", { files }),
      sentence("yarn/warning.include-file"),
      ...(edit === "exclude" ? [sentence("yarn/warning.grace", { graceMs: graceSeconds * 1_000 })] : []),
    ],
    objections: whyOthersChange("yarn", active.excluded, workersOf(snapshot), name),
    assumptions: layout("yarn", resourceManagers),
    goal: [goal, ...edits.flatMap(({ postconditions }) => postconditions)],
  };
}

function refreshStep(
  { member, node, site }: ResourceManager,
  name: string,
  edit: "exclude" | "include",
  postconditions: Step["postconditions"],
): Step {
  const isOut = edit === "exclude";
  return {
    title: sentence("yarn/step.refreshNodes", { member }),
    node,
    effect: refresh(site),
    changes: true,
    deadlineMs,
    preconditions: [
      holds.active(member),
      isOut ? holds.excluded({ member, name }) : holds.notExcluded({ member, name }),
    ],
    postconditions,
    undo:
      postconditions.length === 0
        ? { kind: "needless", reason: sentence("yarn/no-undo.refreshed") }
        : { kind: "none", reason: sentence(isOut ? "yarn/no-undo.emptying" : "yarn/no-undo.returned", { name }) },
  };
}

export function refresh(site: ResourceManager["site"]): Effect {
  return callOrTool(
    site,
    {
      kind: "hadoop",
      login: rpcLogin(site),
      protocol: "org.apache.hadoop.yarn.server.api.ResourceManagerAdministrationProtocolPB",
      method: "refreshNodes",
      request: { 1: graceful, 2: graceSeconds },
    },
    ["rmadmin", "-refreshNodes", "-g", String(graceSeconds), "-server"],
  );
}
