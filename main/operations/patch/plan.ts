// Decides which hosts go, and in which waves.
import { createHash } from "node:crypto";
import { readFacts } from "../../../contract/i18n/facts";
import { createMessage } from "../../../contract/i18n/message";
import { removeDuplicates } from "../../../contract/logic/lists";
import { hasRecoveryTrait, hasRoleTrait } from "../../../contract/logic/traits";
import type { UnmonitoredDutyFacts } from "../../../contract/model/message-facts";
import type { LeaderMove, PatchPlan, PatchWork } from "../../../contract/model/patch";
import { listOtherDuties, type LossScene } from "../readiness/loss";
import type { HostFacts, PatchFacts } from "./collect";
import { listHostPlans, listHostSteps, listJobNotices, listNotices } from "./describe-plan";
import { isOutage, listHarms, listLastingHarms } from "./harm";
import type { TriedLeader } from "./trials";
import { scheduleWaves, type Schedule, type ScheduledHost } from "./waves";
import type { Note } from "../../../contract/model/operation";
import { toNotes } from "../../../contract/logic/operation";

export interface PatchChoices {
  readonly work: PatchWork;
  readonly includes: readonly string[];
  readonly maxParallel: number;
  /** Lists the roles that earlier patches have yet to return. */
  readonly listOwedRoles?: () => readonly { readonly clusterId: string; readonly member: string }[];
}

/** What the approval covers besides the plan's waves. */
export interface ApprovedLimits {
  /** The keys of the lasting harms that the plan showed. */
  readonly harms: string[];
  readonly outages: { node: string; clusterId: string }[];
  /** The leaders that are restarted in their role. */
  readonly stayingLeaders: { clusterId: string; member: string }[];
  readonly casualties?: (Note & { node: string })[];
  readonly jumps?: { node: string; hosts: string[] }[];
}

export interface PatchDraft {
  readonly plan: Omit<PatchPlan, "planId" | "expiresAt">;
  readonly limits: ApprovedLimits;
}

export interface JudgedHost extends HostFacts, ScheduledHost {
  readonly leaders: readonly TriedLeader[];
  readonly blockers: readonly Note[];
  readonly outages: readonly {
    /** Null for a server that was never added. */
    readonly clusterId: string | null;
    readonly name: string;
    readonly notes: readonly Note[];
  }[];
  /** What the clusters lack meanwhile, although they serve. */
  readonly shortages: readonly Note[];
}

const canMove = ({ successors }: TriedLeader): boolean => successors.length > 0;

export function draftPatch({ scene, hosts }: PatchFacts, choices: PatchChoices): PatchDraft {
  const { work, includes, maxParallel } = choices;
  const judged = hosts.map((host) => judgeHost(scene, host));
  const goes = ({ node, blockers, outages }: JudgedHost): boolean =>
    blockers.length === 0 && (outages.length === 0 || includes.includes(node));
  const going = judged.filter(goes);
  const leaders = going.flatMap((one) => one.leaders);
  const schedule = scheduleWaves(going, leaders.filter(canMove), {
    maxParallel,
    canSpare: (clusterId, nodes) => canSpareTogether(scene, clusterId, nodes),
  });
  const byNode = new Map(going.map((one) => [one.node, one]));
  const turns = schedule.waves.flatMap(({ nodes, moves }) =>
    nodes.flatMap((node) => byNode.get(node) ?? []).map((host) => ({ host, moves })),
  );
  const waves = schedule.waves.map(({ nodes, moves }) => ({
    hosts: nodes.map((node) => ({ node, clusters: byNode.get(node)?.servers.map(({ of }) => of.cluster.name) ?? [] })),
    moves: [...moves],
  }));
  const limits: ApprovedLimits = {
    harms: [
      ...new Set(turns.flatMap(listHostPlans).flatMap(({ plan }) => listLastingHarms(plan).map(({ key }) => key))),
    ],
    outages: going.flatMap(({ node, outages }) =>
      outages.flatMap(({ clusterId }) => (clusterId === null ? [] : { node, clusterId })),
    ),
    stayingLeaders: leaders
      .filter((one) => !canMove(one))
      .map(({ clusterId, leader }) => ({ clusterId, member: leader })),
    ...listDutyLimits(scene, going),
  };
  const plan = {
    work,
    waves,
    returns: work.returnsRoles ? [...listReturns(going, schedule, choices), ...listRestoredLeads(going)] : [],
    leftOut: judged.filter((one) => !goes(one)).map(describeLeftOut),
    outages: going.flatMap(({ node, outages }) =>
      outages.flatMap(({ clusterId, name, notes }) =>
        clusterId === null ? notes : { name, message: createMessage("patch/outage", { node }) },
      ),
    ),
    notices: [...listNotices(turns, schedule, work), ...listJobNotices(scene)],
    steps: turns.map((turn) => ({ node: turn.host.node, steps: listHostSteps(turn) })),
    fingerprint: computeFingerprint(work, waves, limits),
    confirmation: {
      kind: "type",
      text: going.length === 1 ? (going[0]?.node ?? "") : `patch ${going.length} hosts`,
    } as const,
  };
  return { plan, limits };
}

