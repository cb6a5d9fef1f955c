import type { Assessment } from "../model/assessment";
import type { Level, MemberView } from "../model/health";
import { bySeverity, isStale, levelOf } from "./level";
import type { Risk } from "../model/recovery";
import { sentence, type Sentence } from "../i18n/message";

/** The impact of stopping one host on one cluster that has servers on that host. */
export interface HostStop {
  readonly clusterId: string;
  readonly name: string;
  readonly engine: string;
  /** The cluster's servers on the host, each with the impact of stopping it, worst first. */
  readonly members: readonly {
    readonly member: string;
    readonly level: Level;
    readonly outcome: Sentence;
  }[];
  /** The worst level among `members`. */
  readonly level: Level;
  /** The recoveries that move leader roles off these servers before the stop, one per role. */
  readonly first: readonly { readonly action: string; readonly target: string; readonly risk: Risk }[];
}

/**
 * Whether a host can be stopped. `after`: only after its leader roles have been moved. `watch`: an operator would have
 * to intervene immediately.
 */
export type Verdict = "ok" | "after" | "watch" | "unknown" | "critical";

/** Returns the verdict for the cluster that would be affected most. */
export function verdictOf(stops: readonly HostStop[]): Verdict {
  const level = levelOf(stops);
  if (level === "critical" || level === "unknown") return level;
  if (stops.some((one) => one.level !== "ok" && one.first.length === 0)) return "watch";
  return stops.some(({ first }) => first.length > 0) ? "after" : "ok";
}

/**
 * Returns the impact of stopping a host on every cluster that has a server there, worst first. If an assessment is
 * stale, the impact is unknown.
 */
export function ifHostStops(assessments: readonly Assessment[], node: string, nowMs: number): readonly HostStop[] {
  return assessments
    .filter(({ members }) => members.some((one) => one.node === node))
    .map((one) => ofCluster(one, node, nowMs))
    .toSorted((one, other) => bySeverity(one.level, other.level) || one.name.localeCompare(other.name));
}

function ofCluster(assessment: Assessment, node: string, nowMs: number): HostStop {
  const { clusterId, name, engine } = assessment;
  const own = assessment.members.filter((one) => one.node === node);
  const isOld = isStale(assessment, nowMs);
  const members = own
    .map((one) => ({ member: one.member, ...(isOld ? tooOld : ofMember(assessment, one, own.length > 1)) }))
    .toSorted((one, other) => bySeverity(one.level, other.level));
  return {
    clusterId,
    name,
    engine,
    members,
    level: members[0]?.level ?? "unknown",
    first: isOld ? [] : own.flatMap(({ member }) => handOver(assessment, member, own)),
  };
}

type Ending = Omit<HostStop["members"][number], "member">;

const tooOld: Ending = { level: "unknown", outcome: sentence("assess/stop.stale") };

function ofMember(assessment: Assessment, { member, role }: MemberView, isShared: boolean): Ending {
  const told = (isShared ? assessment.ifHostGone : assessment.ifGone).find((one) => one.member === member);
  if (told !== undefined) return { level: told.level, outcome: told.outcome };
  const isStopped = role.state === "known" && String(role.value).endsWith("/role.stopped");
  return isStopped
    ? { level: "ok", outcome: sentence("assess/stop.stopped") }
    : { level: "unknown", outcome: sentence("assess/stop.unknown") };
}

/** Finds a recovery that moves the member's leader role to another host. Each engine lists its best target first. */
function handOver(assessment: Assessment, member: string, own: readonly MemberView[]): HostStop["first"] {
  const stays = new Set(own.map((one) => one.member));
  stays.delete(member);
  const [act] = assessment.recoveries.flatMap(({ action, risk, targets, objections }) =>
    targets
      .filter((one) => one.relieves === member && !stays.has(one.target))
      .filter((one) => objections.length + one.objections.length === 0)
      .map(({ target }) => ({ action, risk, target })),
  );
  return act === undefined ? [] : [act];
}
