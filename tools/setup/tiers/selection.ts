// The options that determine which lab scenarios a CI run includes.
import { isCoreScenario } from "./core-scenarios";
import type { LabScenario } from "./scenario";
import { chooseShard, divideIntoShards, longPropertyRuns } from "./shares";

export interface CiRequest {
  readonly commit: string;
  /** Overrides the share (test shard) that the commit hash would select. */
  readonly share?: number | undefined;
  readonly only?: "core" | "share" | undefined;
}

export interface CiSelection {
  readonly scenarios: readonly LabScenario[];
  readonly hasLongRuns: boolean;
  /** Log lines that describe which tests run and which are omitted. */
  readonly summary: readonly string[];
}

export function selectForCi(all: readonly LabScenario[], engines: readonly string[], request: CiRequest): CiSelection {
  const shares = divideIntoShards(all.filter((scenario) => !isCoreScenario(scenario, engines)));
  const share = request.share ?? chooseShard(request.commit, shares.length);
  const files = request.only === "core" ? [] : shares[share - 1];
  if (files === undefined) throw new Error(`There is no share ${share}. Choose one from 1 to ${shares.length}.`);
  const scenarios = all.filter(
    (one) => files.includes(one.file) || (request.only !== "share" && isCoreScenario(one, engines)),
  );
  const leftOut = all.filter((one) => !scenarios.includes(one));
  const describeLeftOut = (file: string): readonly string[] => {
    const count = leftOut.filter((one) => one.file === file).length;
    const number = shares.findIndex((one) => one.includes(file)) + 1;
    const total = all.filter((one) => one.file === file).length;
    return [`  ${file}: ${count} of ${total}${number === 0 ? "" : ` (share ${number})`}`];
  };
  const hasLongRuns = files.includes(longPropertyRuns);
  return {
    scenarios,
    hasLongRuns,
    summary: [
      request.only === "core"
        ? "Only the core scenarios are selected."
        : `Share ${share} of ${shares.length}${request.share === undefined ? `, for commit ${request.commit.slice(0, 7)}` : ""}: ${files.join(", ")}`,
      `Selected ${scenarios.length} of ${all.length} lab tests. Left out:`,
      ...[...new Set(leftOut.map(({ file }) => file))].flatMap(describeLeftOut),
      ...(hasLongRuns
        ? []
        : [`  ${longPropertyRuns} (share ${shares.findIndex((one) => one.includes(longPropertyRuns)) + 1})`]),
      "`.ci/run --list` names each test, `.ci/run --only share --share N` runs a share, `npm run test:all` runs everything.",
    ],
  };
}
