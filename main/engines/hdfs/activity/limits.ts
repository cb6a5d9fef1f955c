import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { LimitReading } from "../../../../contract/model/limits";
import type { Reading } from "../../../remote/probe/probe";
import { divideObjects } from "../health/diagnostics/objects";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { type LimitEntry, listLimitsIn } from "../../shared/load/limits";
import { getDetailValue } from "../../shared/rest/details";
import { type DirectoryUse, isSearchedForQuotas, mayReadDirectories } from "../reading/directories";
import type { NameNodeStatus } from "../reading/name-node";
import { type HdfsSnapshot, type NameNode, findActiveNameNode } from "../snapshot";

/** A full quota is a limit that someone chose, so it only warns unless the NameNode is refusing calls for one. */
export function listHdfsLimits(snapshot: HdfsSnapshot): readonly LimitReading[] {
  const active = findActiveNameNode(snapshot);
  if (active?.answer.kind !== "value") return [];
  const { member, memberConfig, answer } = active;
  const notRead = {
    kind: "not-there",
    reason: createMessage("hdfs/directories-need-ticket"),
    evidence: answer.evidence,
  } as const;
  const directoryUse = mayReadDirectories(memberConfig) ? active.directoryUse : notRead;
  return [
    ...listLimitsIn("hdfs/limit.items", member, directoryUse, listItemLimits),
    ...listLimitsIn("hdfs/limit.names", member, directoryUse, (use) => listNameQuotas(use, active)),
    ...listLimitsIn("hdfs/limit.space", member, directoryUse, (use) => listSpaceQuotas(use, active)),
    ...listLimitsIn("hdfs/limit.objects", member, answer, (status) => listObjectLimit(status, directoryUse)),
  ];
}

function addProblem(entries: readonly LimitEntry[], reason: Message | null): readonly LimitEntry[] {
  return reason === null ? entries : [...entries, { reason }];
}

function listItemLimits({ maxItems, directories, listingProblem }: DirectoryUse): readonly LimitEntry[] {
  if (maxItems.kind !== "value") return [{ reason: maxItems.reason }];
  const entries = directories.map(({ path, itemCount }): LimitEntry => ({
    subject: path,
    used: itemCount,
    limit: maxItems.value,
    parts: "subject",
  }));
  return addProblem(entries, listingProblem);
}

function findQuotaProblem(
  { quotaProblem, listingProblem }: DirectoryUse,
  { answer, memberConfig }: NameNode,
): Message | null {
  if (answer.kind === "value" && isSearchedForQuotas(answer.value)) return quotaProblem ?? listingProblem;
  return memberConfig.settings.quotaDirectories === "" ? createMessage("hdfs/quotas-not-searched") : quotaProblem;
}

function formatQuotaCommand(option: string, path: string, used: number, limit: number): string {
  return quoteShellArgs(["hdfs", "dfsadmin", option, String(2 * Math.max(used, limit)), path]);
}

function listNameQuotas(use: DirectoryUse, active: NameNode): readonly LimitEntry[] {
  const entries = use.quotas
    .filter(({ maxNames }) => maxNames >= 0)
    .map(({ path, names: used, maxNames: limit }): LimitEntry => {
      const command = formatQuotaCommand("-setQuota", path, used, limit);
      return { subject: path, used, limit, parts: "subject", command, isWarningOnly: !active.refusesForQuota.names };
    });
  return addProblem(entries, findQuotaProblem(use, active));
}

/** A write fails as soon as a whole new block no longer fits, however small the file is. */
function listSpaceQuotas(use: DirectoryUse, active: NameNode): readonly LimitEntry[] {
  const limited = use.quotas.filter(({ maxBytes }) => maxBytes >= 0);
  if (use.newBlockBytes.kind !== "value" && limited.length > 0) return [{ reason: use.newBlockBytes.reason }];
  const blockBytes = getDetailValue(use.newBlockBytes) ?? 0;
  const entries = limited.map(({ path, bytes, maxBytes: limit }): LimitEntry => {
    const used = bytes + blockBytes;
    const command = formatQuotaCommand("-setSpaceQuota", path, used, limit);
    return {
      subject: path,
      used,
      limit,
      parts: "subject",
      command,
      facts: { bytes, blockBytes },
      isWarningOnly: !active.refusesForQuota.space,
    };
  });
  return addProblem(entries, findQuotaProblem(use, active));
}

/** Once it is reached, all writes fail, which `ObjectLimitReached` reports. */
function listObjectLimit(
  { maxObjects, files, blocks }: NameNodeStatus,
  use: Reading<DirectoryUse> | undefined,
): readonly LimitEntry[] {
  if (maxObjects === null || files === null || files + blocks.total >= maxObjects) return [];
  return [
    {
      subject: "dfs.namenode.max.objects",
      used: files + blocks.total,
      limit: maxObjects,
      parts: use ? divideObjects(use, files) : "subject",
    },
  ];
}
