// A lock stops all writes for two minutes. Its finding, the verdict on slowness and the lost work each come at their own time.
import { expect, it } from "vitest";
import { getIncidentLengthMs } from "../../../../contract/logic/history/incidents";
import { rateByLostWork } from "../../../../main/monitor/service/findings";
import { followService } from "../../../../main/monitor/service/follow";
import { changeState, readState, startFakeWatch } from "../../../support/fake-watch";

const pollMs = 5_000;
const lockMs = 120_000;
const state = readState("postgresql/lock-queue");
const queue = state.assessment.findings.find(({ code }) => code === "postgresql/QueuedBehindLock");

/** The first verdict averages over requests that still finished, so it makes them look merely slow. */
function judgeSlowness(heldMs) {
  if (heldMs < 40_000) return undefined;
  return { timeMs: heldMs < 55_000 ? 4_000 : heldMs / 2, isStalled: false };
}

function listFindings(heldMs) {
  const waiting = { ...queue, facts: { ...queue.facts, waitedMs: heldMs } };
  const slow = {
    ...queue,
    code: "assess/RequestsSlow",
    level: heldMs < 45_000 ? "degraded" : "critical",
    traits: ["measured", "slowness"],
    facts: { member: "p1", ...judgeSlowness(heldMs) },
  };
  return [...(heldMs >= 10_000 ? [waiting] : []), ...(judgeSlowness(heldMs) ? [slow] : [])];
}

function holdLock() {
  const watch = startFakeWatch({ confirms: true });
  const service = followService();
  const lockedAtMs = watch.nowMs + 120_000;
  for (; watch.nowMs < lockedAtMs + lockMs + 120_000; watch.nowMs += pollMs) {
    const { nowMs, assessment: previous } = watch;
    const heldMs = nowMs > lockedAtMs && nowMs <= lockedAtMs + lockMs ? nowMs - lockedAtMs : 0;
    const work = heldMs > 0 ? { requests: 5, writtenRows: 0 } : { requests: 200, writtenRows: 200 };
    const span = { startMs: nowMs - pollMs, observedMs: pollMs, failures: [], ...work };
    const server = {
      server: { member: "p1", access: {}, counters: {} },
      span,
      verdict: { slow: judgeSlowness(heldMs) },
    };
    const { times, faults } = service.note({ servers: [server], leaders: ["p1"], previous, nowMs });
    const findings = listFindings(heldMs).map((one) => rateByLostWork(one, faults, previous?.findings ?? []));
    watch.poll(changeState(state, { findings, lostWork: times }));
  }
  return watch;
}

it("is one incident of two minutes", () => {
  const lengths = holdLock().listIncidents().map(getIncidentLengthMs);
  expect(lengths).toEqual([expect.toSatisfy((ms) => ms >= lockMs && ms <= lockMs + pollMs)]);
});

it("is named after its longest wait", () => {
  expect(holdLock().listIncidents()[0].cause).toMatchObject({ code: queue.code, facts: { waitedMs: lockMs } });
});

it("sends one alert", () => {
  const events = holdLock().listEvents();
  expect(events.map(({ type, level, code }) => `${type} ${level} ${code}`)).toEqual([
    `firing critical ${queue.code}`,
    `resolved critical ${queue.code}`,
  ]);
});
