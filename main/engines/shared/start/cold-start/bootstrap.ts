// Some clusters do not elect by themselves after a full stop. One member founds the cluster again and the others take its
// data, so a wrong choice erases writes, and every member must be compared first.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Condition, Step, StepResult } from "../../../api/recovery";
import type { MemberData } from "../../../api/safety";
import type { MemberWithProcess } from "../../process/member-process";
import { isRefused } from "./order";
import { joinMembers, rankByData } from "./positions";
import { buildWaitStep } from "./steps";

/** A position is text in the engine's own notation, without white space. */
export type BootstrapPosition =
  | Exclude<MemberData, { kind: "present" }>
  | { readonly kind: "known"; readonly text: string }
  /** Only steps can find it, as after a crash. `parse` gets the last step's output. */
  | { readonly kind: "later"; readonly steps: readonly Step[]; readonly parse: (output: string) => string | null };

export interface BootstrapGroup<M> {
  readonly members: readonly M[];
  /** Brings the members into a state in which their positions no longer change. */
  readonly preparation: PartialRecoveryPlan;
  readonly readPosition: (member: M) => BootstrapPosition;
  /** Makes the positions comparable. Those of diverged histories get different cluster IDs. */
  readonly compare: (positions: readonly string[]) => readonly MemberData[];
  readonly planFounding: (member: M, position: string) => PartialRecoveryPlan;
  /** A blocker leaves only this member out. */
  readonly planJoin: (member: M) => PartialRecoveryPlan;
  /** The condition that the founder serves with all that it held. */
  readonly expectFounded: (member: string, position: string) => Condition;
}

interface Contender<M> {
  readonly server: M;
  readonly member: string;
  /** A placeholder, if `steps` have to find the position. */
  readonly text: string;
  readonly steps: readonly Step[];
}

const founderPlaceholder = "<first-server>";
const foundingMs = 300_000;

export function planBootstrap<M extends MemberWithProcess>(group: BootstrapGroup<M>): PartialRecoveryPlan {
  const read = group.members.map((server) => ({ server, member: server.member, position: group.readPosition(server) }));
  const blockers = read.flatMap(({ server, position }) => listObstacles(server, position));
  if (blockers.length > 0) return { blockers };
  const contenders = read.flatMap(({ server, position }) => describeContender(server, position) ?? []);
  const empty = joinMembers(read.filter(({ position }) => position.kind === "empty"));
  const [host] = contenders;
  if (host === undefined) return { blockers: [createMessage("outage/no-data", { members: empty })] };
  return mergePartialRecoveryPlans(
    { warnings: empty === "" ? [] : [createWarning("outage/data.empty", [], { members: empty })] },
    group.preparation,
    contenders.some(({ steps }) => steps.length > 0)
      ? planLateChoice(group, contenders, host.server.node)
      : planKnownChoice(group, contenders),
  );
}

function listObstacles({ member, memberState }: MemberWithProcess, position: BootstrapPosition): readonly Message[] {
  if (memberState.kind === "unseen") return [createMessage("outage/may-still-run", { member })];
  if (position.kind === "unmounted") return [createMessage("safety/start.unmounted", { member, path: position.path })];
  return position.kind === "unread" ? [createMessage("outage/position-needed", { member }), position.reason] : [];
}

function describeContender<M extends MemberWithProcess>(server: M, position: BootstrapPosition): Contender<M> | null {
  const { member } = server;
  if (position.kind === "known") return { server, member, text: position.text, steps: [] };
  if (position.kind !== "later") return null;
  const text = `<position-of-${member}>`;
  const readResult = (output: string): StepResult => {
    const value = position.parse(output);
    return value === null
      ? { problem: createMessage("outage/position-needed", { member }) }
      : { value, description: createMessage("outage/data.at", { members: member, position: value }) };
  };
  const steps = position.steps.map((step) =>
    step === position.steps.at(-1) ? { ...step, effect: { ...step.effect, yields: text, readResult } } : step,
  );
  return { server, member, text, steps };
}

