import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { addressIn } from "../../shared/hadoop/configuration";
import { excludeFileChecks, readList, type ListRead, type OfListed } from "../../shared/hadoop/exclude-file";
import { isUnknown, processChecks } from "../../shared/member-process";
import { dataNodesAway } from "../away";
import type { ListedDataNode } from "../name-node";
import { strangeNameNodes } from "../not-found";
import {
  activeAmong,
  activeOf,
  controllerOf,
  daemonIn,
  fileSystemOf,
  isEmptied,
  journalQuorum,
  journalsInSync,
  journalsWritten,
  nameNodeIn,
  silentWatchMs,
  unheard,
  whyNotReady,
  type HdfsSnapshot,
} from "../snapshot";
import { hasNoZooKeeper } from "../takeover";
import { balancerChecks } from "./balancer-checks";
import { takeOverChecks } from "./take-over-checks";

function stateTold(now: HdfsSnapshot, member: string, name: string): string | undefined {
  const answer = nameNodeIn(now, member)?.answer;
  return answer?.kind === "value" ? answer.value.dataNodes.find((one) => one.name === name)?.state : undefined;
}

/** Lists the forms in which an exclude file may name a DataNode: host name or IP address, with or without the port. */
export function waysToName({ name, address }: Pick<ListedDataNode, "name" | "address">): readonly string[] {
  return [name, address].flatMap((one) => [one, addressIn(one, 0).host]);
}

/**
 * Returns the entries of a NameNode's exclude file for this DataNode and for the others; null if the file could not be
 * read.
 */
export function listOf(now: HdfsSnapshot, { member, name }: OfListed): ListRead | null {
  const dataNode = fileSystemOf(now)?.dataNodes.find((one) => one.name === name) ?? { name, address: name };
  return readList(nameNodeIn(now, member)?.excluded ?? null, waysToName(dataNode));
}

/** Fails if any NameNode could not be read, because it may be active. */
function unseenAmong({ nameNodes }: HdfsSnapshot): Sentence | null {
  const unseen = nameNodes.filter(({ standing }) => isUnknown(standing)).map(({ member }) => member);
  return unseen.length === 0 ? null : sentence("hdfs/not-all-seen", { members: unseen.join(", ") });
}

/**
 * A manual transition does no fencing, so this check also fails for a hung or unmonitored NameNode, which may be
 * active.
 */
function whyRoleUntold(now: HdfsSnapshot): Sentence | null {
  const hung = now.nameNodes.find(({ standing }) => standing.kind === "hung");
  if (hung !== undefined) return sentence("hdfs/may-wake", { member: hung.member });
  const members = strangeNameNodes(now, false).join(", ");
  return unseenAmong(now) ?? (members === "" ? null : sentence("hdfs/not-all-seen", { members }));
}