function judgeHost(scene: LossScene, host: HostFacts): JudgedHost {
  const { node, servers, tasks, affects } = host;
  const leaders = servers.flatMap(({ of }) => of.leaders.filter((one) => one.nodeByMember.get(one.leader) === node));
  const isMoved = (id: string, member: string): boolean =>
    leaders.some((one) => one.clusterId === id && one.leader === member && canMove(one));
  const effects = affects
    .flatMap((id) => scene.observed.get(id) ?? [])
    .map((seen) => ({ cluster: seen.cluster, harms: listHarms(scene, seen, [node], isMoved) }));
  const duties = listOtherDuties(scene, node);
  const unsaved = duties.filter(({ effect }) => effect !== "none").map(({ message }) => message);
  const outages: JudgedHost["outages"][number][] = effects.flatMap(({ cluster: { clusterId, name }, harms }) => {
    const reasons = harms.filter(isOutage).flatMap((one) => one.reasons);
    return reasons.length === 0 ? [] : { clusterId, name, notes: toNotes(name, reasons) };
  });
  if (unsaved.length > 0) outages.push({ clusterId: null, name: "", notes: toNotes("", unsaved) });
  // A restart that changes a setting of the whole cluster, or moves work to the other servers, expects them to stay.
  const exclusive = servers.filter(({ plans }) =>
    plans.some(({ steps }) => steps.some(({ isTemporary }) => isTemporary)),
  );
  return {
    ...host,
    leaders,
    keepsLeader: servers.some(({ of: { assessment } }) =>
      assessment.members.some(
        (one) => one.node === node && hasRoleTrait(one, "leads") && !isMoved(assessment.clusterId, one.member),
      ),
    ),
    outages,
    blockers: [
      ...servers.flatMap(({ of, blockers }) => toNotes(of.cluster.name, blockers)),
      ...toNotes("", tasks.blockers),
    ],
    shortages: [
      ...effects.flatMap(({ cluster, harms }) =>
        toNotes(
          cluster.name,
          harms.filter((one) => !isOutage(one)).flatMap((one) => one.reasons),
        ),
      ),
      ...toNotes(
        "",
        duties.filter(({ effect }) => effect === "none").map(({ message }) => message),
      ),
    ],
    aloneIn: [
      ...exclusive.map(({ of }) => of.cluster.clusterId),
      ...outages.flatMap(({ clusterId }) => clusterId ?? []),
      // Nothing can be done on a host whose jump host is down.
      ...(duties.some(({ kind }) => kind === "jump-host") ? affects : []),
    ],
  };
}

