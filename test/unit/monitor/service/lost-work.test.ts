import { describe, expect, it } from "vitest";
import { dateFailures } from "../../../../main/monitor/assess/activity/failing-time";
import { rateByLostWork } from "../../../../main/monitor/service/findings";
import { followService } from "../../../../main/monitor/service/follow";

const pollMs = 5_000;
const find = (code, level, more) => ({ code, level, subject: { kind: "cluster" }, facts: {}, ...more });
const noPrimary = find("db/NoPrimary", "critical", { consequences: ["clients-refused now"], traits: ["interruption"] });
const full = find("db/ConnectionsUsedUp", "degraded", { consequences: ["some-clients-refused now"] });
const failing = find("assess/RequestsFailing", "degraded", {
  consequences: ["some-clients-refused now"],
  traits: ["measured"],
});

/** Polls a leader and its replica every five seconds. The first minute has 20 requests a second, of which 5 write. */
function watch(calm = () => ({})) {
  const follower = followService();
  const firstSeen = new Map();
  let [nowMs, previous] = [0, null];
  function poll(
    { leader = "a", requests = 20, writes = requests / 4, findings = [], verdict = {}, polls = 1 } = {},
    count = 1,
  ) {
    let result;
    for (let left = count; left > 0; left -= 1) {
      const span = {
        startMs: nowMs - (polls - 1) * pollMs,
        observedMs: polls * pollMs,
        requests: requests * 5 * polls,
        writtenRows: writes * 5 * polls,
        failures: [],
      };
      nowMs += pollMs;
      const servers = ["a", "b"].map((member) => ({ server: { member, access: {}, counters: {} }, span, verdict }));
      result = follower.note({ servers, leaders: leader.split(" ").filter(Boolean), previous, nowMs });
      for (const one of findings) firstSeen.set(one, firstSeen.get(one) ?? nowMs);
      const dated = findings.map((one) => ({ ...one, firstSeenAt: firstSeen.get(one) }));
      previous = { findings: dated, setAside: [], takenAt: nowMs, staleAfterMs: 25_000 };
    }
    return result;
  }
  for (let at = 0; at < 12; at += 1) poll(calm(at));
  return { poll, confirm: () => follower.confirmMoved(nowMs) };
}

const listSeconds = ({ times }) => times.map(({ fromMs, untilMs }) => [fromMs / 1_000, untilMs && untilMs / 1_000]);
const listCodes = (findings) => findings.map(({ code }) => code);

describe("work that a fault has stopped", () => {
  it("is dated within the readings in which it fell and returned, and makes the fault critical", () => {
    const { poll } = watch();
    poll({ requests: 8, findings: [full] });
    expect(poll({ requests: 0, findings: [full] }).faults).toEqual([]);
    const { faults } = poll({ requests: 0, findings: [full] }, 10);
    expect(rateByLostWork(full, faults, []).level).toBe("critical");
    expect(poll({ requests: 4 }).times).toEqual([
      {
        ...{ basis: "counters", fromMs: 62_000, untilMs: 124_000 },
        fromRange: { earliestMs: 60_000, latestMs: 65_000 },
        untilRange: { earliestMs: 119_000, latestMs: 125_000 },
      },
    ]);
  });

  it("includes the minute that a finding about failing writes needs", () => {
    const { poll } = watch();
    expect(poll({ writes: 0 }, 11).times).toEqual([]);
    expect(listSeconds(poll({ writes: 0, findings: [failing] }, 2))).toEqual([[60, null]]);
  });

  it.each([
    [0.125, [[62.5, 97.5]]],
    [1, []],
  ])("is read from a reading that spans a doubt and has %d of the usual work", (share, expected) => {
    const { poll } = watch();
    const doubt = { ...noPrimary, level: "unknown" };
    poll({ leader: "", findings: [doubt] }, 7);
    expect(listSeconds(poll({ requests: 20 * share, polls: 8 }))).toEqual(expected);
  });

  it("is read so for a leader that its peers went on naming, but not for an unread replica", () => {
    const count = (member) => {
      const { poll } = watch();
      poll({ leader: "", findings: [find("db/NotRead", "unknown", { subject: { kind: "member", member } })] }, 4);
      return poll({ requests: 4, polls: 5 }).times.length;
    };
    expect([count("a"), count("b")]).toEqual([1, 0]);
  });

  it("lasts until the clients return, if they do so within two minutes of the fault", () => {
    const { poll } = watch();
    poll({ requests: 0, findings: [full] }, 2);
    poll({ requests: 0 }, 18);
    expect(listSeconds(poll())).toEqual([[60, 160]]);
  });

  it("counts beside a fault that refuses nobody by itself, but only once the work has returned", () => {
    const { poll } = watch();
    const duplicate = find("db/DuplicateServerId", "degraded", { consequences: ["replication-stops now"] });
    expect(poll({ requests: 0, findings: [duplicate] }, 14).times).toEqual([]);
    expect(listSeconds(poll())).toEqual([[60, 130]]);
  });

  it("ends with the fault if the clients have given up", () => {
    const { poll } = watch();
    poll({ requests: 0, findings: [full] }, 6);
    expect(listSeconds(poll({ requests: 0 }, 10))).toEqual([[60, 90]]);
  });
});

