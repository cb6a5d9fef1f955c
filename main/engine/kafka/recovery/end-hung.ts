import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { keepDown } from "../../shared/keep-down";
import { hungPid, layout, nothingToDo } from "../../shared/member-process";
import { heldBy, serverIn, type KafkaSnapshot } from "../snapshot";
import { checks } from "./judges";

/**
 * Kills a hung server and leaves it stopped, for example if its disk is failing. Clients stop waiting for it
 * immediately.
 */
export const endHungServer: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/end-hung-server",
  risk: "R2",
  answers: ["kafka/ServerHung"],
  verifyWithinMs: 60_000,

  objections: ({ servers }) => (servers.some((one) => hungPid(one) !== null) ? [] : [sentence("kafka/none-hangs")]),
  targets: ({ servers }) =>
    servers.filter((one) => hungPid(one) !== null).map(({ member }) => ({ target: member, objections: [] })),

  plan: (snapshot, target) => {
    const server = serverIn(snapshot, target);
    if (server === null) return nothingToDo;
    const { warnings, ...kept } = keepDown("kafka", server);
    const isNeeded =
      heldBy(snapshot, server.nodeId).dependent > 0 || checks.majorityWithout(snapshot, { member: target }) !== null;
    const needed = isNeeded ? [sentence("kafka/warning.is-needed", { member: target })] : [];
    return { ...kept, warnings: [...needed, ...warnings], assumptions: layout("kafka", [server]) };
  },
};
