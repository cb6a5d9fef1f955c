import { createMessage, type Message } from "../../../../contract/i18n/message";
import { redact } from "../../../../contract/logic/redact";
import { isHostCutOff, type ConnectionTarget } from "../../../remote/probe/parse/connection-outcomes";
import { testConnection } from "../../../remote/probe/test-connections";
import type { CommandLimits, CommandOutput, HostSshClient } from "../../../remote/ssh/access";
import type { HostPrerequisite, SecretLookupQuery, Step } from "../../api/recovery";
import { warnFromHost, type HostCheckResult, type ValidatorCheck } from "../../api/start-checks";
import { hasZeroExitCode, runIfSudoAllows } from "./host-access";

const limits: CommandLimits = { deadlineMs: 30_000, maxBytes: 1 << 16 };
const maxProblemLength = 400;

/** Adds prerequisites to a step. They are tested on its host before the plan's first step. */
export function addPrerequisites(step: Step, prerequisites: readonly HostPrerequisite[]): Step {
  if (prerequisites.length === 0) return step;
  return {
    ...step,
    effect: { ...step.effect, prerequisites: [...(step.effect.prerequisites ?? []), ...prerequisites] },
  };
}

/** Returns the secret followed by a newline, or the reason that it cannot be read. */
export type SecretFetcher = (query: SecretLookupQuery) => Promise<string | Message>;

/** Returns the blocker if the prerequisite is proven not to be met. Throws SshError. */
export async function verifyPrerequisite(
  access: HostSshClient,
  needed: Exclude<HostPrerequisite, { kind: "starts-as" }>,
  fetchSecret?: SecretFetcher,
): Promise<readonly HostCheckResult[]> {
  if (needed.kind === "validates") return runValidator(access, needed);
  if (needed.kind === "logs-in") return testLogin(access, needed, fetchSecret);
  if (needed.kind === "finds-nothing") {
    const output = await runIfSudoAllows(access, needed.command, limits);
    return output !== null && hasZeroExitCode(output) ? [needed.blocker] : [];
  }
  // Dial twice, so that a few lost packets do not block a recovery.
  const isCutOff = (await reachesNone(access, needed.targets)) && (await reachesNone(access, needed.targets));
  return isCutOff ? [needed.blocker] : [];
}

async function testLogin(
  access: HostSshClient,
  needed: Extract<HostPrerequisite, { kind: "logs-in" }>,
  fetchSecret?: SecretFetcher,
): Promise<readonly HostCheckResult[]> {
  let { command } = needed;
  if (needed.secretInput !== undefined) {
    const stdin =
      (await fetchSecret?.(needed.secretInput)) ?? createMessage("probe/secret-missing", { node: access.node });
    // A test that would only warn must not refuse the plan because it cannot be made.
    if (typeof stdin !== "string" && "isWarning" in needed.blocker) return [];
    if (typeof stdin !== "string")
      return [needed.withoutSecret, ...(stdin.code === "probe/secret-missing" ? [] : [stdin])];
    command = { ...command, stdin };
  }
  const output = await runIfSudoAllows(access, command, limits);
  if (output === null || !hasZeroExitCode(output)) return [];
  const { blocker } = needed;
  return [
    { ...blocker, facts: { ...blocker.facts, problem: redact(output.stdout).trim().slice(0, maxProblemLength) } },
  ];
}

async function runValidator(access: HostSshClient, check: ValidatorCheck): Promise<readonly HostCheckResult[]> {
  const output = await runIfSudoAllows(access, check.command, limits);
  return output === null ? [] : findComplaints(check, output);
}

export function findComplaints(
  { complaint, message, isWarning }: ValidatorCheck,
  output: CommandOutput,
): readonly HostCheckResult[] {
  const found = new RegExp(complaint.source, complaint.flags).exec(`${output.stdout}\n${output.stderr}`);
  if (found === null) return [];
  const problem = redact(found[1] ?? found[0])
    .replace(/\s+/g, " ")
    .trim()
    .slice(0, maxProblemLength);
  const result = { code: message.code, facts: { ...message.facts, problem } };
  return [isWarning ? warnFromHost(result, "start-fails unchecked") : result];
}

async function reachesNone(access: HostSshClient, targets: readonly ConnectionTarget[]): Promise<boolean> {
  const outcomes = await Promise.all(targets.map((target) => testConnection(access, target)));
  return outcomes.length > 0 && outcomes.every(isHostCutOff);
}
