import { createMessage } from "../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, stateEffect, stateEffectUnlessAllOff } from "../../api/plan-parts";
import type { RecoveryAction } from "../../api/recovery";
import { createExplanationProbe } from "../reading/explanation";
import { formatShard } from "../reading/layout";
import { buildLogin } from "../settings";
import { type SearchSnapshot, listDataNodes, nameNode } from "../snapshot";
import { isRead } from "./allocation";
import { checks, conditions, listLostPrimaries, nodeTimeoutMs } from "./conditions";
import { buildCall, buildRequest } from "./steps";

const maxTargets = 100;

/** Makes an outdated copy of a shard its primary. The current copy is overwritten if it ever returns. */
export const acceptStalePrimary: RecoveryAction<SearchSnapshot> = {
  action: "elasticsearch/accept-stale-primary",
  baseEffect: "possible-loss",
  answers: [],
  verifyWithinMs: nodeTimeoutMs,
  blockers: (snapshot) => [checks.hasMaster(snapshot) ?? []].flat(),
  targets: ({ layout }) =>
    (layout === null ? [] : listLostPrimaries(layout))
      .slice(0, maxTargets)
      .map((shard) => ({ target: formatShard(shard), blockers: [], replaces: { isAttested: true } })),
  plan: (snapshot, target, _options, lookUp) => {
    const shard = snapshot.layout && listLostPrimaries(snapshot.layout).find((one) => formatShard(one) === target);
    if (!isRead(snapshot) || shard == null)
      return mergePartialRecoveryPlans({ blockers: [createMessage("recovery/target-unknown", { target })] });
    const { master, layout } = snapshot;
    const reading = lookUp?.(
      master.node,
      createExplanationProbe(buildLogin(master.memberConfig.settings), shard, true),
    );
    if (reading?.kind !== "value")
      return mergePartialRecoveryPlans({ blockers: reading == null ? [] : [reading.reason] });
    const stale = reading.value.nodes
      .filter(({ store }) => store === "stale")
      .sort((one, other) => one.id.localeCompare(other.id));
    const [holder] = stale;
    if (holder === undefined)
      return mergePartialRecoveryPlans({ blockers: [createMessage("elasticsearch/no-stale-copy", { shard: target })] });

    const facts = { shard: target, member: nameNode(snapshot, holder.id) };
    const absent = listDataNodes(snapshot).filter(({ id }) => !layout.nodes.has(id));
    const overwrites = createMessage("elasticsearch/warning.overwrites", {
      members: absent.map(({ member }) => member).join(", "),
    });
    const command = {
      allocate_stale_primary: { index: shard.index, shard: shard.number, node: holder.id, accept_data_loss: true },
    };
    const call = buildCall(master, "POST", "/_cluster/reroute?filter_path=acknowledged", { commands: [command] });
    const [lost, started] = [conditions.primaryLost({ shard: target }), conditions.primaryStarted({ shard: target })];
    const step = {
      ...buildRequest(createMessage("elasticsearch/step.accept-stale", facts), master, call, [started]),
      deadlineMs: nodeTimeoutMs,
      preconditions: [lost],
      changes: true,
      undo: { kind: "none", reason: createMessage("elasticsearch/no-undo.stale") },
    } as const;
    return mergePartialRecoveryPlans(
      stateEffect("possible-loss", createMessage("elasticsearch/warning.stale-loses", facts)),
      absent.length === 0 ? {} : stateEffectUnlessAllOff("possible-loss", overwrites, absent),
      stateEffect(
        "possible-loss",
        stale.length > 1 ? createMessage("elasticsearch/warning.several-stale", facts) : null,
      ),
      { steps: [step], assumptions: [lost], goal: [started] },
    );
  },
};