describe("work is not lost", () => {
  it("if it ends beside a finding that has stood for long", () => {
    const { poll } = watch();
    poll({ findings: [full] }, 20);
    expect(poll({ requests: 0, findings: [full] }, 30)).toEqual({ times: [], faults: [], findings: [] });
  });

  it("if it was never steady", () => {
    const { poll } = watch((at) => ({ requests: at % 3 === 0 ? 0 : 20 }));
    expect(poll({ requests: 0, findings: [full] }, 10).times).toEqual([]);
  });

  it("if requests are only slow", () => {
    const { poll } = watch();
    const verdict = { slow: { timeMs: 800, isStalled: false } };
    expect(poll({ requests: 1, verdict, findings: [failing] }, 10).times).toEqual([]);
    const stalled = { requests: 1, verdict: { slow: { timeMs: 9_000 } }, findings: [failing] };
    expect(watch().poll(stalled, 10).times).toHaveLength(1);
  });

  it.each([
    ["a switchover", []],
    ["a stop of the leader", [noPrimary]],
  ])("if the application was stopped before %s", (_name, findings) => {
    const { poll } = watch();
    poll({ requests: 0 }, 4);
    poll({ leader: findings.length > 0 ? "" : "a", requests: 0, findings });
    expect(poll({ leader: "b", requests: 0 }, 20)).toEqual({ times: [], faults: [], findings: [] });
  });
});

describe("after a failover", () => {
  function failOver() {
    const watched = watch();
    watched.poll({ leader: "", findings: [noPrimary] }, 6);
    return watched;
  }

  it("clients that follow at once add nothing", () => {
    expect(failOver().poll({ leader: "b", requests: 6 }, 10)).toEqual({ times: [], faults: [], findings: [] });
  });

  it("clients that only read on the new leader are still out, and are reported after half a minute", () => {
    const { poll } = failOver();
    expect(poll({ leader: "b", writes: 0 }, 6)).toMatchObject({ times: [{ untilMs: null }], findings: [] });
    expect(listCodes(poll({ leader: "b", writes: 0 }, 100).findings)).toEqual(["access/ClientsNotMoved"]);
    const back = poll({ leader: "b" });
    expect([listSeconds(back), back.findings]).toEqual([[[90, 620]], []]);
  });

  it("what the new leader applied as a replica is not taken for the clients' arrival", () => {
    const { poll } = watch();
    poll({ leader: "b", requests: 8 });
    expect(listCodes(poll({ leader: "b", requests: 0 }, 10).findings)).toEqual(["access/ClientsNotMoved"]);
  });

  it("clients are missed on a successor that has led beside the old leader", () => {
    const { poll } = watch();
    poll({ leader: "a b", requests: 10 }, 3);
    expect(listCodes(poll({ leader: "b", requests: 0 }, 10).findings)).toEqual(["access/ClientsNotMoved"]);
  });

  it("the operator's word ends the outage for good", () => {
    const { poll, confirm } = failOver();
    poll({ leader: "b", requests: 0 }, 8);
    confirm();
    const after = poll({ leader: "b", requests: 0 }, 10);
    expect([listSeconds(after), after.findings]).toEqual([[[90, 130]], []]);
  });
});

it("dates failing requests by the first and the last reading that has them", () => {
  const readings = [0, 2, 5, 5, 5, 5, 1, 0].map((perSecond, at) => ({
    fromMs: at * pollMs,
    untilMs: (at + 1) * pollMs,
    perSecond,
  }));
  const onset = { sinceMs: 10_000, usualPerSecond: 0.1 };
  const open = dateFailures(readings.slice(0, -1), onset, undefined);
  expect(open).toMatchObject({ fromMs: 8_000, untilMs: null });
  expect(dateFailures(readings.slice(2), onset, open)).toMatchObject({
    fromMs: 8_000,
    untilMs: 31_000,
    untilRange: { earliestMs: 30_000, latestMs: 35_000 },
  });
});
