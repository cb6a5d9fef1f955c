import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import { automaticKinds, type Allowed, type AutomaticKind, type Upcoming } from "../../../contract/model/automatic";
import type { Finding } from "../../../contract/model/health";
import { levelNow } from "../../../contract/logic/level";
import type { RecoveryOffer, RunRecord } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { restingOf } from "../plan/guards";
import { whyNotReady, type Ready } from "./failover-readiness";

/** What is to be done by itself, and the finding it answers. */
export type Wish = Pick<Upcoming, "action" | "target" | "mode"> & {
  readonly kind: AutomaticKind;
  readonly finding: Finding;
};

const dayMs = 24 * 3_600_000;
/** Of all that may start by itself on one cluster: what comes back more often has a cause that a person must find. */
const mostADay = 3;
/** Clusters that went down within this time of each other likely did so for one reason, such as the network. */
const togetherMs = 10 * 60_000;

/**
 * Pure. What an allowed recovery would do now for a cluster: what is allowed in earnest before a dry run, and what loses nothing first; null where
 * there is nothing to do. A doubt, and what was seen only once, starts nothing. `isPassedOver`: it did not help, or is a person's.
 */
export function wishOf(
  { findings, recoveries }: Assessment,
  allowed: Allowed,
  isPassedOver: (action: string, target: string) => boolean = () => false,
): Wish | null {
  const certain = findings.filter(({ level }) => level === "critical" || level === "degraded");
  for (const mode of ["on", "dry-run"] as const)
    for (const kind of automaticKinds.filter((one) => allowed[one] === mode))
      for (const offer of recoveries.filter(({ byItself }) => byItself?.kind === kind))
        for (const finding of certain.filter(({ code }) => offer.byItself?.answers.includes(code))) {
          const target = targetOf(offer, finding);
          if (target !== null && !isPassedOver(offer.action, target))
            return { kind, action: offer.action, target, mode, finding };
        }
  return null;
}

/** The member that the finding is of, and no other in its place; of a finding about the whole cluster the one that the engine puts first. */
function targetOf({ targets, objections, risk }: RecoveryOffer, { subject }: Finding): string | null {
  if (objections.length > 0 || risk === "R3") return null;
  const possible = targets.filter((one) => one.objections.length === 0).map(({ target }) => target);
  if (subject.kind === "cluster") return possible[0] ?? null;
  return subject.kind === "member" && possible.includes(subject.member) ? subject.member : null;
}

interface Around {
  readonly assessment: Assessment;
  readonly fleet: readonly ClusterSummary[];
  /** Of this cluster. */
  readonly runs: readonly RunRecord[];
  readonly ready: Ready | null;
  readonly nowMs: number;
}

/** Pure. Why nothing may start by itself on a cluster now, though it would help; null where it may. */
export function whyHeld(
  { kind, finding }: Pick<Wish, "kind" | "finding">,
  { assessment, fleet, runs, ready, nowMs }: Around,
): Sentence | null {
  const { clusterId, nodes, findings } = assessment;
  const maintained = findings.find(({ code }) => code === "assess/InMaintenance");
  if (maintained !== undefined) return sentence("recovery/held.maintenance", maintained.facts);
  const silent = nodes.filter(({ reachability }) => reachability.state !== "reachable").map(({ node }) => node);
  if (silent.length > 0) return sentence("recovery/held.hosts-silent", { nodes: silent.join(", ") });

  const members = stoppedIn(assessment);
  if (members.length > 1) return sentence("recovery/held.several-down", { members: members.join(", ") });

  const unready = kind === "fail-over" ? whyNotReady(ready, finding) : null;
  if (unready !== null) return unready;

  const others = fleet
    .filter((one) => one.clusterId !== clusterId && wentDownWith(one, finding, nowMs))
    .map(({ name }) => name);
  if (others.length > 0) return sentence("recovery/held.others-down", { clusters: others.join(", ") });

  const count = runs.filter(
    (run) => run.isAutomatic === true && run.state !== "refused" && nowMs - run.approvedAt < dayMs,
  ).length;
  return count >= mostADay ? sentence("recovery/held.too-often", { count }) : restingOf(runs, nowMs);
}

/** Pure. What a wish answered is not found any more, and nothing that was left unread may hide it. */
export function isCertainlyOver({ findings, setAside, members, nodes }: Assessment, { finding }: Wish): boolean {
  const isWhole =
    nodes.every(({ reachability }) => reachability.state === "reachable") &&
    members.every(({ role }) => role.state === "known");
  return isWhole && [...findings, ...setAside].every(({ code }) => code !== finding.code);
}

/** Pure. Members whose hosts show no process of them, as every engine says it in their role. */
export function stoppedIn({ members }: Assessment): readonly string[] {
  return members
    .filter(({ role }) => role.state === "known" && String(role.value).endsWith("/role.stopped"))
    .map(({ member }) => member);
}

/** It went down when this one did, and is so still. */
function wentDownWith(row: ClusterSummary, { firstSeenAt }: Finding, nowMs: number): boolean {
  const since = row.worstFinding?.firstSeenAt ?? -Infinity;
  return levelNow(row, nowMs) === "critical" && Math.abs(firstSeenAt - since) < togetherMs;
}
