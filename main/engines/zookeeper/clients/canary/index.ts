import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import { ValueUnavailableError, type Probe, type ZookeeperCall } from "../../../../remote/probe/probe";
import { canarySlotCount, type CanaryRoute, type EngineCanary } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { blockedWithoutLeader, planWithLookups } from "../../../shared/canary/answers";
import { createCanaryStep, describeCanaryWrites } from "../../../shared/canary/steps";
import { readSettings } from "../../recovery/safety/configuration";
import { buildFourLetterCommand } from "../../settings";
import { findLeader, listServersServingClients, type EnsembleSnapshot, type ZookeeperServer } from "../../snapshot";
import { canaryPath, createZnodeServer } from "./requests";

export const zookeeperCanary: EngineCanary<EnsembleSnapshot> = {
  isCountedAsRequest: true,
  planInstallation,
  planRemoval,
  createRouter: () => buildRoute,
};

const slotPaths = Array.from({ length: canarySlotCount }, (_, slot) => `${canaryPath}/${slot}`);

/** Every server passes writes on to its leader. One with another history would show the canary's writes as lost. */
function buildRoute(snapshot: EnsembleSnapshot): CanaryRoute {
  const { servers, serversWithOtherList } = snapshot;
  const leader = findWriter(snapshot);
  const isReplica = ({ memberState: { kind } }: ZookeeperServer): boolean => kind === "follower" || kind === "observer";
  const own = servers.filter(({ member }) => !serversWithOtherList.includes(member));
  const replicas = own.filter(isReplica);
  const silent = own.filter(({ memberState }) => !("served" in memberState) || memberState.kind === "read-only");
  const lane = {
    id: "",
    hasOneLeader: false,
    writers: [...(leader === null ? [] : [leader]), ...replicas, ...silent].map((one) =>
      createZnodeServer(one, servers, true),
    ),
    replicas: replicas.map((one) => createZnodeServer(one, servers, false)),
  };
  return { kind: "open", lanes: [lane] };
}

function findWriter(snapshot: EnsembleSnapshot): ZookeeperServer | null {
  const [only] = snapshot.servers.length === 1 ? listServersServingClients(snapshot) : [];
  return only?.memberState.kind === "standalone" ? only : findLeader(snapshot);
}

function buildCall({ memberConfig }: ZookeeperServer, path: string, request: ZookeeperCall["request"]): ZookeeperCall {
  const { service, target, tls = null } = buildFourLetterCommand(memberConfig, "");
  return { kind: "zookeeper", service, target, tls, path, request };
}

/** Reads what anyone may do with a znode. Null if it does not exist. */
function createPermissionsProbe(server: ZookeeperServer, path: string): Probe<string | null> {
  return {
    ask: buildCall(server, path, { name: "getAcl" }),
    parse: (text) => {
      const reply = parseJsonObject("the znode's ACL", text);
      const error = reply.textOrNull("error");
      if (error === null || error === "NoNode") return reply.textOrNull("permissions");
      throw new ValueUnavailableError(createMessage("zookeeper/canary.denied", { path, error }));
    },
  };
}

function planInstallation(snapshot: EnsembleSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  const leader = findWriter(snapshot);
  if (leader === null) return blockedWithoutLeader;
  return planWithLookups([lookUp(leader.node, createPermissionsProbe(leader, "/"))], ([permissions]) => {
    // A client certificate is a login, and may have rights that others lack.
    const mayCreate = permissions?.includes("c") === true || leader.memberConfig.settings.certFile !== "";
    if (!mayCreate) return { blockers: [createMessage("zookeeper/canary.denied", { path: "/", error: "NoAuth" })] };
    const create = (path: string, permissions: string) => buildCall(leader, path, { name: "create", permissions });
    const calls = [create(canaryPath, "cdr"), ...slotPaths.map((path) => create(path, "rw"))] as const;
    const title = createMessage("zookeeper/canary.step.create", { path: canaryPath, count: canarySlotCount });
    return {
      steps: [createCanaryStep(title, leader.node, { kind: "calls", calls })],
      warnings: [
        describeCanaryWrites(createMessage("zookeeper/canary.writes")),
        ...warnOfUnpurgedLogs(snapshot, lookUp),
      ],
    };
  });
}

/** It is no blocker, because many sites purge with a cron job, which cannot be seen. */
function warnOfUnpurgedLogs({ servers }: EnsembleSnapshot, lookUp: PlanLookup): readonly Warning[] {
  const unpurged = servers.filter(
    (one) => !(Number(readSettings(one, lookUp).settings.get("autopurge.purgeInterval")) > 0),
  );
  const members = unpurged.map(({ member }) => member).join(", ");
  return members === "" ? [] : [createWarning("zookeeper/canary.not-purged", [], { members })];
}

function planRemoval(snapshot: EnsembleSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  const leader = findWriter(snapshot);
  if (leader === null) return blockedWithoutLeader;
  return planWithLookups([lookUp(leader.node, createPermissionsProbe(leader, canaryPath))], ([permissions]) => {
    const [first, ...others] = [...slotPaths, canaryPath].map((path) => buildCall(leader, path, { name: "delete" }));
    if (permissions === null || first === undefined) return { steps: [] };
    const title = createMessage("zookeeper/canary.step.drop", { path: canaryPath });
    return { steps: [createCanaryStep(title, leader.node, { kind: "calls", calls: [first, ...others] })] };
  });
}
