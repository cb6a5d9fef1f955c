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

/** The current state of a server: serving, or the reason why it is not. */
export type Standing = { readonly kind: "serving"; readonly info: RedisInfo } | NotServing;

/** The readings common to all data servers and sentinels. */
export interface RedisServer extends ReplacedMember {
  readonly site: RedisServerSite;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly info: Reading<RedisInfo>;
  /** The SLOWLOG entries. Null for a sentinel. */
  readonly slowCalls: Reading<readonly SlowCall[]> | null;
  /** The value of `min-replicas-to-write`: a master with fewer healthy replicas rejects writes. Null for a sentinel. */
  readonly replicasNeeded: Reading<number> | null;
  /** The RDB save settings. Null for a sentinel. */
  readonly saving: Reading<Saving> | null;
  /** The previous INFO reading, which may come from an earlier process. Null if there is none. */
  readonly before: { readonly info: RedisInfo; readonly takenAt: number } | null;
}

/** The probes that run on every data server and sentinel. */
export interface ServerProbes {
  readonly info: Probe<RedisInfo>;
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly keeper: Probe<Keeper>;
}

/** All Redis probes use the same timeout, so an unresponsive server fails them consistently. */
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

/**
 * Parses a reply such as `["min-replicas-to-write","0","min-slaves-to-write","0"]`. Older servers have only the second
 * name.
 */
function parseReplicasNeeded(text: string): number {
  const told = [...parsePairs("CONFIG GET min-*-to-write", text).values()];
  if (told.length === 0) throw new NotThere(sentence("probe/not-told"));
  if (!told.every((value) => /^\d+$/.test(value))) throw new ParseError("min-replicas-to-write", text);
  return Math.max(...told.map(Number));
}

/** A server's settings for saving RDB files. */
export interface Saving {
  /** No save points are configured, so RDB persistence is deliberately disabled. */
  readonly isOff: boolean;
  /** The server rejects writes after a failed save (`stop-writes-on-bgsave-error`). */
  readonly stopsWrites: boolean;
}

/**
 * One glob matches both `save` and `stop-writes-on-bgsave-error`, because CONFIG GET on older servers accepts only one
 * pattern.
 */
export function savingProbe(site: RedisServerSite): Probe<Saving> {
  return callProbe(site, ["CONFIG", "GET", "s[at][vo][ep]*"], parseSaving, replicasNeededEveryMs);
}

/** Parses a reply such as `["save","3600 1 300 100","stop-writes-on-bgsave-error","yes"]`. */
function parseSaving(text: string): Saving {
  const told = parsePairs("CONFIG GET save", text);
  const save = told.get("save");
  if (save === undefined) throw new NotThere(sentence("probe/not-told"));
  return { isOff: save === "", stopsWrites: save !== "" && told.get("stop-writes-on-bgsave-error") !== "no" };
}

/** One server's readings from the current and the previous poll. */
export interface ServerReadings {
  readonly site: RedisServerSite;
  readonly reachability: Reachability;
  readonly readings: Readings<{ readonly [N in keyof ServerProbes]: ServerProbes[N] }>;
  readonly previous?: Readings<{ readonly [N in keyof ServerProbes]: ServerProbes[N] }>;
}

/** `hearers` lists the members that have been in contact with this server since the previous poll. */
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

/** Returns the time of the previous poll on this computer's clock, or null during the first poll. */
export function lookBefore({ previous }: Pick<ServerReadings, "previous">): number | null {
  return previous?.liveness.evidence.takenAt ?? null;
}

/**
 * Returns true if a replica has certainly received data from its master since `sinceMs`. Redis reports whole seconds,
 * so the age is rounded up.
 */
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

/** Returns true if a check on the host confirmed that the server is stopped or hung. */
export function isGone({ standing }: RedisServer): boolean {
  return standing.kind === "stopped" || standing.kind === "hung";
}

/** Returns true if the server's state could not be determined. */
export function isUndetermined({ standing }: RedisServer): boolean {
  return isUnknown(standing);
}

export function evidenceOf(server: RedisServer): readonly EvidenceId[] {
  return [server.info.evidence.id, server.liveness.evidence.id];
}

export function namesOf(servers: readonly { readonly member: string }[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/**
 * Returns a counter's increase since the previous reading. Returns null if there is no previous reading or the server
 * has restarted.
 */
export function gained(server: RedisServer, counter: (info: RedisInfo) => number): number | null {
  const now = infoOf(server);
  if (now === null || server.before === null || server.before.info.runId !== now.runId) return null;
  return counter(now) - counter(server.before.info);
}
