import type { Sentence } from "../../../../contract/i18n/message";
import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, isUnknown, layout, nothingToDo } from "../../shared/member-process";
import { serverIn, type KafkaSnapshot, type Server, isControllerConfirmed } from "../snapshot";
import { checks, holds } from "./judges";
import { serverSteps } from "./steps";

/**
 * Restarts a running server if the cluster can tolerate it, starts a stopped server, or kills and restarts a hung
 * server.
 */
export const restartServer: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/restart-server",
  risk: "R2",
  answers: ["kafka/ServerStopped", "kafka/ServerHung", "kafka/NoQuorum", "kafka/BrokerFenced", "kafka/HasLastCopies"],
  verifyWithinMs: 120_000,
  byItself: { kind: "start", answers: ["kafka/ServerStopped"] },

  objections: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .toSorted((one, other) => Number(isMissed(snapshot, other)) - Number(isMissed(snapshot, one)))
      .map((server) => ({ target: server.member, objections: objectionsTo(snapshot, server) })),

  plan: (snapshot, target) => {
    const server = serverIn(snapshot, target);
    if (server === null) return nothingToDo;
    // Without an active controller, a started server can only wait for the others, so require only that it runs.
    const back =
      snapshot.quorum === null && !isControllerConfirmed(snapshot) ? holds.runs(target) : holds.serves(target);
    const isGone = server.standing.kind === "stopped" || server.standing.kind === "hung";
    return {
      steps: serverSteps.restart(server, isGone ? [] : [holds.writesWithout(target), holds.majorityWithout(target)], [
        back,
      ]),
      warnings: isGone ? [] : [sentence("kafka/warning.leaders-move", { member: target })],
      assumptions: layout("kafka", snapshot.servers),
      goal: [back],
    };
  },
};

/**
 * Returns true for a controller while the quorum is lost. Controllers are listed first because the first target is the
 * one suggested, and starting a broker would not restore the quorum.
 */
function isMissed({ quorum }: KafkaSnapshot, { site }: Server): boolean {
  return quorum === null && site.settings.controllerPort !== 0;
}

function objectionsTo(snapshot: KafkaSnapshot, server: Server): readonly Sentence[] {
  const { member, standing } = server;
  const always = controlObjections("kafka", server);
  if (isUnknown(standing)) return [...always, sentence("kafka/not-read", { member })];
  if (standing.kind === "stopped" || standing.kind === "hung") return always;
  const risks = [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })];
  return [...always, ...risks.filter((one) => one !== null)];
}
