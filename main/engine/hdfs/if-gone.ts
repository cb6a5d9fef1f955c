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
  // Only with its whole host is it among those that have ended.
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

/** What keeps one that would take over from a process from doing so when the whole host of that is gone. */
function hindranceOf(snapshot: HdfsSnapshot, heir: NameNode, active: NameNode): Sentence | null {
  const facts = { heir: heir.member };
  if (losesElectionWith(snapshot, heir, active)) return sentence("hdfs/gone.no-election", facts);
  return needsOthersHost(heir) ? sentence("hdfs/gone.no-fencing", facts) : null;
}

/** Its blocks get their replicas back only where a DataNode is left for each, with room. */
function ofDataNodes(snapshot: HdfsSnapshot, view: NameNodeView, ended: ReadonlySet<string>): readonly IfGone[] {
  const running = snapshot.dataNodes.filter(({ standing }) => standing.kind === "running").map(({ member }) => member);
  const [replicas, replication] = [fewestReplicas(snapshot, view), replicationOf(snapshot)];
  const endingWith = endingAmong(running, ended);
  const away = new Set(dataNodesAway(snapshot).all);
  const stores = new Map(storesOf(snapshot).flatMap((one) => (away.has(one.member) ? [] : [[one.member, one]])));
  // Those that end with it have no room to give, and their own blocks want some.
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

/** The other one takes the role from a NameNode without a failover controller as if that had ended; where nobody can, it goes on, with nobody behind it. */
function ofControllers(snapshot: HdfsSnapshot, ofNameNodes: readonly IfGone[]): readonly IfGone[] {
  return snapshot.nameNodes.flatMap((one) => {
    const controller = controllerOf(snapshot, one);
    const ending = ofNameNodes.find(({ member }) => member === one.member);
    if (ending === undefined || controller?.standing.kind !== "running") return [];
    const alone = { level: "ok", outcome: sentence("hdfs/gone.no-successor", { leader: one.member }) } as const;
    return [{ ...ending, ...(ending.level === "critical" && alone), member: controller.member }];
  });
}

/** Without enough of them the active NameNode ends by itself. */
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

/** How many of these would end with one of them. */
function endingAmong(members: readonly string[], ended: ReadonlySet<string>): (member: string) => number {
  const others = members.filter((one) => ended.has(one)).length;
  return (member) => others + (ended.has(member) ? 0 : 1);
}
