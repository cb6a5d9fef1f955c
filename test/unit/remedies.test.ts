import { expect, it } from "vitest";
import { formatMessage } from "../../contract/i18n/format-message";
import { catalogues } from "../../main/catalogue";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { engines } from "../../tools/setup/all-engines";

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
  const doubts = all.flatMap((one) => one.open(({ health }) => health.filter(({ level }) => level === "unknown")));
  const common = Object.keys(catalogues.en).filter((code) =>
    /^(?:access|assess|limit|logs|problem)\/[A-Z]\w+$/.test(code),
  );
  const guesses = [...common, ...all.flatMap(({ findings, logCodes }) => [...findings, ...logCodes])]
    .filter((code) => !doubts.some((one) => one.code === code) && !precautions.includes(code.split("/")[1]))
    .filter((code) => search.test(catalogues.en[`${code}.remedy`] ?? ""));
  expect([...new Set(guesses)]).toEqual([]);
});

it("says that the cause is not known in place of a symptom's remedy, also of one that was stored", () => {
  const format = (code, facts = {}) => formatMessage(catalogues.en, "en", { code, facts });
  expect(format("mysql/WritesStalled.remedy")).toBe("The cause is not known.");
  expect(format("logs/NewError.remedy", { advice: "kafka/log.directory-failed.remedy" })).toBe(
    "The cause is not known.",
  );
  expect(format("mysql/NoSuchFinding.remedy")).toContain("mysql/NoSuchFinding.remedy");
});
