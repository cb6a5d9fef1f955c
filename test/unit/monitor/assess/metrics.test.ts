import { expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRedisClusterMembers } from "../../../../main/engines/redis/cluster/views/members";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../main/engines/redis/cluster/reading/probes";
import { redisClusterSettings } from "../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot } from "../../../../main/engines/redis/cluster/snapshot";
import { replayCase } from "../../../../tools/record/case";

const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };

function figures(name: string): ReadonlyMap<string, Readonly<Record<string, string>>> {
  const members = listRedisClusterMembers(
    buildRedisClusterSnapshot(
      replayCase(parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>, name),
    ),
  );
  return new Map(
    members.map(({ member, figures: all }) => [
      member,
      Object.fromEntries(
        all.map(({ name: figure, figure: { state } }) => [figure.slice("redis-cluster/figure.".length), state]),
      ),
    ]),
  );
}

it('a metric is "none" if it does not apply to the role, and "missing" if it was not read', () => {
  const healthy = figures("healthy");
  expect(healthy.get("r1")).toMatchObject({ master: "none", lagBytes: "none", slots: "known", memoryLimit: "none" });
  expect(healthy.get("r4")).toMatchObject({ master: "known", lagBytes: "known", slots: "none" });
  const silent = [...figures("one-node-silent").values()].find(({ keys }) => keys !== "known");
  expect(silent).toMatchObject({ master: "missing", lagBytes: "missing", slots: "missing", memoryLimit: "missing" });
});

it("a parameter value that matches an Object.prototype property is printed unchanged", () => {
  expect(formatMessage({ "a/b": "The slot {{slot}}." }, "en", { code: "a/b", facts: { slot: "constructor" } })).toBe(
    "The slot constructor.",
  );
  expect(formatMessage({}, "en", { code: "toString", facts: {} })).toBe("toString {}");
});

it('an empty list is printed as "none"', () => {
  const catalogue = { "assess/none": "none", "a/b": "To spare: {{spare}}." };
  expect(formatMessage(catalogue, "en", { code: "a/b", facts: { spare: "" } })).toBe("To spare: none.");
});
