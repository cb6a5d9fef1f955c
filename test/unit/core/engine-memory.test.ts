import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { openEngineMemoryStore } from "../../../main/core/engine-memory";

function prepareStore(clusterIds, findLegacy) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-memory-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "engine-memory.json");
  const corruptionHandling = { nowMs: () => 0, noted: () => undefined };
  return {
    path,
    open: () => openEngineMemoryStore({ path, corruptionHandling, listClusterIds: () => clusterIds, findLegacy }),
  };
}

it("keeps the memories that two processes saved for different clusters, and drops that of a removed cluster", async () => {
  const { open } = prepareStore(["a", "b"]);
  const [app, command] = [open(), open()];
  app.note("a", { value: { jobs: [1] }, digest: "" });
  app.note("removed", { value: {}, digest: "" });
  command.note("b", { value: { jobs: [2] }, digest: "" });
  await command.close();
  await app.close();
  expect(["a", "b", "removed"].map(open().find)).toEqual([{ jobs: [1] }, { jobs: [2] }, undefined]);
});

it("writes no file if no engine remembers anything", async () => {
  const { path, open } = prepareStore(["a"]);
  await open().close();
  expect(existsSync(path)).toBe(false);
});

it("writes nothing for a poll that ends after the store was closed", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const store = prepareStore(["a"]).open();
  await store.close();
  store.note("a", { value: { jobs: [1] }, digest: "" });
  expect(vi.getTimerCount()).toBe(0);
});

it("uses the leader that an earlier version stored only until a poll has recorded one, or none", async () => {
  const { open } = prepareStore(["a"], () => ({ member: "old", timeline: 2 }));
  const store = open();
  expect(store.find("a")).toEqual({ member: "old", timeline: 2 });
  store.note("a", { value: null, digest: "" });
  await store.close();
  expect(open().find("a")).toBeNull();
});

it("adopts another installation's leader only if its timeline is later", async () => {
  const store = prepareStore(["a"], () => ({ member: "old", timeline: 2 })).open();
  expect([null, 2, 3].map((timeline) => store.adoptLeader("a", "new", timeline))).toEqual([false, false, true]);
  expect(store.find("a")).toEqual({ member: "new", timeline: 3 });
  await store.close();
});

it("takes no leader from the backup of a damaged file", async () => {
  const { path, open } = prepareStore(["a", "b"]);
  for (const member of ["first", "second"]) {
    const store = open();
    store.note("a", { value: { member }, digest: member });
    store.note("b", { value: { jobs: [1] }, digest: "" });
    await store.close();
  }
  writeFileSync(path, "[{");
  expect(["a", "b"].map(open().find)).toEqual([undefined, { jobs: [1] }]);
});
