import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { oneAfterTheOther, turnsBy } from "../../shared/one-after-the-other";
import { waitedFor } from "../commits";
import { solePrimary, standbysOf, type ServersSnapshot } from "../snapshot";
import { checks, holds } from "./judges";
import { restart } from "./restart";

const inTurn = oneAfterTheOther<ServersSnapshot>({
  action: "postgresql/rolling-restart",
  between: { holds: holds.allStream, check: checks.allStream },
  turns: (snapshot) => {
    const primary = solePrimary(snapshot);
    return primary === null ? [] : turnsBy(restart, snapshot, [...standbysOf(snapshot), primary]);
  },
});

/**
 * Restarts every server in turn. The primary goes last and keeps its role, because this plan does not redirect clients
 * to another server.
 */
export const rollingRestart: RecoveryAction<ServersSnapshot> = {
  ...inTurn,
  plan: (snapshot, target) => {
    const [plan, primary] = [inTurn.plan(snapshot, target), solePrimary(snapshot)];
    if (primary === null || waitedFor(primary.standing.state) === null) return plan;
    return { ...plan, warnings: [sentence("postgresql/warning.commits-may-wait"), ...plan.warnings] };
  },
};
