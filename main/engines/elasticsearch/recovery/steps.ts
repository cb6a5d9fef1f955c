import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { HttpCall } from "../../../remote/probe/probe";
import type { CommandWithConditions, Condition, Step } from "../../api/recovery";
import { buildWrongRoleStop } from "../../shared/start/next-start/wrong-role";
import { buildLogin, buildProcessMatcher } from "../settings";
import { type SearchNode, type SearchSnapshot, isInCluster, isMasterEligible } from "../snapshot";
import { type SettingParams, conditions, nodeSteps } from "./conditions";

/** The master has 30 seconds to accept a change, and the nodes as long to acknowledge it. */
const requestDeadlineMs = 70_000;

export function buildCall(via: SearchNode, method: HttpCall["method"], path: string, body?: object): HttpCall {
  const login = buildLogin(via.memberConfig.settings);
  return { kind: "http", login, method, path, ...(body !== undefined && { body: JSON.stringify(body) }) };
}

/** Builds a request that any node of the cluster passes on to the master. */
export function buildRequest(
  title: Message,
  via: SearchNode,
  effect: Step["effect"],
  postconditions: readonly Condition[],
): CommandWithConditions {
  const awaited = [conditions.hasMaster()];
  return { title, node: via.node, effect, deadlineMs: requestDeadlineMs, preconditions: [], awaited, postconditions };
}

export function buildSettingChange(title: Message, via: SearchNode, wanted: SettingParams): CommandWithConditions {
  const { layer, setting, value } = wanted;
  const call = buildCall(via, "PUT", "/_cluster/settings", { [layer]: { [setting]: value === "" ? null : value } });
  return buildRequest(title, via, call, [conditions.settingIs(wanted)]);
}

/** Builds a step that changes a setting from the value in `before`, and whose rollback puts that value back. */
export function buildSettingStep(title: Message, via: SearchNode, before: SettingParams, value: string): Step {
  const restore = createMessage("elasticsearch/step.restore-setting", { setting: before.setting });
  return {
    ...buildSettingChange(title, via, { ...before, value }),
    preconditions: [conditions.settingIs(before)],
    changes: true,
    undo: { kind: "by", ...buildSettingChange(restore, via, before) },
  };
}

/** Marks a change as temporary, and returns it with the step that takes it back. */
export function makeTemporary(change: Step): readonly [change: Step, restore: Step] {
  if (change.undo.kind !== "by") throw new Error("A temporary step needs a rollback.");
  const { kind: _kind, ...restore } = change.undo;
  return [
    { ...change, isTemporary: true },
    {
      ...restore,
      changes: true,
      undo: { kind: "none", reason: createMessage("elasticsearch/no-undo.restored"), isReversible: true },
    },
  ];
}

/** Chooses a node that stays up while `stopped` restarts. */
export function findOtherNode({ master, nodes }: SearchSnapshot, stopped: SearchNode): SearchNode | undefined {
  return [master ?? [], nodes].flat().find((one) => one !== stopped && isInCluster(one));
}

/** A node with an empty directory and a bootstrap setting that Evenkeel could not read may found a cluster of its own. */
export function buildStartStep(node: SearchNode, postconditions: readonly Condition[]): Step {
  const start = nodeSteps.start(node, postconditions);
  if (!isMasterEligible(node)) return start;
  const stop = buildWrongRoleStop(node, conditions.stopped(node.member), buildProcessMatcher(node.memberConfig));
  return { ...start, wrongRole: { when: [conditions.leadsOwnCluster(node.member)], stop } };
}
