// What the operator reads about the trial plans of the hosts.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import { isSharedMessage } from "../../../contract/logic/traits";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { LeaderMove, PatchStep, PatchWork } from "../../../contract/model/patch";
import type { Plan, PlanStep } from "../../../contract/model/recovery";
import { listJobWarnings } from "../../monitor/jobs/plan-warning";
import type { LossScene } from "../readiness/loss";
import type { HostFacts } from "./collect";
import type { TriedLeader } from "./trials";
import type { Schedule } from "./waves";
import type { Note } from "../../../contract/model/operation";
import { toNotes } from "../../../contract/logic/operation";

export interface Turn {
  readonly host: HostFacts & { readonly leaders: readonly TriedLeader[]; readonly shortages: readonly Note[] };
  readonly moves: readonly LeaderMove[];
}

interface NamedPlan {
  readonly name: string;
  readonly plan: Plan;
}

function listSwitchovers({ host, moves }: Turn): readonly NamedPlan[] {
  return host.leaders.flatMap(({ clusterId, name, leader, plans }) => {
    const to = moves.find((one) => one.clusterId === clusterId && one.from === leader)?.to;
    const plan = plans.find(({ target }) => target === to) ?? plans[0];
    return plan === undefined ? [] : { name, plan };
  });
}

export function listHostPlans(turn: Turn): readonly NamedPlan[] {
  const others = turn.host.servers.flatMap(({ of, plans }) => plans.map((plan) => ({ name: of.cluster.name, plan })));
  return [...listSwitchovers(turn), ...others];
}

export function listHostSteps(turn: Turn): PatchStep[] {
  const show = (name: string, steps: readonly PlanStep[]): PatchStep[] =>
    steps.map(({ title, node, runsAs, shown, essence }) => ({ name, title, node, runsAs, shown, essence }));
  // Every step of a restart's second half is an independent part, and none before it.
  const listHalf = ({ of, plans }: HostFacts["servers"][number], isSecond: boolean): PatchStep[] =>
    show(
      of.cluster.name,
      plans.flatMap(({ steps }) => steps).filter((one) => (one.independentPart !== undefined) === isSecond),
    );
  const { servers, tasks } = turn.host;
  return [
    ...listSwitchovers(turn).flatMap(({ name, plan }) => show(name, plan.steps)),
    ...servers.toReversed().flatMap((one) => listHalf(one, false)),
    ...tasks.plans.flatMap(({ steps }) => show("", steps)),
    ...servers.flatMap((one) => listHalf(one, true)),
  ];
}

export function listNotices(turns: readonly Turn[], { mayMoveAgain }: Schedule, work: PatchWork): Note[] {
  const ofHosts = turns.flatMap((turn) => [
    ...listHostPlans(turn).flatMap(({ name, plan }) => toNotes(name, listWarnings(plan, turn.host.node, work))),
    ...turn.host.servers.flatMap(({ of, remarks }) => toNotes(of.cluster.name, remarks)),
    ...turn.host.shortages,
    ...turn.host.leaders
      .filter(({ canChoose, successors }) => work.returnsRoles && !canChoose && successors.length > 0)
      .map(({ name, leader }) => ({ name, message: createMessage("patch/no-way-back", { member: leader }) })),
  ]);
  const elections = mayMoveAgain.map(({ name }) => ({ name, message: createMessage("patch/may-move-again") }));
  return groupBy(mergeAlike([...ofHosts, ...elections]), ({ name }) => name).flat();
}

export function listJobNotices({ observed }: LossScene): Note[] {
  return [...observed.values()].flatMap(({ cluster, assessment }) =>
    toNotes(cluster.name, listJobWarnings([assessment])),
  );
}

function listWarnings({ warnings }: Plan, node: string, { returnsRoles }: PatchWork): readonly Message[] {
  return warnings
    .filter(({ consequences = [] }) => consequences.length > 0)
    .map((one) => (returnsRoles ? limitToPatch(one, node) : one));
}

/** What a switchover leaves behind lasts only until the role returns. */
function limitToPatch(warning: Message, node: string): Message {
  if (isSharedMessage(warning, "warning.clients-not-moved")) return createMessage("patch/clients-not-moved", { node });
  if (isSharedMessage(warning, "warning.logical-slots-stay"))
    return createMessage("rehearsal/warning.logical-slots-wait", warning.facts);
  return warning;
}

const subjectFacts = ["member", "lostMember", "node"];

/** Notes that differ only in their server become one, which names all of them. */
function mergeAlike(notes: readonly Note[]): readonly Note[] {
  const identify = ({ name, message }: Note): string =>
    JSON.stringify([
      name,
      message.code,
      Object.entries(message.facts).filter(([fact]) => !subjectFacts.includes(fact)),
    ]);
  return groupBy(notes, identify).map((group) => {
    const [{ name, message }] = group;
    const facts = { ...message.facts };
    for (const fact of subjectFacts.filter((one) => one in facts))
      facts[fact] = formatNameList([...new Set(group.map((one) => String(one.message.facts[fact])))].sort());
    return { name, message: { code: message.code, facts } };
  });
}
