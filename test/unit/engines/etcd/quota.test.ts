import { describe, expect, it } from "vitest";
import {
  chooseMeasuredKeys,
  listPrefixes,
  measurePrefix,
} from "../../../../main/engines/etcd/health/diagnostics/key-usage";
import { explainUsage } from "../../../../main/engines/etcd/health/diagnostics/quota";
import { replaceValuesWithSizes } from "../../../../main/engines/etcd/health/diagnostics/read-keys";

const listKeys = (prefix, count, version = 1) =>
  Array.from({ length: count }, (_, at) => ({ name: `${prefix}${at}`, version }));

function explain(keys, getBytes, database) {
  const prefixes = listPrefixes([{ keys, remainingCount: keys.length }]);
  const sizes = new Map(chooseMeasuredKeys(prefixes).map(({ name }) => [name, getBytes(name)]));
  const usage = { prefixes: prefixes.map((one) => measurePrefix(one, sizes)), unreadCount: 0 };
  return explainUsage(usage, database).causes?.[0];
}

describe("what fills etcd's quota", () => {
  const usual = [...listKeys("/orders/", 100, 8), ...listKeys("/outbox/", 2_000)];
  const database = { usedBytes: 50e6, keptRevisions: 2_200 };

  it("offers no compaction for a few large keys among many small ones", () => {
    const keys = [...usual, ...listKeys("/outbox/sent/", 400)];
    const cause = explain(keys, (name) => (name.includes("sent") ? 100_000 : 2_000), database);
    expect(cause).toMatchObject({
      message: { code: "etcd/cause.current-keys", facts: { prefix: "/outbox/sent/", count: 400, bytes: 40e6 } },
      recoveries: [],
    });
  });

  it("blames the history of one key that is written again and again", () => {
    const cause = explain([...usual, { name: "/outbox/state", version: 1_500 }], () => 2_000, database);
    expect(cause?.message).toMatchObject({ code: "etcd/cause.history", facts: { prefix: "/outbox/", writes: 3_500 } });
    expect(cause?.recoveries).toBeUndefined();
  });

  it("does not blame a history that has been compacted, whatever the sample missed", () => {
    expect(explain(usual, () => 20, { ...database, keptRevisions: 3 })?.message.code).toBe("etcd/cause.current-keys");
  });

  it("counts the keys between two pages for the prefix that was cut off", () => {
    const prefixes = listPrefixes([
      { keys: [...listKeys("/a/", 5), ...listKeys("/b/", 15)], remainingCount: 9_000 },
      { keys: listKeys("/c/", 7), remainingCount: 7 },
    ]);
    expect(Object.fromEntries(prefixes.map(({ prefix, count }) => [prefix, count]))).toEqual({
      "/a/": 5,
      "/b/": 8_988,
      "/c/": 7,
    });
  });

  it("stays within the default size of a transaction", () => {
    const keys = Array.from({ length: 200 }, (_, at) => listKeys(`/p${at}/`, 1 + at)).flat();
    expect(chooseMeasuredKeys(listPrefixes([{ keys, remainingCount: keys.length }])).length).toBeLessThanOrEqual(128);
  });

  it("keeps only the size of a value", () => {
    expect(replaceValuesWithSizes(`{"key":"YQ==","value":"${btoa("hunter2")}"}`)).toBe('{"key":"YQ==","bytes":"7"}');
  });
});
