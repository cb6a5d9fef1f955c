import type { MessageParam } from "../../../../contract/i18n/message";
import type { OpenFileFacts } from "../../../../contract/model/finding-facts";
import type { FindingGroup } from "../../api/findings";
import { checkFileHolder } from "../../shared/investigate/check-clients";
import { slowDiskCheck, peerChecks } from "./diagnostics";
import type { EtcdMember, EtcdSnapshot } from "../snapshot";
import { createMemberRule } from "./common";

const fsyncWatchMs = 500;
const fsyncDegradedMs = 1_000;
const commitWatchMs = 250;
const roundTripWatchMs = 150;
const filesWatchRatio = 0.8;
/** This many leader changes within 15 minutes raise a finding, as in etcd's own alert rule. */
const leaderChangesThreshold = 4;
const maxPendingProposals = 100;
const maxFailedPerSecond = 5;

export const loadFindings = {
  "etcd/FsyncSlow": {
    level: "watch",
    consequences: [],
    checks: "states-its-cause",
    find: createMemberRule((member) => {
      const upToMs = member.since?.fsyncMs ?? null;
      if (upToMs === null || upToMs < fsyncWatchMs) return null;
      return {
        facts: toDurationParams(upToMs, member, "fsync"),
        level: upToMs >= fsyncDegradedMs ? "degraded" : "watch",
        of: "metrics",
      };
    }),
  },
  "etcd/CommitSlow": {
    level: "watch",
    consequences: [],
    checks: [],
    find: createMemberRule((member) => {
      const upToMs = member.since?.commitMs ?? null;
      return upToMs === null || upToMs < commitWatchMs
        ? null
        : { facts: toDurationParams(upToMs, member, "commit"), of: "metrics" };
    }),
  },
  "etcd/LeaderChanging": {
    level: "watch",
    consequences: [],
    checks: [slowDiskCheck, ...peerChecks],
    find: createMemberRule(({ elections }) =>
      elections !== null && elections.changes >= leaderChangesThreshold
        ? { facts: { changes: elections.changes, withinMs: elections.withinMs }, of: "metrics" }
        : null,
    ),
  },
  "etcd/PeersSlow": {
    level: "watch",
    consequences: [],
    checks: [],
    find: createMemberRule((member) => {
      const upToMs = member.elections?.roundTripMs ?? null;
      return upToMs === null || upToMs <= roundTripWatchMs
        ? null
        : { facts: toDurationParams(upToMs, member, "roundTrip"), of: "metrics" };
    }),
  },
  "etcd/ProposalsFailing": {
    level: "watch",
    consequences: ["some-clients-refused now"],
    checks: [],
    find: createMemberRule(({ since }) =>
      since !== null && since.proposalsFailed / since.seconds > maxFailedPerSecond
        ? { facts: { failed: since.proposalsFailed, seconds: Math.round(since.seconds) }, of: "metrics" }
        : null,
    ),
  },
  "etcd/ProposalsPending": {
    level: "watch",
    consequences: [],
    checks: [],
    find: createMemberRule(({ metrics }) => {
      const pending = metrics.kind === "value" ? metrics.value.proposalsPending : null;
      return pending !== null && pending > maxPendingProposals ? { facts: { pending }, of: "metrics" } : null;
    }),
  },
  "etcd/FilesNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
    find: createMemberRule(({ metrics }) => {
      if (metrics.kind !== "value") return null;
      const { openFiles, maxFiles } = metrics.value;
      if (openFiles === null || maxFiles === null || openFiles / maxFiles < filesWatchRatio) return null;
      return { facts: { openFiles, maxFiles } satisfies OpenFileFacts, of: "metrics" };
    }),
  },
} satisfies FindingGroup<"etcd", EtcdSnapshot>;

/**
 * Builds the message parameters for a latency taken from a histogram. The last bucket has no upper bound, so an
 * infinite latency is shown as more than the highest finite bound of that histogram.
 */
function toDurationParams(
  upToMs: number,
  { metrics }: EtcdMember,
  histogram: "fsync" | "commit" | "roundTrip",
): Readonly<Record<string, MessageParam>> {
  if (Number.isFinite(upToMs)) return { tookMs: upToMs };
  const bounds = (metrics.kind === "value" ? metrics.value[histogram] : []).map(({ upTo }) => upTo * 1000);
  return { tookMs: Math.max(0, ...bounds.filter(Number.isFinite)), cause: "overflow" };
}
