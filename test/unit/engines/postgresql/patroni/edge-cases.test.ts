import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../../contract/model/assessment";
import { assessAltered, assessRefusing, listFindingCodes, listOfferedActions } from "../../../../support/altered";
import type { ResponseModifier } from "../../../../../tools/record/case";

const found = ({ findings }: Assessment, code: string): readonly unknown[] =>
  findings.filter((one) => one.code === code).map(({ level, reason }) => [level, reason?.code]);

describe("a standby cluster", () => {
  const withLeader = (change: (status: string) => string): Assessment =>
    assessAltered("patroni", "standby-cluster-unfed", (raw, probe, member) =>
      probe === "status" && member === "t2" ? change(raw) : raw,
    );
  const withChangedState = (state: string) => (status: string) =>
    status.replace('"timeline": 1', `"replication_state": "${state}", "timeline": 1`);

  it("is not assumed to be receiving WAL just because its leader is in archive recovery", () => {
    const doubt = [["unknown", "patroni/may-follow-archive"]];
    expect(found(withLeader(withChangedState("in archive recovery")), "patroni/StandbyClusterUnfed")).toEqual(doubt);
    expect(found(withLeader(withChangedState("streaming")), "patroni/StandbyClusterUnfed")).toEqual([]);
  });

  it("measures replica lag against its own standby leader", () => {
    const ahead = withLeader((status) =>
      withChangedState("streaming")(status).replace(/(received_location|replayed_location)": \d+/g, '$1": 90000000000'),
    );
    expect(found(ahead, "patroni/ReplicaLagging")).toEqual([
      ["degraded", undefined],
      ["degraded", undefined],
    ]);
  });

  it("reports paused replay on its leader", () => {
    const paused = withLeader((status) => status.replace('"paused": false', '"paused": true'));
    expect(listFindingCodes(paused)).toContain("patroni/ReplayPaused");
  });
});

describe("a member that is not in the inventory", () => {
  it("can be the leader that all others report, so the cluster is not reported as leaderless", () => {
    const stranger: ResponseModifier = (raw, probe, member) => {
      if (probe === "cluster")
        return raw.replace(
          '{"name": "t2", "role": "leader"',
          '{"name": "t4", "role": "leader", "state": "running", "timeline": 1}, {"name": "t2", "role": "replica"',
        );
      return probe === "status" && member === "t2"
        ? raw
            .replace('"role": "master"', '"role": "replica"')
            .replace(/"xlog": \{"location": (\d+)\}/, '"xlog": {"received_location": $1, "replayed_location": $1}')
            .replace(/"replication": \[.*?\], /, "")
        : raw;
    };
    const reported = assessAltered("patroni", "healthy", stranger);
    expect(reported.level).toBe("unknown");
    expect(found(reported, "patroni/NoLeader")).toEqual([["unknown", "patroni/leader-not-kept-here"]]);
  });

  it("can be the synchronous replica", () => {
    const stranger: ResponseModifier = (raw, probe) =>
      probe === "cluster"
        ? raw.replace(
            '{"name": "t1", "role": "sync_standby"',
            '{"name": "t4", "role": "sync_standby", "state": "running", "timeline": 2, "lag": 0}, {"name": "t1", "role": "replica"',
          )
        : raw;
    const reported = assessAltered("patroni", "healthy-synchronous", stranger);
    expect(listFindingCodes(reported)).not.toContain("patroni/SynchronousMissing");
    expect(found(reported, "patroni/NoCandidate")).toEqual([["unknown", "patroni/candidates-not-seen"]]);
    expect(reported.tolerances.find(({ object }) => object.code === "patroni/tolerance.data")?.tolerates).toBe(1);
  });
});

describe("a replica that Patroni is creating", () => {
  const reported = assessAltered("patroni", "healthy", (raw, probe, member) =>
    probe === "status" && member === "t3" ? raw.replace('"state": "running"', '"state": "creating replica"') : raw,
  );

  it("is reported as being created, not as a failing server", () => {
    expect(found(reported, "patroni/ReplicaBeingCreated")).toEqual([["watch", undefined]]);
    expect(listFindingCodes(reported)).not.toContain("patroni/ServerNotRunning");
  });

  it("is not reinitialized or stopped", () => {
    const onIt = listOfferedActions(reported).filter((one) => one.endsWith(" t3"));
    expect(onIt).toEqual([]);
  });
});

describe("a replica that follows a member outside the inventory", () => {
  it("is not reported as receiving nothing", () => {
    const cascade: ResponseModifier = (raw, probe, member) => {
      if (probe === "cluster")
        return raw.replace("]}", ', {"name": "t4", "role": "replica", "state": "streaming", "timeline": 1}]}');
      // The recording predates the WAL receiver line in the probe's output.
      if (probe === "postmaster" && member === "t3")
        return raw.replace("seen", "child postgres: lab: walreceiver streaming 0/4000000\nseen");
      return probe === "status" && member === "t2"
        ? raw.replace(/\{"usename": "replicator", "application_name": "t3".*?\}, /, "")
        : raw;
    };
    expect(listFindingCodes(assessAltered("patroni", "healthy", cascade))).toEqual(["patroni/MemberUnknownHere"]);
  });
});

describe("when the first member disagrees with the others", () => {
  it("its settings are ignored", () => {
    const reported = assessAltered("patroni", "healthy", (raw, probe, member) =>
      probe === "settings" && member === "t1" ? raw.replace('"ttl": 20', '"ttl": 20, "synchronous_mode": true') : raw,
    );
    expect(listFindingCodes(reported)).toEqual([]);
  });

  it("its member list is ignored if it uses a different DCS", () => {
    const elsewhere: ResponseModifier = (raw, probe, member) => {
      if (member !== "t1") return raw;
      if (probe === "status") return raw.replace('"role": "replica"', '"role": "master"');
      const own = '{"members": [{"name": "t1", "role": "leader", "state": "running", "timeline": 1}]}';
      return probe === "cluster" ? raw.replace(/\{"members": .*/, own) : raw;
    };
    const reported = assessAltered("patroni", "healthy", elsewhere);
    expect(listFindingCodes(reported)).toContain("patroni/TwoPrimaries");
    expect(listFindingCodes(reported)).not.toContain("patroni/NotListed");
  });
});

describe("members with two different system identifiers", () => {
  const ofAnother = (who: string): Assessment =>
    assessAltered("patroni", "healthy", (raw, probe, member) =>
      probe === "status" && member === who
        ? raw.replace(/("database_system_identifier": )"\d+"/, '$1"7700000000000000001"')
        : raw,
    );
  const findDivergence = ({ findings }: Assessment): unknown =>
    findings.find(({ code }) => code === "patroni/SystemIdentifierDiffers")?.facts["odd"];

  it("are resolved by majority, and only the differing member is reinitialized", () => {
    expect(findDivergence(ofAnother("t3"))).toBe("t3");
    expect(listOfferedActions(ofAnother("t3"))).toContain("patroni/reinitialize t3");
  });

  it("are never reinitialized from a newly created leader, because the replicas hold the only copy of the old data", () => {
    expect(findDivergence(ofAnother("t2"))).toBe("t2");
    expect(listOfferedActions(ofAnother("t2")).filter((one) => one.startsWith("patroni/reinitialize"))).toEqual([]);
  });
});

describe("a failed SQL query", () => {
  it.each(["slots", "prepared", "archiving"])("for %s keeps the cluster from being called healthy", (failed) => {
    const seen = assessAltered("patroni", "healthy-with-settings", (raw, probe, member) =>
      probe === failed && member === "t2" ? "garbled" : raw,
    );
    expect([seen.level, ...listFindingCodes(seen)]).toEqual(["unknown", "patroni/MemberPartlyRead"]);
  });

  it("is not reported if the optional login is refused", () => {
    const seen = assessRefusing("patroni", "healthy-with-settings", "t2", "wire/login-refused", "no password");
    expect(listFindingCodes(seen)).not.toContain("patroni/MemberPartlyRead");
  });
});
