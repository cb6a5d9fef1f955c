// A weakness that keeps the servers from replacing their leader is a cause of the outage, and lends it its repair.
import { createMessage } from "../../../contract/i18n/message";
import { isDoubt, mayBeOutage } from "../../../contract/logic/findings";
import { groupBy } from "../../../contract/logic/lists";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Cause } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";

export function addWeaknesses(findings: readonly Finding[], nowMs: number): readonly Finding[] {
  const weaknesses = findings.filter((one) => hasFindingTrait(one, "blocks-takeover") && !isDoubt(one));
  if (weaknesses.length === 0) return findings;
  return findings.map((finding) => {
    const own = isLossOfLeader(finding) ? weaknesses.filter((one) => keepsFromEnding(one, finding)) : [];
    return own.length === 0 ? finding : addCauses(finding, own, nowMs);
  });
}

function isLossOfLeader(finding: Finding): boolean {
  return mayBeOutage(finding) && hasFindingTrait(finding, "interruption") && finding.expected === undefined;
}

/** What the cluster lacks without its leader is an effect of the outage, unless it was reported before. */
function keepsFromEnding(weakness: Finding, outage: Finding): boolean {
  return weakness.firstSeenAt < outage.firstSeenAt || !hasFindingTrait(weakness, "absence-effect");
}

function addCauses(outage: Finding, weaknesses: readonly Finding[], nowMs: number): Finding {
  const added = groupBy(weaknesses, ({ code }) => code).map(([first]) => toCause(first));
  const { diagnosis = { takenAt: nowMs, causes: [], ruledOut: [], unread: [], lastErrors: [], changes: [] } } = outage;
  return { ...outage, diagnosis: { ...diagnosis, causes: [...added, ...diagnosis.causes], explainsDoubt: true } };
}

function toCause({ code, facts }: Finding): Cause {
  return {
    message: createMessage("problem/cause.weakness", { ...facts, weakness: code }),
    isWeakness: true,
    quotes: [],
    repair: { code: `${code}.remedy`, facts },
    commands: [],
  };
}
