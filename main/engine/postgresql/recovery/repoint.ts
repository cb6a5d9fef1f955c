import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { isLeftOutOf, solePrimary, standbysOf, upstreamOf, type ServersSnapshot } from "../snapshot";
import { objectionsToHistory } from "../strangers";
import { canBeModel, holds, layoutOf, serverIn } from "./judges";
import { objectionsToDelay, objectionsToSlot, slotWarnings } from "./joining";
import { follow, listJoinedConditions } from "./follow";
import { warnOfDelay } from "./promotion";
import { provideUsedSlot } from "./steps";
import { nothingToDo } from "../../shared/member-process";

/** Points a standby at the current primary if it is not streaming from it, for example because it missed a failover. */
export const repoint: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/point-at-primary",
  risk: "R1",
  answers: ["postgresql/StandbyNotStreaming"],
  verifyWithinMs: 60_000,
  byItself: { kind: "rejoin", answers: ["postgresql/StandbyNotStreaming"] },

  objections: (snapshot) => (solePrimary(snapshot) === null ? [sentence("postgresql/no-sole-primary")] : []),
  targets: (snapshot) => {
    const primary = solePrimary(snapshot);
    return standbysOf(snapshot)
      .filter(({ standing }) => primary === null || isLeftOutOf(standing.state, primary.standing.state))
      .map((server) => ({
        target: server.member,
        objections: [
          ...(canBeModel(server) ? [] : [sentence("postgresql/connection-not-readable", { member: server.member })]),
          ...(primary === null ? [] : objectionsToHistory(primary, server)),
          ...objectionsToSlot(snapshot, server),
          ...(upstreamOf(server.standing.state, snapshot.servers) === primary ? objectionsToDelay(server) : []),
        ],
      }));
  },

  plan: (snapshot, targetName) => {
    const primary = solePrimary(snapshot);
    const target = serverIn(snapshot, targetName);
    if (primary === null || target?.standing.kind !== "standby") return nothingToDo;
    const before = target.standing.state.primaryConnection;
    return {
      steps: [...provideUsedSlot(primary, target), ...follow(target, primary)],
      warnings: [
        sentence("postgresql/warning.may-have-diverged", { member: target.member, primary: primary.member }),
        ...warnOfDelay(target, primary),
        ...slotWarnings(snapshot, target),
      ],
      assumptions: [
        ...layoutOf(snapshot),
        ...(before === null ? [] : [holds.pointsAt({ member: target.member, connection: before })]),
      ],
      goal: [holds.solePrimary(primary.member), ...listJoinedConditions(target, primary)],
    };
  },
};
