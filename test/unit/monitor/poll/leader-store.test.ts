import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { openLastLeaderStore } from "../../../../main/monitor/poll/leader-store";
import { openStateIn } from "../../../support/stores";

/** Returns a function that opens the store as another process would, after the cluster "a" has been seen ready. */
function shareStore() {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-leaders-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const open = () => {
    const state = openStateIn(directory);
    return { ...openLastLeaderStore(state), close: state.close };
  };
  const first = open();
  first.note(poll("a", 0));
  first.close();
  return open;
}

function poll(clusterId: string, lossBytes: number, takenAt = 1) {
  const members = [{ member: "db-1", role: { state: "known", value: "primary" } }];
  return { clusterId, takenAt, members, ifGone: [{ member: "db-1", lossBytes }] };
}

it("keeps a readiness withdrawn when another process saves another cluster", () => {
  const open = shareStore();
  const [watch, other] = [open(), open()];
  watch.note(poll("a", 2 ** 34));
  watch.note(poll("a", 2 ** 34));
  watch.close();
  other.note(poll("b", 0));
  other.close();
  expect([open().findReadiness("a"), other.findReadiness("a")]).toEqual([null, null]);
  expect(open().findReadiness("b")).toMatchObject({ member: "db-1" });
});

it("saves a dropped readiness, which an earlier renewal in another process does not bring back", async () => {
  const open = shareStore();
  const [watch, command] = [open(), open()];
  watch.note(poll("a", 0, 2));
  command.dropReadiness("a");
  command.close();
  await setImmediate();
  expect(watch.findReadiness("a")).toBeNull();
  watch.close();
  expect(open().findReadiness("a")).toBeNull();
});
