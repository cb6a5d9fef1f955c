import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Effect, RecoveryAction } from "../../engine";
import { callOrTool } from "../../shared/hadoop/command-line";
import { layout, nothingToDo } from "../../shared/member-process";
import { rpcLogin } from "../settings";
import { activeOf, controllerOf, nameNodeIn, type Controller, type HdfsSnapshot, type NameNode } from "../snapshot";
import { isAutomatic } from "../takeover";
import { handOverByHand } from "./by-hand";
import { checks, holds } from "./conditions";

/** Allows for the ten-second timeouts between the two failover controllers and for a ZooKeeper session to expire. */
const deadlineMs = 60_000;

/**
 * Fails over like `hdfs haadmin -failover`: the target's failover controller asks the other controller to give up the
 * active role.
 */
export const failover: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/failover",
  risk: "R2",
  answers: [],
  verifyWithinMs: 90_000,

  objections: (snapshot) => {
    const active = activeOf(snapshot);
    if (active === null) return [sentence("hdfs/no-one-active")];
    const how = isAutomatic(snapshot);
    return shown(
      how === null ? sentence("hdfs/fencing-closed") : null,
      checks.active(snapshot, active) ?? (how === false ? checks.rolesTold(snapshot) : null),
      how === true ? checks.controlled(snapshot, active) : null,
    );
  },
  targets: (snapshot) =>
    snapshot.nameNodes
      .filter(({ standing }) => standing.kind !== "active")
      .map((one) => ({
        target: one.member,
        objections: shown(
          checks.ready(snapshot, one),
          isAutomatic(snapshot) === true ? checks.controlled(snapshot, one) : null,
        ),
        relieves: activeOf(snapshot)?.member,
      })),

  plan: (snapshot, target) => {
    const [from, to] = [activeOf(snapshot), nameNodeIn(snapshot, target)];
    if (from === null || to === null) return nothingToDo;
    const plan = {
      warnings: [sentence("hdfs/warning.clients-wait", { member: target })],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: [holds.active(to.member), holds.standby(from.member)],
    };
    if (isAutomatic(snapshot) === false) return { ...plan, steps: handOverByHand(from, to) };
    const [back, forth] = [controllerOf(snapshot, from), controllerOf(snapshot, to)];
    if (back === null || forth === null) return nothingToDo;
    const handOver = (by: Controller, giver: NameNode, taker: NameNode) => ({
      title: sentence("hdfs/step.failover", { from: giver.member, to: taker.member }),
      node: by.node,
      effect: gracefulFailover(by, giver, taker),
      deadlineMs,
      preconditions: [
        holds.active(giver.member),
        holds.ready(taker.member),
        holds.controlled(giver.member),
        holds.controlled(taker.member),
      ],
      postconditions: [holds.active(taker.member), holds.standby(giver.member)],
    });
    const step = handOver(forth, from, to);
    return { ...plan, steps: [{ ...step, changes: true, undo: { kind: "by", ...handOver(back, to, from) } }] };
  },
};

function gracefulFailover({ site }: Controller, giver: NameNode, taker: NameNode): Effect {
  const call = {
    kind: "hadoop",
    login: rpcLogin(site),
    protocol: "org.apache.hadoop.ha.ZKFCProtocol",
    method: "gracefulFailover",
  } as const;
  const ids = [giver, taker].map((one) => one.site.settings.nameNodeId);
  return callOrTool(taker.site, call, ["haadmin", "-ns", site.settings.nameservice, "-failover", ...ids]);
}

function shown(...reasons: readonly (Sentence | null)[]): readonly Sentence[] {
  return reasons.filter((one) => one !== null);
}
