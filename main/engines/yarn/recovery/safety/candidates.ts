import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import type { Shortfall, TakeoverGroup } from "../../../api/safety";
import { equalsIgnoreCase } from "../../../shared/hadoop/configuration";
import { classifyNonStandby, findActiveMaster } from "../../../shared/daemons/masters";
import {
  admitsFewer,
  findNamedFile,
  isSound,
  listFileDifferences,
  type SettingComparison,
} from "../../../shared/hadoop/start-files/differences";
import type { FileFault } from "../../../shared/hadoop/start-files/faults";
import { listSuccessors, toShortfalls } from "../../../shared/safety/takeover";
import { compareVersionToBound } from "../../../shared/versions";
import { hasZooKeeperSession, isActivatedManually, type ResourceManager, type YarnSnapshot } from "../../snapshot";
import { createsChildQueues, listQueues, queuePrefix, readQueueTree } from "./capacity-queues";
import { readAllocations } from "./fair-queues";
import { findQueueSettings, listYarnFileFaults } from "./start-files";
import { memoizeByObject } from "../../../shared/memoize";

export function getResourceManagerGroup({ resourceManagers }: Pick<YarnSnapshot, "resourceManagers">): TakeoverGroup {
  return buildGroup(resourceManagers);
}

const buildGroup = memoizeByObject((all: readonly ResourceManager[]): TakeoverGroup => {
  const active = findActiveMaster(all);
  return {
    leader: active?.member ?? null,
    candidates: all
      .filter((one) => one !== active)
      .map((one) => ({ member: one.member, shortfalls: listShortfalls(one, active) })),
    evidence: all.flatMap(({ info, startFiles }) => [info.evidence.id, ...(startFiles?.evidence ?? [])]),
  };
});

export function listReadyStandbys(snapshot: YarnSnapshot): readonly string[] {
  return listSuccessors(getResourceManagerGroup(snapshot));
}

/**
 * A ResourceManager loads these again on becoming active, and stays a standby if that fails. The Fair Scheduler keeps
 * its old allocations instead.
 */
const reloadedFiles: readonly FileFault["source"][] = ["site", "queues", "resources", "policy"];

export function listReloadFaults(resourceManager: ResourceManager): readonly Message[] {
  const { info } = resourceManager;
  // Since Hadoop 3.4, it takes over without a host list that is missing (YARN-11467).
  const needsLists = info.kind === "value" && compareVersionToBound(info.value.version ?? "", "3.4") === -1;
  return listYarnFileFaults(resourceManager).flatMap(({ source, start, message }) =>
    reloadedFiles.includes(source) || (needsLists && start === "impaired") ? [message] : [],
  );
}

function listShortfalls(standby: ResourceManager, active: ResourceManager | null): readonly Shortfall[] {
  const { member, memberState, info } = standby;
  if (memberState.kind !== "standby")
    return toShortfalls(classifyNonStandby(standby), createMessage("yarn/not-standby", { member }));
  const hasSession = hasZooKeeperSession(standby);
  const awaitsOperator = active === null && isActivatedManually(standby);
  const isUnread = hasSession === null && (info.kind !== "value" || info.value.zooKeeper !== null);
  return [
    ...toShortfalls(
      isUnread ? "unread" : "down",
      hasSession === true || awaitsOperator ? null : createMessage("yarn/not-in-election", { member }),
    ),
    ...toShortfalls("cannot-lead", ...listReloadFaults(standby)),
    ...listYarnFileFaults(standby)
      .filter(({ source }) => ["include", "exclude", "allocations"].includes(source))
      .map(({ message }): Shortfall => ({ kind: "differs", message, reportedAs: "yarn/ConfigurationInvalid" })),
    ...(active === null ? [] : compareWithActive(standby, active)),
  ];
}

const compareSetting: SettingComparison = (name, active, standby) => {
  if (name === "yarn.acl.enable") return !equalsIgnoreCase(active ?? "false", standby ?? "false");
  if (/^yarn\.admin\.acl$|\.root\.acl_\w+$/.test(name)) return admitsFewer(active ?? "*", standby ?? "*");
  if (/\.(?:acl_\w+|queues|queue-mappings)$/.test(name)) return admitsFewer(active ?? "", standby ?? "");
  if (name.endsWith(".state")) return equalsIgnoreCase(standby, "stopped") && !equalsIgnoreCase(active, "stopped");
  if (!/\.(?:capacity|maximum-[\w-]+|user-limit-factor)$/.test(name) || active === null || standby === null)
    return false;
  // A limit of -1 means none.
  const [wanted = 0, own = 0] = [active, standby].map((text) => (text === "-1" ? Infinity : Number.parseFloat(text)));
  return !(own >= wanted);
};

function compareWithActive(standby: ResourceManager, active: ResourceManager): readonly Shortfall[] {
  const { member } = standby;
  const [keeps, ownKeeps] = [active, standby].map(({ info }) =>
    info.kind === "value" ? info.value.keepsApplications : null,
  );
  const [theirs, own] = [active, standby].map(({ startFiles }) => findNamedFile(startFiles, "queues"));
  // If neither has the file in its configuration directory, it is elsewhere on the class path.
  const lacksFile = own?.state === "absent" && theirs?.state === "read";
  return [
    ...toShortfalls("cannot-lead", lacksFile ? createMessage("yarn/file.missing", { member, file: own.path }) : null),
    ...toShortfalls(
      "missing-data",
      keeps === true && ownKeeps === false ? createMessage("yarn/standby-without-store", { member }) : null,
    ),
    ...toShortfalls("refuses-writes", checkQueuesKept(standby, active)),
    ...toShortfalls(
      "differs",
      ...listFileDifferences(active, standby, compareSetting),
      compareAllocations(standby, active),
    ),
  ];
}

/** A standby that has loaded a running queue refuses a file without it, and one that has not kills its applications. */
function checkQueuesKept({ member, startFiles }: ResourceManager, { loadedQueues }: ResourceManager): Message | null {
  const setting = findQueueSettings(startFiles)?.setting ?? null;
  if (setting === null || loadedQueues?.kind !== "value") return null;
  const configured = new Map(listQueues(readQueueTree(setting)).map((queue) => [queue.path, queue]));
  const removed = (loadedQueues.value ?? []).filter(({ path, isRunning }) => {
    const parent = configured.get(path.slice(0, path.lastIndexOf(".")));
    if (!isRunning || configured.has(path) || parent === undefined || createsChildQueues(parent)) return false;
    return (
      parent.read("queues")?.includes("${") !== true &&
      !equalsIgnoreCase(setting(`${queuePrefix}${path}.state`), "stopped")
    );
  });
  return removed.length === 0
    ? null
    : createMessage("yarn/queues.removed", { member, queues: formatNameList(removed.map(({ path }) => path)) });
}

function compareAllocations(standby: ResourceManager, active: ResourceManager): Message | null {
  const [theirs, own] = [active, standby].map(({ startFiles }) => findNamedFile(startFiles, "allocations"));
  if (
    !isSound(theirs) ||
    own === undefined ||
    own.state === "unread" ||
    own.syntaxFaults.length > 0 ||
    own.text === theirs.text
  )
    return null;
  const allocations = readAllocations(own.text);
  const names = [...readAllocations(theirs.text)]
    .filter(([name, value]) =>
      /\.acl\w+$/.test(name) ? admitsFewer(value, allocations.get(name) ?? "") : allocations.get(name) !== value,
    )
    .map(([name]) => name);
  const facts = { member: standby.member, leader: active.member, setting: own.path, names: formatNameList(names) };
  return names.length === 0 ? null : createMessage("yarn/differs.allocations", facts);
}
