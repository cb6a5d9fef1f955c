// Combines recorded faults with work, mutes and acceptances on a fake clock, in every engine.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { getFindingSubjectKey } from "../../../../contract/logic/acceptance";
import { leadsTo } from "../../../../contract/logic/consequences";
import { identifyFinding, isServerFailure } from "../../../../contract/logic/findings";
import { listProblems } from "../../../../contract/logic/problems";
import { hasFindingTrait } from "../../../../contract/logic/traits";
import { engines } from "../../../../tools/setup/all-engines";
import { chooseLength } from "../../../../tools/setup/property-runs";
import { changeState, describeRun, openWindows, startFakeWatch, startMs } from "../../../support/fake-watch";
import { combineFaults, listServerFaults } from "../../../support/recorded-faults";

const numRuns = chooseLength({ short: 20, long: 400 });
const calmSeconds = 60;
const faultSeconds = 125;
const withFacts = { has: () => true, format: ({ code, facts }) => `${code} ${Object.values(facts).join(" ")} ` };

/** Up to three faults on different servers of one cluster, each some seconds after the last. */
function drawFaults(all) {
  const hasMember = ({ state }, name) => state.assessment.members.some(({ member }) => member === name);
  const fits = (fault, at, drawn) =>
    hasMember(drawn[0], fault.member) && drawn.findIndex(({ member }) => member === fault.member) === at;
  return fc
    .array(fc.tuple(fc.nat(all.length - 1), fc.constantFrom(0, 5, 45)), { minLength: 1, maxLength: 3 })
    .map((drawn) => drawn.map(([at, afterSeconds]) => ({ ...all[at], afterSeconds })).filter(fits))
    .map((faults) => faults.map((one) => ({ ...one, [fc.toStringMethod]: () => `${one.name}+${one.afterSeconds}` })));
}

const drawWork = fc.record({
  window: fc.constantFrom("none", "other-host", "other-host-recurring", "killed-servers"),
  run: fc.constantFrom("none", "start", "restarts-leader"),
  exit: fc.constantFrom("killed", "out-of-memory", "crashed"),
  mutedSeconds: fc.constantFrom(0, 60),
  acceptsLast: fc.boolean(),
});
const noWork = { window: "none", run: "none", exit: "killed", mutedSeconds: 0, acceptsLast: false };

function declareWork(faults, { window, run, exit, acceptsLast }) {
  const { members } = faults[0].state.assessment;
  const faulty = members.filter(({ member }) => faults.some((one) => one.member === member));
  const other = members.find(({ node }) => !faulty.some((one) => one.node === node));
  const killed = faulty.filter(({ member }) =>
    faults.some((one) => one.member === member && one.findings.some(({ kind }) => kind === "stopped")),
  );
  const isAlone = ({ node }) => faulty.filter((one) => one.node === node).length === 1;
  const inWindow = { none: [], "killed-servers": killed.filter(isAlone) }[window] ?? [other ?? []].flat();
  const accepted = acceptsLast && faults.length > 1 ? faults.at(-1).findings : [];
  return {
    windows: openWindows(
      inWindow.map(({ node }) => node),
      startMs,
      { isRecurring: window === "other-host-recurring" },
    ),
    runs: run === "none" || other === undefined ? [] : [describeRun(other.member, startMs, { traits: [run] })],
    exits: Object.fromEntries(faulty.map(({ member }) => [member, exit])),
    acceptances: accepted.map((one) => ({ key: getFindingSubjectKey(one), reason: "", at: 0, untilMs: null })),
  };
}

function play(faults, work) {
  const known = declareWork(faults, work);
  const watch = startFakeWatch({ translator: withFacts });
  const begun = (count) => combineFaults(faults[0].state, faults.slice(0, count));
  const whileMuted = { ...known, isMuted: work.mutedSeconds > 0 };
  watch.pass(calmSeconds, begun(0), known);
  faults.forEach(({ afterSeconds }, at) => watch.pass(afterSeconds, begun(at), whileMuted));
  watch.pass(work.mutedSeconds, begun(faults.length), whileMuted);
  return { watch: watch.pass(faultSeconds, begun(faults.length), known), known };
}

