// Investigates safe mode, missing replicas and full DataNodes.
import { createMessage } from "../../../../../contract/i18n/message";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { checkEach, createCause, mergeResults, selectLeaders, selectSubject } from "../../../shared/investigate/causes";
import { checkServerDisk } from "../../../shared/investigate/check-server-disk";
import { listServerPaths } from "../../../shared/hadoop/investigations";
import { getOfflineDataNodes, listServingDataNodes } from "../../model/offline-data-nodes";
import { createLostFilesProbe, describeLostFiles } from "../../reading/lost-files";
import type { NameNodeStatus } from "../../reading/name-node";
import { areAwaitedBlocksGone, findSafeModeReason, listAwaitedDataNodes } from "../../model/safe-mode";
import {
  findActiveNameNode,
  findDaemon,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  getDefaultReplication,
  type HdfsSnapshot,
  type NameNode,
} from "../../snapshot";

type HdfsInquiry = Inquiry<HdfsSnapshot>;

export async function checkSafeMode(inquiry: HdfsInquiry): Promise<CheckResult> {
  const { snapshot } = inquiry;
  const [active, view] = [findActiveNameNode(snapshot), getActiveNameNodeStatus(snapshot)];
  if (active === null || view === null) return {};
  const { member } = active;
  const quotes = [{ member, at: null, text: view.safeMode }];
  switch (findSafeModeReason(view)) {
    case "manual":
      return { causes: [createCause("hdfs/cause.manual", {}, { repair: null })] };
    case "metadata":
      return { causes: [createCause("hdfs/cause.old-metadata", { member }, { quotes, repair: null, recoveries: [] })] };
    case "disk":
      return checkMetadataDisk(inquiry, active);
    case "blocks":
      return checkAwaitedBlocks(inquiry, active, view);
    case "other":
    case null:
      return { causes: [createCause("hdfs/cause.safe-mode-start", { member }, { quotes, repair: null })] };
  }
}

async function checkMetadataDisk(
  inquiry: HdfsInquiry,
  { member, memberConfig, freeBytes }: NameNode,
): Promise<CheckResult> {
  const { reservedBytes, nameDirectories } = memberConfig.settings;
  if (freeBytes?.kind === "value" && freeBytes.value >= reservedBytes)
    return { causes: [createCause("hdfs/cause.disk-was-low", { member, freeBytes: freeBytes.value })] };
  const low = createCause("hdfs/cause.disk-low", { member, reservedBytes, directories: nameDirectories });
  const usage = await checkEach(selectLeaders(inquiry), (server) =>
    checkServerDisk(inquiry, server, listServerPaths(server, nameDirectories)),
  );
  return mergeResults([{ causes: [low] }, usage]);
}

async function checkAwaitedBlocks(inquiry: HdfsInquiry, active: NameNode, view: NameNodeStatus): Promise<CheckResult> {
  const { snapshot, read } = inquiry;
  if (!areAwaitedBlocksGone(snapshot, view)) {
    const awaited = listAwaitedDataNodes(snapshot, view);
    const code = awaited.length === 0 ? "hdfs/cause.no-reports" : "hdfs/cause.reports-awaited";
    const repair = createMessage("hdfs/cause.reports-awaited.remedy");
    const recoveries = listStarts(snapshot, awaited);
    return { causes: [createCause(code, { members: formatNameList(awaited) }, { repair, recoveries })] };
  }
  const probe = createLostFilesProbe(active.memberConfig, view.files);
  const lost = probe === null ? null : await read(active.node, probe);
  const facts = describeLostFiles(lost?.kind === "value" ? lost.value : null);
  const recoveries = [{ action: "hdfs/leave-safe-mode" }, { action: "hdfs/check-files" }];
  return { causes: [createCause("hdfs/cause.blocks-gone", facts, { recoveries }), ...listFailedVolumes(snapshot)] };
}

