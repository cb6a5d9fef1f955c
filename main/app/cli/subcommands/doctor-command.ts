import {
  countPreflightResults,
  groupPreflightBlockers,
  listTargetsPassingPreflight,
  type RecoveryActionPreflightResult,
} from "../../../../contract/model/preflight";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isSharedMessage } from "../../../../contract/logic/traits";
import { readPasswordFile } from "../../../fleet/credentials/password-file";
import { fetchFreshAssessment, sendCoreRequest, resolveClusterId, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { nameLevel, addTranslatedText } from "../output";
import { printUnmatchedPasswords } from "../password-notes";
import { describeSafetyFindings } from "../safety-findings";

export const recoveryReadinessCommand: CliCommandUsingBackend = {
  name: "readiness recoveries",
  arguments: "[cluster]",
  assumesOnlyCluster: true,
  options: ["verbose"],
  examples: ["readiness recoveries orders", "readiness recoveries orders --verbose"],
  access: "inspect",
  promptsForSecrets: true,
  run: (context, [name = ""], { verbose }) => runDoctor(context, name, verbose === true),
};

/**
 * Checks the prerequisites for recovery. Returns exit code 0 if all are met, 1 if any is missing, or 3 if none could be
 * checked.
 */
async function runDoctor(context: CommandContext, name: string, isVerbose: boolean): Promise<number> {
  const { deps, translate } = context;
  const clusterId = await resolveClusterId(context, name);
  const preflight = await sendCoreRequest(context, "preflight:run", { clusterId });
  const findings = describeSafetyFindings(
    context,
    await fetchFreshAssessment(context, clusterId, { takesSamples: true }),
  );
  const isFailoverBlocked = findings.some((one) => one.code === "safety/FailoverBlocked");
  // Verification is optional, so a grant that only it needs leaves the exit code alone.
  const grants = await sendCoreRequest(context, "verify:grants", { clusterId });
  const counts = countPreflightResults(preflight);
  const managers = listManagerWarnings(preflight.recoveries);
  // Validate the password file even if these checks needed no password, because `evenkeel watch` refuses to start if
  // the file is unusable.
  const passwords = await readPasswordFile(process.env);
  if ("entries" in passwords) await printUnmatchedPasswords(context, passwords.entries);
  const problems = [...("problem" in passwords ? [passwords.problem] : []), ...preflight.problems];
  const code = isFailoverBlocked || counts.blocked + problems.length > 0 ? 1 : counts.wouldWork === 0 ? 3 : 0;
  const status = { 0: "OK", 1: "WARNING", 3: "UNKNOWN" }[code];
  context.data({
    status,
    cluster: preflight.name,
    problems: problems.map((one) => addTranslatedText(context, one)),
    findings,
    managers: managers.map((one) => addTranslatedText(context, one)),
    verificationGrants: grants.map((one) => addTranslatedText(context, one)),
    recoveries: preflight.recoveries.map((recovery) => ({
      action: recovery.action,
      status: recovery.status,
      targets: listTargetsPassingPreflight(recovery),
      blockers: groupPreflightBlockers(recovery).map(({ blocker, targets }) => ({
        ...addTranslatedText(context, blocker),
        targets,
      })),
      warnings: listNextStartWarnings(recovery).map((one) => addTranslatedText(context, one)),
      reasons: recovery.reasons.map((one) => addTranslatedText(context, one)),
    })),
  });
  deps.out(
    `EVENKEEL ${status} - ${translate(createMessage("discover/preflight.summary", { name: preflight.name, ...counts }))}`,
  );
  for (const problem of problems) deps.out(translate(problem));
  for (const { level, text } of findings) deps.out(`[${nameLevel(level)}] ${text}`);
  for (const note of managers) deps.out(translate(note));
  const detailed = preflight.recoveries.filter((one) => isVerbose || needsAttention(one));
  for (const line of formatRecoveries(context, detailed)) deps.out(line);
  for (const grant of grants) deps.out(translate(grant));
  for (const line of summarizeRecoveries(
    context,
    preflight.recoveries.filter((one) => !detailed.includes(one)),
  ))
    deps.out(line);
  return code;
}

/**
 * Prints which recoveries would work on a newly added cluster. Writes only to standard error and never fails, because
 * scripts rely on the output and exit code of `evenkeel add`.
 */
export async function printPreflightSummary(context: CommandContext, clusterId: string): Promise<void> {
  const { core, deps, translate } = context;
  const reply = await core.handle("preflight:run", { clusterId });
  if (!reply.ok) return deps.err(translate(reply.sentence));
  const { name, recoveries, problems } = reply.value;
  deps.err(translate(createMessage("discover/preflight.summary", { name, ...countPreflightResults(reply.value) })));
  const lines = [...problems.map(translate), ...formatBlockersOnce(context, name, recoveries)];
  for (const line of lines.flatMap((text) => text.split("\n"))) deps.err(`  ${line}`);
}

/** One missing privilege or setting usually blocks several recoveries on several servers, so each kind is printed once. */
function formatBlockersOnce(
  { translate }: CommandContext,
  name: string,
  recoveries: readonly RecoveryActionPreflightResult[],
): readonly string[] {
  const kinds = new Map<string, { readonly texts: Set<string>; readonly actions: Set<string> }>();
  for (const recovery of recoveries.filter(({ status }) => status === "blocked" || status === "partly")) {
    const blockers = groupPreflightBlockers(recovery).map(({ blocker }) => blocker);
    for (const cause of blockers.length > 0 ? blockers : recovery.reasons) {
      const kind = kinds.get(cause.code) ?? { texts: new Set(), actions: new Set() };
      kind.texts.add(translate(cause));
      kind.actions.add(recovery.action.replace(/^.*\//, ""));
      kinds.set(cause.code, kind);
    }
  }
  const lines = [...kinds.values()].map(({ texts: [first], actions }) => `${[...actions].join(", ")}: ${first}`);
  const isShortened = [...kinds.values()].some(({ texts }) => texts.size > 1);
  return isShortened ? [...lines, translate(createMessage("cli/add.see-doctor", { name }))] : lines;
}

function needsAttention(recovery: RecoveryActionPreflightResult): boolean {
  return recovery.status === "blocked" || recovery.status === "partly" || listNextStartWarnings(recovery).length > 0;
}

/** Gives one line for each status. */
function summarizeRecoveries(
  { translate }: CommandContext,
  recoveries: readonly RecoveryActionPreflightResult[],
): readonly string[] {
  const lines = [...new Set(recoveries.map(({ status }) => status))].map((status) => {
    const actions = recoveries.filter((one) => one.status === status).map(({ action }) => action);
    return `${translate(createMessage(`discover/preflight.${status}`))}\t${actions.join(", ")}`;
  });
  return lines.length === 0 ? [] : [...lines, translate(createMessage("cli/doctor.see-all"))];
}

/** Recoveries with the same details are listed together, above one copy of them. */
function formatRecoveries(
  context: CommandContext,
  recoveries: readonly RecoveryActionPreflightResult[],
): readonly string[] {
  const groups = new Map<string, { titles: string[]; details: readonly string[] }>();
  for (const recovery of recoveries) {
    const [title = "", ...details] = formatRecovery(context, recovery);
    const key = JSON.stringify([recovery.status, details]);
    groups.set(key, { titles: [...(groups.get(key)?.titles ?? []), title], details });
  }
  return [...groups.values()].flatMap(({ titles, details }) => [...titles, ...details]);
}

function formatRecovery({ translate }: CommandContext, recovery: RecoveryActionPreflightResult): readonly string[] {
  const { action, status, checks, reasons } = recovery;
  const working = listTargetsPassingPreflight(recovery);
  const scenarios = new Set(checks.flatMap(({ scenario }) => (scenario === null ? [] : [translate(scenario)])));
  const details = [
    ...(working.length > 0
      ? [translate(createMessage("discover/preflight.planned-for", { targets: working.join(", ") }))]
      : []),
    ...scenarios,
    ...groupPreflightBlockers(recovery).map(({ blocker, targets }) => `[${targets.join(", ")}] ${translate(blocker)}`),
    ...[...reasons, ...listNextStartWarnings(recovery)].map(translate),
  ];
  const title = `${translate(createMessage(`discover/preflight.${status}`))}\t${action}`;
  return [title, ...details.flatMap((text) => text.split("\n")).map((line) => `  ${line}`)];
}

/** Another tool that manages failover concerns every change of leader, so each kind of warning is given once. */
function listManagerWarnings(recoveries: readonly RecoveryActionPreflightResult[]): readonly Message[] {
  const checks = recoveries.flatMap((one) => one.checks).filter(({ scenario }) => scenario === null);
  // A restart warns of a tool that a change of leader deals with itself.
  const handling = checks.filter(({ warnings }) =>
    warnings.some((one) => isSharedMessage(one, "warning.manager-kept")),
  );
  const found = (handling.length > 0 ? handling : checks)
    .flatMap(({ warnings }) => warnings)
    .filter((one) => isSharedMessage(one, "warning.manager-kept") || isSharedMessage(one, "warning.other-managers"));
  return [...new Map(found.map((one) => [one.code, one])).values()];
}

/** Of a plan's warnings, these describe the set-up and can be dealt with before an outage. */
function listNextStartWarnings({ checks }: RecoveryActionPreflightResult): readonly Message[] {
  const found = checks.flatMap(({ warnings }) => warnings).filter(({ code }) => code.startsWith("control/next-start."));
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}
