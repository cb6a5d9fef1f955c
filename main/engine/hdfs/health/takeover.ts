import type { FindingCode } from "../../../../contract/model/health";
import { idleMethod, isKeyListed, usesSsh, worksWithoutSsh, type SshFault } from "../fencing";
import { lostNameNode } from "../lost";
import { whyUnfit } from "../probes";
import { lagOf, whyNotReady, type NameNode } from "../snapshot";
import { hasNoZooKeeper, needsOthersHost, unfenced, withoutQuorum } from "../takeover";
import { cluster, each, names, type Rule } from "./rules";

/** Rules that check whether a failover would succeed now, one for each prerequisite. */
export const takeoverRules: readonly Rule[] = [
  {
    code: "hdfs/NobodyTookOver",
    level: "critical",
    explains: ["hdfs/NoActiveNameNode"],
    find: (snapshot) => {
      const lost = lostNameNode(snapshot);
      if (lost === null) return [];
      const { nameNode, silentMs, witnesses } = lost;
      const evidence = [...snapshot.nameNodes, ...witnesses.slice(0, 5)].map(({ answer }) => answer.evidence.id);
      return [{ subject: cluster, facts: { member: nameNode.member, node: nameNode.node, silentMs }, evidence }];
    },
  },
  {
    code: "hdfs/ZooKeeperQuorumLost",
    level: "degraded",
    // A failover controller exits if it cannot re-establish its ZooKeeper session.
    explains: ["hdfs/NoZooKeeper", "hdfs/FailoverControllerStopped"],
    find: ({ controllers }) => {
      const out = withoutQuorum(controllers);
      if (out.length === 0) return [];
      const facts = { servers: out.map(({ name }) => name).join(", ") };
      return [{ subject: cluster, facts, evidence: out.map(({ answer }) => answer.evidence.id) }];
    },
  },
  {
    code: "hdfs/NoZooKeeper",
    level: "degraded",
    // Reports a single finding, however many failover controllers have lost ZooKeeper.
    find: (snapshot) => {
      const lost = snapshot.controllers.filter((one) => hasNoZooKeeper(snapshot, one));
      if (lost.length === 0) return [];
      const evidence = lost.map(({ zooKeepers, answer }) => (zooKeepers ?? answer).evidence.id);
      return [{ subject: cluster, facts: { members: names(lost), count: lost.length }, evidence }];
    },
  },
  whereUnfenced("hdfs/FencingCannotWork", "host-key"),
  whereUnfenced("hdfs/FencingKeyMissing", "own-key"),
  {
    code: "hdfs/FencingKeyNotListed",
    level: "watch",
    find: ({ nameNodes }) =>
      nameNodes.flatMap(({ member, fencing }) => {
        if (fencing.kind !== "value" || !fencing.value.isAutomatic || !usesSsh(fencing.value)) return [];
        return nameNodes
          .filter((other) => other.member !== member && isKeyListed(fencing.value, other) === false)
          .map(
            (other) =>
              ({
                subject: { kind: "member", member },
                level: worksWithoutSsh(fencing.value) ? "watch" : "degraded",
                facts: { member, node: other.node, account: other.site.settings.account },
                evidence: [fencing.evidence.id, other.fencing.evidence.id],
              }) as const,
          );
      }),
  },
  {
    code: "hdfs/FencingNeedsHost",
    level: "watch",
    find: (snapshot) => {
      // Skips NameNodes that cannot fence at all, because other rules report those.
      const bound = snapshot.nameNodes.filter((one) => needsOthersHost(one) && unfenced(snapshot, one).length === 0);
      if (bound.length === 0) return [];
      const evidence = bound.map(({ fencing }) => fencing.evidence.id);
      return [{ subject: cluster, facts: { members: names(bound) }, evidence }];
    },
  },
  {
    code: "hdfs/NoFencing",
    level: "watch",
    find: ({ nameNodes }) => {
      const idle = nameNodes.filter((one) => idleMethods(one, nameNodes).length > 0);
      const [method] = idle.flatMap((one) => idleMethods(one, nameNodes));
      if (method === undefined) return [];
      const evidence = nameNodes.map(({ fencing }) => fencing.evidence.id);
      return [{ subject: cluster, facts: { members: names(idle), method }, evidence }];
    },
  },
  each("hdfs/StandbyNotReady", "degraded", (daemon, snapshot) => {
    if (daemon.kind !== "namenode" || daemon.standing.kind !== "standby") return null;
    const { readiness, health, answer } = daemon;
    // With Kerberos the readiness RPC is unavailable, so the safe mode status from JMX is the only source.
    const safeMode = answer.kind === "value" && answer.value.safeMode !== "" ? answer.value.safeMode : null;
    const said = (readiness?.kind === "value" ? readiness.value.notReady : null) ?? whyUnfit(health) ?? safeMode;
    return said === null || whyNotReady(snapshot, daemon).length === 0 ? null : { facts: { said } };
  }),
  each("hdfs/StandbyBehind", "degraded", (daemon, snapshot) => {
    const lag = daemon.kind === "namenode" ? lagOf(snapshot, daemon) : null;
    return lag === null ? null : { facts: { ...lag } };
  }),
];

function idleMethods({ member, fencing }: NameNode, all: readonly NameNode[]): readonly string[] {
  if (fencing.kind !== "value" || !fencing.value.isAutomatic) return [];
  return all
    .filter((other) => other.member !== member)
    .flatMap((other) => idleMethod(fencing.value, other.fencing) ?? []);
}

function whereUnfenced(code: FindingCode, wanted: SshFault): Rule {
  return {
    code,
    level: "degraded",
    find: (snapshot) =>
      snapshot.nameNodes.flatMap((nameNode) =>
        unfenced(snapshot, nameNode)
          .filter(({ fault }) => fault === wanted)
          .map(({ other }) => ({
            subject: { kind: "member", member: nameNode.member } as const,
            facts: { member: nameNode.member, other: other.member, node: other.node },
            evidence: [nameNode.fencing.evidence.id, other.fencing.evidence.id],
          })),
      ),
  };
}