/** Chooses the member whose data contains that of all others. */
export function chooseFounder(names: readonly string[], held: readonly MemberData[]): StepResult {
  const members = names.join(", ");
  if (held.length !== names.length) return { problem: createMessage("outage/position-needed", { member: members }) };
  if (new Set(held.flatMap((data) => (data.kind === "present" ? [data.clusterId] : []))).size > 1)
    return { problem: createMessage("outage/several-histories", { members }) };
  const [best] = rankByData(held.map((data, at) => ({ member: names[at] ?? "", data })));
  return best?.data.kind === "present"
    ? { value: best.member, description: createMessage("outage/first.latest", { member: best.member }) }
    : { problem: createMessage("outage/no-data", { members }) };
}

function planKnownChoice<M extends MemberWithProcess>(
  group: BootstrapGroup<M>,
  contenders: readonly Contender<M>[],
): PartialRecoveryPlan {
  const positions = contenders.map(({ member, text }) =>
    createMessage("outage/data.at", { members: member, position: text }),
  );
  const choice = chooseFounder(
    contenders.map(({ member }) => member),
    group.compare(contenders.map(({ text }) => text)),
  );
  if ("problem" in choice) return { blockers: [choice.problem, ...positions] };
  return mergePartialRecoveryPlans(
    { warnings: toWarnings([], ...positions, choice.description) },
    ...contenders.filter(({ member }) => member === choice.value).map((founder) => planFounder(group, founder)),
    ...group.members.filter(({ member }) => member !== choice.value).map((server) => planJoiner(group, server)),
  );
}

/** The plan holds the founding steps of every contender, and the run sends only those of the chosen one. */
function planLateChoice<M extends MemberWithProcess>(
  group: BootstrapGroup<M>,
  contenders: readonly Contender<M>[],
  node: string,
): PartialRecoveryPlan {
  const names = contenders.map(({ member }) => member);
  const choose: Step = {
    ...buildWaitStep(createMessage("outage/step.choose"), node, [], 30_000),
    effect: {
      kind: "run",
      command: { argv: ["printf", String.raw`position %s end\n`, ...contenders.map(({ text }) => text)] },
      yields: founderPlaceholder,
      readResult: (output) => chooseFounder(names, group.compare(output.match(/(?<=^position )\S*(?= end$)/gm) ?? [])),
    },
  };
  const restrict = (plan: PartialRecoveryPlan, member: string, isEqual: boolean): PartialRecoveryPlan => ({
    ...plan,
    steps: (plan.steps ?? []).map((step) => ({
      ...step,
      title: createMessage(isEqual ? "outage/step.if-first" : "outage/step.unless-first", {
        ...step.title.facts,
        member,
        act: step.title.code,
      }),
      effect: { ...step.effect, onlyIf: { values: [founderPlaceholder, member], isEqual } },
    })),
  });
  return mergePartialRecoveryPlans(
    {
      steps: [...contenders.flatMap(({ steps }) => steps), choose],
      warnings: [createWarning("outage/first.chosen-later", [])],
    },
    ...contenders
      .map((one) => restrict(planFounder(group, one), one.member, true))
      .map((plan) => ({ ...plan, goal: [] })),
    ...group.members.map((server) => restrict(planJoiner(group, server), server.member, false)),
    { goal: contenders.map(({ text }) => group.expectFounded(founderPlaceholder, text)) },
  );
}

function planFounder<M extends MemberWithProcess>(
  group: BootstrapGroup<M>,
  { server, member, text }: Contender<M>,
): PartialRecoveryPlan {
  const goal = [group.expectFounded(member, text)];
  const wait = buildWaitStep(createMessage("outage/step.wait-for-founder", { member }), server.node, goal, foundingMs);
  return mergePartialRecoveryPlans(group.planFounding(server, text), {
    steps: [{ ...wait, undo: { kind: "none", reason: createMessage("outage/no-undo.founded") } }],
    goal,
  });
}

function planJoiner<M extends MemberWithProcess>(group: BootstrapGroup<M>, server: M): PartialRecoveryPlan {
  const plan = group.planJoin(server);
  return isRefused(plan)
    ? {
        warnings: [
          createWarning("outage/left-stopped", [], { members: server.member }),
          ...toWarnings(["start-fails now"], ...(plan.blockers ?? [])),
        ],
      }
    : { ...plan, steps: (plan.steps ?? []).map((step) => ({ ...step, independentPart: server.member })) };
}
