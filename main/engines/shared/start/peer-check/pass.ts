// Evenkeel's own start of a leader has passed the rules for a start, so the check on the host must not make it wait for ever.
import { createMessage } from "../../../../../contract/i18n/message";
import { hasRoleTrait } from "../../../../../contract/logic/traits";
import type { TraitTable } from "../../../../../contract/model/traits";
import type { EngineRecovery } from "../../../api/parts/recovery";
import type { EngineViews } from "../../../api/parts/views";
import type { PlanLookup, RecoveryAction, Step } from "../../../api/recovery";
import { addRoleTraits } from "../../../api/traits";
import { createInstalledCheckProbe, findSystemUnit } from "./installed";
import { startCheckDirectory, writePassScript } from "./script";

interface CheckedEngine<S> {
  readonly traits: TraitTable;
  readonly views: EngineViews<S>;
  readonly recovery: EngineRecovery<S>;
}

/**
 * Adds a step before each start of a leader whose unit has the check. The check then does not wait for silent peers, but
 * still refuses if a peer has taken over.
 */
export function addStartCheckPasses<S>(engine: CheckedEngine<S>): readonly RecoveryAction<S>[] {
  if (!engine.recovery.actions.some(({ traits }) => traits?.includes("start-check"))) return engine.recovery.actions;
  return engine.recovery.actions.map((recovery) => ({
    ...recovery,
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      // After a change of leader, the former one starts as a replica.
      const changesLeader = !recovery.ordersStarts && plan.steps.some(({ promotes }) => promotes !== undefined);
      if (lookUp === undefined || changesLeader) return plan;
      const steps = plan.steps.flatMap((step) => addPass(engine, snapshot, step, lookUp));
      return { ...plan, steps };
    },
  }));
}

function addPass<S>(engine: CheckedEngine<S>, snapshot: S, step: Step, lookUp: PlanLookup): readonly Step[] {
  const { node, effect, rollingMember, independentPart } = step;
  if (effect.kind !== "run" || effect.controls?.act !== "start") return [step];
  const unit = findSystemUnit(effect.controls.control);
  if (unit === null) return [step];
  const installed = lookUp(node, createInstalledCheckProbe(unit));
  if (installed?.kind !== "value" || installed.value !== "installed") return [step];
  const member = findStartingLeader(engine, snapshot, step, lookUp);
  if (member === undefined) return [step];
  // A check that is waiting already starts the server as soon as it has the pass, so the conditions are tested before that.
  const { preconditions, awaited, ...start } = step;
  return [
    {
      title: createMessage("team/start-check.pass", { member }),
      node,
      effect: {
        kind: "run",
        command: { argv: ["/bin/sh", "-c", writePassScript, "sh", unit], runAs: effect.controls.account },
        essence: `echo <the time> > ${startCheckDirectory}/${unit}.pass`,
      },
      changes: false,
      deadlineMs: 30_000,
      preconditions,
      ...(awaited !== undefined && { awaited }),
      postconditions: [],
      undo: { kind: "needless", reason: createMessage("team/start-check.pass.no-undo") },
      ...(rollingMember !== undefined && { rollingMember }),
      ...(independentPart !== undefined && { independentPart }),
    },
    { ...start, preconditions: [] },
  ];
}

function findStartingLeader<S>(
  engine: CheckedEngine<S>,
  snapshot: S,
  { node, starts }: Step,
  lookUp: PlanLookup,
): string | undefined {
  const members = engine.views.members(snapshot).map((one) => addRoleTraits(engine.traits, one));
  const started = members.filter((one) => (starts === undefined ? one.node === node : one.member === starts));
  const leaders = members.filter((one) => hasRoleTrait(one, "leads"));
  if (leaders.length > 0) return leaders.every((one) => started.includes(one)) ? leaders[0]?.member : undefined;
  return started.find(
    ({ member }) => engine.recovery.safety?.describeStart(snapshot, member, lookUp)?.role.kind !== "follower",
  )?.member;
}
