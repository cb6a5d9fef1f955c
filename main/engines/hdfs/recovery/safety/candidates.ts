import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { FindingCode } from "../../../../../contract/model/health";
import type { Shortfall, TakeoverGroup } from "../../../api/safety";
import { equalsIgnoreCase } from "../../../shared/hadoop/configuration";
import { classifyNonStandby } from "../../../shared/daemons/masters";
import {
  isTurnedOff,
  listFileDifferences,
  type SettingComparison,
} from "../../../shared/hadoop/start-files/differences";
import { isMemberStateUnknown, listMembersInUnknownState } from "../../../shared/process/member-process";
import { toShortfalls } from "../../../shared/safety/takeover";
import { listCommonFileFaults } from "../../../shared/hadoop/start-files/faults";
import { getNameNodeHealthCheckError } from "../../reading/probes";
import {
  detectPartitionBetweenNameNodes,
  findActiveNameNode,
  findDataNodesUnknownToStandby,
  findFailoverController,
  findStandbyLag,
  getJournalQuorumSize,
  listElectableNameNodes,
  listInSyncJournalNodes,
  type HdfsSnapshot,
  type NameNode,
} from "../../snapshot";
import { isAutoFailoverEnabled, lacksZooKeeperSession } from "../../model/takeover";
import { memoizeByObject } from "../../../shared/memoize";

export const getNameNodeGroup = memoizeByObject(buildGroup);

function buildGroup(snapshot: HdfsSnapshot): TakeoverGroup {
  const active = findActiveNameNode(snapshot);
  const listShortfalls = (one: NameNode): readonly Shortfall[] =>
    one.memberState.kind === "standby"
      ? [
          ...listReadinessShortfalls(snapshot, one),
          ...listJournalShortfalls(snapshot),
          ...(active === null
            ? []
            : [...compareWithActive(snapshot, one, active), ...listControllerShortfalls(snapshot, one)]),
        ]
      : toShortfalls(classifyNonStandby(one), createMessage("hdfs/not-standby", { member: one.member }));
  return {
    leader: active?.member ?? null,
    candidates: listElectableNameNodes(snapshot)
      .filter((one) => one !== active)
      .map((one) => ({ member: one.member, shortfalls: listShortfalls(one) })),
    evidence: snapshot.nameNodes.flatMap(({ answer, startFiles }) => [
      answer.evidence.id,
      ...(startFiles?.evidence ?? []),
    ]),
  };
}

function toObstacles(reportedAs: FindingCode, message: Message | false): readonly Shortfall[] {
  return message === false ? [] : [{ kind: "cannot-lead", message, reportedAs }];
}

function listReadinessShortfalls(snapshot: HdfsSnapshot, standby: NameNode): readonly Shortfall[] {
  const { member, answer, readiness, health } = standby;
  const said = (readiness?.kind === "value" ? readiness.value.notReady : null) ?? getNameNodeHealthCheckError(health);
  const [lag, unknown] = [findStandbyLag(snapshot, standby), findDataNodesUnknownToStandby(snapshot, standby)];
  return [
    ...toObstacles(
      "hdfs/StandbyNotReady",
      answer.kind === "value" && answer.value.safeMode !== ""
        ? createMessage("hdfs/in-safe-mode", { member })
        : said !== null && createMessage("hdfs/says-not-ready", { member, said }),
    ),
    ...toShortfalls("unread", readiness === null || readiness.kind === "value" ? null : readiness.reason),
    ...toObstacles("hdfs/StandbyBehind", lag !== null && createMessage("hdfs/StandbyBehind", { member, ...lag })),
    ...toObstacles(
      "hdfs/StandbyLacksDataNodes",
      unknown?.mayHideBlocks === true && createMessage("hdfs/StandbyLacksDataNodes", { member, ...unknown.facts }),
    ),
  ];
}

function listJournalShortfalls(snapshot: HdfsSnapshot): readonly Shortfall[] {
  const [has, needs] = [listInSyncJournalNodes(snapshot).length, getJournalQuorumSize(snapshot) ?? 0];
  if (has >= needs) return [];
  const mayBeEnough = has + listMembersInUnknownState(snapshot.journalNodes).length >= needs;
  return toShortfalls(mayBeEnough ? "unread" : "down", createMessage("hdfs/journals-short", { has, needs }));
}

/** Applies only while a NameNode is active, because the recoveries for an outage start the controller or do without it. */
function listControllerShortfalls(snapshot: HdfsSnapshot, standby: NameNode): readonly Shortfall[] {
  if (isAutoFailoverEnabled(snapshot) !== true) return [];
  const controller = findFailoverController(snapshot, standby);
  const isUnread = controller === null || isMemberStateUnknown(controller.memberState);
  return toShortfalls(isUnread ? "unread" : "down", checkControlled(snapshot, standby));
}

/** Returns null if the NameNode's failover controller is running and has a ZooKeeper session. */
export function checkControlled(snapshot: HdfsSnapshot, nameNode: NameNode): Message | null {
  const controller = findFailoverController(snapshot, nameNode);
  if (controller?.memberState.kind !== "running")
    return createMessage("hdfs/not-controlled", { member: nameNode.member });
  return lacksZooKeeperSession(snapshot, controller)
    ? createMessage("hdfs/no-session", { member: controller.member })
    : null;
}

const compareSetting: SettingComparison = (name, active, standby) => {
  if (name === "dfs.permissions.superusergroup") return (active ?? "supergroup") !== (standby ?? "supergroup");
  // Turning permissions on locks clients out, and turning them off lets everyone in.
  if (name === "dfs.permissions.enabled") return !equalsIgnoreCase(active ?? "true", standby ?? "true");
  return name === "dfs.namenode.acls.enabled" && active !== null && isTurnedOff(active, standby, "true");
};

function compareWithActive(snapshot: HdfsSnapshot, standby: NameNode, active: NameNode): readonly Shortfall[] {
  const { member, answer } = standby;
  const isForeign =
    answer.kind === "value" &&
    active.answer.kind === "value" &&
    answer.value.clusterId !== active.answer.value.clusterId;
  const message = createMessage("hdfs/of-another-cluster", { member });
  // In a planned failover, the standby's controller must reach the other controller to ask it to step down.
  const silence = detectPartitionBetweenNameNodes(snapshot, standby, active);
  return [
    ...(isForeign ? [{ kind: "other-cluster", message, reportedAs: "hdfs/OfAnotherCluster" } as const] : []),
    ...toShortfalls("busy", silence && createMessage("hdfs/unheard", { ...silence })),
    ...toShortfalls("differs", ...listFileDifferences(active, standby, compareSetting)),
    ...listCommonFileFaults(member, standby.startFiles).map((fault): Shortfall => ({
      kind: "differs",
      message: fault.message,
      reportedAs: "hdfs/ConfigurationInvalid",
    })),
  ];
}
