// Names the directory with most files, from the counts that the search for quotas has read.
import { createMessage } from "../../../../../contract/i18n/message";
import { divideTotal } from "../../../../../contract/logic/parts";
import type { Breakdown, Part } from "../../../../../contract/model/parts";
import type { Reading } from "../../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import type { DirectoryUse } from "../../reading/directories";
import { findActiveNameNode, getActiveNameNodeStatus, type HdfsSnapshot } from "../../snapshot";

interface Holder {
  readonly path: string;
  readonly count: number;
}

/** A smaller directory explains nothing. */
const minShare = 0.1;
/** A subdirectory with this much of its parent's files is the better answer. */
const dominantShare = 0.8;

/** Only the upper directories are counted, so the cause is likely. */
export function checkObjectHolder({ snapshot }: Inquiry<HdfsSnapshot>): Promise<CheckResult> {
  const use = findActiveNameNode(snapshot)?.directoryUse;
  const total = getActiveNameNodeStatus(snapshot)?.files;
  if (use === undefined || total == null) return Promise.resolve({});
  if (use.kind !== "value") return Promise.resolve({ unread: [use.reason] });
  const holder = findLargestDirectory(listDirectories(use.value));
  if (holder === undefined || holder.count < minShare * total)
    return Promise.resolve({ unread: [use.value.listingProblem ?? use.value.quotaProblem ?? []].flat() });
  const cause = createCause("hdfs/cause.most-objects", { ...holder, total }, { certainty: "likely", repair: null });
  return Promise.resolve({ causes: [cause] });
}

/** Of a directory and those within it, only the one that says most is listed. */
export function divideObjects(use: Reading<DirectoryUse>, total: number | null): Breakdown {
  const title = createMessage("parts/directories");
  if (use.kind !== "value") return { title, reason: use.reason };
  const parts: Part[] = [];
  let rest = listDirectories(use.value);
  for (let holder = findLargestDirectory(rest); holder && parts.length < 3; holder = findLargestDirectory(rest)) {
    const { path, count } = holder;
    parts.push({ name: path, amount: count });
    rest = rest.filter((one) => !`${one.path}/`.startsWith(`${path}/`) && !path.startsWith(`${one.path}/`));
  }
  return divideTotal(title, "count", parts, total);
}

/** In a large namespace, only a directory's own entries are known. */
function listDirectories({ quotas, directories }: DirectoryUse): readonly Holder[] {
  return [
    ...quotas.map(({ path, names }) => ({ path, count: names })),
    ...directories.map(({ path, itemCount }) => ({ path, count: itemCount })),
  ].toSorted((one, other) => other.count - one.count);
}

function findLargestDirectory(all: readonly Holder[]): Holder | undefined {
  let [holder] = all;
  for (const one of all)
    if (holder && one.path.startsWith(`${holder.path}/`) && one.count >= dominantShare * holder.count) holder = one;
  return holder;
}