/** The preconditions and postconditions that HDFS recoveries use. */
export const {
  holds,
  checks,
  judges: hdfsJudges,
} = conditionsOf<HdfsSnapshot>("hdfs")({
  ...processChecks("hdfs", daemonIn),
  ...balancerChecks,
  ...takeOverChecks,
  /**
   * Passes if the member is the only active NameNode. All other NameNodes must be readable, because an unreadable one
   * may also be active.
   */
  active: (now, { member }: OfMember): Sentence | null => {
    const unseen = unseenAmong(now);
    if (unseen !== null) return unseen;
    const active = activeAmong(now).map((one) => one.member);
    return activeOf(now)?.member === member
      ? null
      : sentence("hdfs/not-the-one-active", { member, active: active.join(", ") });
  },
  /** Passes if every NameNode was read and none is active. */
  noneActive: (now): Sentence | null =>
    activeAmong(now).length === 0 ? whyRoleUntold(now) : sentence("hdfs/one-is-active"),
  rolesTold: whyRoleUntold,
  standby: (now, { member }: OfMember) =>
    daemonIn(now, member)?.standing.kind === "standby" ? null : sentence("hdfs/not-standby", { member }),
  observer: (now, { member }: OfMember) =>
    daemonIn(now, member)?.standing.kind === "observer" ? null : sentence("hdfs/not-observer", { member }),
  /** A NameNode that starts with missing blocks stays in safe mode. */
  noneMissing: (now): Sentence | null => {
    const view = fileSystemOf(now);
    if (view === null) return sentence("hdfs/no-one-active");
    const [missing, away] = [view.blocks.missing + view.blocks.unreported, dataNodesAway(now).counted.length];
    return missing + away === 0 ? null : sentence("hdfs/would-stay-in-safe-mode", { missing, away });
  },
  /**
   * Passes if the NameNode reports that it is ready to become active and a quorum of JournalNodes has the latest
   * transactions.
   */
  ready: (now, { member }: OfMember): Sentence | null => {
    const nameNode = nameNodeIn(now, member);
    if (nameNode === null) return sentence("hdfs/not-standby", { member });
    const active = activeOf(now);
    const [own, theirs] = [nameNode, active].map((one) =>
      one?.answer.kind === "value" ? one.answer.value.clusterId : null,
    );
    if (own !== theirs && own !== null && theirs !== null) return sentence("hdfs/of-another-cluster", { member });
    const [reason] = whyNotReady(now, nameNode);
    if (reason !== undefined || active === null) return reason ?? null;
    // The two hosts must reach each other, because the standby's failover controller asks the active NameNode's
    // controller to step down.
    const silence = unheard(now, nameNode, active);
    return silence === null ? null : sentence("hdfs/unheard", { ...silence });
  },
  /** Passes if the NameNode's failover controller is running and has a ZooKeeper session. */
  controlled: (now, { member }: OfMember): Sentence | null => {
    const nameNode = nameNodeIn(now, member);
    const controller = nameNode === null ? null : controllerOf(now, nameNode);
    if (controller?.standing.kind !== "running") return sentence("hdfs/not-controlled", { member });
    return hasNoZooKeeper(now, controller) ? sentence("hdfs/no-session", { member: controller.member }) : null;
  },
  /**
   * Passes if the failover controller is confirmed stopped on every NameNode host, so none can make a second NameNode
   * active.
   */
  uncontrolled: (now): Sentence | null => {
    const left = now.nameNodes.filter((one) => controllerOf(now, one)?.standing.kind !== "stopped");
    const members = [...left.map(({ member }) => member), ...strangeNameNodes(now, false)].join(", ");
    return members === "" ? null : sentence("hdfs/may-be-controlled", { members });
  },
  runs: (now, { member }: OfMember): Sentence | null => {
    const daemon = daemonIn(now, member);
    const kind = daemon?.standing.kind;
    const isRunning = kind === "running" || kind === "active" || kind === "standby" || kind === "observer";
    // A JournalNode has no metrics until a NameNode writes to it. It counts as running, because that NameNode may be
    // the next daemon to start.
    const isWaiting = daemon?.kind === "journalnode" && kind === "starting";
    return isRunning || isWaiting ? null : sentence("hdfs/does-not-run", { member });
  },
  /**
   * Passes if every block is fully replicated and no counted replica is on an offline DataNode, so one DataNode can
   * safely be stopped.
   */
  blocksWhole: (now): Sentence | null => {
    const view = fileSystemOf(now);
    if (view === null) return sentence("hdfs/no-one-active");
    const lowRedundancy = view.blocks.lowRedundancy + view.blocks.pending;
    const missing = view.blocks.missing + view.blocks.unreported;
    // The NameNode keeps counting the replicas of an offline DataNode for ten minutes or more.
    const away = dataNodesAway(now).counted;
    return missing + lowRedundancy + away.length === 0
      ? null
      : sentence("hdfs/blocks-not-whole", { missing, lowRedundancy, away: away.length });
  },
  /**
   * Passes if the active NameNode has had a recent heartbeat from the DataNode. Being listed is not enough, because a
   * stopped DataNode stays listed for ten minutes or more.
   */
  heard: (now, { member }: OfMember): Sentence | null => {
    const dataNode = daemonIn(now, member);
    const name = dataNode?.kind === "datanode" && dataNode.answer.kind === "value" ? dataNode.answer.value.name : null;
    const isListed = fileSystemOf(now)?.dataNodes.some(
      (one) => one.name === name && !one.isDead && one.silentMs < silentWatchMs,
    );
    return isListed === true ? null : sentence("hdfs/not-heard", { member });
  },
  ...excludeFileChecks<HdfsSnapshot>("hdfs", (now, member) => nameNodeIn(now, member)?.excluded ?? null, listOf),
  /** Passes if the NameNode reports the DataNode as decommissioning or decommissioned. */
  emptying: (now, { member, name }: OfListed): Sentence | null =>
    stateTold(now, member, name)?.startsWith("Decommission") === true
      ? null
      : sentence("hdfs/not-emptying", { member, name }),
  inService: (now, { member, name }: OfListed): Sentence | null =>
    stateTold(now, member, name) === "In Service" ? null : sentence("hdfs/not-in-service", { member, name }),
  /** Passes if the other JournalNodes that have the latest transactions form a quorum without this one. */
  journalsWithout: (now, { member }: OfMember): Sentence | null => {
    const has = journalsInSync(now).filter((one) => one.member !== member).length;
    const needs = journalQuorum(now) ?? 0;
    return has < needs ? sentence("hdfs/journals-short", { has, needs }) : null;
  },
  /** Without a JournalNode quorum, the active NameNode would shut down at its next write. */
  journalMajority: (now): Sentence | null => {
    const has = Math.min(journalsInSync(now).length, journalsWritten(now) ?? Infinity);
    const needs = journalQuorum(now) ?? 0;
    return has < needs ? sentence("hdfs/journals-short", { has, needs }) : null;
  },
  /**
   * Checks the NameNode's count of `rollEdits` calls. The segment number is unsuitable because it also advances
   * automatically, even between planning and approval.
   */
  rolled: (now, { member, after }: OfMember & { readonly after: number }): Sentence | null => {
    const answer = nameNodeIn(now, member)?.answer;
    if (answer?.kind !== "value") return sentence("hdfs/not-read", { member });
    return answer.value.rollsAsked > after ? null : sentence("hdfs/not-rolled", { member });
  },
  /** Passes if the JournalNode has received transactions since it started. */
  takesWrites: (now, { member }: OfMember): Sentence | null => {
    const answer = now.journalNodes.find((one) => one.member === member)?.answer;
    const taken = answer?.kind === "value" ? answer.value.taken : 0;
    return taken > 0 ? null : sentence("hdfs/takes-nothing", { member });
  },
  emptied: (now, { member }: OfMember): Sentence | null =>
    now.journalNodes.some((one) => one.member === member && isEmptied(one))
      ? null
      : sentence("hdfs/has-journal", { member }),
  formatted: (now, { member }: OfMember): Sentence | null => {
    const answer = now.journalNodes.find((one) => one.member === member)?.answer;
    return answer?.kind === "value" ? null : (answer?.reason ?? sentence("hdfs/does-not-run", { member }));
  },
  /** Passes if the DataNode has sent a block report to every reachable NameNode since it started. */
  reported: (now, { member }: OfMember): Sentence | null => {
    const dataNode = daemonIn(now, member);
    const answer = dataNode?.kind === "datanode" ? dataNode.answer : null;
    if (answer?.kind !== "value") return sentence("hdfs/not-reported", { member });
    const { blockReports, nameNodes } = answer.value;
    // A NameNode that is down has no state and receives the block report when it returns. Before Hadoop 3.3.5 a
    // DataNode reports no NameNode states, so the states reported by the NameNodes are used.
    const reported = nameNodes.map(({ state }) => state).filter((state) => state !== "");
    const states = reported.length > 0 ? reported : now.nameNodes.map(({ standing }) => standing.kind);
    const reached = states.filter((state) => ["active", "standby", "observer"].includes(state)).length;
    return reached > 0 && blockReports >= reached ? null : sentence("hdfs/not-reported", { member });
  },
  /**
   * Passes if any single daemon can be stopped safely: all are running, a standby can take over, and every block is
   * fully replicated.
   */
  allWell: (now): Sentence | null => whyNotWell(now),
  /** Passes if the NameNode has written a checkpoint later than `after`. */
  checkpointed: (now, { member, after }: OfMember & { readonly after: number }): Sentence | null => {
    const answer = nameNodeIn(now, member)?.answer;
    if (answer?.kind !== "value") return sentence("hdfs/not-read", { member });
    return answer.value.checkpointAt > after ? null : sentence("hdfs/not-checkpointed", { member });
  },
  safeModeOn: (now, { member }: OfMember): Sentence | null => {
    const answer = nameNodeIn(now, member)?.answer;
    if (answer?.kind !== "value") return sentence("hdfs/not-read", { member });
    return answer.value.safeMode === "" ? sentence("hdfs/no-safe-mode", { member }) : null;
  },
  safeModeOff: (now, { member }: OfMember): Sentence | null => {
    const answer = nameNodeIn(now, member)?.answer;
    if (answer?.kind !== "value") return sentence("hdfs/not-read", { member });
    return answer.value.safeMode === "" ? null : sentence("hdfs/in-safe-mode", { member });
  },
});

function whyNotWell(now: HdfsSnapshot): Sentence | null {
  const active = activeOf(now);
  if (active === null) return sentence("hdfs/no-one-active");
  const reasons = [
    ...now.daemons.map((one) => checks.runs(now, one)),
    ...now.nameNodes.flatMap((one) => [
      checks.safeModeOff(now, one),
      one === active || one.standing.kind === "observer" ? null : checks.ready(now, one),
      controllerOf(now, one) === null || one.standing.kind === "observer" ? null : checks.controlled(now, one),
    ]),
    ...now.journalNodes.map((one) => checks.journalsWithout(now, one)),
    ...now.dataNodes.map((one) => checks.reported(now, one)),
    checks.blocksWhole(now),
  ];
  return reasons.find((one) => one !== null) ?? null;
}
