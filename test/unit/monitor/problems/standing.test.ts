import { expect, it } from "vitest";
import { getStandingSinceMs } from "../../../../contract/logic/findings";
import { createEventTracker } from "../../../../main/monitor/problems/events/tracker";
import { listDueProblems } from "../../../../main/monitor/problems/due";
import { readState, startFakeWatch, startMs } from "../../../support/fake-watch";

const dayMs = 86_400_000;
const [healthy, stopped] = ["healthy", "standby-stopped"].map((name) => readState(`postgresql/${name}`));
const unread = {
  ...healthy,
  assessment: {
    ...healthy.assessment,
    members: healthy.assessment.members.map((one) => ({ ...one, role: { state: "missing" } })),
  },
};

/** Each start has only the record that the one before has stored. */
function install() {
  let stored = "null";
  const eventRecords = {
    find: () => JSON.parse(stored),
    note: (_clusterId, { value }) => void (stored = JSON.stringify(value)),
  };
  return (atMs) => {
    const watch = Object.assign(startFakeWatch(), { nowMs: atMs });
    const tracker = createEventTracker({ eventRecords }, "case");
    return (seconds, state) => {
      let shown;
      for (const untilMs = watch.nowMs + seconds * 1_000; watch.nowMs < untilMs; watch.nowMs += 5_000)
        shown = tracker.noteStanding(watch.poll(state));
      return shown;
    };
  };
}

const findStopped = ({ findings }) => findings.find(({ kind }) => kind === "stopped");

it("a problem keeps its age over any number of restarts", () => {
  const start = install();
  start(startMs)(60, stopped);
  start(startMs + dayMs)(300, stopped);
  expect(getStandingSinceMs(findStopped(start(startMs + 2 * dayMs)(300, stopped)))).toBe(startMs);
});

it("no hold counts the time before the restart", () => {
  const start = install();
  start(startMs)(60, stopped);
  const pass = start(startMs + dayMs);
  const first = pass(5, stopped);
  expect(findStopped(first)).toMatchObject({ firstSeenAt: startMs + dayMs, standingSince: startMs });
  expect([listDueProblems(first).length, listDueProblems(pass(20, stopped)).length]).toEqual([0, 1]);
});

it.each([
  ["needs a minute to show again", 60, healthy, startMs],
  ["cannot be read for an hour", 3_600, unread, startMs],
  ["has ended meanwhile, and comes back later", 600, healthy, startMs + dayMs + 600_000],
])("dates a problem that %s", (_what, seconds, before, sinceMs) => {
  const start = install();
  start(startMs)(60, stopped);
  const pass = start(startMs + dayMs);
  pass(seconds, before);
  expect(getStandingSinceMs(findStopped(pass(10, stopped)))).toBe(sinceMs);
});

it("a problem that had ended before the restart starts anew", () => {
  const start = install();
  const pass = start(startMs);
  pass(60, stopped);
  pass(10, healthy);
  expect(getStandingSinceMs(findStopped(start(startMs + dayMs)(10, stopped)))).toBe(startMs + dayMs);
});
