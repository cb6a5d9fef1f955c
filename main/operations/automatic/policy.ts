import { partlyStoppedCode, plannedStopCode } from "../../../contract/logic/platform";
import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import {
  autoRecoveryKinds,
  autoRecoveryDelayBoundsSeconds,
  type AutoRecoveryPolicy,
  type AutoRecoveryKind,
  type ScheduledRecovery,
} from "../../../contract/model/automatic";
import type { Finding } from "../../../contract/model/health";
import { downgradeStaleHealthLevel } from "../../../contract/logic/level";
import type { RecoveryActionAvailability, RunRecord } from "../../../contract/model/recovery";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { hasRoleTrait } from "../../../contract/logic/traits";
import { findNewRunBlocker } from "../../recovery/runner/plan/guards";
import { checkFailoverReadiness, type FailoverReadiness } from "../../monitor/poll/failover-readiness";
import { isProbablyDown } from "../../../contract/logic/findings";

/** A recovery to start automatically, together with the finding (detected problem) that the recovery should fix. */
export type AutoRecoveryRequest = Pick<ScheduledRecovery, "action" | "target" | "mode"> & {
  readonly kind: AutoRecoveryKind;
  readonly finding: Finding;
  /** The host to power off before failing over. Set only if the recovery's kind is `power-off`. */
  readonly powersOff?: string;
};

const dayMs = 24 * 3_600_000;
/**
 * The daily limit on automatic recoveries per cluster. A problem that recurs more often has a root cause that an
 * operator must find.
 */
const maxRunsPerDay = 3;
/** Clusters that fail within this time of each other probably share a cause, such as a network outage. */
const correlatedFailureMs = 10 * 60_000;

/**
 * Chooses the automatic recovery to run on a cluster, or returns null; `isSkipped` excludes recoveries that have failed
 * or need an operator. Enabled recoveries are preferred to dry runs, and then recoveries that lose no data are
 * preferred. The problem must be confirmed, unless the recovery powers off an unreachable leader's host before failing
 * over.
 */
export function chooseAutoRecovery(
  assessment: Assessment,
  allowed: AutoRecoveryPolicy,
  isSkipped: (action: string, target: string) => boolean = () => false,
): AutoRecoveryRequest | null {
  if (assessment.findings.length === 0) return null;
  const { findings, recoveries } = assessment;
  const certain = findings.filter(({ level }) => level === "critical" || level === "degraded");
  for (const mode of ["on", "dry-run"] as const) {
    for (const kind of autoRecoveryKinds.filter((one) => allowed[one] === mode))
      for (const offer of recoveries.filter(({ byItself }) => byItself?.kind === kind))
        for (const finding of certain.filter(({ code }) => offer.byItself?.answers.includes(code))) {
          const target = chooseTarget(offer, finding);
          if (target !== null && !isSkipped(offer.action, target))
            return { kind, action: offer.action, target, mode, finding };
        }
    const powerOff = allowed["power-off"] === mode ? choosePowerOff(findings, recoveries) : null;
    if (powerOff !== null && !isSkipped(powerOff.action, powerOff.target)) return { ...powerOff, mode };
  }
  return null;
}

/**
 * Chooses a failover that first powers off the unreachable leader's host. The other cluster hosts must also be unable
 * to reach that host, so that a network fault on this computer never powers off a healthy leader.
 */
function choosePowerOff(
  findings: readonly Finding[],
  offers: readonly RecoveryActionAvailability[],
): Omit<AutoRecoveryRequest, "mode"> | null {
  for (const { action, answers, objections, targets, canPowerOff = [] } of offers) {
    const [powersOff, ...others] = canPowerOff;
    const finding = findings.find(({ code, isCorroborated }) => isCorroborated && answers.includes(code));
    const target = targets.find((one) => one.objections.length === 0)?.target;
    if (powersOff === undefined || others.length > 0 || objections.length > 0) continue;
    if (finding !== undefined && target !== undefined) return { kind: "power-off", action, target, finding, powersOff };
  }
  return null;
}

/**
 * Chooses the server to run a recovery on, or returns null. If the detected problem concerns one server, only that
 * server can be chosen. If the problem concerns the whole cluster, the first eligible target is chosen.
 */
function chooseTarget({ targets, objections, risk }: RecoveryActionAvailability, { subject }: Finding): string | null {
  if (objections.length > 0 || risk === "R3") return null;
  const possible = targets.filter((one) => one.objections.length === 0).map(({ target }) => target);
  if (subject.kind === "cluster") return possible[0] ?? null;
  return subject.kind === "member" && possible.includes(subject.member) ? subject.member : null;
}

interface AutoRecoveryContext {
  readonly assessment: Assessment;
  readonly fleet: readonly ClusterSummary[];
  /** The cluster's recovery runs from the journal. */
  readonly runs: readonly RunRecord[];
  readonly ready: FailoverReadiness | null;
  readonly maxLagBytes?: number | undefined;
  readonly nowMs: number;
}

