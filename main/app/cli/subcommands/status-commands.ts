import { readFacts } from "../../../../contract/i18n/facts";
import {
  getProblemLevel,
  getShortFindingMessage,
  listCompanions,
  isProbablyDown,
  getAlarmLevel,
  getFindingCause,
  getFindingMessage,
  listDistinctRootCauses,
  listFindingsCausedBy,
  listReplacedSymptoms,
  listRootCauseFindings,
  serverAtFaultCode,
} from "../../../../contract/logic/findings";
import type { WordingFacts } from "../../../../contract/model/finding-facts";
import type { Finding, HealthLevel } from "../../../../contract/model/health";
import { compareSeverity, getMostSevereLevel } from "../../../../contract/logic/level";
import { type Message, createMessage } from "../../../../contract/i18n/message";
import { type OwnFault, createFaultNotice, describeOwnFault } from "../../../../contract/logic/own-faults";
import { findPlannedStop, isStoppedOnPurpose } from "../../../../contract/logic/platform";
import { clusterStatusCategories } from "../../../../contract/model/status";
import { evaluateBalance, evaluateConsistency, getVerdictHeadline } from "../../../../contract/logic/verdicts";
import { failCommand, joinSentences, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { readExitCauses } from "../exit-causes";
import { formatDiagnosis, joinFindingTexts, toDiagnosisJson, type FindingText } from "../finding-text";
import { formatParts, toPartsJson } from "../parts-text";
import {
  addDiagnoses,
  findWayBack,
  getDiagnosis,
  isUninvestigated,
  listRepairs,
} from "../../../../contract/logic/diagnoses";
import { applyOrigins } from "../../../monitor/problems/origins";
import { nameLevel, isKnownMessageCode, printTable, addTranslatedText, type TableCell } from "../output";
import { checkSuggestions, formatChecklist, readChecklist } from "../next-steps";
import { formatOwnFault } from "../own-fault-text";
import { findReplacedCode } from "../replaced-code";
import { formatRunHeadline, shortenRunId, toRunSummaryJson } from "../run-text";
import { withClusterStatus, type PolledCluster } from "./status-source";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { describeFailover, describeRecovery, pointToStatus } from "../../../reporting/alerts/next-step";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { describeClients, findProblem } from "../../../../contract/logic/problems";
import type { Assessment } from "../../../../contract/model/assessment";
import { toClientCheckJson } from "./client-commands";
import { isServiceMeasured, judgeService, refusesClients } from "../../../../contract/logic/service";
import { formatExplainCommand } from "../../../../contract/logic/finding-reference";

/** The monitoring-plugin exit code for each health level. `nagiosStatusNames` lists the status name for each code. */
const pluginExitCodes: Readonly<Record<HealthLevel, number>> = {
  ok: 0,
  watch: 1,
  degraded: 1,
  critical: 2,
  unknown: 3,
};
export const nagiosStatusNames: readonly string[] = ["OK", "WARNING", "CRITICAL", "UNKNOWN"];

/** Lists what to do about a finding. For an unconfirmed one, it gives the reason why it is unconfirmed. */
function listAdvice(finding: Finding, { name, findings }: Assessment): readonly Message[] {
  const remedy = getFindingMessage(finding, isKnownMessageCode, "remedy");
  if (finding.reason !== undefined)
    return readFacts<WordingFacts>(finding.facts).remedy !== undefined ? [finding.reason, remedy] : [finding.reason];
  if (finding.expected !== undefined) return [remedy];
  if (isUninvestigated(finding, findings)) return [pointToStatus(name)];
  const diagnosis = getDiagnosis(finding, findings);
  if (diagnosis === null || diagnosis.causes.length === 0) return [remedy];
  const wayBack = findWayBack(finding, findings, isKnownMessageCode);
  return [...(wayBack === null ? [] : [wayBack]), ...listRepairs(finding, diagnosis, isKnownMessageCode)];
}

/** Returns a finding's title and its advice, without the repairs that are printed below its cause. */
function describeFinding({ translate }: CommandContext, finding: Finding, assessment: Assessment): string {
  const { findings } = assessment;
  const advice = hasDiagnosisToShow(finding, findings)
    ? [finding.reason ?? findWayBack(finding, findings, isKnownMessageCode) ?? []].flat()
    : listAdvice(finding, assessment);
  const symptoms = finding.code === serverAtFaultCode ? listFindingsCausedBy(finding, findings).slice(0, 1) : [];
  const titles = [finding, ...symptoms].map((one) => getFindingMessage(one, isKnownMessageCode));
  return [...titles, ...advice].map(translate).reduce(joinSentences);
}

function hasDiagnosisToShow(finding: Finding, findings: readonly Finding[]): boolean {
  return finding.expected === undefined && getDiagnosis(finding, findings) !== null;
}

/** Without details below it, the summary says where the cause is shown. */
function summariseAssessment(
  context: CommandContext,
  { assessment, lateness }: PolledCluster,
  hasDetails: boolean,
): string {
  const { name, findings, members, unknowns } = assessment;
  const { translate } = context;
  const [worst] = listRootCauseFindings(findings);
  const found = worst
    ? describeFinding(context, worst, assessment)
    : translate(lateness ?? createMessage("cli/all-well", { name, count: members.length }));
  const isCauseHidden = worst !== undefined && !hasDetails && hasDiagnosisToShow(worst, findings);
  const text = isCauseHidden ? joinSentences(found, translate(pointToStatus(name))) : found;
  return unknowns === 0 ? text : `${text} (${translate(createMessage("assess/unknowns", { count: unknowns }))})`;
}

/**
 * Returns one status line per recovery run that is in progress or needs attention. The operator must see these lines
 * before acting on any other advice, because an interrupted run may have left a server stopped or fenced.
 */
function formatOpenRuns({ translate }: CommandContext, { openRuns }: PolledCluster): readonly string[] {
  return openRuns.map((run) => {
    const hint = translate(createMessage("cli/next.show", { id: shortenRunId(run.runId) }));
    return `[${run.state}] ${joinSentences(formatRunHeadline(translate, run), hint)}`;
  });
}

/** Gives the command that replaces a leader whose host is probably down, or the reason why that is not possible now. */
function adviseFailover({ translate }: CommandContext, finding: Finding, assessment: Assessment): Message | null {
  if (!isProbablyDown(finding)) return null;
  const [objection] = listSuggestedActions(finding, assessment.findings, assessment.recoveries)[0]?.objections ?? [];
  if (objection !== undefined) return createMessage("cli/failover-blocked", { reason: translate(objection) });
  return describeFailover(finding, assessment);
}

const maxCompanions = 5;

/** Names the other findings of a problem that say something of their own. */
function formatCompanions({ translate }: CommandContext, root: Finding, { findings }: Assessment): readonly string[] {
  const companions = listCompanions(root, findings);
  const count = companions.length - maxCompanions;
  const titles = companions
    .slice(0, maxCompanions)
    .map((one) => translate(getShortFindingMessage(one, isKnownMessageCode)));
  return [
    ...titles.map((text) => translate(createMessage("alerts/also", { text }))),
    ...(count > 0 ? [translate(createMessage("alerts/also.more", { count }))] : []),
  ];
}

/** A finding that is expected says so in its remedy. */
function describeHold(root: Finding, assessment: Assessment): Message | null {
  const work = findProblem(assessment, root)?.heldBy?.work;
  return work === undefined ? null : createMessage("problem/held", { ...work.facts, work: work.code });
}

/** A probable outage has no meaning of its own to print. */
function describeMeaning(finding: Finding, assessment: Assessment): Message | null {
  const problem = findProblem(assessment, finding);
  if (problem !== undefined && isProbablyDown(finding)) return describeClients(problem, finding, assessment);
  const meaning = getFindingMessage(finding, isKnownMessageCode, "meaning");
  const concernsClients = finding.level !== "unknown" && refusesClients(finding);
  return concernsClients && isKnownMessageCode(meaning.code) ? meaning : null;
}

function buildFindingText(context: CommandContext, finding: Finding, assessment: Assessment): FindingText {
  const { translate } = context;
  const { findings } = assessment;
  const heading = `[${nameLevel(getProblemLevel(finding, findings))}] ${describeFinding(context, finding, assessment)}`;
  if (finding.expected !== undefined) return { heading, explanation: [], commands: [] };
  const diagnosis = formatDiagnosis(context, finding, findings);
  const ownCause = getFindingCause(finding, isKnownMessageCode);
  const meaning = describeMeaning(finding, assessment);
  const hold = describeHold(finding, assessment);
  const next =
    adviseFailover(context, finding, assessment) ??
    (isUninvestigated(finding, findings) ? null : describeRecovery(finding, assessment));
  return {
    heading: finding.threshold === undefined ? heading : `${heading} ${translate(finding.threshold)}`,
    meaning: meaning === null ? undefined : translate(meaning),
    notes: [...formatCompanions(context, finding, assessment), ...(hold === null ? [] : [translate(hold)])],
    parts: formatParts(context, finding, findings),
    explanation: [...(ownCause === null ? [] : [translate(ownCause)]), ...(diagnosis?.explanation ?? [])],
    causeKey: ownCause === null ? diagnosis?.causeKey : undefined,
    commands: [...(diagnosis?.commands ?? []), ...(next === null ? [] : [translate(next)])],
  };
}

/** `isWorstSaid` leaves out the line of the first finding, which the plugin line of `check` already has. */
function formatDetails(context: CommandContext, polled: PolledCluster, isWorstSaid = false): readonly string[] {
  const { assessment } = polled;
  const { name, findings, accepted = [] } = assessment;
  const roots = listDistinctRootCauses(findings);
  const lines = joinFindingTexts(
    context,
    roots.map((one) => buildFindingText(context, one, assessment)),
  );
  const isFirstSaid = isWorstSaid && roots[0] === listRootCauseFindings(findings)[0];
  const count = accepted.length;
  return [
    ...lines.slice(isFirstSaid ? 1 : 0),
    ...(assessment.events ?? []).map((one) => `[event] ${describeFinding(context, one, assessment)}`),
    ...(count === 0
      ? []
      : [context.translate(createMessage("cli/accepted-count", { count, name: quoteShellArgs([name]) }))]),
    ...formatOpenRuns(context, polled),
  ];
}

/** Diagnoses that a running Evenkeel made this recently are reused. */
const maxDiagnosisAgeMs = 10_000;

/** Adds the causes to a cluster's findings. If that fails, the findings are still printed. */
async function investigate(context: CommandContext, polled: PolledCluster): Promise<PolledCluster> {
  const { assessment } = polled;
  if (assessment.findings.length === 0) return polled;
  const { clusterId } = assessment;
  const reply = await context.core.handle("findings:investigate", { clusterId, maxAgeMs: maxDiagnosisAgeMs });
  if (!reply.ok)
    context.deps.err(
      context.translate(createMessage("cli/not-investigated", { problem: context.translate(reply.sentence) })),
    );
  // What could not be investigated gets its own remedy, if it has one.
  const asked = assessment.findings.map((one) => ({ ...one, isUninvestigated: undefined }));
  const findings = addDiagnoses(asked, reply.ok ? reply.value : []);
  return { ...polled, assessment: applyOrigins({ ...assessment, findings }) };
}

/** Formats the findings with recommendations that were planned on trial, and the checklist after a change of leader. */
async function formatAdvice(context: CommandContext, polled: PolledCluster): Promise<readonly string[]> {
  const assessment = await checkSuggestions(context, polled.assessment);
  const checklist = await readChecklist(context, assessment);
  return [
    ...formatDetails(context, { ...polled, assessment }),
    ...pointToReference(context, assessment),
    ...(checklist === null ? [] : ["", ...formatChecklist(context, assessment.name, checklist)]),
  ];
}

function pointToReference({ translate }: CommandContext, { findings }: Assessment): readonly string[] {
  const [worst] = listRootCauseFindings(findings);
  if (worst === undefined) return [];
  return [translate(createMessage("cli/explain.pointer", { command: formatExplainCommand(worst.code) }))];
}

/** Says how old the readings of a running Evenkeel are, and whether it keeps up. */
function formatAge({ translate }: CommandContext, all: readonly PolledCluster[]): readonly string[] {
  const agesMs = all.flatMap(({ ageMs }) => ageMs ?? []);
  if (agesMs.length === 0) return [];
  const late = all.flatMap(({ lateness }) => lateness ?? []).slice(0, 1);
  return [...late, createMessage("cli/readings-age", { ageMs: Math.ceil(Math.max(...agesMs) / 1_000) * 1_000 })].map(
    translate,
  );
}

/** Scripts get every finding that says something of its own, also one that belongs to another's problem. */
export function listFindingsForScripts(findings: readonly Finding[]): readonly Finding[] {
  const apart = findings.map((one) => (one.explainedBy === null ? { ...one, causedBy: null } : one));
  const originals = new Map(apart.map((one, at) => [one, findings[at] ?? one]));
  const roots = listRootCauseFindings(apart).map((one) => originals.get(one) ?? one);
  return roots.flatMap((root) => [...listReplacedSymptoms(root, findings), root]);
}

function toClusterData(
  context: CommandContext,
  { row, assessment, openRuns, status, ageMs, lateness }: PolledCluster,
): object {
  const { clusterId, name, engine, environment, tolerates, takenAt } = row;
  return {
    ...{ clusterId, name, engine, environment, ...status, tolerates, takenAt },
    service: lateness === null ? judgeService(assessment) : "unknown",
    serviceBasis: isServiceMeasured(assessment) ? "measured" : "inferred",
    clientCheck: toClientCheckJson(context, assessment.clientCheck),
    stopped: findPlannedStop(assessment.findings)?.facts ?? null,
    ageMs,
    pollDelayMs: row.pollDelayMs ?? 0,
    hosts: row.nodes.length,
    hostsReachable: row.reachableNodeCount,
    members: assessment.members.map(({ member, node, level, role }) => ({
      ...{ member, node, level },
      role: role.state === "known" ? String(role.value).replace(/^.*\/role\./, "") : null,
    })),
    findings: listFindingsForScripts(assessment.findings).map((finding) => ({
      ...addTranslatedText(context, getFindingMessage(finding, isKnownMessageCode)),
      ...{ code: finding.code, level: finding.level, subject: finding.subject },
      remedy: listAdvice(finding, assessment).map(context.translate).join(" "),
      symptomOf: finding.causedBy ?? null,
      expectedDuring: finding.expected?.during ?? null,
      diagnosis: toDiagnosisJson(context, finding, assessment.findings),
      largestParts: toPartsJson(context, finding, assessment.findings),
    })),
    events: (assessment.events ?? []).map((event) => ({
      ...addTranslatedText(context, getFindingMessage(event, isKnownMessageCode)),
      ...{ code: event.code, subject: event.subject, exit: event.exit ?? null },
    })),
    openRuns: openRuns.map((run) => toRunSummaryJson(context, run)),
  };
}

/**
 * Formats performance data as `label=value;warn;crit;min;max`, following the Monitoring Plugins guidelines. `U` means
 * that the value is unknown.
 */
function formatPerformanceValue(label: string, value: number | null, max?: number): string {
  return `${label}=${value ?? "U"};;;0${max === undefined ? "" : `;${max}`}`;
}

function formatPerformanceData({ row, assessment: { members, findings } }: PolledCluster): readonly string[] {
  const count = (items: readonly { level: HealthLevel }[], level: HealthLevel): number =>
    items.filter((one) => one.level === level).length;
  return [
    formatPerformanceValue("members", members.length),
    formatPerformanceValue("members_ok", count(members, "ok"), members.length),
    formatPerformanceValue("hosts_reachable", row.reachableNodeCount, row.nodes.length),
    `failures_tolerated=${row.tolerates ?? "U"}`,
    ...(["critical", "degraded", "watch", "unknown"] as const).map((level) =>
      formatPerformanceValue(`findings_${level}`, count(findings, level)),
    ),
  ];
}

async function readOwnFaults(context: CommandContext): Promise<readonly OwnFault[]> {
  const replaced = findReplacedCode(context);
  if (replaced !== null) context.deps.err(formatOwnFault(context, replaced));
  const notices = (await sendCoreRequest(context, "damage:read", undefined)).concat(replaced ?? []);
  // Only a process that holds the journal checks it, and `watch` does not start with a corrupt one.
  const { problem } = await sendCoreRequest(context, "recovery:journal", undefined);
  if (problem?.code !== "recovery/journal-damaged" || notices.some(({ kind }) => kind === "journal-unusable"))
    return notices.map(describeOwnFault);
  const journal = createFaultNotice("journal-unusable", "journal.log", problem);
  context.deps.err(formatOwnFault(context, journal));
  return [...notices, journal].map(describeOwnFault);
}

export const checkCommand: CliCommandUsingBackend = {
  name: "check",
  arguments: "[cluster]",
  options: ["fresh"],
  examples: ["check orders", "check"],
  access: "read",
  ...withClusterStatus(async (context, polled, name) => {
    const { deps, translate } = context;
    const ownFaults = await readOwnFaults(context);
    const all = polled
      .map((one) => ({
        ...one,
        level: getMostSevereLevel([
          { level: getAlarmLevel(one.assessment) },
          { level: one.lateness === null ? "ok" : "watch" },
        ]),
      }))
      .toSorted((one, other) => compareSeverity(one.level, other.level));
    const [worst] = all;
    if (worst === undefined) return failCommand(context, createMessage("cli/no-clusters"));
    const clusterExitCode = pluginExitCodes[getMostSevereLevel(all)];
    // A fault of Evenkeel's own is only a warning here, or it would look like an outage of every cluster.
    const exitCode = ownFaults.length > 0 ? Math.max(clusterExitCode, pluginExitCodes.watch) : clusterExitCode;
    const status = nagiosStatusNames[exitCode] ?? "";
    context.data({
      status,
      clusters: all.map((one) => toClusterData(context, one)),
      ownFaults: ownFaults.map(({ kind, level, subject, title, sentence }) => ({
        ...{ kind, level, subject },
        text: joinSentences(translate(title), translate(sentence)),
      })),
    });
    const counts = nagiosStatusNames.map(
      (_name, code) => all.filter(({ level }) => pluginExitCodes[level] === code).length,
    );
    const summariseCluster = (one: PolledCluster): string =>
      `${one.row.name}: ${summariseAssessment(context, one, false)}`;
    const fleetText = translate(createMessage("cli/check.fleet", { ok: counts[0] ?? 0, count: all.length }));
    const { text, metrics, details } =
      name === undefined
        ? {
            text: clusterExitCode === 0 ? fleetText : joinSentences(fleetText, summariseCluster(worst)),
            metrics: [
              formatPerformanceValue("clusters", all.length),
              ...nagiosStatusNames.map((word, code) =>
                formatPerformanceValue(`clusters_${word.toLowerCase()}`, counts[code] ?? 0, all.length),
              ),
            ],
            details: all.flatMap((one) => [
              `[${nameLevel(one.level)}] ${summariseCluster(one)}`,
              ...formatOpenRuns(context, one),
            ]),
          }
        : {
            text: `${name}: ${summariseAssessment(context, worst, true)}`,
            metrics: formatPerformanceData(worst),
            details: formatDetails(context, worst, true),
          };
    // Replace `|` in the text, because monitoring systems treat the first `|` as the start of the performance data.
    const escape = (line: string): string => line.replaceAll("|", "\u00a6");
    const faultTitles = ownFaults.map(({ title }) => translate(title));
    const headline = (clusterExitCode === 0 ? [...faultTitles, text] : [text, ...faultTitles]).reduce(joinSentences);
    deps.out(`EVENKEEL ${status} - ${escape(headline)} | ${metrics.join(" ")}`);
    for (const line of [...details, ...formatAge(context, all)]) deps.out(escape(line));
    return exitCode;
  }),
};

function printMembers(context: CommandContext, { assessment }: PolledCluster): void {
  const { deps, translate } = context;
  const columns = ["member", "host", "role", "health"] as const;
  const rows = assessment.members.map(({ member, node, role, level }): readonly TableCell[] => {
    const code = role.state === "known" ? String(role.value) : "?";
    return [
      member,
      node,
      isKnownMessageCode(code) ? translate({ code, facts: {} }) : code,
      { text: nameLevel(level), level },
    ];
  });
  deps.out("");
  printTable(context, [columns.map((one) => translate(createMessage(`cli/column.${one}`))), ...rows]);
  deps.out("");
  const verdicts = [
    ["balance", evaluateBalance(assessment)] as const,
    ["consistency", evaluateConsistency(assessment)] as const,
  ];
  for (const [aspect, verdict] of verdicts) {
    deps.out(
      translate(
        createMessage(`cli/status.${aspect}`, { text: translate(getVerdictHeadline(verdict, isKnownMessageCode)) }),
      ),
    );
    for (const detail of verdict.details) deps.out(`  ${translate(detail)}`);
  }
}

export const statusCommand: CliCommandUsingBackend = {
  name: "status",
  arguments: "[cluster]",
  options: ["fresh"],
  examples: ["status", "status orders --json"],
  access: "read",
  promptsForSecrets: true,
  ...withClusterStatus(async (context, polled, name) => {
    const { deps, translate } = context;
    const all = name === undefined ? polled : await Promise.all(polled.map((one) => investigate(context, one)));
    const [first] = all;
    if (first === undefined) {
      context.data({ clusters: [] });
      deps.out(translate(createMessage("cli/no-clusters")));
      return 0;
    }
    const columns = ["cluster", "engine", ...clusterStatusCategories, "members", "tolerates", "finding"] as const;
    const rows = all.map(({ row, status }): readonly TableCell[] => {
      return [
        row.name,
        row.engine,
        ...clusterStatusCategories.map((aspect) => ({
          text: aspect === "health" && isStoppedOnPurpose(row) ? "stopped" : nameLevel(status[aspect]),
          level: status[aspect],
        })),
        String(row.memberCount),
        row.tolerates === null ? "?" : String(row.tolerates),
        row.worstFinding === null ? "-" : translate(getFindingMessage(row.worstFinding, isKnownMessageCode)),
      ];
    });
    const table = [columns.map((one) => translate(createMessage(`cli/column.${one}`))), ...rows];
    // The findings of a single cluster follow in full, so it needs no column for the worst.
    printTable(context, name === undefined ? table : table.map((row) => row.slice(0, -1)));
    if (name !== undefined) printMembers(context, first);
    const details =
      name === undefined ? all.flatMap((one) => formatOpenRuns(context, one)) : await formatAdvice(context, first);
    for (const line of [...details, ...formatAge(context, all)]) deps.out(line);
    const clusters = all.map((one) => toClusterData(context, one));
    const hasExitCauses = name !== undefined && context.isJson;
    context.data({ clusters, ...(hasExitCauses && { exitCauses: await readExitCauses(context, first.assessment) }) });
    return 0;
  }),
};
