import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openEngineMemoryStore } from "../../../../main/app/core/engine-memory";
import { openStateIn } from "../../../support/stores";

/** `open` stands for another process. */
function prepareStore() {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-memory-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const open = () => {
    const state = openStateIn(directory);
    return { ...openEngineMemoryStore(state, "engine-memory"), close: state.close };
  };
  return { path: join(directory, "state.sqlite"), open };
}

it("keeps the memories that two processes saved for different clusters", () => {
  const { open } = prepareStore();
  const [app, command] = [open(), open()];
  app.note("a", { value: { jobs: [1] }, digest: "" });
  command.note("b", { value: { jobs: [2] }, digest: "" });
  command.close();
  app.close();
  expect(["a", "b", "c"].map(open().find)).toEqual([{ jobs: [1] }, { jobs: [2] }, undefined]);
});

it("writes no file if no engine remembers anything", () => {
  const { path, open } = prepareStore();
  const store = open();
  store.note("a", { value: null, digest: "" });
  store.close();
  expect(existsSync(path)).toBe(false);
});

it("adopts another installation's leader only if its timeline is later", () => {
  const store = prepareStore().open();
  store.note("a", { value: { member: "old", timeline: 2 }, digest: "old" });
  expect([null, 2, 3].map((timeline) => store.adoptLeader("a", "new", timeline))).toEqual([false, false, true]);
  expect(store.find("a")).toEqual({ member: "new", timeline: 3 });
  store.close();
});

it("takes no leader from the copy of a damaged file", () => {
  const { path, open } = prepareStore();
  const store = open();
  store.note("a", { value: { member: "first" }, digest: "" });
  store.note("b", { value: { jobs: [1] }, digest: "" });
  store.close();
  writeFileSync(path, "");
  expect(["a", "b"].map(open().find)).toEqual([undefined, { jobs: [1] }]);
});
