import type { EvidenceId } from "../../../../contract/model/figure";
import type { Reachability } from "../../../../contract/model/health";
import { sentence } from "../../../../contract/i18n/message";
import { parseInfo, type RedisInfo, type RedisReplication } from "../../../probe/parse/redis-info";
import { parsePairs, parseSlowCalls, type SlowCall } from "../../../probe/parse/redis-lists";
import { NotThere, ParseError, type Probe, type Reading, type Readings } from "../../../probe/probe";
import type { ReplacedMember } from "../keep-down";
import { keeperProbe, type Keeper } from "../keeper";
import { isUnknown, notServing, type NotServing } from "../member-process";
import type { Activity } from "../process-activity";
import type { Liveness } from "../process-liveness";
import { livenessProbe, serverActivityProbe } from "./liveness";
import { loginOf, type RedisServerSite } from "./settings";

/** The engines whose members are Redis servers. */
export type RedisEngine = "redis-cluster" | "redis-replication" | "redis-sentinel";

/** What a server is now. */
export type Standing = { readonly kind: "serving"; readonly info: RedisInfo } | NotServing;

/** A data server or a sentinel with what every one of them tells. */
export interface RedisServer extends ReplacedMember {
  readonly site: RedisServerSite;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly info: Reading<RedisInfo>;
  /** Absent on a sentinel. */
  readonly slowCalls: Reading<readonly SlowCall[]> | null;
  /** Replicas that a master must have heard lately, or it refuses every write. Absent on a sentinel. */
  readonly replicasNeeded: Reading<number> | null;
  /** Absent on a sentinel. */
  readonly saving: Reading<Saving> | null;
  /** The reading before, of the same or an earlier process; null when there is none. */
  readonly before: { readonly info: RedisInfo; readonly takenAt: number } | null;
}

/** What every data server and sentinel is asked. */
export interface ServerProbes {
  readonly info: Probe<RedisInfo>;
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly keeper: Probe<Keeper>;
}

/** The same deadline for all, so that silence shows as silence. */
export const answerMs = 4_000;
const slowCallsEveryMs = 30_000;
const replicasNeededEveryMs = 30_000;

export function callProbe<T>(
  site: RedisServerSite,
  command: readonly [string, ...string[]],
  parse: (text: string) => T,
  everyMs = 0,
): Probe<T> {
  return { ask: { kind: "redis", login: loginOf(site), command }, parse, everyMs, deadlineMs: answerMs };
}

export function serverProbes(site: RedisServerSite): ServerProbes {
  return {
    info: callProbe(site, ["INFO"], parseInfo),
    liveness: livenessProbe(site),
    activity: serverActivityProbe(site),
    keeper: keeperProbe(site.settings.control),
  };
}

export function slowCallsProbe(site: RedisServerSite): Probe<readonly SlowCall[]> {
  return callProbe(site, ["SLOWLOG", "GET", "10"], parseSlowCalls, slowCallsEveryMs);
}

export function replicasNeededProbe(site: RedisServerSite): Probe<number> {
  return callProbe(site, ["CONFIG", "GET", "min-*-to-write"], parseReplicasNeeded, replicasNeededEveryMs);
}

/** `["min-replicas-to-write","0","min-slaves-to-write","0"]`; an older server has the second name alone. */
function parseReplicasNeeded(text: string): number {
  const told = [...parsePairs("CONFIG GET min-*-to-write", text).values()];
  if (told.length === 0) throw new NotThere(sentence("probe/not-told"));
  if (!told.every((value) => /^\d+$/.test(value))) throw new ParseError("min-replicas-to-write", text);
  return Math.max(...told.map(Number));
}

/** What a server does about its snapshots on disk. */
export interface Saving {
  /** It has no points in time to save at: somebody wants nothing kept. */
  readonly isOff: boolean;
  /** While the last save failed it refuses writes. */
  readonly stopsWrites: boolean;
}