/** An alert tells of a server if it is about it, or names it. */
function tellsOf(member, { subject, title, remedy }) {
  return [subject.split("/")[0], ...`${title} ${remedy}`.split(/[ ,]+/)].includes(member);
}

/** What a cluster lacks without a server is rightly the effect of any server's absence. */
const isOwnFault = ({ findings }) => findings.some((one) => !hasFindingTrait(one, "absence-effect"));

/** An engine may declare that an outage has effects on other servers, as that of one shard has in Redis Cluster. */
function isEffectOfOutage({ findings, state }, faults) {
  const outages = faults
    .flatMap((one) => one.findings)
    .filter((one) => one.level === "critical" && !findings.includes(one));
  const effects = state.causeRules
    .filter(({ code }) => outages.some((one) => one.code === code))
    .flatMap((one) => one.explains ?? []);
  return findings.every(({ code }) => effects.includes(code));
}

/** A leader that takes no writes may be waiting for its replicas, and any outage of a leader may stop their replication. */
function isPartOfLeadersOutage({ findings }, faults) {
  const outages = faults
    .flatMap((one) => one.findings)
    .filter((one) => leadsTo(one, "clients-refused now") && !findings.includes(one));
  const mayWaitForReplicas = outages.some((one) => hasFindingTrait(one, "interruption"));
  if (mayWaitForReplicas && findings.some(isServerFailure)) return true;
  const stopsReplication = (one) => hasFindingTrait(one, "run-effect") && leadsTo(one, "replication-stops now");
  return outages.length > 0 && findings.every(stopsReplication);
}

/** Each plays something that has happened before the fault, and returns what remains of it. */
const pasts = {
  "an unfinished failover": (watch, fault, calm) => {
    const old = calm.assessment.members.find(({ node }) => !isHostOf(fault, node));
    if (old === undefined) return {};
    const unread = { ...old, role: { state: "missing", reason: { code: "ssh/silent", facts: {} } }, roleTraits: [] };
    const change = (state) =>
      changeState(state, {
        members: state.assessment.members.map((one) => (one.member === old.member ? unread : one)),
      });
    const known = { unfenced: [{ member: old.member, node: old.node, successor: fault.member }] };
    watch.pass(300, change(calm), known);
    return { known, change };
  },
  "a milder form of it has flapped": (watch, fault, calm) => {
    const findings = fault.findings.map((one) => ({ ...one, level: one.level === "critical" ? "degraded" : "watch" }));
    for (let count = 0; count < 4; count += 1) watch.pass(5, changeState(calm, { findings })).pass(70, calm);
    return {};
  },
  "an interrupted run on its server": (watch, fault, calm) => {
    const known = { runs: [describeRun(fault.member, watch.nowMs, { state: "stopped", endedAt: watch.nowMs + 1 })] };
    watch.pass(300, calm, known);
    return { known };
  },
};

function isHostOf({ state, member }, node) {
  return state.assessment.members.some((one) => one.member === member && one.node === node);
}

/** Lists the levels of the alerts that tell of the fault's server in its first 50 seconds. */
function listLevelsAfter(past, fault) {
  const calm = combineFaults(fault.state, []);
  const watch = startFakeWatch({ translator: withFacts }).pass(calmSeconds, calm);
  const { known = {}, change = (state) => state } = past(watch, fault, calm);
  const failedAtMs = watch.nowMs;
  watch.pass(50, change(changeState(combineFaults(fault.state, [fault]), { findings: fault.findings })), known);
  const later = watch.listFired().filter((alert) => alert.at >= failedAtMs && tellsOf(fault.member, alert));
  return [...new Set(later.map(({ level }) => level))].toSorted();
}

