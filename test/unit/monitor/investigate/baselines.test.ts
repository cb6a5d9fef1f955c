import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { createBaselineKeeper, selectReference } from "../../../../main/monitor/investigate/examine/baselines";
import { assessAltered } from "../../../support/altered";
import { createFakeClock } from "../../../support/fake-clock";
import { openStateIn } from "../../../support/stores";

const values = { mount: {}, limit: {}, listener: {}, name: {}, package: {} };
const empty = { pid: 7, paths: {}, certificates: {}, values, rules: {}, clockOffsetMs: 0 };
const toLines = (text) => [{ line: 1, name: text.split(" ")[0], text }];

it("takes new fingerprints after a stop or a change of leader, and expects the lines that were rewritten", async ({
  onTestFinished,
}) => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-baselines-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const clock = createFakeClock();
  const files = { "role.conf": toLines("port 6379"), "own.conf": toLines("maxmemory 1gb") };
  const failed = vi.fn();
  const take = vi.fn(() =>
    Promise.resolve(new Map([["a", { ...empty, takenAt: clock.nowMs(), files: { ...files } }]])),
  );
  const keeper = createBaselineKeeper({
    clock,
    take,
    failed,
    state: openStateIn(directory, failed),
    findCluster: () => ({}),
  });
  const healthy = { ...assessAltered("redis-replication", "healthy", (raw) => raw), cycle: 2 };
  const names = healthy.members.map(({ member }) => member);
  const switched = { ...healthy, members: healthy.members.map((one, at) => ({ ...one, member: names.at(at - 1) })) };
  const noteAfter = async (minutes, assessment) => {
    clock.pass(minutes * 60_000);
    keeper.note(assessment);
    await pause(0);
  };

  await noteAfter(0, healthy);
  files["own.conf"] = toLines("maxmemory 1gbb");
  await noteAfter(61, healthy);
  await noteAfter(5, healthy);
  expect(take).toHaveBeenCalledTimes(2);

  files["role.conf"] = toLines("replicaof b 6379");
  await noteAfter(5, switched);
  expect(take).toHaveBeenCalledTimes(3);
  const [baseline] = keeper.read(healthy.clusterId);
  expect(selectReference(baseline, null).files).toEqual({
    "role.conf": toLines("replicaof b 6379"),
    "own.conf": toLines("maxmemory 1gb"),
  });

  await noteAfter(
    5,
    assessAltered("redis-replication", "leader-killed", (raw) => raw),
  );
  // The recovery is still running at the first poll that shows the cluster well.
  take.mockResolvedValueOnce(null);
  await noteAfter(5, switched);
  await noteAfter(0.1, switched);
  expect(take).toHaveBeenCalledTimes(5);
  await noteAfter(5, switched);
  expect(take).toHaveBeenCalledTimes(5);
  expect(failed).not.toHaveBeenCalled();
});
