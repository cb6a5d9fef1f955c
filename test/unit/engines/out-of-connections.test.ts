import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { assessRefusing, listFindingCodes } from "../../support/altered";

const found = ({ findings }: Assessment): readonly unknown[] =>
  findings
    .filter(({ code }) => code.endsWith("/ConnectionsUsedUp"))
    .map(({ level, facts }) => [level, facts["member"]]);

const full = (engineId: string, member: string, problem: string): Assessment =>
  assessRefusing(engineId, "healthy", member, "wire/too-many-clients", problem);

describe("a server that has run out of connections", () => {
  it("is reported as an outage for new clients, not as a missing primary, if it is PostgreSQL's primary", () => {
    const reported = full("postgresql", "pg-1", "sorry, too many clients already");
    expect(found(reported)).toEqual([["critical", "pg-1"]]);
    expect(listFindingCodes(reported)).not.toContain("postgresql/NoPrimary");
  });

  it("is only degraded if its files show that it is a standby", () => {
    const reported = full("postgresql", "pg-2", "remaining connection slots are reserved for superusers");
    expect(found(reported)).toEqual([["degraded", "pg-2"]]);
  });

  it("is not green if Patroni responds but PostgreSQL refuses connections", () => {
    expect(found(full("patroni", "t2", "sorry, too many clients already"))).toEqual([["critical", "t2"]]);
  });

  it("is not reported if only the login role's connection limit is reached", () => {
    const reported = full("postgresql", "pg-1", 'too many connections for role "reader"');
    expect(found(reported)).toEqual([]);
    expect(reported.level).toBe("unknown");
  });

  it("is also reported for Redis masters and replicas", () => {
    const refusal = "ERR max number of clients reached";
    expect(found(full("redis-cluster", "r1", refusal))).toEqual([["critical", "r1"]]);
    expect(found(full("redis-sentinel", "s2:6379", refusal))).toEqual([["degraded", "s2:6379"]]);
  });
});

it.each([
  ["out of shared memory", "postgresql/LockTableFull", "postgresql/NoPrimary"],
  ["out of memory", "postgresql/ServerNotRead", "postgresql/LockTableFull"],
])("a PostgreSQL primary that answers “%s” has %s, and not %s", (problem, present, absent) => {
  const reported = assessRefusing("postgresql", "healthy", "pg-1", "wire/statement-failed", problem, { code: "53200" });
  expect(listFindingCodes(reported)).toContain(present);
  expect(listFindingCodes(reported)).not.toContain(absent);
});

describe("a Redis server that a script blocks", () => {
  it.each([
    ["redis-cluster", "r1", "critical"],
    ["redis-cluster", "r5", "degraded"],
    ["redis-sentinel", "s1:6379", "critical"],
    ["redis-sentinel", "s2:6379", "degraded"],
    ["redis-replication", "g1", "critical"],
    ["redis-replication", "g2", "degraded"],
  ])("in %s, %s is %s, because only a master accepts writes", (engineId, member, level) => {
    const busy = "BUSY Redis is busy running a script.";
    const { findings } = assessRefusing(engineId, "healthy", member, "probe/service-refuses", busy);
    expect(findings.filter(({ code }) => code.endsWith("/ScriptRuns")).map((one) => one.level)).toEqual([level]);
  });
});
