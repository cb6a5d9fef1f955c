// Finds what fills etcd's database: free pages, the current keys or their history.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { rankBy, sumBy } from "../../../../../contract/logic/activity";
import { divideTotal } from "../../../../../contract/logic/parts";
import type { Finding } from "../../../../../contract/model/health";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import type { LoadReader } from "../../../api/load-reader";
import type { PartsReader } from "../../../api/totals";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import type { EtcdMemberConfig } from "../../settings";
import type { EtcdSnapshot } from "../../snapshot";
import { readKeyUsage, type KeyUsage } from "./read-keys";

interface Database {
  readonly usedBytes: number;
  /** The revisions since the last compaction, or null if they are not known. */
  readonly keptRevisions: number | null;
}

/** Pages are not full, so even a database without history is larger than its keys. */
const minShareOfCurrentKeys = 0.6;
const minRevisionsPerKey = 0.1;

export async function checkQuotaHolder(inquiry: Inquiry<EtcdSnapshot>): Promise<CheckResult> {
  const server = selectSubject(inquiry).find(({ isStopped, isReachable }) => isReachable && !isStopped);
  const own = inquiry.snapshot.members.find(({ member }) => member === server?.member);
  if (own?.status.kind !== "value") return {};
  const { dbBytes, dbInUseBytes, revision } = own.status.value;
  if (dbInUseBytes > 0 && dbInUseBytes < dbBytes / 2) {
    const facts = { member: own.member, dbBytes, freeBytes: dbBytes - dbInUseBytes };
    return { causes: [createCause("etcd/cause.free-pages", facts, { repair: null })] };
  }
  const usage = await readUsageOnce(inquiry.finding, own.memberConfig, (probe) => inquiry.read(own.node, probe));
  if ("code" in usage) return { unread: [usage] };
  const compacted = own.metrics.kind === "value" ? own.metrics.value.compactRevision : null;
  const keptRevisions = compacted === null ? null : revision - compacted;
  return explainUsage(usage, { usedBytes: dbInUseBytes || dbBytes, keptRevisions });
}

/** A compaction frees only history, so it is no cure for current keys. */
export function explainUsage({ prefixes, unreadCount }: KeyUsage, { usedBytes, keptRevisions }: Database): CheckResult {
  const unread = unreadCount === 0 ? [] : [createMessage("etcd/keys-not-sampled", { count: unreadCount })];
  const keyCount = sumBy(prefixes, ({ count }) => count);
  const [largest] = rankBy(prefixes, ({ bytes }) => bytes);
  const [busiest] = rankBy(prefixes, ({ writes }) => writes);
  if (largest === undefined || busiest === undefined) return { unread };

  const lacksHistory = keptRevisions !== null && keptRevisions < minRevisionsPerKey * keyCount;
  if (lacksHistory || sumBy(prefixes, ({ bytes }) => bytes) >= minShareOfCurrentKeys * usedBytes) {
    const facts = { ...largest, bytes: Math.min(largest.bytes, usedBytes) };
    return { causes: [createCause("etcd/cause.current-keys", facts, { recoveries: [] })] };
  }
  if (unreadCount > keyCount) return { unread };
  return { unread, causes: [createCause("etcd/cause.history", { ...busiest }, { certainty: "likely" })] };
}

export const readPrefixes: PartsReader<EtcdSnapshot> = async ({ snapshot, finding, server: { member }, read }) => {
  const own = snapshot.members.find((one) => one.member === member);
  if (own === undefined) return [];
  const title = createMessage("parts/key-sizes", { member });
  const usage = await readUsageOnce(finding, own.memberConfig, read);
  if ("code" in usage) return [{ title, reason: usage }];
  const divide = (field: "bytes" | "writes") =>
    usage.prefixes.map(({ prefix, count, [field]: amount }) => ({
      name: prefix,
      amount,
      note: createMessage("parts/note.key-count", { count }),
    }));
  return [
    divideTotal(title, "bytes", divide("bytes")),
    divideTotal(createMessage("parts/key-writes", { member }), "count", divide("writes")),
  ];
};

const usageByFinding = new WeakMap<Finding, Promise<KeyUsage | Message>>();

/** The cause and the parts of a finding share one walk. */
function readUsageOnce(
  finding: Finding,
  config: EtcdMemberConfig,
  read: LoadReader["read"],
): Promise<KeyUsage | Message> {
  const usage = usageByFinding.get(finding) ?? readKeyUsage(config, read);
  usageByFinding.set(finding, usage);
  return usage;
}
