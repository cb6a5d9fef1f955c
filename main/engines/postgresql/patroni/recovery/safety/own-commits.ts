// Patroni rewinds or reinitializes a member whose WAL goes beyond the fork of the leader's timeline.
import { createMessage } from "../../../../../../contract/i18n/message";
import type { Reading } from "../../../../../remote/probe/probe";
import type { PlanLookup } from "../../../../api/recovery";
import type { DiscardedWrites, FailedComparison, StrandedWrites } from "../../../../api/safety";
import { buildHostOrContainerCommand } from "../../../../shared/control/container";
import { parseServiceControl } from "../../../../shared/control/service-control";
import {
  countCommitsAfter,
  describeUnknownFork,
  listCopiesAfter,
  listWalCopies,
  type Fork,
} from "../../../server/model/wal/after-fork";
import { judgeDurability } from "../../../server/model/wal/durability";
import { parseLsn, type StoredWal } from "../../../server/model/wal/wal-tail";
import {
  findMember,
  getPostmasterPid,
  listWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../../snapshot";

export function describeDiscardedWrites(
  snapshot: PatroniSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const target = findMember(snapshot, member);
  if (target?.memberState.kind !== "stopped" && target?.memberState.kind !== "hung") return null;
  const found = compareWithCluster(snapshot, target, lookUp);
  if (found === null) return null;
  return { ...found, isOutOfService: createMessage("patroni/holds.stopped", { member }) };
}

/** A member that is reinitialized may be a demoted leader, or a replica that followed the old leader beyond the fork. */
export function describeOverwrittenWrites(
  snapshot: PatroniSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const target = findMember(snapshot, member);
  const successor = target && findSuccessor(snapshot, target);
  if (target === null || successor === null || !mayHaveDiverged(target, successor)) return null;
  const isOutOfService = createMessage("patroni/holds.takes-no-writes", { member });
  return { ...compareWithSuccessor(target, successor, lookUp), isOutOfService };
}

/** A cluster that is still on its first timeline has never changed its leader. */
function mayHaveDiverged(target: PatroniMember, successor: PatroniMember): boolean {
  const { dataFiles, memberState } = target;
  if (dataFiles.kind === "value" && dataFiles.value.kind !== "present") return false;
  const timeline = findTimeline(target);
  if (timeline === null) return findTimeline(successor) !== 1;
  const isStandby =
    memberState.kind === "replica" ||
    (dataFiles.kind === "value" && "isStandby" in dataFiles.value && dataFiles.value.isStandby);
  return !isStandby || timeline !== findTimeline(successor);
}

export function describeStrandedWrites(
  snapshot: PatroniSnapshot,
  member: string,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison | null {
  const found = describeDiscardedWrites(snapshot, member, lookUp);
  return found === null || found.mayStillLead === true ? null : found.writes;
}

type OwnCommits = Pick<DiscardedWrites, "writes" | "copies" | "mayStillLead">;

function compareWithCluster(snapshot: PatroniSnapshot, target: PatroniMember, lookUp: PlanLookup): OwnCommits | null {
  const { dataFiles, takesWrites } = target;
  const successor = findSuccessor(snapshot, target);
  if (getPostmasterPid(target) !== null)
    return takesWrites === false || successor === null ? null : describeSecondPrimary(target, lookUp);
  // A cluster that is still on its first timeline has never changed its leader.
  if (dataFiles.kind !== "value")
    return successor === null || findTimeline(successor) === 1
      ? null
      : { writes: { problem: dataFiles.reason }, copies: [] };
  if (dataFiles.value.kind !== "present" || dataFiles.value.timeline === null) return null;
  const { isStandby, timeline } = dataFiles.value;
  if (successor === null) return isStandby ? null : compareWithReplicas(snapshot, target, lookUp);
  if (isStandby && timeline === findTimeline(successor)) return null;
  const found = compareWithSuccessor(target, successor, lookUp);
  // A replica's WAL usually ends before the fork, where there is nothing to read. It may also be a leader that Patroni demoted.
  return isStandby && !hasCommits(found) ? null : found;
}

/** Without a leader, the member with the latest timeline will become it. */
function findSuccessor(snapshot: PatroniSnapshot, target: PatroniMember): PatroniMember | null {
  const writer = listWritableMembers(snapshot).find((one) => one !== target);
  if (writer !== undefined) return writer;
  const [latest] = snapshot.members
    .filter((one) => (findTimeline(one) ?? 0) > (findTimeline(target) ?? Infinity))
    .toSorted((one, other) => (findTimeline(other) ?? 0) - (findTimeline(one) ?? 0));
  return latest ?? null;
}

function findTimeline({ status, dataFiles }: PatroniMember): number | null {
  const stored = dataFiles.kind === "value" && dataFiles.value.kind === "present" ? dataFiles.value.timeline : null;
  return (status.kind === "value" ? status.value.timeline : null) ?? stored;
}

/** Its WAL still grows, so it cannot be counted, and the plan saves it after it has been killed. */
function describeSecondPrimary(target: PatroniMember, lookUp: PlanLookup): OwnCommits {
  const problem = createMessage("patroni/compare.still-runs", { member: target.member });
  return { writes: { problem }, copies: listCopiesAfter(locateWal(target, lookUp), null, lookUp) };
}

function compareWithSuccessor(target: PatroniMember, successor: PatroniMember, lookUp: PlanLookup): OwnCommits {
  const wal = locateWal(target, lookUp);
  const fork = readFork(successor, wal.timeline, lookUp);
  // Patroni gives all members the same parameters, so the successor's stand for those of the stopped leader.
  const { parameters } = successor.setup;
  const writes =
    fork === null
      ? describeUnknownFork(target.member, successor.member)
      : countCommitsAfter(wal, fork, judgeDurability(target.member, parameters, parameters), lookUp);
  return { writes, copies: listCopiesAfter(wal, fork, lookUp) };
}

/** Until the leader key expires, it is open whether the member leads again or the most advanced replica does. */
function compareWithReplicas(snapshot: PatroniSnapshot, target: PatroniMember, lookUp: PlanLookup): OwnCommits | null {
  const [best] = snapshot.members
    .flatMap(({ member, memberState }): readonly Fork[] => {
      if (memberState.kind !== "replica") return [];
      const { receivedBytes, replayedBytes } = memberState.status;
      return [{ successor: member, atBytes: Math.max(receivedBytes ?? 0, replayedBytes ?? 0) }];
    })
    .toSorted((one, other) => other.atBytes - one.atBytes);
  if (best === undefined) return null;
  const wal = locateWal(target, lookUp);
  // Copying the data directory would outlast the leader key, and so cause the loss.
  const found = { writes: countCommitsAfter(wal, best, null, lookUp), copies: listWalCopies(wal, best, lookUp) };
  return hasCommits(found) ? { ...found, mayStillLead: true } : null;
}

function hasCommits({ writes }: OwnCommits): boolean {
  return !("problem" in writes) && writes.lostCount > 0;
}

/** postmaster.opts begins with the server's program: `/usr/lib/postgresql/15/bin/postgres "-D" …`. Without it, awk reads the WAL. */
function locateWal(target: PatroniMember, lookUp: PlanLookup): StoredWal {
  const { member, node, memberConfig } = target;
  const program = readDataFile(target, "postmaster.opts", '1s/ ".*//p', lookUp);
  const binDirectory = program?.kind === "value" ? program.value.replace(/\/[^/]*$/, "") : "";
  const settings = { ...memberConfig.settings, binDirectory };
  return {
    member,
    node,
    settings,
    timeline: findTimeline(target) ?? 0,
    process: getProcess(target),
    mayHaveCanary: true,
  };
}

/** A line of a timeline's history file is `1<tab>0/401BEB8<tab>no recovery target specified`. */
function readFork(successor: PatroniMember, timeline: number, lookUp: PlanLookup): Fork | null {
  const name = (findTimeline(successor) ?? 0).toString(16).toUpperCase().padStart(8, "0");
  const line = readDataFile(successor, `pg_wal/${name}.history`, `/^${timeline}[[:space:]]/p`, lookUp);
  const position = line?.kind === "value" ? /^\d+\s+(\w+\/\w+)/.exec(line.value)?.[1] : undefined;
  return position === undefined ? null : { successor: successor.member, atBytes: parseLsn(position) };
}

function readDataFile(server: PatroniMember, file: string, filter: string, lookUp: PlanLookup): Reading<string> | null {
  const { control, account, dataDirectory } = server.memberConfig.settings;
  const argv = ["sed", "-n", filter, `${dataDirectory}/${file}`] as const;
  const command = buildHostOrContainerCommand(parseServiceControl(control), account, argv, getProcess(server));
  return lookUp(server.node, { ask: { kind: "run", command }, parse: (text) => text.trim() });
}

function getProcess({ memberState }: PatroniMember): StoredWal["process"] {
  return memberState.kind === "stopped" ? "stopped" : "running";
}