describe.each(engines.map(({ id }) => id).filter((id) => id !== "linux"))("%s", (engineId) => {
  it("sends each fault, whatever is declared or has failed on other servers", async () => {
    const all = listServerFaults(engineId);
    const isSentAlone = (fault) =>
      play([{ ...fault, afterSeconds: 0 }], noWork)
        .watch.listFired()
        .some((alert) => tellsOf(fault.member, alert));
    const sentAlone = all.filter((one) => isOwnFault(one) && isSentAlone(one)).map(({ name }) => name);
    expect(sentAlone).not.toEqual([]);

    const property = fc.property(drawFaults(all), drawWork, (faults, work) => {
      const fired = play(faults, work).watch.listFired();
      const unaccepted = work.acceptsLast && faults.length > 1 ? faults.slice(0, -1) : faults;
      const silent = unaccepted
        .filter((one) => sentAlone.includes(one.name) && !isEffectOfOutage(one, faults))
        .filter((one) => !isPartOfLeadersOutage(one, faults))
        .filter(({ member }) => !fired.some((alert) => tellsOf(member, alert)));
      expect(silent.map(({ name }) => name)).toEqual([]);
    });
    await fc.assert(property, { numRuns });
  });

  it.each(Object.keys(pasts))("sends a fault as soon and as gravely after %s", async (name) => {
    const property = fc.property(fc.constantFrom(...listServerFaults(engineId)), (fault) => {
      const alone = listLevelsAfter(() => ({}), fault);
      expect(listLevelsAfter(pasts[name], fault), fault.name).toEqual(expect.arrayContaining(alone));
    });
    await fc.assert(property, { numRuns: numRuns / 4 });
  });

  it("tells of each fault that began and ended during a mute", async () => {
    const property = fc.property(fc.constantFrom(...listServerFaults(engineId)), (fault) => {
      const [calm, faulty] = [combineFaults(fault.state, []), combineFaults(fault.state, [fault])];
      const playMuted = (isMuted) =>
        startFakeWatch({ translator: withFacts })
          .pass(calmSeconds, calm)
          .pass(faultSeconds, faulty, { isMuted })
          .pass(calmSeconds, calm, { isMuted })
          .pass(calmSeconds, calm)
          .listFired();
      const [usual, afterMute] = [playMuted(false), playMuted(true)];
      expect(afterMute.map(({ code, level }) => [code, level])).toEqual(
        [["alerts/Missed", "degraded"]].slice(0, usual.length),
      );
      for (const { title } of usual) expect(afterMute[0].remedy).toContain(title);
    });
    await fc.assert(property, { numRuns: numRuns / 4 });
  });

  it("raises no page when the faults are repaired, although their symptoms linger", async () => {
    const drawLinger = fc.constantFrom(0, 5, 10);
    const property = fc.property(
      drawFaults(listServerFaults(engineId)),
      drawWork,
      drawLinger,
      (faults, work, linger) => {
        const { watch, known } = play(faults, work);
        const repairedAtMs = watch.nowMs;
        const symptoms = listProblems(watch.assessment).flatMap((one) => one.symptoms.map(identifyFinding));
        const faulty = combineFaults(faults[0].state, faults);
        const findings = faulty.assessment.findings.filter((one) => symptoms.includes(identifyFinding(one)));
        const repaired = combineFaults(faults[0].state, []);
        watch.pass(linger, changeState(repaired, { findings }), known).pass(faultSeconds, repaired, known);

        const pages = watch.listFired().filter(({ level, at }) => level === "critical" && at >= repairedAtMs);
        expect(pages.map(({ code }) => code)).toEqual([]);
        expect(watch.listOpen().filter(({ code }) => code !== "problem/Crashed")).toEqual([]);
      },
    );
    await fc.assert(property, { numRuns });
  });
});
