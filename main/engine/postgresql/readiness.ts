import { sentence } from "../../../contract/i18n/message";
import type { IfGone } from "../../../contract/model/tolerance";
import { lossOf } from "../shared/succession";
import { failover } from "./recovery/failover";
import { serverIn } from "./recovery/judges";
import { slotsOfOthers } from "./recovery/other-slots";
import { receivedBytes, solePrimary, upstreamOf, type Server, type ServersSnapshot } from "./snapshot";

/** Predicts the result of a manual failover if the primary and the `ended` servers failed now. */
export function failoverForetold(
  snapshot: ServersSnapshot,
  primary: Server,
  ended: ReadonlySet<string>,
): Omit<IfGone, "member"> {
  const then = without(snapshot, new Set([primary.member, ...ended]));
  const [objections, targets] = [failover.objections(then), failover.targets(then)];
  const heir = serverIn(snapshot, targets.find((one) => one.objections.length === 0)?.target ?? "");
  if (heir === null || objections.length > 0) {
    const notes = objections.length > 0 ? [...objections] : targets.flatMap((one) => one.objections.slice(0, 1));
    return { level: "watch", outcome: sentence("postgresql/gone.refused"), notes };
  }
  // WAL that the candidate has received is safe even if it has not been replayed yet.
  const [written, received] = [solePrimary(snapshot)?.standing.state.writeBytes ?? null, receivedBytes(heir)];
  const lossBytes = written === null || received === null ? null : Math.max(0, written - received);
  const isRisky = failover.plan(then, heir.member).risk === "R3";
  return {
    level: "watch",
    outcome: sentence("postgresql/gone.by-hand", { heir: heir.member }),
    action: failover.action,
    ...(!isRisky && lossBytes !== null && { lossBytes }),
    notes: [
      lossOf("postgresql", [lossBytes]),
      ...(isRisky ? [sentence("postgresql/gone.risky"), ...slotsOfOthers(then, primary).warnings] : []),
    ],
  };
}

/** Simulates a snapshot in which the given servers are stopped and their standbys no longer stream. */
function without(snapshot: ServersSnapshot, gone: ReadonlySet<string>): ServersSnapshot {
  const servers = snapshot.servers.map((server): Server => {
    const { standing, member } = server;
    if (gone.has(member)) return { ...server, standing: { kind: "stopped" } };
    if (standing.kind !== "standby") return server;
    const source = upstreamOf(standing.state, snapshot.servers);
    if (source !== null && !gone.has(source.member)) return server;
    return { ...server, standing: { ...standing, state: { ...standing.state, receiver: null } } };
  });
  return { ...snapshot, servers };
}
