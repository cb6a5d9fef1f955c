import { expect, it } from "vitest";
import { buildMemberConfig, listPolledMembers } from "../../../../main/fleet/inventory/gather";
import { openFixture } from "./fixture";

it("reads no statement of a cluster that an earlier release saved, until the user agrees", async () => {
  const { evenkeel, readJson, readRecord, write } = openFixture("3-9f25ed58");
  const [{ name }] = readJson("inventory.json");
  const isRead = () =>
    listPolledMembers(readRecord("inventory")[0]).some((one) => buildMemberConfig({ settings: {} }, one).readsShapes);
  expect((await evenkeel("shapes")).out).toContain("may Evenkeel read statements");
  expect((await evenkeel("shapes", "set", name, "yes")).code).toBe(3);
  expect(isRead()).toBe(false);
  // Like any setting, the switch cannot change while the fixture's run is in doubt.
  expect((await evenkeel("shapes", "set", name, "on")).out).toContain("unfinished recovery");
  write("journal.log", "");
  expect((await evenkeel("shapes", "set", name, "on")).out).toContain("kept only in normalized form");
  expect(isRead()).toBe(true);
  const { out } = await evenkeel("shapes", "set", name, "off", "--json");
  expect(JSON.parse(out).clusters).toEqual([{ name, shapes: "off" }]);
  expect(isRead()).toBe(false);
});
