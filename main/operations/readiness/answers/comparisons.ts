// The two questions about whether the servers are alike: in their data, and in their settings.
import { readFacts, readSubject } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { removeDuplicates } from "../../../../contract/logic/lists";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { dataDiffersCode, describeVerification } from "../../../../contract/logic/verification";
import type { ShortfallFacts, DataDifferenceFacts } from "../../../../contract/model/finding-facts";
import type { Cluster } from "../../../../contract/model/inventory";
import type { DriftEntry } from "../../../../contract/model/verification";
import type { ReadinessFacts } from "../facts";
import {
  createFix,
  describeFinding,
  markNotApplicable,
  formatCommand,
  leaveUnanswered,
  maxProofAgeMs,
  type FoundRisk,
  type Verdict,
} from "./parts";

const consistencyTab = { kind: "tab", tab: "consistency" } as const;

export function answerCopies(facts: ReadinessFacts): Verdict {
  const { cluster, verification, nowMs } = facts;
  if (verification === null) return markNotApplicable(createMessage("verify/no-data"));
  if (cluster.members.length === 1) return markNotApplicable(createMessage("readiness/one-server"));
  const differences = findDifferences(facts);
  if (differences !== null) return differences;
  const last = verification.history.find(({ state, only }) => state === "done" && only.length === 0);
  if (last === undefined) {
    const risks = [buildVerifyRisk(cluster, createMessage("readiness/risk.never-verified"))];
    return { answer: "unknown", summary: createMessage("readiness/short.never"), atMs: null, risks };
  }
  const found = { details: describeVerification(last), atMs: last.updatedAt };
  if (last.result !== "equal") {
    // A copy that differed has been rebuilt since, or a finding would remain.
    const risks = [buildVerifyRisk(cluster, createMessage("readiness/risk.partly-verified"))];
    return { ...found, answer: "unknown", summary: createMessage("readiness/short.in-part"), risks };
  }
  if (nowMs - last.updatedAt <= maxProofAgeMs) return { ...found, answer: "yes", summary: null };
  const risks = [buildVerifyRisk(cluster, createMessage("readiness/risk.verified-long-ago"))];
  return { ...found, answer: "no", summary: null, risks };
}

function buildVerifyRisk(cluster: Cluster, problem: Message): FoundRisk {
  const { name } = cluster;
  const fix = createFix(cluster, createMessage("readiness/fix.verify", { name }), {
    command: formatCommand("verify", name),
    opens: consistencyTab,
  });
  return { identity: "unverified", level: "watch", problem, fix };
}

function findDifferences(facts: ReadinessFacts): Verdict | null {
  const { cluster, assessment } = facts;
  const findings = assessment.findings.filter(({ code }) => code === dataDiffersCode);
  if (findings.length === 0) return null;
  const risk: FoundRisk = {
    identity: findings.map(({ subject }) => subject),
    findings,
    level: "critical",
    problem: createMessage("readiness/risk.data-differs"),
    reasons: findings.map((one) => describeFinding(facts, one)),
    fix: createFix(cluster, createMessage("readiness/fix.repair-copy", { name: cluster.name }), {
      advice: removeDuplicates(findings.map((one) => describeFinding(facts, one, "remedy"))),
      command: formatCommand("verify", cluster.name, "--last", "--differences"),
      opens: consistencyTab,
    }),
  };
  const atMs = Math.max(...findings.map(({ facts }) => readFacts<DataDifferenceFacts>(facts).foundAt ?? NaN));
  return { answer: "no", summary: createMessage("readiness/short.differ"), atMs, risks: [risk] };
}

export function answerSettings({ cluster, drift }: ReadinessFacts): Verdict {
  const unread = createMessage("readiness/risk.settings-unread");
  if (drift.problem !== undefined) return leaveUnanswered(cluster, unread, [drift.problem]);
  const { entries, gaps, serverCount, takenAt } = drift.value;
  const open = entries.filter(({ acceptance }) => acceptance === null);
  const counts = { count: open.length, serverCount, acceptedCount: entries.length - open.length };
  const ofGaps = gaps.flatMap(({ member, source, reason }) => [
    createMessage(`verify/drift.gap.${source}`, { member }),
    reason,
  ]);
  const found = { details: [createMessage("verify/drift.summary", counts), ...ofGaps], atMs: takenAt };
  if (entries.length > 0) {
    const summary = createMessage("readiness/short.settings-differ", { count: entries.length });
    // The accepted differences are a risk apart, so that the fix for the others does not undo them.
    const groups = [open, entries.filter((one) => !open.includes(one))].filter((group) => group.length > 0);
    return { ...found, answer: "no", summary, risks: groups.map((group) => buildDriftRisk(cluster, group)) };
  }
  if (serverCount === 0 || gaps.length > 0) return leaveUnanswered(cluster, unread, ofGaps);
  return { ...found, answer: "yes", summary: createMessage("readiness/short.yes") };
}

/** The other entries are a successor's shortfalls, which have a code in place of a setting's name. */
function isAboutSetting({ details }: DriftEntry): boolean {
  return details.some(
    ({ facts }) => readFacts<ShortfallFacts>(facts).shortfall === undefined || readSubject(facts).setting !== undefined,
  );
}

function buildDriftRisk(cluster: Cluster, entries: readonly DriftEntry[]): FoundRisk {
  const { name } = cluster;
  const settings = [...new Set(entries.filter(isAboutSetting).map(({ setting }) => setting))];
  return {
    identity: entries.map(({ code }) => code).sort(),
    differences: entries,
    level: "watch",
    problem:
      settings.length === 0
        ? createMessage("readiness/risk.successor")
        : createMessage("readiness/risk.settings", { settings: formatNameList(settings), count: settings.length }),
    reasons: entries.flatMap(({ setting, details }) =>
      // A successor's shortfall is a whole sentence. The other details only list servers and their value.
      details.map(({ code, facts }) =>
        readFacts<ShortfallFacts>(facts).shortfall === undefined
          ? createMessage("readiness/settings.detail", { ...facts, named: setting, detail: code })
          : { code, facts },
      ),
    ),
    fix: createFix(cluster, createMessage("readiness/fix.settings", { name }), {
      advice: entries.flatMap(adviseCorrection),
      steps: entries.flatMap(({ correction }) => correction?.steps ?? []),
      command: formatCommand("drift", name),
      opens: consistencyTab,
    }),
  };
}

/** The advice speaks of "it", so its first sentence gets the setting's name. */
function adviseCorrection({ setting, correction }: DriftEntry): readonly Message[] {
  const [first, ...rest] = correction?.advice ?? [];
  if (first === undefined) return [];
  return [createMessage("readiness/settings.advice", { ...first.facts, named: setting, detail: first.code }), ...rest];
}
