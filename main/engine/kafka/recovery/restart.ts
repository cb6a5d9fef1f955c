import type { Sentence } from "../../../../contract/i18n/message";
import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, isUnknown, layout, nothingToDo } from "../../shared/member-process";
import { serverIn, type KafkaSnapshot, type Server, isControllerConfirmed } from "../snapshot";
import { checks, holds } from "./judges";
import { serverSteps } from "./steps";

/** Stops one server and starts it again where nothing depends on it, starts one that is stopped, or ends one that hangs and starts it. */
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
    // With nobody leading the controllers, a server that is started can only wait for the others.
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

/** The first target is offered against a lost quorum, which the start of a broker would not mend. */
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
