import { expect, it } from "vitest";
import { adviseOnTotalLoss, listTotalLossBlockers } from "../../../../main/engines/shared/safety/total-loss";
import { say } from "./builders";

const empty = { reachability: { state: "reachable" }, isDown: true, data: { kind: "empty" }, isStartable: false };
const unread = { kind: "unread", reason: say("ssh/denied") };
const unreachable = { reachability: { state: "unreachable" }, isDown: false, data: unread };

it.each([
  ["is down and empty", {}, false, []],
  ["may be running", { isDown: false }, true, ["total-loss.not-down"]],
  ["is unreachable", unreachable, false, ["total-loss.unreachable"]],
  ["is attested as gone", unreachable, true, []],
  ["has an unmounted disk", { data: { kind: "unmounted", path: "/data" } }, true, ["start.unmounted"]],
  ["has a directory that cannot be read", { data: unread }, true, ["total-loss.unread", "ssh/denied"]],
  ["could be started", { data: { kind: "present" }, isStartable: true }, true, ["total-loss.startable"]],
])("whether a backup may replace the data if a server %s", (_, change, areOthersGone, codes) => {
  const blockers = listTotalLossBlockers(
    [
      { ...empty, member: "a" },
      { ...empty, member: "b", ...change },
    ],
    areOthersGone,
  );
  expect(blockers.map(({ code }) => code.replace("safety/", ""))).toEqual(codes);
});

it.each([
  [["empty", "empty"], true],
  [["empty", "present"], false],
  [["empty", "unread"], false],
  [[], false],
])("whether the directories %j lead to the advice to rebuild", (kinds, isAdvised) => {
  expect("remedy" in adviseOnTotalLoss(kinds.map((kind) => ({ kind })))).toBe(isAdvised);
});
