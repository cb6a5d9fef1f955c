// Finds why a broker's requests fail or are slow.
import { readFacts, getNamedMember } from "../../../../../contract/i18n/facts";
import type { FailureFacts } from "../../../../../contract/model/finding-facts";
import type { Check } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { compareReadings } from "../../../shared/load/increases";
import { formatTruncatedList } from "../../model/name-lists";
import { findServer, type KafkaSnapshot } from "../../snapshot";
import type { TrafficCounters } from "../../reading/traffic";

const minFollowerShare = 0.7;

/** The broker does not log these errors by default. */
const unloggedErrors = new Map([
  ["Produce MESSAGE_TOO_LARGE", "kafka/cause.message-too-large"],
  ["OffsetCommit UNKNOWN_MEMBER_ID", "kafka/cause.consumer-expelled"],
] as const);

export const failingRequestChecks: readonly Check<KafkaSnapshot>[] = [
  ({ finding }) => {
    const codes = [...unloggedErrors].filter(([error]) => error === readFacts<FailureFacts>(finding.facts).error);
    return Promise.resolve({ causes: codes.map(([, code]) => createCause(code, {})) });
  },
  checkLogs({
    signs: [
      {
        code: "kafka/cause.key-missing",
        pattern: /Compacted topic cannot accept message without key in topic partition (?<topic>[\w.-]{1,249})-\d/,
      },
      {
        // Older versions do not say what is wrong with the records.
        code: "kafka/cause.records-invalid",
        pattern: /Error processing append operation on partition (?<topic>[\w.-]{1,249})-\d/,
        within: /Invalid(?:Record|Timestamp)Exception/,
      },
    ],
    failure: /Error processing append operation/,
  }),
];

export const checkFollowerWait: Check<KafkaSnapshot> = ({ snapshot, finding }) => {
  const broker = findServer(snapshot, getNamedMember(finding.facts) ?? "");
  if (broker === null) return Promise.resolve({});
  const share = compareReadings(broker.previous?.traffic, broker.traffic, computeFollowerShare);
  if (share.kind !== "value" || share.value < minFollowerShare) return Promise.resolve({});
  const inSyncIds = new Set(
    snapshot.partitions.flatMap(({ leader, inSync }) => (leader === broker.nodeId ? inSync : [])),
  );
  const followers = snapshot.servers.filter((one) => one !== broker && inSyncIds.has(one.nodeId));
  const facts = { share: share.value, followers: formatTruncatedList(followers.map(({ member }) => member)) };
  return Promise.resolve({ causes: [createCause("kafka/cause.followers-slow", facts)] });
};

function computeFollowerShare(before: TrafficCounters, now: TrafficCounters): number | null {
  const from = before.requests?.get("Produce");
  const to = now.requests?.get("Produce");
  if (from?.busyMs == null || to?.busyMs == null || from.remoteMs === null || to.remoteMs === null) return null;
  return to.busyMs > from.busyMs ? Math.min(1, (to.remoteMs - from.remoteMs) / (to.busyMs - from.busyMs)) : null;
}
