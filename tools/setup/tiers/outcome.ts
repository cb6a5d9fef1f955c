import { getStageId, type TestStage } from "./stages";

/** The test results of one stage, or the sum of several stages. */
export interface TestOutcome {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Lines repeated above the summary line: failures, and labs that had to be started twice. */
  readonly notes: readonly string[];
}

const empty: TestOutcome = { passed: 0, failed: 0, skipped: 0, notes: [] };

/** Matches a reporter's line about one test, along with the indented error below it. */
const notePattern = /^(?:failed|skipped|server logs|lab started again): .*(?:\n {2}.*)*/gm;

export function evaluateStage(stage: TestStage, exitCode: number | null, output: string): TestOutcome {
  const crash = `${getStageId(stage)} ended with ${exitCode === null ? "a signal" : `exit code ${exitCode}`}`;
  if (stage.countsTests !== true) return evaluateCheck(exitCode === 0 ? [] : [crash]);
  const last = [...output.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
  if (last === undefined) return evaluateCheck([`${crash} and did not count its tests`]);
  const [passed = 0, failed = 0, skipped = 0] = last.slice(1).map(Number);
  const counted = { ...empty, passed, failed, skipped, notes: output.match(notePattern) ?? [] };
  const total = passed + failed + skipped;
  const expected = stage.expectedTests ?? 1;
  const problems = [
    ...(exitCode !== 0 && failed === 0 ? [crash] : []),
    ...(total < expected ? [`${getStageId(stage)} ran ${total} tests instead of at least ${expected}`] : []),
  ];
  return problems.length === 0 ? counted : addOutcomes([counted, evaluateCheck(problems)]);
}

/** Counts a check as one test, which passes if it found no problem. */
export function evaluateCheck(problems: readonly string[]): TestOutcome {
  if (problems.length === 0) return { ...empty, passed: 1 };
  return { ...empty, failed: 1, notes: problems.map((problem) => `failed: ${problem}`) };
}

export function countSkipped(what: string): TestOutcome {
  return { ...empty, skipped: 1, notes: [`skipped: ${what}`] };
}

export function addOutcomes(outcomes: readonly TestOutcome[]): TestOutcome {
  return outcomes.reduce(
    (sum, one) => ({
      passed: sum.passed + one.passed,
      failed: sum.failed + one.failed,
      skipped: sum.skipped + one.skipped,
      notes: [...sum.notes, ...one.notes],
    }),
    empty,
  );
}

/** Counts skipped tests as failures. CI installs every prerequisite, so no test should be skipped there. */
export function failSkipped(outcome: TestOutcome): TestOutcome {
  return { ...outcome, failed: outcome.failed + outcome.skipped, skipped: 0 };
}

/** More labs than this that fail to start indicate a bug in a recipe. No test is ever retried. */
const maxRestartedLabs = 3;

export function limitRetries(outcome: TestOutcome): TestOutcome {
  const count = outcome.notes.filter((note) => note.startsWith("lab started again")).length;
  if (count <= maxRestartedLabs) return outcome;
  return addOutcomes([outcome, evaluateCheck([`${count} labs had to be started again, and ${maxRestartedLabs} may`])]);
}
