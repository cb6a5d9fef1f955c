// What the facts on the hosts mean for this installation.
import { type Message, type MessageCode, createMessage } from "../../../contract/i18n/message";
import { cooldownMs } from "../../../contract/logic/run-caveat";
import { findCurrentSave } from "../../../contract/logic/saved-writes";
import type { Assessment } from "../../../contract/model/assessment";
import type { StrandedFacts } from "../../../contract/model/finding-facts";
import type { Finding, FindingCode } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { Maintenance } from "../../../contract/model/maintenance";
import type { RunRecord } from "../../../contract/model/recovery";
import { hasRoleTrait } from "../../../contract/logic/traits";
import { type OldLeaderAwaitingFencing, listPendingFences, mayHavePromoted } from "../runner/journal/deferred-fences";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { type ClusterFacts, type HostFact, type HostFactOf, listFactsOfAnyAccount, listOpenFacts } from "./fact-model";
import type { FactDraft } from "./fact-store";
import {
  type MachineIdentities,
  buildFactKey,
  referToMember,
  resolveHostReference,
  resolveMemberReference,
} from "./references";

export interface FactView {
  readonly cluster: Cluster;
  readonly facts: ClusterFacts;
  readonly machines: MachineIdentities;
  /** The cluster's runs in this installation's journal. */
  readonly runs: readonly RunRecord[];
  readonly nowMs: number;
}

export const watcherRenewalMs = 120_000;
/** Allows for a missed renewal, the slowest poll interval and clocks that differ by a minute or two. */
const watcherSilenceMs = 10 * 60_000;

export function listSharedMaintenance({
  cluster,
  facts,
  machines,
  nowMs,
}: Omit<FactView, "runs">): readonly Maintenance[] {
  return listOpenFacts(facts.trusted, "maintenance").flatMap(
    ({ operator, content: { host, sinceMs, untilMs, reason } }) => {
      const node = untilMs > nowMs ? resolveHostReference(cluster, machines, host) : null;
      return node === null ? [] : [{ node, sinceMs, untilMs, reason, operator, roles: [] }];
    },
  );
}

/** Returns true if the hosts say that a window which this installation began has been ended, by whomever. */
export function wasMaintenanceEnded({ cluster, facts, machines }: Omit<FactView, "runs">, own: Maintenance): boolean {
  const ofHost = facts.trusted.flatMap(({ content, isClosed, at }) =>
    content.kind === "maintenance" && resolveHostReference(cluster, machines, content.host) === own.node
      ? [{ ...content, isClosed, at }]
      : [],
  );
  if (ofHost.some(({ isClosed, untilMs }) => !isClosed && untilMs === own.untilMs)) return false;
  return ofHost.some(({ isClosed, at, untilMs }) => isClosed && (untilMs === own.untilMs || at > own.sinceMs));
}

export function getFenceKey({ failover, member, factKey }: OldLeaderAwaitingFencing): string {
  return factKey ?? buildFactKey("fence", failover.runId, member);
}

/** Lists the fences of this journal that no other installation has completed, and those that others approved. */
export function listAllPendingFences({
  cluster,
  facts,
  machines,
  runs,
}: FactView): readonly OldLeaderAwaitingFencing[] {
  const own = listPendingFences(runs).filter(
    (fence) => !facts.trusted.some(({ key, isClosed }) => isClosed && key === getFenceKey(fence)),
  );
  const shared = listOpenFacts(facts.trusted, "fence").flatMap(({ key, at, operator, computer, content }) => {
    const { runId, action } = content;
    const found = resolveMemberReference(cluster, machines, content.member);
    if (found === null || runs.some((run) => run.runId === runId)) return [];
    const target = resolveMemberReference(cluster, machines, content.successor)?.member ?? "";
    const failover = {
      runId,
      clusterId: cluster.clusterId,
      operator: `${operator}@${computer}`,
      target,
      approvedAt: at,
    };
    return [{ action, member: found.member, node: found.node, failover, factKey: key }];
  });
  return [...own, ...shared];
}

/** Returns another installation's run that is less than an hour old and has not been acknowledged. */
function findRunElsewhere({ facts, runs, nowMs }: FactView): HostFactOf<"run"> | undefined {
  return listFactsOfAnyAccount(facts, "run").find(
    ({ at, content }) => nowMs - at < cooldownMs && !runs.some(({ runId }) => runId === content.runId),
  );
}

function describeAuthor({ operator, computer, at, key }: HostFact): Message["facts"] {
  return { operator, computer, at, dismissalCode: key };
}

function describeRun(fact: HostFactOf<"run">): Message["facts"] {
  const { action, target, state } = fact.content;
  return { ...describeAuthor(fact), act: action, target, state: `cli/run.${state}` };
}

function describeStranded(
  { key, content: { successor, lostCount, unit, command, isDoubted } }: HostFactOf<"stranded">,
  member: string,
): StrandedFacts {
  const headline = isDoubted ? "team/stranded.keys-doubted" : "team/stranded.keys";
  const wording = unit === "keys" && { unit, headline, remedy: "team/stranded.keys.repair" };
  return {
    member,
    successor,
    lostCount,
    command,
    dismissalCode: key,
    ...wording,
    ...(isDoubted && { isDoubted: "yes" }),
  };
}

