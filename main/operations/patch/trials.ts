// Plans on trial all that a host's turn would run. The hosts check the commands, and nothing changes.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { leadsTo } from "../../../contract/logic/consequences";
import { listHostImpacts } from "../../../contract/logic/host-stop";
import type { Assessment } from "../../../contract/model/assessment";
import type { PatchWork } from "../../../contract/model/patch";
import type { Plan, PlanResponse } from "../../../contract/model/recovery";
import { preventsReturn, type RebootRemark } from "../../engines/api/reboot";
import { hostMonitoringEngine } from "../../engines/registry";
import { buildHostScope } from "../../recovery/runner/host-scope";
import { findNewRunBlocker } from "../../recovery/runner/plan/guards";
import type { PatchDeps } from "./deps";
import { findGraveFault, listDataRisks } from "./harm";
import { listHostTasks } from "./host-work";
import { listLeaderships, type Leadership } from "./leaderships";
import { listMembersOn, type ClusterView } from "./read";
import { checkInSync, listOpenActions } from "./servers";
import { composeTrialRestart, type StopRequest } from "./stop-servers";
import type { MovableLeader } from "./waves";
import type { SharedReads } from "../../remote/ssh/shared-reads";

export interface TrialDeps extends Pick<PatchDeps, "clock"> {
  readonly runner: Pick<PatchDeps["runner"], "rehearse" | "explainReadOnly" | "runs">;
  /** Set while a whole patch is planned, whose trials ask the hosts many questions twice. */
  readonly reads?: SharedReads;
}

export interface Trial {
  readonly plans: readonly Plan[];
  readonly blockers: readonly Message[];
  readonly remarks: readonly Message[];
}

/** `successors` has only those whose switchover passed its trial. */
export interface TriedLeader extends MovableLeader {
  readonly plans: readonly Plan[];
}

export interface ClusterTrial extends ClusterView {
  readonly assessment: Assessment;
  /** What stands against all of the cluster's hosts. */
  readonly blockers: readonly Message[];
  readonly leaders: readonly TriedLeader[];
  /** The action for each member that can be drained. */
  readonly drains: ReadonlyMap<string, string>;
}

const maxTriedSuccessors = 3;

function toTrial(responses: readonly PlanResponse[]): Trial {
  const plans = responses.flatMap((one) => (one.state === "planned" ? one.plan : []));
  const objections = responses.flatMap((one) => (one.state === "refused" ? one.objections : []));
  const blockers = [
    ...objections.filter(({ code }) => code !== "recovery/nothing-to-do"),
    ...plans.flatMap(listDataRisks),
  ];
  return { plans, blockers, remarks: [] };
}

export async function tryCluster(
  deps: TrialDeps,
  view: ClusterView,
  nodes: readonly string[],
  assessment: Assessment,
): Promise<ClusterTrial> {
  const { cluster, engine, snapshot } = view;
  const blocker =
    deps.runner.explainReadOnly(cluster.clusterId) ??
    checkInSync(engine, snapshot) ??
    findGraveFault(assessment) ??
    findNewRunBlocker(deps.runner.runs(cluster.clusterId), deps.clock.nowMs());
  if (blocker !== null) return { ...view, assessment, blockers: [blocker], leaders: [], drains: new Map() };
  const selected = listMembersOn(cluster, nodes);
  const canSpare = (member: string): boolean =>
    !assessment.ifGone.some((one) => one.member === member && one.level === "critical");
  const leaders: TriedLeader[] = [];
  for (const one of listLeaderships(engine, snapshot).filter(({ leader }) => selected.includes(leader)))
    leaders.push(await tryLeader(deps, view, one, canSpare));
  return { ...view, assessment, blockers: [], leaders, drains: listOpenActions(engine, snapshot, "drain") };
}

