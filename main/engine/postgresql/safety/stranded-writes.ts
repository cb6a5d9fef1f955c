import { createMessage, type Message } from "../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../ssh/quote";
import type { PlanLookup } from "../../api/recovery";
import type { FailedComparison, StrandedWrites } from "../../api/safety";
import { compareTimelines, findTimeline } from "../history/timelines";
import { describeWalGap, lookUpWal, type WalTail } from "../history/wal-tail";
import { lookUpSetup } from "../readings/stored-setup";
import { findServer } from "../server-lookup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findSolePrimary,
  hasStandbySignalFile,
} from "../snapshot";
import type { TimelineSwitch } from "../history/timeline-switches";
import { getSegmentName } from "../history/wal-files";

/** Counts the commits in a stopped primary's WAL after the position at which its successor's timeline branched off. */
export function describeStrandedWrites(
  snapshot: PostgresClusterSnapshot,
  member: string,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison | null {
  const server = findServer(snapshot, member);
  if (server?.memberState.kind !== "stopped" || hasStandbySignalFile(server)) return null;
  const successor = findSolePrimary(snapshot) ?? snapshot.servers.find((other) => compareTimelines(server, other) < 0);
  if (successor === undefined) return { problem: createMessage("safety/no-successor-to-compare") };
  const { timelineSwitches } = successor;
  if (timelineSwitches.kind !== "value") return { problem: timelineSwitches.reason };
  const fork = timelineSwitches.value.find(({ timeline }) => timeline === findTimeline(server));
  const reading = fork === undefined ? null : lookUpWal(server, fork.endBytes, lookUp);
  if (fork === undefined || reading === null)
    return { problem: createMessage("postgresql/fork-unknown", { member, successor: successor.member }) };
  if (reading.kind !== "value") return { problem: reading.reason };
  const wal = reading.value;
  if (wal.commitCount === 0 && wal.readToBytes === null)
    return { problem: describeWalGap(wal, member, successor.member) };
  return {
    successor: successor.member,
    lostCount: wal.commitCount,
    command: buildListingCommand(server, fork, wal),
    unit: "transactions",
    doubts: wal.readToBytes === null ? [describeWalGap(wal, member, successor.member)] : [],
    crashDoubt: findDurabilityDoubt(server, successor, lookUp),
  };
}

/** Says why a failed primary may have confirmed commits that never reached its WAL on disk. */
export function findDurabilityDoubt(
  server: PostgresServerSnapshot,
  successor: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): Message | null {
  const primary = server.member;
  const own = lookUpSetup(server, lookUp).parameters;
  const replicated = successor.setup.parameters;
  const names = replicated?.["asynchronous_committers"] ?? own?.["asynchronous_committers"];
  if (names !== undefined) return createMessage("postgresql/warning.asynchronous-commits", { primary, names });
  const setting = ["synchronous_commit", "fsync"].find((name) => own?.[name] === "off");
  if (setting !== undefined) return createMessage("postgresql/warning.not-durable", { primary, setting });
  // A setting of Evenkeel's own role or database hides the server's value from its session.
  const isRead = own !== null && replicated !== null && own["commit_level_source"] === undefined;
  return isRead ? null : createMessage("postgresql/warning.durability-unread", { primary });
}

/** The segments are named, because pg_waldump otherwise fails if the first file that it finds is still unused. */
function buildListingCommand(server: PostgresServerSnapshot, fork: TimelineSwitch, wal: WalTail): string {
  const { binDirectory, dataDirectory } = server.memberConfig.settings;
  const start = [Math.floor(fork.endBytes / 2 ** 32), fork.endBytes % 2 ** 32]
    .map((half) => half.toString(16).toUpperCase())
    .join("/");
  const segments = [fork.endBytes, Math.max(fork.endBytes, wal.lastCommitBytes)].map((bytes) =>
    getSegmentName(fork.timeline, bytes, wal.segmentBytes),
  );
  const options = ["-p", `${dataDirectory}/pg_wal`, "-t", String(fork.timeline), "-s", start];
  return quoteShellArgs([`${binDirectory}/pg_waldump`, ...options, ...segments]);
}
