import { expect, it } from "vitest";
import { patroni } from "../../../../../main/engines/postgresql/patroni";
import { replayCase } from "../../../../../tools/record/case";

/** Returns the number of hung commits that two polls report. Each poll lists the positions that commits wait for. */
function findHungCommits(before, now, { apartMs = 5_000, sqlCount = null } = {}) {
  return patroni.open((engine) => {
    const poll = (positions, takenAt) =>
      replayCase(engine, "connections-near-limit", (raw, probe) => {
        if (probe === "server") return raw.replace('"lock_waits"', `"commit_waits":${JSON.stringify(sqlCount)},$&`);
        return probe === "postmaster" ? `${positions.map((one) => `commit ${one}\n`).join("")}${raw}` : raw;
      }).map((member) => {
        const { postmaster } = member.readings;
        const evidence = { ...postmaster.evidence, takenAt };
        return { ...member, readings: { ...member.readings, postmaster: { ...postmaster, evidence } } };
      });
    const earlier = poll(before, 0);
    const members = poll(now, apartMs).map((member, at) => ({ ...member, previous: earlier[at].readings }));
    const leader = engine.reading.snapshot(members).members.find(({ memberState }) => memberState.kind === "leader");
    const rule = engine.health.rules.find(({ code }) => code === "patroni/CommitsWaiting");
    return rule
      .find(engine.reading.snapshot(members))
      .filter(({ facts }) => facts.member === leader.member)
      .map(({ facts }) => facts.waiting);
  });
}

it("reports the commits that SQL shows waiting in both polls", () => {
  expect(findHungCommits([], [], { sqlCount: "4" })).toEqual([4]);
  expect(findHungCommits([], [], { sqlCount: "0" })).toEqual([]);
});

it("without SQL, reports a commit whose process title shows the same position in both polls", () => {
  expect(findHungCommits(["0/4018518"], ["0/4018518", "0/4018600"])).toEqual([1]);
});

it("does not report commits that complete between polls, or that span two polls in quick succession", () => {
  expect(findHungCommits(["0/4018518"], ["0/4018600"])).toEqual([]);
  expect(findHungCommits(["0/4018518"], ["0/4018518"], { apartMs: 200 })).toEqual([]);
});