/** Lists what an operator must know before approving a run on `target`. */
export function listFactWarnings(view: FactView, target: string): readonly Message[] {
  const run = findRunElsewhere(view);
  return [
    ...(run === undefined ? [] : [createMessage("team/RecoveryElsewhere", describeRun(run))]),
    ...listOpenFacts(view.facts.trusted, "stranded")
      .filter(({ content }) => resolveMemberReference(view.cluster, view.machines, content.member)?.member === target)
      .map(
        (fact) =>
          findCurrentSave(view.runs, target) ??
          createMessage(
            fact.content.unit === "keys" ? "team/warning.stranded-keys" : "team/warning.stranded",
            describeStranded(fact, target),
          ),
      ),
  ];
}

/** Returns why no automatic recovery may start on `target`. Ending a split brain does not wait for another's pause. */
export function findFactHold(view: FactView, target: string, isFence: boolean): Message | null {
  const window = listFactsOfAnyAccount(view.facts, "maintenance").find(
    ({ content }) => content.untilMs > view.nowMs,
  )?.content;
  if (window !== undefined)
    return createMessage("recovery/held.maintenance", { node: window.host.label, untilMs: window.untilMs });
  return isFence ? null : (listFactWarnings(view, target)[0] ?? null);
}

export function listFactFindings(view: FactView): readonly Finding[] {
  const { cluster, facts, machines, nowMs } = view;
  const create = (code: FindingCode & MessageCode, level: Finding["level"], params: Message["facts"]): Finding => ({
    ...{
      code,
      level,
      facts: { ...params, cluster: quoteShellArgs([cluster.name]) },
      evidence: [],
      firstSeenAt: 0,
      explainedBy: null,
    },
    kind: "other",
    subject: { kind: "cluster" },
  });
  const run = findRunElsewhere(view);
  const isAutomatic = Object.values(cluster.automatic ?? {}).includes("on");
  return [
    ...listOpenFacts(facts.trusted, "stranded").flatMap((fact): readonly Finding[] => {
      const member = resolveMemberReference(cluster, machines, fact.content.member)?.member;
      if (member === undefined || fact.content.isAccepted) return [];
      return [
        {
          ...create(
            "team/StrandedWrites",
            fact.content.isDoubted ? "degraded" : "critical",
            describeStranded(fact, member),
          ),
          kind: "data",
          subject: { kind: "member", member },
        },
      ];
    }),
    ...listOpenFacts(facts.all, "fence")
      .filter(
        ({ key, content }) =>
          resolveMemberReference(cluster, machines, content.member) === null ||
          !facts.trusted.some((one) => one.key === key),
      )
      .map((fact) =>
        create("team/FenceUnmonitored", "watch", { ...describeAuthor(fact), member: fact.content.member.label }),
      ),
    ...listOpenFacts(facts.all, "watcher")
      .filter(({ at }) => nowMs - at > watcherSilenceMs)
      .map((fact) => create("team/WatchSilent", "degraded", describeAuthor(fact))),
    ...(run !== undefined && (isAutomatic || !["done", "undone"].includes(run.content.state))
      ? [create("team/RecoveryElsewhere", "watch", describeRun(run))]
      : []),
  ];
}

/** Returns the records that a run's start, end or acknowledgement changes. */
export function draftRunFacts({ cluster, facts, machines }: FactView, run: RunRecord): readonly FactDraft[] {
  const { runId, action, target, state, operator, endedAt } = run;
  if (run.fencesFor !== undefined || run.leaseId === null) return [];
  const summary: FactDraft = {
    key: "run",
    operator,
    isClosed: endedAt !== null && !run.needsAcknowledgement,
    content: { kind: "run", runId, action, target, state },
  };
  // Another installation may have run something since.
  if (run.acknowledgement !== null || run.acts.at(-1)?.kind === "settle-asked")
    return listOpenFacts(facts.trusted, "run").some(({ content }) => content.runId === runId) ? [summary] : [];
  const fences = (endedAt !== null && mayHavePromoted(run) ? [] : (run.deferredFences ?? [])).map(
    (fence): FactDraft => ({
      key: getFenceKey({ ...fence, failover: run }),
      operator,
      isClosed: endedAt !== null,
      content: {
        kind: "fence",
        runId,
        action: fence.action,
        member: referToMember(cluster, machines, fence.member),
        successor: referToMember(cluster, machines, target),
      },
    }),
  );
  const decided = listOpenFacts(state === "done" ? facts.trusted : [], "fence").filter(
    ({ content }) => resolveMemberReference(cluster, machines, content.member)?.member === target,
  );
  return [summary, ...fences, ...decided.map(closeFact)];
}

/** Lists the records of stranded writes whose member has become a replica again. */
export function listRejoinedFacts(
  { cluster, facts, machines }: FactView,
  { members }: Assessment,
): readonly HostFact[] {
  return listOpenFacts(facts.trusted, "stranded").filter(({ content }) => {
    const name = resolveMemberReference(cluster, machines, content.member)?.member;
    return members.some((one) => one.member === name && hasRoleTrait(one, "replica"));
  });
}

/** The record of stranded writes stays open, because a plan that would destroy them must still say so. */
export function acceptFact(fact: HostFact): FactDraft {
  const { key, content } = fact;
  return content.kind === "stranded" ? { key, content: { ...content, isAccepted: true } } : closeFact(fact);
}

export function closeFact({ key, content }: HostFact): FactDraft {
  return { key, content, isClosed: true };
}
