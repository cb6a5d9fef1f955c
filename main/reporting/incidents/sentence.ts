// The sentence that opens an incident: what failed, what that did to the service, and what was lost.
import { type Message, type MessageCode, createMessage } from "../../../contract/i18n/message";
import { listDownMembers } from "../../../contract/logic/findings";
import { describeLength, nameOutage } from "../../../contract/logic/statements/incident";
import { getFindingKind } from "../../../contract/logic/traits";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { Finding } from "../../../contract/model/health";
import type { LostAmountFacts } from "../../../contract/model/message-facts";
import { isOldFailure, listFailures } from "./causes";
import { type IncidentContext, type IncidentPart, sumRootOutages } from "./group";
import { storesData, listIncidentLosses } from "./losses";
import { sumLengthsMs, toWholeSeconds } from "../../../contract/logic/history/intervals";
import { isDowntime } from "../../../contract/logic/service";

/** The first and the last reading of any outage can find only some clients refused. */
const minPartialMs = 10_000;

export function listSummaryClauses(context: IncidentContext): Message[] {
  const [root] = context.incident.parts;
  const service = describeService({ ...root, outage: sumRootOutages(context.incident) });
  const clauses = [describeFailure(context, root), service, describeReturn(root), describeLoss(context)];
  return clauses.filter((clause) => clause !== null);
}

function describeFailure({ record, has }: IncidentContext, part: IncidentPart): Message {
  const { outage } = part;
  if (outage.severity === "slow") return nameOutage(outage, has);
  const failures = listFailures(part).filter((one) => !isOldFailure(outage, one));
  const members = listDownMembers(failures);
  const [event] = outage.events ?? [];
  if (members.length === 0 && event?.exit !== undefined && !outage.lostHosts.length)
    return createMessage("problem/server.ended", event.facts);
  if (["takeover", "partial"].includes(outage.severity) && members.length === 0 && outage.lostHosts.length)
    return createMessage("incident/what.takeover", { names: formatNameList(outage.lostHosts) });
  if (members.length === 0 || outage.severity === "probable" || outage.lostHosts.length) return nameOutage(outage, has);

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
  const { outage } = part;
  const { severity, takeovers, downMs, episodes, end } = outage;
  if (severity === "takeover" && takeovers.length === 0) return createMessage("incident/service.restarted");
  if (severity === "takeover")
    return createMessage("incident/service.takeover", { names: formatNameList(takeovers.map(({ member }) => member)) });
  const facts = describeLength(outage);
  if (severity === "slow") return createMessage("incident/service.slow", facts);
  if (severity === "probable" && downMs === 0)
    return createMessage(end === "over" ? "incident/service.unconfirmed" : "incident/service.suspected", facts);
  if (downMs === 0 && episodes.every((one) => !isDowntime(one)))
    return createMessage("incident/service.critical", facts);

  const whole = episodes.filter(({ service }) => service === "none");
  if (whole.length === 0) return createMessage("incident/service.partial", facts);
  const wholeMs = sumLengthsMs(whole);
  if (downMs - wholeMs >= minPartialMs)
    return createMessage("incident/service.mixed", { ...facts, wholeMs: toWholeSeconds(wholeMs) });
  return createMessage(storesData(part) ? "incident/service.no-writes" : "incident/service.no-service", facts);
}

function describeReturn({ outage: { secondLeader } }: IncidentPart): Message | null {
  if (secondLeader === undefined) return null;
  const { member, fromMs, untilMs } = secondLeader;
  return createMessage("incident/second-leader", { member, ms: toWholeSeconds(Math.max(1, untilMs - fromMs)) });
}

function describeLoss(context: IncidentContext): Message | null {
  const losses = listIncidentLosses(context);
  const isUnmeasured = context.incident.parts.some(
    ({ current, outage }) => current?.isLossUnmeasured && outage.severity !== "slow",
  );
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
  } satisfies LostAmountFacts);
}
