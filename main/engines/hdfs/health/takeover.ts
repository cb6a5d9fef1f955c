import type { FindingGroup } from "../../api/findings";
import { joinMemberNames } from "../../shared/daemons/masters";
import { stateUnderSummary } from "../../shared/health/hidden-findings";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkLogs } from "../../shared/investigate/check-logs";
import { listControllerLinks, checkControllerLogs, listJournalLinks } from "./diagnostics";
import { checkReportsToStandby } from "./diagnostics/data-nodes";
import {
  findNoOpFencingMethod,
  checkSshFenceKeyAuthorized,
  usesSshFence,
  canFenceWithoutSsh,
  type SshFenceProblem,
} from "../reading/fencing";
import { findUnreachableNameNode } from "../model/lost-name-node";
import { getNameNodeHealthCheckError } from "../reading/probes";
import {
  findDataNodesUnknownToStandby,
  findStandbyLag,
  listElectableNameNodes,
  type NameNode,
  type HdfsSnapshot,
} from "../snapshot";
import {
  lacksZooKeeperSession,
  reliesOnSshFence,
  listUnfenceableNameNodes,
  listZooKeepersWithoutQuorum,
} from "../model/takeover";
import { wholeClusterResource, each, type HdfsHealthRule } from "./rules";

/** Rules that check whether a failover would succeed now, one for each prerequisite. */
export const failoverReadinessFindings = {
  "hdfs/NobodyTookOver": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/NoActiveNameNode"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const lost = findUnreachableNameNode(snapshot);
      if (lost === null) return [];
      const { nameNode, silentMs, witnesses } = lost;
      const evidence = [...snapshot.nameNodes, ...witnesses.slice(0, 5)].map(({ answer }) => answer.evidence.id);
      return [
        { subject: wholeClusterResource, facts: { member: nameNode.member, node: nameNode.node, silentMs }, evidence },
      ];
    },
  },
  // It explains a stopped failover controller too, because a controller exits if it cannot re-establish its ZooKeeper session.
  "hdfs/ZooKeeperQuorumLost": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    explains: ["hdfs/NoZooKeeper", "hdfs/FailoverControllerStopped"],
    checks: "states-its-cause",
    find: ({ controllers }) => {
      const out = listZooKeepersWithoutQuorum(controllers);
      if (out.length === 0) return [];
      const params = { servers: out.map(({ name }) => name).join(", ") };
      return [{ subject: wholeClusterResource, facts: params, evidence: out.map(({ answer }) => answer.evidence.id) }];
    },
  },
  "hdfs/NoZooKeeper": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: [checkLinks(listControllerLinks), checkControllerLogs],
    // Raise one alert for the whole cluster, even if several failover controllers have lost their ZooKeeper connection.
    find: (snapshot) => {
      const lost = snapshot.controllers.filter((one) => lacksZooKeeperSession(snapshot, one));
      if (lost.length === 0) return [];
      const evidence = lost.map(({ zooKeepers, answer }) => (zooKeepers ?? answer).evidence.id);
      return [
        { subject: wholeClusterResource, facts: { members: joinMemberNames(lost), count: lost.length }, evidence },
      ];
    },
  },
  "hdfs/FencingCannotWork": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: "states-its-cause",
    find: createFencingFaultRule("host-key"),
  },
  "hdfs/FencingKeyMissing": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: "states-its-cause",
    find: createFencingFaultRule("own-key"),
  },
  "hdfs/FencingKeyNotListed": {
    level: "watch",
    consequences: ["clients-refused on-leader-change"],
    checks: "states-its-cause",
    find: (snapshot) =>
      listElectableNameNodes(snapshot).flatMap(({ member, fencing }, _, nameNodes) => {
        if (fencing.kind !== "value" || !fencing.value.isAutomatic || !usesSshFence(fencing.value)) return [];
        return nameNodes
          .filter((other) => other.member !== member && checkSshFenceKeyAuthorized(fencing.value, other) === false)
          .map(
            (other) =>
              ({
                subject: { kind: "member", member },
                level: canFenceWithoutSsh(fencing.value) ? "watch" : "degraded",
                facts: { member, node: other.node, account: other.memberConfig.settings.account },
                evidence: [fencing.evidence.id, other.fencing.evidence.id],
              }) as const,
          );
      }),
  },
  "hdfs/FencingNeedsHost": {
    level: "watch",
    consequences: ["clients-refused on-failure"],
    find: (snapshot) => {
      // Finds the NameNodes whose only fencing method is `sshfence`. A NameNode whose `sshfence` is already broken is
      // skipped, because other rules report it.
      const sshOnly = listElectableNameNodes(snapshot).filter(
        (one) => reliesOnSshFence(one) && listUnfenceableNameNodes(snapshot, one).length === 0,
      );
      if (sshOnly.length === 0) return [];
      const evidence = sshOnly.map(({ fencing }) => fencing.evidence.id);
      return [{ subject: wholeClusterResource, facts: { members: joinMemberNames(sshOnly) }, evidence }];
    },
  },
  "hdfs/NoFencing": {
    level: "watch",
    consequences: [],
    find: (snapshot) => {
      const nameNodes = listElectableNameNodes(snapshot);
      const idle = nameNodes.filter((one) => listNoOpMethods(one, nameNodes).length > 0);
      const [method] = idle.flatMap((one) => listNoOpMethods(one, nameNodes));
      if (method === undefined) return [];
      const evidence = nameNodes.map(({ fencing }) => fencing.evidence.id);
      return [{ subject: wholeClusterResource, facts: { members: joinMemberNames(idle), method }, evidence }];
    },
  },
  "hdfs/StandbyNotReady": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["clients-refused on-leader-change"],
    checks: [stateUnderSummary],
    find: each((daemon) => {
      if (daemon.kind !== "namenode" || daemon.memberState.kind !== "standby") return null;
      const { readiness, health, answer } = daemon;
      // Also read the NameNode's safe mode message from JMX. With Kerberos, Evenkeel cannot ask the NameNode over RPC
      // whether it is ready to become active, so this message is the only indication.
      const safeMode = answer.kind === "value" && answer.value.safeMode !== "" ? answer.value.safeMode : null;
      const said =
        (readiness?.kind === "value" ? readiness.value.notReady : null) ??
        getNameNodeHealthCheckError(health) ??
        safeMode;
      return said === null ? null : { facts: { said } };
    }),
  },
  "hdfs/StandbyLacksDataNodes": {
    level: "watch",
    traits: ["absence-effect", "run-effect"],
    consequences: ["some-clients-refused on-leader-change"],
    checks: [checkReportsToStandby],
    find: each((daemon, snapshot) => {
      const unknown = daemon.kind === "namenode" ? findDataNodesUnknownToStandby(snapshot, daemon) : null;
      return unknown === null ? null : { facts: unknown.facts, level: unknown.mayHideBlocks ? "degraded" : "watch" };
    }),
  },
  "hdfs/StandbyBehind": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkLinks(listJournalLinks), checkLogs({ failure: /EditLogTailer: (?:Error|Unable|Unknown)/ })],
    find: each((daemon, snapshot) => {
      const lag = daemon.kind === "namenode" ? findStandbyLag(snapshot, daemon) : null;
      return lag === null ? null : { facts: { ...lag } };
    }),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;

function listNoOpMethods({ member, fencing }: NameNode, all: readonly NameNode[]): readonly string[] {
  if (fencing.kind !== "value" || !fencing.value.isAutomatic) return [];
  return all
    .filter((other) => other.member !== member)
    .flatMap((other) => findNoOpFencingMethod(fencing.value, other.fencing) ?? []);
}

function createFencingFaultRule(expectedFault: SshFenceProblem): HdfsHealthRule {
  return (snapshot) =>
    snapshot.nameNodes.flatMap((nameNode) =>
      listUnfenceableNameNodes(snapshot, nameNode)
        .filter(({ fault }) => fault === expectedFault)
        .map(({ other }) => ({
          subject: { kind: "member", member: nameNode.member } as const,
          facts: { member: nameNode.member, other: other.member, node: other.node },
          evidence: [nameNode.fencing.evidence.id, other.fencing.evidence.id],
        })),
    );
}
