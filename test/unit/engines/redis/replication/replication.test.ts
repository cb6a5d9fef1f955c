import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../../../contract/logic/plan-risk";
import { redisReplicationEngine } from "../../../../../main/engines/redis/replication";
import { assessAltered, listFindingCodes, listOfferedActions } from "../../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../../tools/record/case";
import { assessMembers } from "../../../../../tools/record/evaluate-case";

const id = "redis-replication";

function plan(name: string, action: string, target: string, alter?: ResponseModifier) {
  return redisReplicationEngine.open((engine) =>
    engine.recovery.actions
      .find((recovery) => recovery.action === `${id}/${action}`)!
      .plan(engine.reading.snapshot(replayCase(engine, name, alter)), target),
  );
}

const listTitles = ({ steps }: ReturnType<typeof plan>) =>
  steps.map(({ title }) => title.code.replace(`${id}/step.`, ""));
const listFailovers = (alter: ResponseModifier) =>
  listOfferedActions(assessAltered(id, "leader-killed", alter)).filter((offer) => offer.includes("/failover"));
const findCandidate = () => listFailovers((raw) => raw)[0]!.split(" ")[1]!;

describe("a switchover", () => {
  it("blocks writes with min-replicas-to-write before Redis 6.2, and demotes before it promotes", () => {
    const old = plan("healthy", "switchover", "g2", (raw) =>
      raw.replace("redis_version:7.0.15", "redis_version:5.0.14"),
    );
    expect(listTitles(old).slice(0, 4)).toEqual(["block", "repoint", "promote", "unblock"]);
    expect(deriveRiskLevel("interruption", old.effects)).toBe("R3");
    expect(JSON.stringify(old.steps)).not.toContain("FAILOVER");
  });

  it("is refused if the new master would reject writes", () => {
    const { blockers } = plan("healthy", "switchover", "g2", (raw, probe) =>
      probe === "replicasNeeded" ? raw.replaceAll('"0"', '"3"') : raw,
    );
    expect(blockers).toMatchObject([{ code: `${id}/too-few-replicas` }]);
  });

  it("is refused if the replica accepts no connections from other hosts", () => {
    const { blockers } = plan("healthy", "switchover", "g2", (raw, probe) =>
      probe === "announcedPing" ? '{"error":"DENIED Redis is running in protected mode"}' : raw,
    );
    expect(blockers).toMatchObject([{ code: `${id}/master-unreachable` }]);
  });

  it("is refused if the old master would accept writes as a replica", () => {
    const { blockers } = plan("healthy", "switchover", "g2", (raw, probe) =>
      probe === "config" ? `set replica-read-only no\n${raw}` : raw,
    );
    expect(blockers).toMatchObject([{ code: `${id}/writable-replica` }]);
  });

  it("is a critical finding if it is still pending at the second poll", () => {
    const alter: ResponseModifier = (raw, _, member) =>
      member === "g1" ? raw.replace("no-failover", "waiting-for-sync") : raw;
    expect(listFindingCodes(assessAltered(id, "healthy", alter))).toEqual([]);
    const twice = redisReplicationEngine.open((engine) =>
      assessMembers(
        engine,
        "healthy",
        replayCase(engine, "healthy", alter).map((one) => ({ ...one, previous: one.readings })),
      ),
    );
    expect(listFindingCodes(twice)).toEqual([`${id}/SwitchoverPending`]);
  });
});

describe("a failover", () => {
  it("fences the old master before it promotes", () => {
    const made = plan("leader-killed", "failover", findCandidate());
    expect(listTitles(made).slice(0, 3)).toEqual(["saveFence", "keepDown", "promote"]);
    expect(deriveRiskLevel("interruption", made.effects)).toBe("R2");
  });

  it("is rated R3 with a reason if the fence cannot be persisted", () => {
    const made = plan("leader-killed", "failover", findCandidate(), (raw) => raw.replace(/^writable .*\n/m, ""));
    expect(deriveRiskLevel("interruption", made.effects)).toBe("R3");
    expect(made.warnings.map(({ code }) => code)).toContain(`${id}/unsaved.read-only`);
  });

  it.each([
    ["redis", "ssh/deadline", "redis"],
    ["root", "ssh/deadline", "root"],
    ["redis", "probe/unreadable", "root"],
  ])("edits a file of %s, whose reading as the server's account ended with %s, as %s", (owner, code, account) => {
    const { steps } = redisReplicationEngine.open((engine) => {
      const addOwner = (raw, probe) => (probe === "config" ? `owner ${owner} /etc/redis/redis.conf\n${raw}` : raw);
      const members = replayCase(engine, "leader-killed", addOwner).map(({ readings, ...member }) => {
        const failed = { kind: "failed", reason: { code, facts: {} }, evidence: readings.config.evidence };
        return { ...member, readings: { ...readings, config: failed, rootConfig: readings.config } };
      });
      const failover = engine.recovery.actions.find(({ action }) => action === `${id}/failover`)!;
      return failover.plan(engine.reading.snapshot(members), findCandidate());
    });
    const edits = steps.filter(({ title }) => title.code.startsWith(`${id}/step.save`));
    expect(edits.map(({ effect }) => effect.command.runAs)).toEqual([account, account, account]);
  });

  it("offers only the most up-to-date replica", () => {
    const behind = findCandidate();
    const offers = listFailovers((raw, _, member) =>
      member === behind ? raw.replace(/slave_repl_offset:\d+/, "slave_repl_offset:1") : raw,
    );
    expect(offers).toHaveLength(1);
    expect(offers[0]).not.toContain(behind);
  });

  it("is refused while it is unknown whether a sentinel manages the servers", () => {
    expect(
      listFailovers((raw, probe) => (probe === "sentinelCount" ? '{"error":"ERR unknown command"}' : raw)),
    ).toEqual([]);
  });
});

it("a single server is green and tolerates no failure", () => {
  const single = redisReplicationEngine.open((engine) => {
    const members = replayCase(engine, "healthy", (raw) => raw.replace(/slave\d:ip=[^\\]*\\r\\n/g, ""));
    return assessMembers(engine, "healthy", members.slice(0, 1));
  });
  expect([single.level, ...single.tolerances.map(({ tolerates }) => tolerates)]).toEqual(["ok", 0, 0]);
  expect(listOfferedActions(single)).toEqual([`${id}/restart-server g1`]);
});
