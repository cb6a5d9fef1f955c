import { expect, it } from "vitest";
import { formatMessage } from "../../contract/i18n/format-message";
import { catalogues } from "../../main/catalogue";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { engines } from "../../tools/setup/all-engines";
import { getFindingMessage } from "../../contract/logic/findings";

it("gives a command wherever a remedy names a part of the window", () => {
  const namesWindow = /[A-Z]\w+ (?:tab|page)\b|(?:in|under) (?:App s|S)ettings/;
  const remedies = Object.entries(catalogues.en).filter(
    ([code, text]) => code.endsWith(".remedy") && namesWindow.test(text),
  );
  expect(remedies).not.toEqual([]);
  expect(remedies.filter(([, text]) => !text.includes("evenkeel "))).toEqual([]);
});

/** Sends the reader to search, as in "Check the disk" or "If this lasts, look for a slow client". */
const search =
  /(?:^|[.:] |\{(?!\{)|\b(?:If|Unless|After) [^.]*, |\b(?:Otherwise|Also|Then|First) )(?:check|look (?:for|at|in)|find out|inspect)\b/i;

/** These state their cause. They ask for a fact that must be certain before the repair, or name a second setting to correct. */
const precautions =
  `AllNodesDown DataNodeAddressOutdated DesktopClockOff FileSystemReadOnly FollowsAnother MasterUntold MetadataInTmp
NoMaster NoNodeManager NoPrimary ObjectivelyDown OfAnotherCluster OffsetsTopicCannotBeCreated PreparedTransactionOld
RunsWithZooKeeper SlotLost StartsReadOnly SwitchoverPending SystemIdentifierDiffers log.promoted`.split(/\s/);

it("guesses no cause in the remedy of a finding or a log line", () => {
  const all = [hostMonitoringEngine, ...engines];
  // The reason why something cannot be read is shown with such a finding.
  const doubts = all.flatMap((one) =>
    one.open(({ health }) => health.rules.filter(({ level }) => level === "unknown")),
  );
  const common = Object.keys(catalogues.en).filter((code) =>
    /^(?:access|assess|limit|logs|problem)\/[A-Z]\w+$/.test(code),
  );
  const guesses = [...common, ...all.flatMap(({ findings, logCodes }) => [...findings, ...logCodes])]
    .filter((code) => !doubts.some((one) => one.code === code) && !precautions.includes(code.split("/")[1]))
    .filter((code) => search.test(catalogues.en[`${code}.remedy`] ?? ""));
  expect([...new Set(guesses)]).toEqual([]);
});

it("gives every finding a remedy, or else up to three things to check", () => {
  const findings = Object.keys(catalogues.en).flatMap((code) => /^([\w-]+\/[A-Z]\w+)\.meaning$/.exec(code)?.[1] ?? []);
  const countChecks = (code) => catalogues.en[`${code}.check`]?.split("; ").length ?? 0;
  const symptoms = findings.filter((code) => !(`${code}.remedy` in catalogues.en));
  expect(symptoms).toContain("mysql/WritesStalled");
  expect(symptoms.filter((code) => countChecks(code) < 1 || countChecks(code) > 3)).toEqual([]);
});

it.each([
  ["mysql/WritesStalled", {}, /^Things to check: .*SHOW FULL PROCESSLIST/],
  ["logs/NewError", { advice: "kafka/log.directory-failed.remedy" }, /^Things to check: .*evenkeel logs/],
  ["assess/RequestsSlow", { advice: "assess/cause.restart.remedy" }, /^Wait for the caches to fill\.$/],
])("advises on %s with %j", (code, facts, text) => {
  const advice = getFindingMessage({ code, facts, level: "degraded" }, (one) => one in catalogues.en, "remedy");
  expect(formatMessage(catalogues.en, "en", advice)).toMatch(text);
});
