// A limit stops clients without any failure, so it contradicts no answer. Its risks are listed with those of the first question.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { groupBy, removeDuplicates } from "../../../../contract/logic/lists";
import type { LimitFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import type { ReadinessFacts } from "../facts";
import { createFix, describeFinding, formatCommand, type FoundRisk, type Verdict } from "./parts";

export function addLimits(facts: ReadinessFacts, verdict: Verdict): Verdict {
  const { findings, limits } = facts.assessment;
  const reported = findings.filter((one) => readFacts<LimitFacts>(one.facts).limitKind !== undefined);
  const groups = groupBy(reported, (one) => `${one.code} ${readFacts<LimitFacts>(one.facts).limitKind}`);
  const unread = (limits?.unread ?? []).flatMap(({ kind, reason }) => [
    createMessage("limit/unread", { limitKind: kind }),
    reason,
  ]);
  return {
    ...verdict,
    risks: [...(verdict.risks ?? []), ...groups.map((group) => buildRisk(facts, group)), ...listGrantRisks(facts)],
    details: [...(verdict.details ?? []), ...removeDuplicates(unread)],
  };
}

function buildRisk(facts: ReadinessFacts, group: readonly [Finding, ...Finding[]]): FoundRisk {
  const { cluster } = facts;
  const [{ code, level }] = group;
  const { limitKind = "", used } = readFacts<LimitFacts>(group[0].facts);
  const params = { limitKind, name: cluster.name };
  const isMeasured = used !== undefined;
  return {
    identity: [code, params.limitKind, group.map((one) => readFacts<LimitFacts>(one.facts).subject ?? "").toSorted()],
    findings: group,
    level: level === "unknown" ? "unknown" : "watch",
    problem: createMessage(isMeasured ? "limit/risk" : "limit/risk.unread", params),
    reasons: removeDuplicates(group.map((one) => describeFinding(facts, one))),
    fix: createFix(cluster, createMessage(isMeasured ? "limit/fix" : "limit/fix.unread", params), {
      advice: group.map((one) => describeFinding(facts, one, "remedy")),
      command: formatCommand("status", cluster.name),
      opens: { kind: "tab", tab: "overview" },
    }),
  };
}

/** A login that may not read a limit says nothing about the cluster's health, so it is a risk without a finding. */
function listGrantRisks({ assessment, cluster }: ReadinessFacts): FoundRisk[] {
  const grants = (assessment.limits?.unread ?? []).flatMap(({ kind, grant }) =>
    grant === undefined ? [] : [{ limitKind: kind, member: grant.member, grant: grant.statement }],
  );
  return groupBy(grants, ({ limitKind }) => limitKind).map((group) => {
    const params = { limitKind: group[0].limitKind, name: cluster.name };
    return {
      identity: ["limit/NotPermitted", params.limitKind],
      level: "watch",
      problem: createMessage("limit/risk.unread", params),
      reasons: [createMessage("limit/NotPermitted", params), createMessage("limit/NotPermitted.meaning")],
      fix: createFix(cluster, createMessage("limit/fix.unread", params), {
        advice: group.map((one) => createMessage("limit/NotPermitted.remedy", one)),
        command: formatCommand("readiness", cluster.name),
        opens: { kind: "tab", tab: "overview" },
      }),
    };
  });
}