/** One pattern for `save` and `stop-writes-on-bgsave-error`, for older servers take a single one. */
export function savingProbe(site: RedisServerSite): Probe<Saving> {
  return callProbe(site, ["CONFIG", "GET", "s[at][vo][ep]*"], parseSaving, replicasNeededEveryMs);
}

/** `["save","3600 1 300 100","stop-writes-on-bgsave-error","yes"]` */
function parseSaving(text: string): Saving {
  const told = parsePairs("CONFIG GET save", text);
  const save = told.get("save");
  if (save === undefined) throw new NotThere(sentence("probe/not-told"));
  return { isOff: save === "", stopsWrites: save !== "" && told.get("stop-writes-on-bgsave-error") !== "no" };
}

/** What was read of one server in this look and the one before. */
export interface ServerReadings {
  readonly site: RedisServerSite;
  readonly reachability: Reachability;
  readonly readings: Readings<{ readonly [N in keyof ServerProbes]: ServerProbes[N] }>;
  readonly previous?: Readings<{ readonly [N in keyof ServerProbes]: ServerProbes[N] }>;
}

/** `hearers`: members that have heard it since the look before. */
export function serverOf(
  engine: RedisEngine,
  { site, reachability, readings, previous }: ServerReadings,
  hearers: readonly string[],
): Omit<RedisServer, "slowCalls" | "replicasNeeded" | "saving"> {
  const before = previous?.info.kind === "value" ? previous.info : null;
  return {
    site,
    member: site.member,
    node: site.node,
    reachability,
    standing: standingOf(engine, site.member, readings, previous, hearers),
    info: readings.info,
    liveness: readings.liveness,
    keeper: readings.keeper,
    before: before === null ? null : { info: before.value, takenAt: before.evidence.takenAt },
  };
}

function standingOf(
  engine: RedisEngine,
  member: string,
  { info, liveness, activity }: ServerReadings["readings"],
  previous: ServerReadings["previous"],
  hearers: readonly string[],
): Standing {
  if (info.kind === "value") return { kind: "serving", info: info.value };
  const { reason } = info;
  const witnesses = { liveness, activity, activityBefore: previous?.activity, receivers: hearers };
  return notServing(engine, member, reason, witnesses);
}

/** When the look before was taken, on this desktop's clock; null for the first. */
export function lookBefore({ previous }: Pick<ServerReadings, "previous">): number | null {
  return previous?.liveness.evidence.takenAt ?? null;
}

/** Whether a replica has received something from its master since then. It counts in whole seconds: what may be earlier counts for nothing. */
export function hasHeardMasterSince(info: Reading<RedisInfo>, sinceMs: number | null): boolean {
  const replication = info.kind === "value" ? info.value.replication : null;
  if (sinceMs === null || replication?.role !== "replica" || !replication.isLinkUp) return false;
  const { lastHeardSeconds } = replication;
  return lastHeardSeconds !== null && info.evidence.takenAt - (lastHeardSeconds + 1) * 1000 > sinceMs;
}

export function infoOf(server: RedisServer): RedisInfo | null {
  return server.standing.kind === "serving" ? server.standing.info : null;
}

export function replicationOf(server: RedisServer): RedisReplication | null {
  return infoOf(server)?.replication ?? null;
}

/** Proven not to serve: looked at by its host, and gone or standing still. */
export function isGone({ standing }: RedisServer): boolean {
  return standing.kind === "stopped" || standing.kind === "hung";
}

/** Of which it cannot be told what it does. */
export function isUndetermined({ standing }: RedisServer): boolean {
  return isUnknown(standing);
}

export function evidenceOf(server: RedisServer): readonly EvidenceId[] {
  return [server.info.evidence.id, server.liveness.evidence.id];
}

export function namesOf(servers: readonly { readonly member: string }[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/** What a counter gained since the reading before; null without one, and after a restart. */
export function gained(server: RedisServer, counter: (info: RedisInfo) => number): number | null {
  const now = infoOf(server);
  if (now === null || server.before === null || server.before.info.runId !== now.runId) return null;
  return counter(now) - counter(server.before.info);
}
