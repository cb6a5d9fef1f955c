import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { addExampleBackups } from "../../../../tools/gallery/example-backups";
import { ask, assess, dayMs, nowMs } from "./facts";

const postgresql = "postgresql/healthy";
const withPlans = (change) => (facts) => ({ plans: { value: { ...facts.plans.value, ...change(facts.plans.value) } } });

const block = (pattern, blocker) =>
  withPlans(({ preflight }) => ({
    preflight: {
      ...preflight,
      recoveries: preflight.recoveries.map((one) =>
        pattern.test(one.action)
          ? {
              ...one,
              status: "blocked",
              checks: [{ target: "pg-2", scenario: null, blockers: [blocker], warnings: [] }],
            }
          : one,
      ),
    },
  }));

describe("recoveries", () => {
  const noSudo = createMessage("control/sudo-missing", {
    account: "ops",
    node: "pg-2",
    sudoers: "ops ALL=(root) /bin/a",
  });

  it("turns a stop that only a blocked failover would end into a no, with the same fix", () => {
    const [recovery, hostLoss] = ["recovery", "host-loss"].map((one) =>
      ask(one, postgresql, block(/failover/, noSudo)),
    );
    expect([recovery.said, hostLoss.said]).toEqual(["no: No sudo", "no: Needs pg-1"]);
    expect(recovery.fix.steps).toMatchObject([{ nodes: ["pg-2"], text: "ops ALL=(root) /bin/a" }]);
    expect(hostLoss.fix).toEqual(recovery.fix);
  });

  it("does not say that a switchover would work if the old primary could not follow", () => {
    const warnings = [
      createWarning("postgresql/successor.refuses-standbys", ["replication-stops now"], {
        member: "pg-2",
        members: "pg-1",
      }),
    ];
    const checks = [{ target: "pg-2", scenario: null, blockers: [], warnings }];
    const recoveries = [{ action: "postgresql/switchover", status: "would-work", checks, reasons: [] }];
    const change = withPlans(({ preflight }) => ({ preflight: { ...preflight, recoveries } }));
    expect(ask("recovery", postgresql, change).said).toBe("no: Replication stops");
  });

  it("names a tool that may fail over without the operator", () => {
    const change = withPlans(() => ({ failoverTools: ["repmgrd"] }));
    expect(ask("host-loss", postgresql, change).said).toBe("yes: By repmgrd or you");
  });

  it("keeps a blocked restart from counting as critical", () => {
    const change = block(/restart/, noSudo);
    expect(ask("recovery", postgresql, change).risks).toEqual([expect.stringMatching(/^watch: /)]);
    expect(ask("host-loss", postgresql, change).said).toBe("yes: If you fail over");
  });

  it("keeps a blocked failover from counting as critical where the cluster fails over without Evenkeel", () => {
    expect(ask("recovery", "redis-sentinel/healthy", block(/failover/, noSudo)).risks).toEqual([
      expect.stringMatching(/^watch: /),
    ]);
  });

  it("answers what it can during a recovery", () => {
    const plans = { problem: createMessage("discover/preflight.recovering", { name: "catalog" }) };
    const open = assess(postgresql, () => ({ plans })).answers.filter(({ answer }) => answer === "unknown");
    expect(open.map(({ question }) => question)).toEqual(["recovery", "clients", "reboot", "old-leader"]);
  });
});

describe("clients and rehearsals", () => {
  const movable = withPlans(() => ({
    clients: { kind: "may-move", address: "vip:5432", routers: "", hasCommands: true },
  }));
  const run = (daysAgo, more = {}) => ({
    ...{
      runId: `r${daysAgo}`,
      clusterId: postgresql,
      action: "postgresql/switchover",
      target: "pg-2",
      operator: "ops",
    },
    ...{ traits: ["switchover", "needs-redirect"], state: "done", verdict: null, steps: [], acts: [] },
    approvedAt: nowMs - daysAgo * dayMs,
    endedAt: nowMs - daysAgo * dayMs + 8_000,
    goal: [{ code: "postgresql/holds.clients-reach-leader", facts: {} }],
    ...more,
  });
  const askWith = (question, ...runs) => ask(question, postgresql, (facts) => ({ ...movable(facts), runs }));

  it("says that an address follows only after the last change of leader has shown it", () => {
    expect(askWith("clients").said).toBe("unknown: Not tried");
    expect(askWith("clients", run(3)).said).toBe("yes: Yes");
    expect(askWith("clients", run(3), run(1, { goal: [] })).said).toBe("unknown: Not tried");
  });

  it("counts a real switchover for three months, unless a later one failed", () => {
    expect(askWith("rehearsal", run(2))).toMatchObject({
      said: "yes: 48 h",
      details: [expect.stringContaining("took 8 s")],
    });
    expect(askWith("rehearsal", run(100)).said).toBe("no: 2400 h");
    expect(askWith("rehearsal", run(2), run(1, { state: "failed" })).said).toBe("no: Failed");
    expect(askWith("rehearsal", run(2), run(1, { state: "running", endedAt: null })).said).toBe(
      "unknown: Not finished",
    );
  });

  it("does not count a failover that lost writes, or may have", () => {
    const failover = (kind) =>
      run(1, { traits: ["failover"], effects: [{ kind, message: createMessage("recovery/loss.unknown") }] });
    expect(askWith("rehearsal", failover("known-loss")).said).toBe("no: Lost data");
    expect(askWith("rehearsal", failover("unreplicated-writes")).said).toBe("unknown: Loss not known");
  });

  it("asks for no rehearsal without a second server", () => {
    expect(ask("rehearsal", "yarn/single-hadoop-2").said).toBe("not-applicable: Does not apply");
  });
});

