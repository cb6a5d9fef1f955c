import { createMessage } from "../../../../contract/i18n/message";
import {
  buildSubjectKey,
  canBeAccepted,
  describeAcceptance,
  describeSubject,
  getAcceptanceTerms,
  getFindingSubjectKey,
  getSubjectKind,
  listAllFindings,
  parseEventCodes,
} from "../../../../contract/logic/acceptance";
import { getDismissalCode, getFindingMessage } from "../../../../contract/logic/findings";
import type { Acceptance } from "../../../../contract/model/accepted-warnings";
import type { Assessment } from "../../../../contract/model/assessment";
import { readinessQuestions } from "../../../../contract/model/choices";
import { failCommand, fetchFreshAssessment, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { parseDurationMs } from "../duration";
import { isKnownMessageCode, printTable } from "../output";
import { stripEnginePrefix } from "../run-text";

const maxDays = 3_660;
/** The codes that an operator has just read are still good. */
const maxRiskAgeMs = 3_600_000;

/** Lists a cluster's acceptances, accepts the findings, risks and differences that are named, or takes that back. */
export const acceptCommand: CliCommandUsingBackend = {
  name: "accept",
  arguments: "[cluster] [subject...]",
  assumesOnlyCluster: true,
  options: ["reason", "for", "revoke"],
  examples: [
    "accept shop",
    "accept shop CommitsNotDurable --reason 'reporting copy' --for 90d",
    "accept cache backup --reason 'can be rebuilt'",
    "accept shop --revoke CommitsNotDurable",
  ],
  access: "read",
  promptsForSecrets: true,
  run: async (context, [cluster = "", ...names], options) => {
    const reason = options.reason?.trim() ?? "";
    if (names.length > 0 && reason === "") return failCommand(context, createMessage("cli/accept.needs-reason"));
    const forMs = options.for === undefined ? null : parseDurationMs("--for", options.for, maxDays, "12h, 30d, 26w");
    const clusterId = await resolveClusterId(context, cluster);
    const before = await fetchFreshAssessment(context, clusterId, { takesSamples: true });
    const listAcceptances = (): Promise<Acceptance[]> => sendCoreRequest(context, "acceptances:list", { clusterId });

    const keys = await resolveNames(context, before, names, []);
    const revoked = await resolveNames(context, before, options.revoke ?? [], await listAcceptances());
    const decision = { clusterId, reason, untilMs: forMs === null ? null : before.takenAt + forMs };
    const codes = parseEventCodes(keys);
    if (codes !== null) await sendCoreRequest(context, "finding:dismiss", { ...decision, codes });
    else if (keys.length > 0) await sendCoreRequest(context, "warning:accept", { ...decision, keys });
    if (revoked.length > 0) await sendCoreRequest(context, "warning:revoke", { clusterId, keys: revoked });

    const after = (await sendCoreRequest(context, "cluster:read", { clusterId })) ?? before;
    printList(context, after, await listAcceptances());
    return 0;
  },
};

const isNamed = (code: string, name: string): boolean => code === name || stripEnginePrefix(code) === name;

/** Returns the keys of the named subjects. `saved` lets an acceptance be named although its subject has gone. */
async function resolveNames(
  context: CommandContext,
  assessment: Assessment,
  names: readonly string[],
  saved: readonly Acceptance[],
): Promise<string[]> {
  const keys: string[] = [];
  for (const name of names) {
    const savedKeys = saved.filter(({ code }) => isNamed(code, name)).map(({ key }) => key);
    const known = [...savedKeys, ...listFindingKeys(assessment, name)];
    const found = known.length > 0 ? known : await readOtherKeys(context, assessment.clusterId, name);
    if (found.length === 0)
      return failCommand(context, createMessage("cli/accept.unknown", { cluster: assessment.name, name }));
    keys.push(...found);
  }
  return keys;
}

/** A finding's name stands for every current occurrence of it. */
function listFindingKeys(assessment: Assessment, name: string): string[] {
  return listAllFindings(assessment)
    .filter((one) => canBeAccepted(one) && (isNamed(one.code, name) || getDismissalCode(one) === name))
    .map(getFindingSubjectKey);
}

async function readOtherKeys(context: CommandContext, clusterId: string, name: string): Promise<string[]> {
  if (readinessQuestions.some((question) => name === question || name.startsWith(`${question}-`))) {
    const { clusters } = await sendCoreRequest(context, "readiness:check", {
      clusterIds: [clusterId],
      maxAgeMs: maxRiskAgeMs,
    });
    return clusters
      .flatMap(({ risks }) => risks)
      .filter(({ code, question }) => code === name || question === name)
      .map(({ code }) => buildSubjectKey("risk", code));
  }
  const { entries } = await sendCoreRequest(context, "drift:read", { clusterId, isFresh: false });
  return entries
    .filter(({ code, setting }) => code === name || setting === name)
    .map(({ code }) => buildSubjectKey("difference", code));
}

function printList(context: CommandContext, assessment: Assessment, saved: readonly Acceptance[]): void {
  const { deps, translate } = context;
  const open = assessment.findings.filter(canBeAccepted).map((finding) => ({ finding, acceptance: null }));
  const warnings = [...open, ...(assessment.accepted ?? [])].map(({ finding, acceptance }) => ({
    code: finding.code,
    name: getDismissalCode(finding) ?? stripEnginePrefix(finding.code),
    subject: finding.subject,
    text: translate(getFindingMessage(finding, isKnownMessageCode)),
    acceptance: acceptance && getAcceptanceTerms(acceptance),
  }));
  const acceptances = saved.map((one) => ({
    kind: getSubjectKind(one.key),
    name: stripEnginePrefix(one.code),
    text: translate(describeSubject(one)),
    ...getAcceptanceTerms(one),
  }));
  context.data({ warnings, acceptances });
  if (open.length + saved.length === 0)
    return deps.out(translate(createMessage("cli/accept.none", { name: assessment.name })));
  printTable(context, [
    ...warnings.filter(({ acceptance }) => acceptance === null).map(({ name, text }) => [name, text]),
    ...acceptances.flatMap((one) => [
      [one.name, one.text],
      ["", translate(describeAcceptance(one))],
    ]),
  ]);
}
