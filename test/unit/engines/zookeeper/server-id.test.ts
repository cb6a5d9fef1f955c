import { expect, it } from "vitest";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { listOfferedActions } from "../../../support/altered";
import { editCase, listFindingLevels } from "../../../support/field-cases";

it.each([-1, 0])("takes the ID from the running server if %d was saved", (serverId) => {
  const seen = editCase(zookeeper, "healthy", (raw) => raw.replace(/^myid .*\n/m, ""))
    .set(/./, { serverId })
    .assess();
  expect(seen.findings).toEqual([]);
  expect(listOfferedActions(seen)).toContain("zookeeper/rolling-restart all");
});

it("reports an ID that nothing reveals, and does not count on that server's vote", () => {
  const seen = editCase(zookeeper, "healthy", (raw) => raw.replace(/^(serverId=|myid )1$/m, ""))
    .set(/z1/, { serverId: -1 })
    .assess();
  expect(listFindingLevels(seen)).toEqual(["unknown zookeeper/ServerIdUnknown"]);
  expect(listOfferedActions(seen).filter((action) => !action.endsWith(" z1"))).toEqual([]);
});
