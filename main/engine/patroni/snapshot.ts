import type { Reachability } from "../../../contract/model/health";
import { sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import { notServing, type NotServing } from "../shared/member-process";
import { countStalledWrites } from "../shared/postgresql-server/stalls";
import { blocksSince, type Blocks } from "../shared/postgresql-server/blocks";
import type { Archiving, PreparedTransaction } from "../shared/postgresql-server/probes";
import { growthOfSlots, type SlotKeeper } from "../shared/postgresql-server/slots";
import { keepsRestarting, type Liveness } from "../shared/process-liveness";
import { toldByMajority, toldByMost } from "../shared/told-by-most";
import type { ClusterSettings, ClusterView, ListedMember, MemberStatus, PastChange } from "./answers";
import type { PatroniProbes, StoreHealth } from "./probes";
import type { Postmaster, ServerState } from "./server";
import type { PatroniSite, patroniSettings } from "./settings";

/**
 * What a member is now. `leader` takes writes and is named by its own view; `keyless` takes writes and is not; `serverless` is a Patroni
 * whose PostgreSQL does not run. The others are what Patroni is, whatever its PostgreSQL does: that takes writes without it too.
 */
export type Standing =
  | { readonly kind: "leader" | "keyless" | "standby-leader" | "replica" | "serverless"; readonly status: MemberStatus }
  | NotServing;

export interface PatroniMember extends SlotKeeper {
  readonly site: PatroniSite;
  readonly member: string;
  readonly node: string;
  /** Its name in the cluster. */
  readonly name: string;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly status: Reading<MemberStatus>;
  readonly cluster: Reading<ClusterView>;
  readonly settings: Reading<ClusterSettings>;
  readonly history: Reading<readonly PastChange[]>;
  readonly server: Reading<ServerState>;
  readonly postmaster: Reading<Postmaster>;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly archiving: Reading<Archiving>;
  readonly liveness: Reading<Liveness>;
  readonly store: Reading<StoreHealth>;
  /** As PostgreSQL says, else as Patroni says, else as the server's processes show; null when nothing tells. */
  readonly takesWrites: boolean | null;
  /** As the store lists it; null where nobody tells, or it is not listed. */
  readonly listed: ListedMember | null;
  /** Since the reading before the member has not seen its store. */
  readonly storeStoodStill: boolean;
  readonly blocks: Blocks | null;
  readonly stalledWriteCount: number;
  readonly keepsRestarting: boolean;
}

export interface PatroniSnapshot {
  readonly members: readonly PatroniMember[];
  /** The list as the leader tells it, else as anyone does; null where nobody could be asked. */
  readonly view: ClusterView | null;
  readonly settings: ClusterSettings | null;
}

type Readings = MemberReadings<typeof patroniSettings, PatroniProbes>;

export function snapshotMembers(all: readonly Readings[]): PatroniSnapshot {
  const view = bestView(all);
  return {
    view,
    settings: settingsOfMost(all),
    members: all.map(({ site, reachability, readings, previous }) => ({
      site,
      member: site.member,
      node: site.node,
      name: site.settings.name,
      reachability,
      standing: standingOf(site, readings, previous),
      ...readings,
      takesWrites: takesWrites(readings),
      listed: view?.members.find(({ name }) => name === site.settings.name) ?? null,
      storeStoodStill: previous === undefined || isSameSight(previous.status, readings.status),
      blocks: previous === undefined ? null : blocksSince(previous.server, readings.server),
      stalledWriteCount: countStalledWrites(previous?.server, readings.server),
      slotGrowth: previous === undefined ? new Map() : growthOfSlots(previous.slotsEachMinute, readings.slots),
      keepsRestarting: keepsRestarting(previous?.liveness, readings.liveness),
    })),
  };
}

/** One that asks another store, or has lost its own, may tell others; where two tell different ones, the one that takes writes counts. */
function settingsOfMost(all: readonly Readings[]): ClusterSettings | null {
  return toldByMost(
    all.flatMap(({ readings }) =>
      readings.settings.kind === "value"
        ? [
            {
              says: readings.settings.value,
              text: JSON.stringify(readings.settings.value),
              epoch: Number(takesWrites(readings) === true),
            },
          ]
        : [],
    ),
  );
}

/**
 * Views may be old where a member lost its store, so the one whose own teller it names as leader comes first; of two such the one whose leader
 * most members name, for a member that asks another store leads there.
 */
function bestView(all: readonly Readings[]): ClusterView | null {
  const told = all.flatMap(({ site, readings }) =>
    readings.cluster.kind === "value"
      ? [
          {
            view: readings.cluster.value,
            isOwn: leaderIn(readings.cluster.value) === site.settings.name && takesWrites(readings) === true,
          },
        ]
      : [],
  );
  const most = toldByMajority(told.map(({ view }) => leaderIn(view) ?? ""));
  const best =
    told.find(({ isOwn, view }) => isOwn && leaderIn(view) === most) ??
    told.find(({ isOwn }) => isOwn) ??
    told.find(({ view }) => leaderIn(view) !== null) ??
    told[0];
  return best?.view ?? null;
}

export function leaderIn(view: ClusterView): string | null {
  return view.members.find(({ role }) => role === "leader" || role === "standby_leader")?.name ?? null;
}

function takesWrites({ server, status, postmaster }: Readings["readings"]): boolean | null {
  if (server.kind === "value") return !server.value.isInRecovery;
  if (status.kind === "value" && status.value.state === "running") return status.value.role === "primary";
  if (postmaster.kind !== "value") return null;
  return postmaster.value.kind === "running" ? postmaster.value.takesWrites : false;
}

function standingOf(
  { member, settings }: PatroniSite,
  { status, cluster, liveness, activity, postmaster }: Readings["readings"],
  previous: Readings["previous"],
): Standing {
  if (status.kind === "value") {
    const { state, role } = status.value;
    if (state === "unknown") return unanswered(member, status.value, postmaster);
    // From 4.0 on a replica that follows says `streaming`.
    if (state !== "running" && state !== "streaming") return { kind: "serverless", status: status.value };
    if (role === "standby-leader") return { kind: "standby-leader", status: status.value };
    if (role !== "primary") return { kind: "replica", status: status.value };
    const isNamed = cluster.kind !== "value" || leaderIn(cluster.value) === settings.name;
    return { kind: isNamed ? "leader" : "keyless", status: status.value };
  }
  // Nobody receives anything from a Patroni. That its server feeds replicas says nothing of it: a server does so without its Patroni too.
  const witnesses = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
  return notServing("patroni", member, status.reason, witnesses);
}

/** `unknown` is what Patroni says when its PostgreSQL did not answer it, which proves nothing while the host shows the process. */
function unanswered(member: string, status: MemberStatus, postmaster: Reading<Postmaster>): Standing {
  const reason = sentence("patroni/server-silent", { member });
  if (postmaster.kind !== "value") return { kind: "refusing", reason };
  return postmaster.value.kind === "running"
    ? { kind: "silent", pid: postmaster.value.pid, reason }
    : { kind: "serverless", status };
}

function isSameSight(before: Reading<MemberStatus>, now: Reading<MemberStatus>): boolean {
  return before.kind === "value" && now.kind === "value" && before.value.storeSeenAt === now.value.storeSeenAt;
}

/** A member whose Patroni answers. */
export type Answering = PatroniMember & { readonly standing: Extract<Standing, { readonly status: MemberStatus }> };

export function answering({ members }: PatroniSnapshot): readonly Answering[] {
  return members.filter((member): member is Answering => "status" in member.standing);
}

/** As the store says, or any member of itself. */
export function isPaused(snapshot: PatroniSnapshot): boolean {
  return snapshot.view?.isPaused === true || answering(snapshot).some(({ standing }) => standing.status.isPaused);
}

/** Members of which it cannot be told whether they take writes. */
export function undetermined({ members }: PatroniSnapshot): readonly PatroniMember[] {
  return members.filter(({ takesWrites: tells }) => tells === null);
}

export function writers({ members }: PatroniSnapshot): readonly PatroniMember[] {
  return members.filter(({ takesWrites: tells }) => tells === true);
}

/** Who holds the leader key, as each member that answers tells; each name once. */
export function namedLeaders({ members }: PatroniSnapshot): readonly (string | null)[] {
  return [...new Set(members.flatMap(({ cluster }) => (cluster.kind === "value" ? [leaderIn(cluster.value)] : [])))];
}

/** The one that all who answer name and that takes writes, nobody else doing so; null where that cannot be said. */
export function soleLeader(snapshot: PatroniSnapshot): Answering | null {
  const named = namedLeaders(snapshot);
  const taking = writers(snapshot);
  const leader = answering(snapshot).find(({ standing }) => standing.kind === "leader");
  return leader !== undefined &&
    named.length === 1 &&
    named[0] === leader.name &&
    taking.length === 1 &&
    taking[0]?.member === leader.member
    ? leader
    : null;
}

/** Of a cluster that follows one elsewhere: the member that all who answer name, and that feeds the others; null where that cannot be said. */
export function standbyLeader(snapshot: PatroniSnapshot): Answering | null {
  const [leader, ...others] = answering(snapshot).filter(({ standing }) => standing.kind === "standby-leader");
  const named = namedLeaders(snapshot);
  return leader !== undefined && others.length === 0 && named.length === 1 && named[0] === leader.name ? leader : null;
}

/**
 * Whether a standby leader streams from elsewhere, by whoever tells; null where nobody does. `in archive recovery` proves nothing: Patroni says
 * so of every server that does not stream and has a restore_command, whether there is anything in the archive or not.
 */
export function receivesFromElsewhere({ status, server, postmaster }: PatroniMember): boolean | null {
  if (status.kind === "value" && status.value.replicationState === "streaming") return true;
  // A login that may not see the receiver sees no timeline either, so that a missing one says nothing.
  if (server.kind === "value" && server.value.timeline !== null) return true;
  return postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.isReceiving : null;
}

/** Of its PostgreSQL; null where its host shows none. */
export function serverPid({ postmaster }: PatroniMember): number | null {
  return postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.pid : null;
}

export function memberIn(snapshot: PatroniSnapshot, name: string): PatroniMember | null {
  return snapshot.members.find(({ member }) => member === name) ?? null;
}

/** The inventory's name of a member by its name in the cluster. */
export function memberNamed(snapshot: PatroniSnapshot, name: string): string {
  return snapshot.members.find((member) => member.name === name)?.member ?? name;
}

/** PostgreSQL's own word where it can be asked, else what its Patroni says, which for a replica may be the leader's own timeline. */
export function timelineOf({ server, status, listed }: PatroniMember): number | null {
  if (server.kind === "value" && server.value.timeline !== null) return server.value.timeline;
  const listedTimeline = listed?.timeline ?? null;
  return status.kind === "value" ? (status.value.timeline ?? listedTimeline) : listedTimeline;
}

/** Where a member's log ends, as Patroni compares members: for a replica what it received or replayed, whichever is further (3.0). */
export function walPosition({ writtenBytes, receivedBytes, replayedBytes }: MemberStatus): number | null {
  if (writtenBytes !== null) return writtenBytes;
  // Right after a start nothing was received yet, and that is told as 0.
  return receivedBytes === null && replayedBytes === null ? null : Math.max(receivedBytes ?? 0, replayedBytes ?? 0);
}

/** What a replica received and did not replay yet: old reads, and the time a promotion takes. */
export function notReplayedBytes({ receivedBytes, replayedBytes }: MemberStatus): number | null {
  return receivedBytes === null || replayedBytes === null ? null : Math.max(0, receivedBytes - replayedBytes);
}

/**
 * How far a replica is behind, as Patroni judges it before a promotion: by what was received, not by what was replayed. By what both
 * say of themselves, which is fresher than the list. Where the whole cluster follows another one, by what its standby leader has.
 */
export function lagBytes(snapshot: PatroniSnapshot, member: PatroniMember): number | null {
  const leader = soleLeader(snapshot) ?? standbyLeader(snapshot);
  if (member.standing.kind !== "replica" || leader === null) return null;
  const own = walPosition(member.standing.status);
  const its = walPosition(leader.standing.status);
  // The leader was read a moment earlier or later; a replica cannot be ahead of it.
  return own === null || its === null ? null : Math.max(0, its - own);
}

/** Streams, as the members list their receivers: from the leader, or as a cascading replica from another one. */
export function streams(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  return answering(snapshot).some((other) => streamsFrom(other, member));
}

/** It receives from somebody, and somebody is there that could not be asked whom it feeds: not kept here, or its Patroni does not answer. */
export function mayStreamFromUnseen(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  const asked = new Set(answering(snapshot).map(({ name }) => name));
  return receivesFromElsewhere(member) === true && (snapshot.view?.members ?? []).some(({ name }) => !asked.has(name));
}

/** Its data are being copied or restored. A second copy into the same directory can destroy both. */
export function isBeingCreated({ standing }: PatroniMember): boolean {
  return standing.kind === "serverless" && /^(?:creating replica|running custom bootstrap)/.test(standing.status.state);
}

/** Without another one between them. */
export function streamsFrom(sender: Answering, { name, standing }: PatroniMember): boolean {
  return (
    standing.kind === "replica" &&
    sender.standing.status.replication.some((receiver) => receiver.name === name && receiver.state === "streaming")
  );
}
