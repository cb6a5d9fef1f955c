// A copy that may be wrong is not called complete, and its test does not pass.
import { describe, expect, it } from "vitest";
import { buildStatus, createSite, latest, listCodes, test, toRecords } from "./site";

const ready = ["phase|ready|5000", "expires|9"];

describe("the test of a dump whose table is empty", () => {
  const empty = [...ready, "reading|shop|public|orders", "rows|0", "ended|7000|success"];
  it.each([
    ["fails if the dump leaves its rows out", "dump", [], "50000", "failed", "restore/lacks-rows"],
    [
      "does not pass if it was dumped empty",
      "dump",
      ["dumped|public|orders"],
      "50000",
      "not-run",
      "restore/empty-tables",
    ],
    ["passes if production has few rows", "dump", [], "3", "passed", undefined],
    ["is not needed for a physical backup", "pgbackrest", [], "50000", "passed", undefined],
  ])("%s", async (_, tool, lines, total, state, code) => {
    const counts = [{ total, later: null }];
    const site = createSite("postgres", {
      statuses: [buildStatus(tool)],
      counts,
      records: toRecords(...empty, ...lines),
    });
    site.survey = () => toRecords("space|1000000000|0");
    await site.start(test);
    const copy = await site.readCopy();
    expect([copy.state, copy.problem?.code]).toEqual([state, code]);
  });
});

describe("a copy of MySQL without a primary", () => {
  const differing = (node) => (node === "n1" ? "Asia/Shanghai\nCST-8" : "UTC\nUTC0");
  it.each([
    ["is complete if the hosts agree on the zone", {}, ["system-zone"], undefined, []],
    ["is incomplete if they differ", { zone: differing }, ["system-zone"], undefined, ["check.zone-unknown"]],
    ["is incomplete if none shows it", { zone: () => null }, ["system-zone"], undefined, ["check.zone-unknown"]],
    ["is complete if no statement used it", { zone: differing }, [], undefined, []],
    ["is complete if the user names it", { zone: differing }, ["system-zone"], "Europe/Berlin", []],
  ])("%s", async (_, change, lines, serverZone, doubts) => {
    const site = createSite("mysql", { reference: {}, records: toRecords(...ready, ...lines), ...change });
    await site.start(latest, { serverZone });
    const { checks } = await site.readCopy();
    expect(listCodes(checks.filter(({ isMade }) => !isMade).map(({ text }) => text))).toEqual(doubts);
  });
});
