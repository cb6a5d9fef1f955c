import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import { canarySlotCount, type EngineCanary } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { blockedWithoutLeader, planWithLookups } from "../../../shared/canary/answers";
import { createCanaryStep, describeCanaryWrites, suspendedForTwoLeaders } from "../../../shared/canary/steps";
import { buildHdfsRpcLogin } from "../../settings";
import {
  findActiveNameNode,
  getActiveNameNodeStatus,
  listActiveNameNodes,
  type HdfsSnapshot,
  type NameNode,
} from "../../snapshot";
import { buildClientCall, canaryDirectory, canaryUser, createAttributeServer } from "./requests";

export const hdfsCanary: EngineCanary<HdfsSnapshot> = {
  isCountedAsRequest: true,
  planInstallation: (snapshot, lookUp) =>
    planOnActive(snapshot, (active) => planInstallation(snapshot, active, lookUp)),
  planRemoval: (snapshot, lookUp) => planOnActive(snapshot, (active) => planRemoval(active, lookUp)),
  createRouter: () => {
    const lastRoles = new Map<string, string>();
    return (snapshot) => {
      if (listActiveNameNodes(snapshot).length > 1) return suspendedForTwoLeaders;
      for (const { member, memberState } of snapshot.nameNodes)
        if (["active", "standby", "observer"].includes(memberState.kind)) lastRoles.set(member, memberState.kind);
      const rank = ({ member, memberState }: NameNode): number =>
        memberState.kind === "active" ? 0 : lastRoles.get(member) === "standby" ? 2 : 1;
      // A standby refuses reads. An observer may answer them from an older state, and cannot be elected.
      const writers = snapshot.nameNodes
        .filter(({ member }) => lastRoles.get(member) !== "observer")
        .toSorted((one, other) => rank(one) - rank(other))
        .map(createAttributeServer);
      return { kind: "open", lanes: [{ id: "", hasOneLeader: true, writers, replicas: [] }] };
    };
  },
};

const slotPaths = Array.from({ length: canarySlotCount }, (_, slot) => `${canaryDirectory}/${slot}`);

function planOnActive(snapshot: HdfsSnapshot, plan: (active: NameNode) => PartialRecoveryPlan): PartialRecoveryPlan {
  if (snapshot.nameNodes.some(({ memberConfig }) => memberConfig.settings.kerberos))
    return { blockers: [createMessage("hdfs/canary.kerberos")] };
  const active = findActiveNameNode(snapshot);
  return active === null || getActiveNameNodeStatus(snapshot)?.safeMode !== "" ? blockedWithoutLeader : plan(active);
}

function planInstallation(
  snapshot: HdfsSnapshot,
  { node, memberConfig }: NameNode,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  const login = buildHdfsRpcLogin(memberConfig);
  const asCanary = { ...login, user: canaryUser };
  // This fails if extended attributes are switched off, or if the canary's user may not call the NameNode.
  const tried = lookUp(node, { ask: buildClientCall(asCanary, "getXAttrs", { 1: "/" }), parse: () => true });
  const mode = { 2: { 1: 0o755 }, 3: 0 };
  const calls = [
    buildClientCall(login, "mkdirs", { 1: canaryDirectory, ...mode }),
    ...slotPaths.flatMap((path) => [
      buildClientCall(login, "mkdirs", { 1: path, ...mode }),
      buildClientCall(login, "setOwner", { 1: path, 2: canaryUser }),
    ]),
  ] as const;
  const title = createMessage("hdfs/canary.step.create", {
    path: canaryDirectory,
    count: canarySlotCount,
    user: canaryUser,
  });
  const hasCheckpoints =
    snapshot.nameNodes.length > 1 || snapshot.daemons.some(({ kind }) => kind === "secondarynamenode");
  return planWithLookups([tried], () => ({
    steps: [createCanaryStep(title, node, { kind: "calls", calls })],
    warnings: [
      describeCanaryWrites(createMessage("hdfs/canary.writes")),
      ...(hasCheckpoints ? [] : [createWarning("hdfs/canary.no-checkpoints", [], {})]),
    ],
  }));
}

/** Nothing is recursive, so a file that somebody else has added makes the step fail. */
function planRemoval({ node, memberConfig }: NameNode, lookUp: PlanLookup): PartialRecoveryPlan {
  const login = buildHdfsRpcLogin(memberConfig);
  const reading = lookUp(node, {
    ask: buildClientCall(login, "getFileInfo", { 1: canaryDirectory }),
    parse: (text) => parseJsonObject("the canary's directory", text).has("1"),
  });
  return planWithLookups([reading], ([isPresent]) => {
    const [first, ...others] = [...slotPaths, canaryDirectory].map((path) =>
      buildClientCall(login, "delete", { 1: path, 2: 0 }),
    );
    if (isPresent !== true || first === undefined) return { steps: [] };
    const title = createMessage("hdfs/canary.step.drop", { path: canaryDirectory });
    return { steps: [createCanaryStep(title, node, { kind: "calls", calls: [first, ...others] })] };
  });
}
