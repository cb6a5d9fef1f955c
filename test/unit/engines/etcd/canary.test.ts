import { describe, expect, it } from "vitest";
import { createBackendHashProbe } from "../../../../main/engines/etcd/reading/backend-hash";
import { findLastCounter, parseCounter } from "../../../../main/engines/etcd/clients/canary/leases";

describe("etcd's canary", () => {
  it("reads the counter from the granted TTL", () => {
    expect(parseCounter('{"ID":"7311","TTL":"999999000","grantedTTL":"1000000007"}')).toBe(7);
    expect(parseCounter('{"ID":"7311","TTL":"-1"}')).toBeNull();
  });

  it.each([
    ["all is kept", [8, 7], 8],
    ["a write that got no answer took effect", [8, 9], 9],
    ["the last write is lost", [6, 7], 7],
    ["several are lost, and the log ends after a revocation", [null, 3], 3],
    ["a revocation came late", [null, 7], 8],
    ["the leases were removed", [null, null], null],
  ])("finds the last write after 8 if %s", (_case, counters, last) => {
    expect(findLastCounter(counters, { tokens: new Map(), acknowledged: 8 })).toBe(last);
  });

  it("gives a database hash no index if a lease changed meanwhile", () => {
    const probe = createBackendHashProbe(
      { service: "etcd", target: { kind: "tcp", host: "e1", port: 2379 }, tls: null },
      { parseHash: (hash) => ({ hash }), parseStatus: (text) => ({ appliedIndex: Number(text) }) },
    );
    const parse = (after: number) =>
      probe.parse(`# before 1 e1 POST\n5\n# hash 2 e1 POST\nabc\n# after 3 e1 POST\n${after}\n`);
    expect([parse(5), parse(6)]).toEqual([
      { hash: "abc", appliedIndex: 5 },
      { hash: "abc", appliedIndex: null },
    ]);
  });
});