/** Returns the reason that an applicable automatic recovery must not start now, or null if it may start. */
export function findAutoRecoveryBlocker(
  { kind, finding, powersOff }: Pick<AutoRecoveryRequest, "kind" | "finding" | "powersOff">,
  { assessment, fleet, runs, ready, maxLagBytes, nowMs }: AutoRecoveryContext,
): Message | null {
  const { clusterId, nodes, findings } = assessment;
  const planned = findings.find(({ code }) =>
    [plannedStopCode, partlyStoppedCode, "platform/InProgress"].includes(code),
  );
  if (planned !== undefined) return createMessage("platform/held", planned.facts);
  const maintained = findings.find(({ code }) => code === "assess/InMaintenance");
  if (maintained !== undefined) return createMessage("recovery/held.maintenance", maintained.facts);
  const unreachableNodes = nodes
    .filter(({ node, reachability }) => reachability.state !== "reachable" && node !== powersOff)
    .map(({ node }) => node);
  if (unreachableNodes.length > 0)
    return createMessage("recovery/held.hosts-silent", { nodes: unreachableNodes.join(", ") });

  const lostMembers = assessment.members.filter(({ node }) => node === powersOff).map(({ member }) => member);
  const members = [...lostMembers, ...listStoppedMembers(assessment)];
  if (members.length > 1) return createMessage("recovery/held.several-down", { members: members.join(", ") });

  // Estimate when the leader failed, to judge whether the last measurement of replica lag is recent enough. In a
  // `power-off` recovery, the leader is only unreachable and may still accept writes, so the estimate is never earlier
  // than the longest start delay before now.
  const failedAt =
    kind === "power-off"
      ? Math.max(finding.firstSeenAt, nowMs - autoRecoveryDelayBoundsSeconds.most * 1000)
      : finding.firstSeenAt;
  const unready =
    kind === "fail-over" || kind === "power-off"
      ? checkFailoverReadiness(ready, failedAt, assessment, maxLagBytes)
      : null;
  if (unready !== null) return unready;

  const others = fleet
    .filter(
      (one) =>
        one.clusterId !== clusterId &&
        (isCorrelatedFailure(one, finding, nowMs) ||
          (powersOff !== undefined && hasLostOtherHost(one, finding, powersOff))),
    )
    .map(({ name }) => name);
  if (others.length > 0) return createMessage("recovery/held.others-down", { clusters: others.join(", ") });

  const count = runs.filter(
    (run) =>
      run.isAutomatic === true &&
      run.fencesFor === undefined &&
      run.state !== "refused" &&
      nowMs - run.approvedAt < dayMs,
  ).length;
  return count >= maxRunsPerDay
    ? createMessage("recovery/held.too-often", { count })
    : findNewRunBlocker(runs, nowMs, "automatic");
}

/**
 * Returns true if the problem that triggered a recovery is no longer reported. Every host must also be reachable and
 * every server's role known, because missing data could hide the problem.
 */
export function isProblemCleared(
  { findings, setAside, members, nodes }: Assessment,
  { finding }: AutoRecoveryRequest,
): boolean {
  const isFullyObserved =
    nodes.every(({ reachability }) => reachability.state === "reachable") &&
    members.every(({ role }) => role.state === "known");
  return isFullyObserved && [...findings, ...setAside].every(({ code }) => code !== finding.code);
}

/** Lists the cluster's servers whose process is not running. */
export function listStoppedMembers({ members }: Assessment): readonly string[] {
  return members.filter((one) => hasRoleTrait(one, "stopped")).map(({ member }) => member);
}

/**
 * Returns true if another cluster is still in a critical state, and its failure began at about the same time as the
 * given problem.
 */
function isCorrelatedFailure(row: ClusterSummary, { firstSeenAt }: Finding, nowMs: number): boolean {
  // A lost host has its own rule, under which clusters that share it do not hold each other.
  if (row.worstFinding !== null && isProbablyDown(row.worstFinding)) return false;
  const since = row.worstFinding?.firstSeenAt ?? -Infinity;
  return downgradeStaleHealthLevel(row, nowMs) === "critical" && Math.abs(firstSeenAt - since) < correlatedFailureMs;
}

/** Returns true if another cluster lost a different host at about the same time, which suggests a network failure. */
function hasLostOtherHost(
  { nodes, reachableNodeCount, worstFinding }: ClusterSummary,
  { firstSeenAt }: Finding,
  node: string,
): boolean {
  const otherCount = nodes.filter((one) => one !== node).length;
  const since = worstFinding?.firstSeenAt ?? -Infinity;
  return (
    reachableNodeCount !== null &&
    reachableNodeCount < otherCount &&
    Math.abs(firstSeenAt - since) < correlatedFailureMs
  );
}
