import { expect, it } from "vitest";
import { describeServers, isOutdated } from "../../../../main/operations/readiness/outdated";
import "../../../../tools/setup/all-engines";
import { readState } from "../../../support/fake-watch";

const read = (name) => readState(`etcd/${name}`).assessment;
const result = { servers: { etcd: describeServers(read("healthy")) } };

it.each(["leader-killed", "one-node-silent", "no-space"])("a result is outdated by %s", (name) => {
  expect(isOutdated(result, () => read(name))).toBe(true);
});

it("a result holds while the servers are as it saw them, or have not been polled", () => {
  expect([read("healthy"), null].map((latest) => isOutdated(result, () => latest))).toEqual([false, false]);
});
