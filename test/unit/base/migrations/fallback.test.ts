import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { createAutoRecoveryScheduler } from "../../../../main/operations/automatic/scheduler";
import { openFixture } from "./fixture";
import { writeRecord } from "../../../../tools/lab/saved-state";

// The spy only exposes the on/off switch that the core passes to its scheduler. test/recovery/auto-recovery.test.ts
// shows that the scheduler obeys the switch.
vi.mock("../../../../main/operations/automatic/scheduler", { spy: true });
const garbage = "not a database".repeat(100);
const isAutomaticOff = () => vi.mocked(createAutoRecoveryScheduler).mock.lastCall![0].isOff();

it("automatic recovery is off for a read-only cluster alone", async () => {
  const { ask } = await openFixture(2).openCore();
  const [{ clusterId }] = await ask("fleet:read");
  const { isOff } = vi.mocked(createAutoRecoveryScheduler).mock.lastCall![0];
  await ask("read-only:set-environment", { environment: "production", isOn: true });
  expect(isOff(clusterId)).toBe(false);
  await ask("cluster:set-environment", { clusterId, environment: "production" });
  expect([isOff(clusterId), isOff("another")]).toEqual([true, false]);
});

describe("after a fallback to older data", () => {
  const allowInBackup = (fixture) => {
    const clusters = fixture.readJson("inventory.json");
    fixture.write("inventory.json.bak", JSON.stringify([{ ...clusters[0], automatic: { "fail-over": "on" } }]));
  };
  /** The copy lacks the last change, as after a crash within the second that it takes to follow. */
  const allowInCopy = async (fixture) => {
    await fixture.evenkeel("automatic", "orders", "fail-over=on", "start-check=skip");
    const copy = readFileSync(join(fixture.data, "state-copy.sqlite"));
    await fixture.evenkeel("automatic", "orders", "fail-over=off");
    writeFileSync(join(fixture.data, "state-copy.sqlite"), copy);
  };
  const remove = (name) => (fixture) => rmSync(join(fixture.data, name));
  it.each([
    [
      "an old inventory holds an unknown value",
      allowInBackup,
      (fixture) => fixture.editJson("inventory.json", ([one]) => (one.environment = "qa")),
    ],
    ["an old inventory is cut off", allowInBackup, (fixture) => fixture.write("inventory.json", "[{")],
    ["an old inventory is missing", allowInBackup, remove("inventory.json")],
    ["the state is overwritten", allowInCopy, (fixture) => fixture.write("state.sqlite", garbage)],
    ["the state is empty", allowInCopy, (fixture) => fixture.write("state.sqlite", "")],
    ["the state is missing", allowInCopy, remove("state.sqlite")],
  ])("a withdrawn permission stays withdrawn when %s", async (_name, allow, spoil) => {
    const fixture = openFixture(2);
    await Promise.resolve(allow(fixture));
    spoil(fixture);
    const first = await fixture.evenkeel("automatic", "orders");
    expect(first.out).toContain("fail-over\toff");
    expect(first.err).toContain("automatic recovery is off for every cluster");
    expect((await fixture.evenkeel("list", "--damage-seen")).out).toBe("orders\tpostgresql\t3");
    // Neither the confirmation nor a later write brings the permission back.
    for (const words of [[], ["rejoin=on"], []]) {
      const later = await fixture.evenkeel("automatic", "orders", ...words);
      expect([later.out.includes("fail-over\toff"), later.err]).toEqual([true, ""]);
    }
  });

  it.each(["inventory", "maintenance", "hosts", "mutes", "reported", "certificates"])(
    "of %s.json nothing starts automatically, also after a restart, until an operator turns it on",
    async (name) => {
      const fixture = openFixture(2);
      fixture.write(`${name}.json`, "not JSON");
      await fixture.evenkeel("list");
      const { ask } = await fixture.openCore();
      expect(isAutomaticOff()).toBe(true);
      const [{ damageId }] = await ask("damage:read");
      await ask("damage:acknowledge", { damageId });
      expect(isAutomaticOff()).toBe(true);
      await ask("preferences:write", { ...(await ask("preferences:read")), readOnly: false, automaticOff: false });
      expect(isAutomaticOff()).toBe(false);
    },
  );

  it("a running process also suspends automatic recovery, and resumes after confirmation on the command line", async () => {
    const fixture = openFixture(2);
    await fixture.openCore();
    expect(isAutomaticOff()).toBe(false);
    const { isOff } = vi.mocked(createAutoRecoveryScheduler).mock.lastCall![0];
    writeRecord(fixture.data, "maintenance", [{ node: 7 }]);
    await setImmediate();
    expect(isOff()).toBe(true);
    await fixture.evenkeel("list", "--damage-seen");
    expect(isOff()).toBe(false);
  });

  it("of the preferences, both switches are off, even if the file is only missing", async () => {
    const fixture = openFixture(2);
    fixture.write("preferences.json.bak", fixture.read("preferences.json"));
    rmSync(join(fixture.data, "preferences.json"));
    const { ask } = await fixture.openCore();
    expect(await ask("preferences:read")).toMatchObject({ colours: "dark", readOnly: true, automaticOff: true });
    expect(await ask("damage:read")).toMatchObject([{ sentence: { code: "store/damaged.missing" } }]);
  });
});
