// Turns a request about a setting into a recovery that the runner plans like any other.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { findRecordedChange, settingActions } from "../../../../contract/logic/setting-change";
import type { Cluster } from "../../../../contract/model/inventory";
import type { RecoveryOptionValues, RunRecord } from "../../../../contract/model/recovery";
import { findConfigurationManager } from "../../../engines/api/engine";
import type { PlannedSteps } from "../../../engines/api/recovery";
import { planPendingRestart, planSettingChange, type SettingContext } from "../../../engines/shared/settings/plan";
import { refuse } from "../../../engines/shared/settings/restart";
import { wasStepSent } from "../journal/run-state";
import type { ComposedRecovery } from "./composed";

type Planner = <S>(context: SettingContext<S>) => PlannedSteps;

/** Returns null if the action is not about a setting. */
export function composeSettingAction(
  cluster: Cluster,
  action: string,
  options: RecoveryOptionValues,
  runs: readonly RunRecord[],
): ComposedRecovery | null {
  const planner = choosePlanner(action, options, runs);
  if (planner === null) return null;
  const managed = findManagerRefusal(cluster);
  return {
    action,
    traits: ["changes-setting"],
    baseEffect: "change",
    plan: (engine, snapshot, lookUp = () => null) => {
      const { editor, settings: rules, topics } = engine.verify ?? {};
      if (editor === undefined || rules === undefined) return refuse(createMessage("setting/refused.engine"));
      if (options["topic"] && topics === undefined) return refuse(createMessage("setting/no-topics"));
      // A manager writes the servers' files, and leaves a topic alone.
      if (managed !== null && !options["topic"] && action !== settingActions.undo) return refuse(managed);
      return planner({ editor, rules, recoveries: engine.recovery.actions, snapshot, lookUp });
    },
  };
}

function choosePlanner(action: string, options: RecoveryOptionValues, runs: readonly RunRecord[]): Planner | null {
  const getText = (name: string): string => String(options[name] ?? "");
  const getList = (name: string): readonly string[] => getText(name).split("\n").filter(Boolean);
  switch (action) {
    case settingActions.change: {
      if (options["value"] === undefined) return () => refuse(createMessage("setting/needs-value"));
      const [setting, value, topic] = [getText("setting"), getText("value"), getText("topic")];
      const order = { setting, value, topic, members: getList("members"), restarts: options["restarts"] === 1 };
      return (context) => planSettingChange(context, order);
    }
    case settingActions.restart:
      return (context) => planPendingRestart(context, getList("settings"));
    case settingActions.undo:
      return planUndo(runs.find(({ runId }) => runId === options["runId"]));
    default:
      return null;
  }
}

/** An undo is a change like any other, so it is possible after later runs too, and finds its own order of restarts. */
function planUndo(run: RunRecord | undefined): Planner {
  const change = run?.steps.some(wasStepSent) === true ? findRecordedChange(run) : null;
  if (change === null) return () => refuse(createMessage("setting/undo.no-change"));
  const { setting, topic, before } = change;
  return (context) =>
    planSettingChange(context, { setting, topic, value: before, members: [...before.keys()], restarts: true });
}

function findManagerRefusal({ members }: Cluster): Message | null {
  const [refusal = null] = members.flatMap(({ member, settings }) => {
    const manager = findConfigurationManager(String(settings["control"] ?? ""));
    return manager === null ? [] : [createMessage("verify/correction.managed", { member, manager })];
  });
  return refusal;
}
