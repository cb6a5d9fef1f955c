// The sentence that opens an incident: what failed, what that did to the service, and what was lost.
import { type Message, type MessageCode, createMessage } from "../../../contract/i18n/message";
import { listDownMembers } from "../../../contract/logic/findings";
import { nameOutage } from "../../../contract/logic/statements/incident";
import { getFindingKind, hasRoleTrait } from "../../../contract/logic/traits";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { Finding } from "../../../contract/model/health";
import type { RoleTrait } from "../../../contract/model/traits";
import { getIncidentLengthMs, toWholeSeconds } from "../../../contract/model/history/period";
import { isOldFailure, listFailures } from "./causes";
import type { IncidentContext, IncidentPart } from "./group";
import { listIncidentLosses } from "./losses";

export function listSummaryClauses(context: IncidentContext): Message[] {
  const [root] = context.incident.parts;
  return [describeFailure(context, root), describeService(root), describeLoss(context)].filter(
    (clause) => clause !== null,
  );
}

function describeFailure({ record, has }: IncidentContext, part: IncidentPart): Message {
  const { outage } = part;
  const failures = listFailures(part).filter((one) => !isOldFailure(outage, one));
  const members = listDownMembers(failures);
  const [event] = outage.events ?? [];
  if (members.length === 0 && event?.exit !== undefined && !outage.lostHosts?.length)
    return createMessage("problem/server.ended", event.facts);
  if (["takeover", "partial"].includes(outage.severity) && members.length === 0 && outage.lostHosts?.length)
    return createMessage("incident/what.takeover", { names: formatNameList(outage.lostHosts) });
  if (members.length === 0 || outage.severity === "probable" || outage.lostHosts?.length)
    return nameOutage(outage, has);

  const exitCodes = (finding: Finding): readonly string[] => [
    `logs/exit.${finding.exit}`,
    ...(finding.diagnosis?.causes ?? []).map(({ message }) => message.code),
    ...record.exits
      .filter(({ member }) => listDownMembers([finding]).includes(member))
      .map(({ message }) => message.code),
  ];
  const ways: readonly (readonly [MessageCode, (finding: Finding) => boolean])[] = [
    ["incident/what.out-of-memory", (one) => exitCodes(one).includes("logs/exit.out-of-memory")],
    ["incident/what.killed", (one) => exitCodes(one).includes("logs/exit.killed")],
    ["incident/what.stopped", (one) => getFindingKind(one) === "stopped"],
    ["incident/what.hung", (one) => getFindingKind(one) === "unresponsive"],
  ];
  const down = failures.filter((one) => listDownMembers([one]).length > 0);
  const [code = "incident/what.failed"] = ways.find(([, applies]) => down.every(applies)) ?? [];
  return createMessage(code, { names: formatNameList(members) });
}

function describeService(part: IncidentPart): Message {
  const { severity, takeovers, criticalMs, end } = part.outage;
  if (severity === "takeover" && takeovers.length === 0) return createMessage("incident/service.restarted");
  if (severity === "takeover")
    return createMessage("incident/service.takeover", { names: formatNameList(takeovers.map(({ member }) => member)) });
  const form = end === "over" ? "over" : "open";
  const lengthMs = getIncidentLengthMs(part.outage);
  const ms = Math.max(1_000, lengthMs);
  if (severity === "probable") return createMessage(`incident/service.unconfirmed.${form}`, { ms });
  if (severity === "partial") return createMessage(`incident/service.partial.${form}`, { ms });
  const leaderlessMs = measureLeaderlessMs(part);
  if (leaderlessMs !== null && toWholeSeconds(leaderlessMs) >= lengthMs)
    return createMessage(`incident/service.no-writes.${form}`, { ms });
  if (lengthMs === toWholeSeconds(criticalMs)) return createMessage(`incident/service.critical.${form}`, { ms });
  // Beyond the critical time, requests may only have been slow.
  if (lengthMs > criticalMs)
    return createMessage(`incident/service.mixed.${form}`, { ms, criticalMs: toWholeSeconds(criticalMs) });
  return createMessage(`service/refused.${form}`, { ms });
}

/**
 * Measures how long a cluster of one writer and its replicas had no writer. Returns null for any other cluster, whose
 * writes do not all depend on one leader, and if the leader was never seen to be gone.
 */
function measureLeaderlessMs({ history: { episodes }, outage }: IncidentPart): number | null {
  const { fromMs, untilMs, lastGoodPollMs } = outage;
  const listRoles = (trait: RoleTrait) =>
    episodes.filter(({ told }) => told.kind === "role" && hasRoleTrait(told, trait));
  const countAt = (trait: RoleTrait, atMs: number): number =>
    listRoles(trait).filter(
      (one) => one.fromMs <= atMs && (atMs < one.untilMs || (atMs === one.untilMs && one.end !== "over")),
    ).length;
  if (lastGoodPollMs === null || countAt("leads", lastGoodPollMs) !== 1 || countAt("replica", lastGoodPollMs) === 0)
    return null;
  if (countAt("leads", fromMs) > 0) return null;
  const nextLeadMs = listRoles("leads").find((one) => one.fromMs > fromMs)?.fromMs ?? Infinity;
  return Math.min(untilMs, nextLeadMs) - fromMs;
}

function describeLoss(context: IncidentContext): Message | null {
  const losses = listIncidentLosses(context);
  const isUnmeasured = context.incident.parts.some(({ current }) => current?.isLossUnmeasured);
  if (losses.length === 0) return isUnmeasured ? createMessage("incident/lost.unknown") : null;
  const lost = losses.filter(({ answer }) => answer === "lost");
  const isComplete = losses.every(({ answer }) => answer !== "unknown");
  if (lost.length === 0) return createMessage(isComplete ? "incident/lost.none" : "incident/lost.unknown");
  const amounts = lost.flatMap(({ amount }) => amount ?? []);
  const unit = amounts[0]?.unit;
  if (unit === undefined || amounts.some((one) => one.unit !== unit)) return createMessage("incident/lost.some");
  const isExact = isComplete && amounts.length === lost.length && amounts.every(({ isLowerBound }) => !isLowerBound);
  const count = amounts.reduce((sum, one) => sum + one.count, 0);
  return createMessage(isExact ? "incident/lost.exactly" : "incident/lost.at-least", {
    amount: `incident/amount.${unit}`,
    count,
  });
}
