import { describe, expect, it } from "vitest";
import { openFixture } from "./fixture";

function openCluster() {
  const fixture = openFixture("3-9f25ed58");
  const [{ name, clusterId }] = fixture.readJson("inventory.json");
  const listScopes = async () =>
    JSON.parse((await fixture.evenkeel("read-only", "--json")).out).clusters.map((one) => one.readOnly);
  return { ...fixture, name, clusterId, listScopes };
}

describe("read-only mode of a cluster or an environment", () => {
  it("refuses plans and rehearsals, naming the setting that applies", async () => {
    const { openCore, clusterId } = openCluster();
    const { ask } = await openCore();
    const expectRefusal = async (code: string) => {
      await expect(ask("recovery:plan", { clusterId, action: "postgresql/switchover", target: "x" })).rejects.toThrow(
        code,
      );
      await expect(ask("rehearsal:plan", { clusterId })).rejects.toThrow(code);
    };
    await ask("read-only:set-cluster", { clusterId, isOn: true });
    await ask("read-only:set-environment", { environment: "production", isOn: true });
    await ask("cluster:set-environment", { clusterId, environment: "staging" });
    await expectRefusal("recovery/read-only.cluster");
    await ask("cluster:set-environment", { clusterId, environment: "production" });
    await expectRefusal("recovery/read-only.environment");
  });

  it("is set and listed on the command line, and applies to no other environment", async () => {
    const { evenkeel, name, listScopes } = openCluster();
    await evenkeel("environment", name, "staging");
    await evenkeel("read-only", "environment", "production", "on");
    expect(await listScopes()).toEqual([null]);
    expect((await evenkeel("environment", name, "production")).out).toContain("by its environment");
    expect((await evenkeel("read-only", "cluster", name, "off")).out).toContain("by its environment");
    expect((await evenkeel("read-only", "environment", "prod", "on")).code).toBe(3);
  });

  it("is told from the global switch, which earlier releases stored as on for it", async () => {
    const { clusterId, editJson, listScopes } = openCluster();
    editJson("preferences.json", (stored) =>
      Object.assign(stored, { readOnly: true, readOnlyOfAll: false, readOnlyClusters: [clusterId] }),
    );
    expect(await listScopes()).toEqual(["cluster"]);
  });

  it("survives the preferences that another window read before", async () => {
    const { openCore, clusterId } = openCluster();
    const { ask } = await openCore();
    const older = await ask("preferences:read");
    await ask("read-only:set-cluster", { clusterId, isOn: true });
    expect(await ask("preferences:write", { ...older, cycleSeconds: 9 })).toMatchObject({
      cycleSeconds: 9,
      readOnlyClusters: [clusterId],
    });
  });

  it("makes every cluster read-only if the file is damaged", async () => {
    const { evenkeel, name, write, listScopes } = openCluster();
    await evenkeel("read-only", "environment", "production", "on");
    await evenkeel("read-only", "cluster", name, "on");
    write("state.sqlite", "not a database".repeat(100));
    expect(await listScopes()).toEqual(["all"]);
  });
});
