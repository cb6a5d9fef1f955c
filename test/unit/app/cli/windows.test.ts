import { expect, it } from "vitest";
import { changeWindows, findOpenInterval } from "../../../../contract/logic/windows";
import { openFixture } from "../../base/migrations/fixture";

const recurrence = { days: ["sat"], at: "23:30", timeZone: "Europe/Berlin" };
const weekly = { node: null, sinceMs: 0, forMs: 3_600_000, recurrence };
const isOpen = (window, time) => findOpenInterval(window, Date.parse(time)) !== null;

it.each([
  ["2026-03-21T22:29Z", false],
  ["2026-03-21T22:30Z", true],
  ["2026-03-21T23:29Z", true],
  ["2026-03-21T23:30Z", false],
  ["2026-03-22T22:45Z", false],
  ["2026-04-04T21:30Z", true],
])("a weekly window follows the local clock: at %s it is open: %s", (time, open) => {
  expect(isOpen(weekly, time)).toBe(open);
});

it("opens a recurring window again after it was ended", () => {
  const [ended] = changeWindows([weekly], { kind: "end" }, { nowMs: Date.parse("2026-03-21T22:40Z") });
  expect([isOpen(ended, "2026-03-21T22:41Z"), isOpen(ended, "2026-03-28T22:41Z")]).toEqual([false, true]);
});

it("sets and ends windows and mutes, and names what is wrong with an option", async () => {
  const { evenkeel } = openFixture(1);
  const run = async (line) => JSON.parse((await evenkeel(...line.split(" "), "--json")).out);
  await run("maintenance --cluster orders --reason upgrade");
  const [{ findings }] = (await run("status orders")).clusters;
  expect(findings.filter(({ code }) => code === "assess/InMaintenance")).toMatchObject([
    { subject: { kind: "cluster" } },
  ]);
  await run("maintenance keel-3 --repeat sun,mon --at 2:00 --reason dump");
  expect((await run("maintenance orders --end")).windows).toMatchObject([
    { host: "keel-3", recurrence: { days: ["mon", "sun"], at: "02:00" } },
  ]);
  expect((await run("maintenance keel-3 --repeat off")).windows).toEqual([]);
  for (const [options, named] of [
    ["--repeat daily", "--at"],
    ["--repeat often --at 02:00", "--repeat"],
    ["--repeat daily --at 24:00", "--at"],
    ["--repeat daily --at 02:00 --for 1d", "--for"],
  ])
    expect((await run(`maintenance orders --reason x ${options}`)).error.message).toContain(named);
  expect((await run("mute orders --reason upgrade")).mutes).toMatchObject([{ cluster: "orders", reason: "upgrade" }]);
  expect((await run("mute orders --end")).mutes).toEqual([]);
}, 120_000);
