import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../../api/recovery";
import { judgeDurability } from "../../../server/model/wal/durability";
import type { DiscardedWrites, FailedComparison, StrandedWrites, WritesCopy } from "../../../../api/safety";
import { compareTimelines, findTimeline } from "../../model/history/timelines";
import {
  countCommitsAfter,
  describeUnknownFork,
  type Fork,
  listCopiesAfter,
} from "../../../server/model/wal/after-fork";
import { locateWal } from "../../model/history/stored-wal";
import { lookUpSetup } from "../../reading/stored-setup";
import { conditions } from "../conditions";
import { isWalPartOfPrimary } from "../rejoining/divergence";
import { findServer } from "../../model/server-lookup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findSolePrimary,
  hasStandbySignalFile,
} from "../../snapshot";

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
  return compareWithSuccessor(server, successor, lookUp);
}

/** A standby holds writes of its own too, if it followed the old primary further than the successor did. */
export function describeOverwrittenWrites(
  snapshot: PostgresClusterSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const [server, primary] = [findServer(snapshot, member), findSolePrimary(snapshot)];
  if (server === null || primary === null) return null;
  const { dataFiles, memberState } = server;
  if (dataFiles.kind === "value" && dataFiles.value.kind !== "present") return null;
  const isStandby = memberState.kind === "standby" || hasStandbySignalFile(server);
  if (isStandby && isWalPartOfPrimary(snapshot, server, lookUp)) return null;
  return {
    writes: compareWithSuccessor(server, primary, lookUp),
    copies: listCopies(snapshot, server, lookUp),
    isOutOfService: conditions.stopped(member),
  };
}

export function listCopies(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  lookUp: PlanLookup,
): readonly WritesCopy[] {
  const [wal, primary] = [locateWal(server), findSolePrimary(snapshot)];
  return wal === null || primary === null ? [] : listCopiesAfter(wal, findFork(server, primary), lookUp);
}

function compareWithSuccessor(
  server: PostgresServerSnapshot,
  successor: PostgresServerSnapshot,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison {
  const { timelineSwitches } = successor;
  if (timelineSwitches.kind !== "value") return { problem: timelineSwitches.reason };
  const wal = locateWal(server);
  const fork = findFork(server, successor);
  if (wal === null || fork === null) return describeUnknownFork(server.member, successor.member);
  return countCommitsAfter(wal, fork, findDurabilityDoubt(server, successor, lookUp), lookUp);
}

function findFork(server: PostgresServerSnapshot, { member, timelineSwitches }: PostgresServerSnapshot): Fork | null {
  const switches = timelineSwitches.kind === "value" ? timelineSwitches.value : [];
  const found = switches.find(({ timeline }) => timeline === findTimeline(server));
  return found === undefined ? null : { successor: member, atBytes: found.endBytes };
}

/** Says why a failed primary may have confirmed commits that never reached its WAL on disk. */
export function findDurabilityDoubt(
  server: PostgresServerSnapshot,
  successor: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): Message | null {
  return judgeDurability(server.member, lookUpSetup(server, lookUp).parameters, successor.setup.parameters);
}