describe("backups", () => {
  const withSources = (names, keepsFindings) => (facts) => {
    const { backups, findings } = addExampleBackups(facts.assessment);
    const sources = backups.sources.filter(({ source }) => names.includes(source.name));
    const kept = findings.filter((one) => keepsFindings && names.includes(one.facts.name));
    return { assessment: { ...facts.assessment, backups: { ...backups, sources }, findings: kept } };
  };

  it("gives the age of the recovery point, and needs one backup off the data's disk", () => {
    expect(ask("backup", postgresql, withSources(["pgbackrest"], false)).said).toBe("yes: 7 h");
    expect(ask("backup", postgresql, withSources(["dump"], false)).said).toBe("no: Same disk");
    expect(ask("backup", postgresql, withSources(["dump", "pgbackrest"], false)).risks).toEqual([]);
    expect(ask("backup", postgresql, withSources(["pgbackrest"], true))).toMatchObject({
      said: "no: Faulty",
      reasons: [expect.stringContaining("has a gap")],
    });
  });

  it("does not say that there is none if a job was found or a host was not searched", () => {
    const source = { tool: "dump", node: "pg-1", location: "/srv/*.sql" };
    const search = (value) => ask("backup", postgresql, () => ({ backupSearch: { value } })).said;
    expect(search({ candidates: [], problems: [] })).toBe("no: None found");
    expect(search({ candidates: [{ source }], problems: [] })).toBe("unknown: Not confirmed");
    expect(
      search({ candidates: [], problems: [createMessage("backup/searched-without-root", { node: "pg-1" })] }),
    ).toBe("unknown: None found");
  });
});

describe("a replaced primary", () => {
  const withCondition = (value) => (facts) => ({
    boots: facts.boots.map((one) => ({ ...one, conditions: [{ value }] })),
  });

  it("stays down if it has the start check, starts read-only or is not started", () => {
    const disabled = { isMet: false, reason: createMessage("control/boot.disabled", { node: "pg-1", unit: "a" }) };
    expect(ask("old-leader", postgresql).said).toBe("no: Takes writes");
    expect(ask("old-leader", postgresql, withCondition({ isMet: true, hasStartCheck: true })).said).toBe("yes: Yes");
    expect(ask("old-leader", postgresql, withCondition(disabled)).said).toBe("yes: Yes");
    expect(
      ask(
        "old-leader",
        "mysql/healthy",
        withPlans(() => ({ startingReadOnly: ["ma1"] })),
      ).said,
    ).toBe("yes: Yes");
  });

  it.each(["patroni/healthy", "mysql/healthy-galera", "redis-sentinel/healthy"])(
    "is no question for %s",
    (clusterId) => {
      expect(ask("old-leader", clusterId).said).toBe("not-applicable: Does not apply");
    },
  );
});

it("counts only a whole verification that found the copies equal, for three months", () => {
  const counts = { equal: 1, different: 0, changing: 0, skipped: 0, pending: 0 };
  const verify = (daysAgo, more = {}) => {
    const last = {
      state: "done",
      result: "equal",
      only: [],
      counts,
      coverage: 1,
      updatedAt: nowMs - daysAgo * dayMs,
      ...more,
    };
    return ask("copies", postgresql, () => ({ verification: { history: [last] } })).said;
  };
  expect([verify(1), verify(100), verify(1, { result: "partial" }), verify(1, { only: ["a"] })]).toEqual([
    "yes: 24 h",
    "no: 2400 h",
    "unknown: In part",
    "unknown: Never",
  ]);
});
