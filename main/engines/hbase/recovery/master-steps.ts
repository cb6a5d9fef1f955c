// Steps that are RPC calls to the active Master.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HbaseCall } from "../../../remote/probe/probe";
import type { CommandWithConditions, Condition, Step } from "../../api/recovery";
import { buildRpcCall } from "../settings";
import type { Daemon } from "../snapshot";
import { conditions } from "./conditions";

/** A region is flushed before it moves, and the balancer spreads its moves over minutes. */
export const moveMs = 60 * 60_000;
const callMs = 5 * 60_000;

export function buildMasterCommand(
  master: Daemon,
  title: Message,
  [method, params]: readonly [HbaseCall["method"], HbaseCall["params"]?],
  postconditions: readonly Condition[],
): CommandWithConditions & { readonly effect: HbaseCall } {
  const effect = buildRpcCall(master.memberConfig, method, params);
  return { title, node: master.node, effect, deadlineMs: callMs, preconditions: [], postconditions };
}

export const needsNoUndo: Pick<Step, "changes" | "undo"> = {
  changes: true,
  undo: { kind: "needless", reason: createMessage("hbase/no-undo.harmless") },
};

export function buildBalancerSwitch(master: Daemon, isOn: boolean): CommandWithConditions {
  const title = createMessage(isOn ? "hbase/step.balancerOn" : "hbase/step.balancerOff");
  return buildMasterCommand(
    master,
    title,
    ["SetBalancerRunning", { on: isOn }],
    [isOn ? conditions.balancerOn() : conditions.balancerOff()],
  );
}

/** Returns the steps that turn the balancer off and on again, because a move of its own would make one of the plan's fail. */
export function planBalancerPause(
  master: Daemon,
  isOn: boolean,
): Readonly<Record<"before" | "after", readonly Step[]>> {
  if (!isOn) return { before: [], after: [] };
  const resume = buildBalancerSwitch(master, true);
  return {
    before: [
      { ...buildBalancerSwitch(master, false), changes: true, isTemporary: true, undo: { kind: "by", ...resume } },
    ],
    after: [{ ...resume, ...needsNoUndo }],
  };
}

export function buildUnmarkCommand(
  master: Daemon,
  member: string,
  server: string,
): CommandWithConditions & { readonly effect: HbaseCall } {
  const title = createMessage("hbase/step.unmark", { member });
  return buildMasterCommand(master, title, ["RecommissionRegionServer", { server }], [conditions.notDraining(member)]);
}
