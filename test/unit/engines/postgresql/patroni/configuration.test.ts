import { expect, it } from "vitest";
import { patroni } from "../../../../../main/engines/postgresql/patroni";
import {
  parseClusterResponse,
  parseClusterSettings,
} from "../../../../../main/engines/postgresql/patroni/reading/parsers";
import { patroniConditionChecks } from "../../../../../main/engines/postgresql/patroni/recovery/conditions";
import {
  disableSynchronousMode,
  enableSynchronousMode,
} from "../../../../../main/engines/postgresql/patroni/recovery/synchronous";
import { replayCase } from "../../../../../tools/record/case";

const engine = patroni.open((opened) => opened);

const respond = (body) => `HTTP/1.1 200 OK\n\n${JSON.stringify(body)}`;

it.each([
  [{ nofailover: true }, true],
  [{ nofailover: 1 }, true],
  [{ nofailover: "false" }, true],
  [{ nofailover: 0 }, false],
  [{ nofailover: "" }, false],
  [{ nofailover: null }, false],
  [{ failover_priority: "0" }, true],
  [{ nofailover: null, failover_priority: 0 }, true],
  [{ nofailover: false, failover_priority: 0 }, false],
])("reads the tags %j as Patroni does", (tags, isKeptFromLeading) => {
  const { members } = parseClusterResponse(respond({ members: [{ name: "t1", role: "replica", tags }] }));
  expect(members[0].isNoFailover).toBe(isKeptFromLeading);
});

it.each([
  ...[true, "On", "YES", "1", 1].map((value) => [value, true]),
  ...[false, "Off", "False", "0", 0, "", "maybe", null].map((value) => [value, false]),
])("reads the mode %j as Patroni does, and keeps the value for a rollback", (value, isOn) => {
  const settings = { synchronous_mode: value, synchronous_mode_strict: value, failsafe_mode: value };
  expect(parseClusterSettings(respond(settings))).toMatchObject({
    isSynchronous: isOn,
    isStrict: isOn,
    isFailsafe: isOn,
    synchronousMode: value,
  });
});

it("accepts quorum only as a synchronous mode", () => {
  const settings = parseClusterSettings(respond({ synchronous_mode: "Quorum", failsafe_mode: "quorum" }));
  expect([settings.isSynchronous, settings.isFailsafe]).toEqual([true, false]);
});

it("can switch synchronous mode off, or roll back switching it on, while no replica is synchronous", () => {
  const off = engine.reading.snapshot(replayCase(engine, "healthy"));
  const on = { ...off, settings: { ...off.settings, isSynchronous: true } };
  const listUnmet = (snapshot, conditions) =>
    conditions.flatMap(({ code, facts }) => patroniConditionChecks[code](snapshot, facts)?.code ?? []);
  const [disable] = disableSynchronousMode.plan(on, "lab").steps;
  const enabling = enableSynchronousMode.plan(off, "lab");
  expect(listUnmet(on, [...disable.preconditions, ...enabling.steps[0].undo.preconditions])).toEqual([]);
  expect(listUnmet(off, disable.preconditions)).toEqual(["patroni/synchronous-is-off"]);
  expect(listUnmet(on, enabling.goal)).toEqual(["patroni/not-synchronous-yet"]);
});
