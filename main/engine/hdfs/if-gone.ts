import type { IfGone } from "../../../contract/model/tolerance";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { successionIfGone } from "../shared/succession";
import { dataNodesAway } from "./away";
import { storesOf } from "./fullness";
import type { NameNodeView } from "./name-node";
import {
  activeOf,
  controllerOf,
  fileSystemOf,
  journalQuorum,
  journalsInSync,
  replicationOf,
  type HdfsSnapshot,
  type NameNode,
  hasSingleNameNode,
} from "./snapshot";
import { losesElectionWith, needsOthersHost } from "./takeover";
import { fewestReplicas, mayMissHeir, takesOver } from "./tolerance";

export function hdfsIfGone(snapshot: HdfsSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const active = activeOf(snapshot);
  const view = fileSystemOf(snapshot);
  if (active === null || view === null) return [];
  const heirs = snapshot.nameNodes.filter((one) => takesOver(snapshot, one) && !ended.has(one.member));
  // The active NameNode is among the failed members only when the loss of its entire host is being assessed.
  const hindrances = heirs.map((heir) => (ended.has(active.member) ? hindranceOf(snapshot, heir, active) : null));
  const unhindered = heirs.filter((_, at) => hindrances[at] === null);
  const outcome = unhindered.length === 0 ? (hindrances[0] ?? null) : null;
  const ofNameNodes = successionIfGone(
    "hdfs",
    {
      leader: active.member,
      copies: snapshot.nameNodes.filter(({ standing }) => standing.kind === "standby").map(({ member }) => member),
      heirs: (outcome === null ? unhindered : heirs).map(({ member }) => member),
      mayMiss: mayMissHeir(snapshot),
    },
    outcome && { level: "watch", outcome },
  );
  return [
    ...(hasSingleNameNode(snapshot)
      ? [{ member: active.member, level: "critical", outcome: sentence("hdfs/gone.only-namenode") } as const]
      : ofNameNodes),
    ...snapshot.daemons
      .filter(({ kind, standing }) => kind === "secondarynamenode" && standing.kind === "running")
      .map(({ member }) => ({ member, level: "ok", outcome: sentence("hdfs/gone.no-checkpoints") }) as const),
    ...ofControllers(snapshot, ofNameNodes),
    ...ofJournals(snapshot, ended),
    ...ofDataNodes(snapshot, view, ended),
  ];
}

/**
 * Returns the reason why a standby that could take over after a process crash cannot do so if the active NameNode's
 * entire host is down.
 */
function hindranceOf(snapshot: HdfsSnapshot, heir: NameNode, active: NameNode): Sentence | null {
  const facts = { heir: heir.member };
  if (losesElectionWith(snapshot, heir, active)) return sentence("hdfs/gone.no-election", facts);
  return needsOthersHost(heir) ? sentence("hdfs/gone.no-fencing", facts) : null;
}

/** A failed DataNode's blocks are re-replicated only if enough DataNodes with enough free space remain. */
function ofDataNodes(snapshot: HdfsSnapshot, view: NameNodeView, ended: ReadonlySet<string>): readonly IfGone[] {
  const running = snapshot.dataNodes.filter(({ standing }) => standing.kind === "running").map(({ member }) => member);
  const [replicas, replication] = [fewestReplicas(snapshot, view), replicationOf(snapshot)];
  const endingWith = endingAmong(running, ended);
  const away = new Set(dataNodesAway(snapshot).all);
  const stores = new Map(storesOf(snapshot).flatMap((one) => (away.has(one.member) ? [] : [[one.member, one]])));
  // DataNodes that fail at the same time offer no free space, and their own blocks need space too.
  const spareOf = (one: ReturnType<typeof storesOf>[number]): number =>
    ended.has(one.member) ? -one.usedBytes : one.remainingBytes;
  const roomBytes = [...stores.values()].reduce((sum, one) => sum + spareOf(one), 0);
  return running.map((member): IfGone => {
    if (replicas <= endingWith(member))
      return { member, level: "critical", outcome: sentence("hdfs/gone.last-replicas") };
    const own = stores.get(member);
    if (own === undefined || own.blocks === 0) return { member, level: "ok", outcome: sentence("hdfs/gone.others") };
    const byRoom = roomBytes - spareOf(own) < own.usedBytes ? "hdfs/gone.no-room" : "hdfs/gone.copied";
    const code = stores.size - endingWith(member) < replication ? "hdfs/gone.no-host" : byRoom;
    const outcome = sentence(code, { count: own.blocks, usedBytes: own.usedBytes });
    return { member, level: code === "hdfs/gone.no-room" ? "watch" : "ok", outcome };
  });
}

/**
 * If the active NameNode loses its failover controller, the standby takes over as if that NameNode had failed. If no
 * standby can take over, the active NameNode keeps running without failover protection.
 */
function ofControllers(snapshot: HdfsSnapshot, ofNameNodes: readonly IfGone[]): readonly IfGone[] {
  return snapshot.nameNodes.flatMap((one) => {
    const controller = controllerOf(snapshot, one);
    const ending = ofNameNodes.find(({ member }) => member === one.member);
    if (ending === undefined || controller?.standing.kind !== "running") return [];
    const alone = { level: "ok", outcome: sentence("hdfs/gone.no-successor", { leader: one.member }) } as const;
    return [{ ...ending, ...(ending.level === "critical" && alone), member: controller.member }];
  });
}

/** The active NameNode shuts down if it loses the JournalNode quorum. */
function ofJournals(snapshot: HdfsSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const journals = journalsInSync(snapshot).map(({ member }) => member);
  const needs = journalQuorum(snapshot);
  if (needs === null || journals.length < needs) return [];
  const endingWith = endingAmong(journals, ended);
  return journals.map((member) => {
    const isEnough = journals.length - endingWith(member) >= needs;
    const outcome = sentence(isEnough ? "hdfs/gone.others" : "hdfs/gone.journals");
    return { member, level: isEnough ? "ok" : "critical", outcome };
  });
}

/** Returns a function that counts how many of `members` would be down if the given member also failed. */
function endingAmong(members: readonly string[], ended: ReadonlySet<string>): (member: string) => number {
  const others = members.filter((one) => ended.has(one)).length;
  return (member) => others + (ended.has(member) ? 0 : 1);
}
