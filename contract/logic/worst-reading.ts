// A finding about how clients fared has a new reading at every poll. The history keeps the worst.
import { readFacts } from "../i18n/facts";
import type { SlownessFacts, FailureFacts, OverloadFacts } from "../model/finding-facts";
import type { Finding } from "../model/health";
import { refusesClients } from "./service";
import { hasFindingTrait } from "./traits";

/** The facts that say what was measured. */
const measurementFacts = ["timeMs", "share", "sessions", "extent", "victim", "calmMs", "calmShare", "comparedAt"];

/** Returns the fact that grows with the harm. */
function getReading({ facts }: Finding): number {
  const { timeMs, share, sessions } = readFacts<SlownessFacts & FailureFacts & OverloadFacts>(facts);
  return [timeMs, share, sessions].find((one) => typeof one === "number") ?? 0;
}

/** Gives a finding the figures of a later poll, if those are worse. Its onset and its cause stay. */
export function keepWorstReading(finding: Finding, later: Finding): Finding {
  const worse = hasFindingTrait(finding, "measured")
    ? listWorseMeasurement(finding, later)
    : listLongerWaits(finding, later);
  return worse.length === 0 ? finding : { ...finding, facts: { ...finding.facts, ...Object.fromEntries(worse) } };
}

type Fact = readonly [name: string, value: Finding["facts"][string]];

function listWorseMeasurement(finding: Finding, later: Finding): readonly Fact[] {
  if (getReading(later) <= getReading(finding)) return [];
  return Object.entries(later.facts).filter(([name]) => measurementFacts.includes(name));
}

/** A finding that keeps clients waiting says for how long, which grows until it ends. A duration's name ends in its unit. */
function listLongerWaits(finding: Finding, later: Finding): readonly Fact[] {
  if (later.level === "watch" || !refusesClients(later)) return [];
  return Object.entries(later.facts).filter(([name, value]) => {
    const earlier = finding.facts[name];
    return name.endsWith("Ms") && typeof value === "number" && typeof earlier === "number" && value > earlier;
  });
}
