import { describe, expect, it } from "vitest";
import { findEngineById } from "../../../../../main/engines/registry";
import { replayCase } from "../../../../../tools/record/case";
import { assessMembers } from "../../../../../tools/record/evaluate-case";

const hourMs = 3_600_000;

function setColumns(raw: string, values: object): string {
  const [row] = JSON.parse(raw);
  return JSON.stringify([{ ...row, ...values }]);
}

/** Each makes a recording show a standby with an apply delay of one hour, which holds WAL that it has not replayed. */
const setUps = [
  {
    id: "postgresql",
    name: "healthy",
    alter: (lagMs, isWaiting) => (raw, probe, member) => {
      if (member !== "pg-3") return raw;
      if (probe === "state") return setColumns(raw, { replay_bytes: "50334000" });
      const timing = { delay_ms: String(hourMs), lag_ms: String(lagMs), awaits_delay: isWaiting ? "t" : "f" };
      return probe === "replay" ? setColumns(raw, timing) : raw;
    },
  },
  {
    id: "patroni",
    name: "healthy-with-settings",
    alter: (lagMs, isWaiting) => (raw, probe, member) => {
      if (member !== "t3") return raw;
      if (probe === "status") return raw.replace(/"replayed_location": \d+/, '"replayed_location": 1');
      const timing = { delay_ms: String(hourMs), replay_lag_ms: String(lagMs), delay_waits: isWaiting ? "1" : "0" };
      return probe === "server" ? setColumns(raw, { ...timing, apply_delay: "1h" }) : raw;
    },
  },
];

describe.each(setUps)("$id: a standby with a delay of one hour", ({ id, name, alter }) => {
  const listLevels = (lagMs: number, isWaiting: boolean): readonly string[] =>
    findEngineById(id).open((engine) => {
      const members = replayCase(engine, name, alter(lagMs, isWaiting));
      const polledTwice = members.map((one) => ({ ...one, previous: one.readings }));
      const { findings } = assessMembers(engine, name, polledTwice);
      return findings.filter(({ code }) => code === `${id}/ReplayBehind`).map(({ level }) => level);
    });

  it("is reported only once it falls behind that delay", () => {
    expect(listLevels(hourMs + 1_000, false)).toEqual([]);
    expect(listLevels(hourMs + 120_000, false)).toEqual(["watch"]);
    expect(listLevels(2 * hourMs, false)).toEqual(["degraded"]);
  });

  it("is not reported while it holds back the first commit after an idle night", () => {
    expect(listLevels(9 * hourMs, true)).toEqual([]);
  });
});
