// Every view of "who takes over" must name the same member.
import { describe, expect, it } from "vitest";
import { listTakeoverCandidates } from "../../../../contract/logic/build-topology";
import { chooseRecoveryTarget, findFailoverOrSwitchover } from "../../../../main/app/cli/subcommands/recover-commands";
import { engines } from "../../../../tools/setup/all-engines";
import { attachKnownDifferences } from "../../../../main/engines/shared/verify/known-differences";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";

const openEngine = (id) => engines.find((one) => one.id === id).open((opened) => opened);

function assess(id, { odd, alterMembers = (all) => all } = {}) {
  const engine = openEngine(id);
  const members = alterMembers(replayCase(engine, "healthy"));
  const peers = members.map(({ memberConfig }) => memberConfig.member).filter((member) => member !== odd);
  const data =
    odd === undefined ? [] : [{ unit: "t", member: odd, peers, wasLeader: false, lacksMajority: false, foundAt: 0 }];
  const snapshot = (all) => attachKnownDifferences(engine.reading.snapshot(all), { data, accepted: [] });
  const assessment = assessMembers({ ...engine, reading: { ...engine.reading, snapshot } }, "healthy", members);
  const { outcome } = assessment.ifGone.find(
    (one) => (one.outcome.facts.heir ?? one.outcome.facts.heirs) !== undefined,
  );
  return {
    assessment,
    named: {
      impact: (outcome.facts.heir ?? outcome.facts.heirs).split(", ")[0],
      topology: listTakeoverCandidates(assessment)[0],
      cli: chooseRecoveryTarget(findFailoverOrSwitchover(assessment.recoveries, "switchover"), true),
    },
  };
}

const everywhere = (member) => ({ impact: member, topology: member, cli: member });

describe.each(["postgresql", "patroni", "mysql", "redis-replication"])("%s", (id) => {
  it("names one successor, and another once verification has found its copy to differ", () => {
    const sound = assess(id).named;
    expect(sound).toEqual(everywhere(sound.impact));
    const { named, assessment } = assess(id, { odd: sound.impact });
    expect(named.impact).not.toBe(sound.impact);
    expect(named).toEqual(everywhere(named.impact));
    expect(new Set(assessment.tolerances.filter(({ isAside }) => !isAside).map(({ tolerates }) => tolerates))).toEqual(
      new Set([1]),
    );
  });
});

describe("a PostgreSQL standby that has received more WAL", () => {
  const advance = (member, bytes) => (members) =>
    members.map((one) => {
      if (one.memberConfig.member !== member) return one;
      const { state } = one.readings;
      const value = {
        ...state.value,
        receiveBytes: state.value.receiveBytes + bytes,
        replayBytes: state.value.replayBytes + bytes,
      };
      return { ...one, readings: { ...one.readings, state: { ...state, value } } };
    });

  it.each([undefined, "pg-3"])("is not preferred for having been read later, with an odd copy on %s", (odd) => {
    expect(assess("postgresql", { odd, alterMembers: advance("pg-3", 4096) }).named).toEqual(everywhere("pg-2"));
  });

  it("is preferred to one that lags", () => {
    expect(assess("postgresql", { alterMembers: advance("pg-2", -(20 << 20)) }).named.impact).toBe("pg-3");
  });
});