function listStarts(snapshot: HdfsSnapshot, members: readonly string[]): NonNullable<Cause["recoveries"]> {
  return members
    .filter((member) => findDaemon(snapshot, member)?.memberState.kind === "stopped")
    .map((target) => ({ action: "hdfs/restart-daemon", target }));
}

function listFailedVolumes(snapshot: HdfsSnapshot): readonly Cause[] {
  const members = listServingDataNodes(snapshot)
    .filter(({ failedVolumes }) => failedVolumes !== null && failedVolumes > 0)
    .map((one) => findDataNodeMemberName(snapshot, one) ?? one.name);
  return members.length === 0 ? [] : [createCause("hdfs/cause.volumes-failed", { members: formatNameList(members) })];
}

/** Finds the DataNodes and volumes whose replicas are lacking. */
export function checkAbsentReplicas({ snapshot }: HdfsInquiry): Promise<CheckResult> {
  const offline = getOfflineDataNodes(snapshot).all;
  const recoveries = [...listStarts(snapshot, offline), { action: "hdfs/check-files" }];
  const down = createCause("hdfs/cause.datanodes-down", { members: formatNameList(offline) }, { recoveries });
  const causes = [...(offline.length === 0 ? [] : [down]), ...listFailedVolumes(snapshot)];
  return Promise.resolve({ causes, ruledOut: [createMessage("hdfs/datanodes-are-whole")] });
}

/** Run it after `checkAbsentReplicas`. */
export function checkLostBlocks({ snapshot }: HdfsInquiry): Promise<CheckResult> {
  const [active, view] = [findActiveNameNode(snapshot), getActiveNameNodeStatus(snapshot)];
  if (active === null || view === null || listAwaitedDataNodes(snapshot, view).length > 0) return Promise.resolve({});
  const commands = [{ node: active.node, text: "hdfs fsck / -list-corruptfileblocks" }];
  return Promise.resolve({ causes: [createCause("hdfs/cause.blocks-lost", {}, { commands })] });
}

export function checkReplicationFactor({ snapshot }: HdfsInquiry): Promise<CheckResult> {
  const active = findActiveNameNode(snapshot);
  const count = listServingDataNodes(snapshot).filter(({ state }) => state === "In Service").length;
  const replication = getDefaultReplication(snapshot);
  if (active === null || count === 0 || count >= replication) return Promise.resolve({});
  const commands = [{ node: active.node, text: `hdfs dfs -setrep ${count} /` }];
  return Promise.resolve({
    causes: [createCause("hdfs/cause.too-few-datanodes", { count, replication }, { commands })],
  });
}

/** A DataNode subtracts the reserved space from the size of each disk. */
export function checkReservedSpace({ snapshot }: HdfsInquiry): Promise<CheckResult> {
  const serving = listServingDataNodes(snapshot);
  const hasNoCapacity = serving.length > 0 && serving.every(({ space }) => space?.capacityBytes === 0);
  return Promise.resolve(hasNoCapacity ? { causes: [createCause("hdfs/cause.no-capacity", {})] } : {});
}

/** Measures the DataNode that the finding is about, or else the fullest one. */
export function checkDataNodeDisk(inquiry: HdfsInquiry): Promise<CheckResult> {
  const { snapshot, servers, finding } = inquiry;
  const [fullest] = listServingDataNodes(snapshot)
    .toSorted((one, other) => (one.space?.remainingBytes ?? Infinity) - (other.space?.remainingBytes ?? Infinity))
    .flatMap((one) => findDataNodeMemberName(snapshot, one) ?? []);
  const chosen =
    finding.subject.kind === "cluster" ? servers.filter(({ member }) => member === fullest) : selectSubject(inquiry);
  return checkEach(chosen, (server) => {
    const stored = listServerPaths(
      server,
      findDaemon(snapshot, server.member)?.memberConfig.settings.dataDirectories ?? "",
    );
    return checkServerDisk(inquiry, server, stored);
  });
}
