import { matchesWildcardPattern } from "../host-keys/known-hosts";
import { splitFirstToken } from "./config-line";
import type { KeywordRequiringSystemSsh } from "./resolved-login";
import type { SshConfigProblem } from "./setting-problem";

export interface SshMatchCriterion {
  /** The criterion name, in lower case. */
  readonly name: string;
  readonly isNegated: boolean;
  /** The criterion's argument. Null for `all`, `final` and `canonical`, which take no argument. */
  readonly value: string | null;
}

/** Parses the criteria after `Match`, or returns the reason that ssh would reject them. */
export function parseMatchCriteria(rest: string): readonly SshMatchCriterion[] | SshConfigProblem {
  const criteria: SshMatchCriterion[] = [];
  const wrong: SshConfigProblem = { problem: "ssh/config.match-wrong", facts: { criteria: rest.slice(0, 200) } };
  for (let left = rest; ;) {
    const found = splitFirstToken(left);
    if (found === null) return wrong;
    if (found.word === "" || found.word.startsWith("#")) return criteria.length === 0 ? wrong : criteria;
    const isNegated = found.word.startsWith("!");
    const name = (isNegated ? found.word.slice(1) : found.word).toLowerCase();
    left = found.rest;
    if (name === "all") {
      // In a `Match` line, the criterion `all` must come last and may follow at most one other criterion, as in `Match
      // final all`.
      const isLast = left === "" || left.startsWith("#");
      return isLast && criteria.length <= 1 ? [...criteria, { name, isNegated, value: null }] : wrong;
    }
    if (name === "final" || name === "canonical") criteria.push({ name, isNegated, value: null });
    else {
      const value = splitFirstToken(left);
      if (value === null || value.word === "" || value.word.startsWith("#")) return wrong;
      criteria.push({ name, isNegated, value: value.word });
      left = value.rest;
    }
  }
}

export interface SshMatchContext {
  readonly original: string;
  readonly hostName: string;
  readonly user: string;
  readonly localUser: string;
  /**
   * True during the second pass over ssh_config, which `Match final` triggers. The criteria `final` and `canonical`
   * match only in that pass.
   */
  readonly isFinal: boolean;
}

/**
 * Returns whether a host satisfies the criteria of a `Match` line. If the result depends on a criterion that Evenkeel
 * cannot evaluate, such as `exec`, returns that criterion's keyword instead.
 */
export function evaluateMatchCriteria(
  criteria: readonly SshMatchCriterion[],
  candidate: SshMatchContext,
): boolean | KeywordRequiringSystemSsh {
  let undecided: KeywordRequiringSystemSsh | null = null;
  for (const { name, isNegated, value } of criteria) {
    const isMatch =
      value === null ? name === "all" || candidate.isFinal : evaluateCriterion(name, value.split(","), candidate);
    if (isMatch === null) undecided ??= `Match ${name}`;
    else if (isMatch === isNegated) return false;
  }
  return undecided ?? true;
}

/**
 * Evaluates one `Match` criterion. Returns null if only ssh itself can evaluate it: `exec`, which runs an arbitrary
 * program, or a criterion added in a newer OpenSSH version.
 */
function evaluateCriterion(name: string, patterns: readonly string[], candidate: SshMatchContext): boolean | null {
  switch (name) {
    case "host":
      return matchesHost(patterns, candidate.hostName);
    case "originalhost":
      return matchesHost(patterns, candidate.original);
    case "user":
      return matchesPatternList(patterns, candidate.user);
    case "localuser":
      return matchesPatternList(patterns, candidate.localUser);
    default:
      return null;
  }
}

/** Unlike `Host`, `Match` compares host names case-insensitively. */
function matchesHost(patterns: readonly string[], name: string): boolean {
  return matchesPatternList(
    patterns.map((pattern) => pattern.toLowerCase()),
    name.toLowerCase(),
  );
}

export function matchesPatternList(patterns: readonly string[], text: string): boolean {
  if (patterns.some((pattern) => pattern.startsWith("!") && matchesWildcardPattern(pattern.slice(1), text)))
    return false;
  return patterns.some((pattern) => !pattern.startsWith("!") && matchesWildcardPattern(pattern, text));
}