/** The leader takes its successor's place. If the cluster cannot spare that one, a switchover gains nothing. */
async function tryLeader(
  { runner, reads }: TrialDeps,
  { cluster, snapshot }: ClusterView,
  leadership: Leadership,
  canSpare: (member: string) => boolean,
): Promise<TriedLeader> {
  const { action, leader, isElected } = leadership;
  const nodeByMember = new Map(cluster.members.map(({ member, node }) => [member, node]));
  const useful = leadership.successors.filter(
    (one) => nodeByMember.get(one) !== nodeByMember.get(leader) && canSpare(one),
  );
  const targets = isElected && useful.length > 0 ? [leader] : useful.slice(0, maxTriedSuccessors);
  const plans: Plan[] = [];
  const blockers = [...leadership.blockers];
  for (const target of targets) {
    const trial = toTrial([await runner.rehearse(cluster, action, target, snapshot, reads)]);
    const warnings = trial.plans.flatMap((one) => one.warnings);
    const objections = [...trial.blockers, ...warnings.filter((one) => leadsTo(one, "clients-refused now"))];
    blockers.push(...objections);
    if (objections.length === 0) plans.push(...trial.plans);
  }
  const successors = isElected && plans.length > 0 ? useful : plans.map(({ target }) => target);
  return { ...leadership, clusterId: cluster.clusterId, name: cluster.name, nodeByMember, successors, blockers, plans };
}

/** Tries one cluster's part of a host's turn. The last plan is the restart. */
export async function tryServers(deps: TrialDeps, trial: ClusterTrial, node: string, work: PatchWork): Promise<Trial> {
  const { cluster, snapshot, leaders, drains, blockers } = trial;
  if (blockers.length > 0) return { plans: [], blockers, remarks: [] };
  const members = listMembersOn(cluster, [node]);
  const handsOver = leaders.some(({ leader, successors }) => members.includes(leader) && successors.length > 0);
  const drained = [...drains].filter(([member]) => members.includes(member));
  const draining = toTrial(
    await Promise.all(
      drained.map(([member, action]) => deps.runner.rehearse(cluster, action, member, snapshot, deps.reads)),
    ),
  );
  const restart = await tryRestart(deps, trial, node, work, {
    handingOver: handsOver ? members : [],
    draining: [...drains.keys()],
    // Such a host goes only if its outage is accepted.
    acceptsOutage: listHostImpacts(trial.assessment, node).some(
      (one) => members.includes(one.member) && one.level === "critical",
    ),
  });
  return {
    ...restart,
    plans: [...draining.plans, ...restart.plans],
    blockers: [...draining.blockers, ...restart.blockers],
  };
}

export async function tryRestart(
  { runner, reads }: TrialDeps,
  view: ClusterView,
  node: string,
  work: PatchWork,
  request: Omit<StopRequest, "members">,
): Promise<Trial> {
  const members = listMembersOn(view.cluster, [node]);
  const [response, remarks] = await Promise.all([
    runner.rehearse(view.cluster, composeTrialRestart({ members, ...request }), node, view.snapshot, reads),
    view.inspectBoots(members, reads),
  ]);
  const trial = toTrial([response]);
  return trial.blockers.length > 0 ? trial : { ...trial, ...judgeBoot(remarks, work) };
}

/** A package starts a server with its saved settings, as a boot does. The other remarks matter only if the host reboots. */
function judgeBoot(all: readonly RebootRemark[], { reboots, outForMs }: PatchWork): Omit<Trial, "plans"> {
  const relevant = all.filter(
    ({ kind, startsAsLeader }) => startsAsLeader ?? ((reboots || outForMs !== null) && kind !== "limit"),
  );
  return {
    blockers: relevant.filter(preventsReturn).map(({ message }) => message),
    remarks: relevant.filter((one) => !preventsReturn(one)).map(({ message }) => message),
  };
}

export async function tryHostTasks(
  deps: TrialDeps,
  { cluster }: ClusterView,
  node: string,
  work: PatchWork,
): Promise<Trial> {
  const host = cluster.nodes.find((one) => one.node === node);
  if (host === undefined)
    return { plans: [], blockers: [createMessage("request/node-unknown", { node })], remarks: [] };
  const emptySnapshot = hostMonitoringEngine.open((engine): unknown => engine.reading.snapshot([]));
  const responses: PlanResponse[] = [];
  for (const { recovery } of listHostTasks(work, node))
    responses.push(await deps.runner.rehearse(buildHostScope(host), recovery, node, emptySnapshot, deps.reads));
  return toTrial(responses);
}