/** Most of a cluster's hosts stay in service, even where one would serve, so that it outlasts a failure during the wave. */
function canSpareTogether(scene: LossScene, clusterId: string, nodes: readonly string[]): boolean {
  const seen = scene.observed.get(clusterId);
  if (seen === undefined) return false;
  const own = seen.cluster.nodes.filter(({ node }) => nodes.includes(node));
  if (own.length > 1 && own.length * 2 >= seen.cluster.nodes.length) return false;
  return listHarms(scene, seen, nodes).length === 0;
}

/** The keys are absent if they would be empty. */
function listDutyLimits({ duties = [], observed }: LossScene, hosts: readonly JudgedHost[]): Partial<ApprovedLimits> {
  const own = duties.filter((duty) => hosts.some(({ node }) => node === duty.node));
  const casualties = own.flatMap(({ node, effect, clusterId, message }) => {
    const cluster = observed.get(clusterId ?? "")?.cluster;
    // The outage of a cluster that has a server on the host is measured with that server's.
    if (effect === "none" || cluster?.members.some((one) => one.node === node)) return [];
    const cause = createMessage("patch/reboot-of", { node });
    return {
      node,
      name: cluster?.name ?? readFacts<UnmonitoredDutyFacts>(message.facts).servers ?? "",
      message: cause,
    };
  });
  const jumps = own.flatMap(({ node, hosts: behind }) => (behind === undefined ? [] : { node, hosts: [...behind] }));
  return { ...(casualties.length > 0 && { casualties }), ...(jumps.length > 0 && { jumps }) };
}

/** A role that an earlier patch has moved returns to its first holder. */
function listReturns(
  hosts: readonly JudgedHost[],
  { returns }: Schedule,
  { listOwedRoles }: PatchChoices,
): readonly LeaderMove[] {
  const clusters = hosts.flatMap(({ servers }) => servers.map(({ of }) => of));
  const owed = (listOwedRoles?.() ?? []).flatMap(({ clusterId, member }) => {
    const trial = clusters.find(({ cluster }) => cluster.clusterId === clusterId);
    if (trial === undefined) return [];
    const group = trial.leaders.find((one) => one.group.includes(member))?.group ?? [];
    return { group, move: { clusterId, name: trial.cluster.name, from: null, to: member } };
  });
  const isSuperseded = ({ clusterId, to }: LeaderMove): boolean =>
    owed.some(({ group, move }) => move.clusterId === clusterId && group.includes(to ?? ""));
  return [...returns.filter((one) => !isSuperseded(one)), ...owed.map(({ move }) => move)];
}

function listRestoredLeads(hosts: readonly HostFacts[]): readonly LeaderMove[] {
  const clusters = new Map(
    hosts.flatMap(({ servers }) => servers.map(({ of }) => [of.cluster.clusterId, of] as const)),
  );
  return [...clusters.values()]
    .filter(({ engine }) => engine.recovery.actions.some((one) => hasRecoveryTrait(one, "restores-leads")))
    .map(({ cluster: { clusterId, name } }) => ({ clusterId, name, from: null, to: null }));
}

function describeLeftOut({ node, blockers, outages, leaders }: JudgedHost): PatchPlan["leftOut"][number] {
  const unmovable = leaders.filter((one) => !canMove(one)).flatMap((one) => toNotes(one.name, one.blockers));
  const own = blockers.length > 0 ? blockers : outages.flatMap(({ notes }) => notes);
  return { node, canInclude: blockers.length === 0, reasons: removeDuplicates([...own, ...unmovable]) };
}

/** The successors are left out, because their rank follows their lag, and so is a last start that is given as a duration. */
function computeFingerprint(work: PatchWork, waves: PatchPlan["waves"], limits: ApprovedLimits): string {
  const outline = waves.map(({ hosts, moves }) => [hosts, moves.map(({ clusterId }) => clusterId)]);
  return createHash("sha256")
    .update(JSON.stringify([{ ...work, lastStartAt: null }, outline, limits]))
    .digest("hex");
}
