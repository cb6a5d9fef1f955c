import { describe, expect, it } from "vitest";
import { getFindingKind } from "../../../../contract/logic/traits";
import { engines } from "../../../../tools/setup/all-engines";
import { listLockReplacementBlockers } from "../../../../main/engines/shared/safety/leader-lock";
import { listReplacementBlockers } from "../../../../main/engines/shared/safety/leader-replacement";
import { listTakeoverObstacles } from "../../../../main/engines/shared/safety/takeover";
import { listCaseNames, replayCase } from "../../../../tools/record/case";
import { observe, rules } from "./rules";

const cellFiles = import.meta.glob("./cells/*.ts", { eager: true, import: "cells" });
const getCells = (id: string) => cellFiles[`./cells/${id}.ts`] ?? {};

describe.each(engines.map((engine) => [engine.id, engine.open((opened) => opened)]))("%s", (id, engine) => {
  const cells = getCells(id);
  const listSnapshots = () =>
    listCaseNames(id).map((name) => [name, engine.reading.snapshot(replayCase(engine, name))]);

  it("supplies safety facts, and has no empty cell", () => {
    expect(engine.recovery.safety).toBeDefined();
    expect(Object.keys(rules).filter((rule) => (cells[rule] ?? "").length === 0)).toEqual([]);
  });

  for (const [rule, { title, check }] of Object.entries(rules))
    if (typeof cells[rule] === "object")
      it.each([cells[rule]].flat())(`${title}: $recording, $cause`, (situation) => check(observe(engine, situation)));

  it("classifies a finding as its stored history is classified", () => {
    const undeclared = engine.health.rules.filter(
      ({ code, kind }) => kind === undefined && getFindingKind({ code }) !== "other",
    );
    expect(undeclared.map(({ code }) => code)).toEqual([]);
  });

  it("tolerates no failure in any recording whose leader has no successor", () => {
    const overstated = listSnapshots().filter(
      ([, snapshot]) =>
        engine.recovery.safety
          .listTakeoverGroups(snapshot)
          .some((group) => group.leader !== null && listTakeoverObstacles(group).length > 0) &&
        engine.model.tolerance(snapshot).every(({ tolerates, isAside }) => isAside || tolerates > 0),
    );
    expect(overstated.map(([name]) => name)).toEqual([]);
  });

  it("declares every start and every handover, so that the rules see them", () => {
    const undeclared = new Set();
    for (const [, snapshot] of listSnapshots())
      for (const recovery of engine.recovery.actions.filter((one) => one.blockers(snapshot).length === 0)) {
        const target = recovery.targets(snapshot).find(({ blockers }) => blockers.length === 0);
        const steps = target === undefined ? [] : recovery.plan(snapshot, target.target).steps;
        if (steps.length === 0) continue;
        const changesLeader = target.replacedLeader !== undefined || recovery.automatic?.kind === "fail-over";
        const hasLeaders = engine.recovery.safety.listTakeoverGroups(snapshot).length > 0;
        if (changesLeader && hasLeaders && ![target, ...steps].some((one) => one.promotes ?? one.replacesByElection))
          undeclared.add(recovery.action);
        for (const { effect, starts, title } of steps)
          if (effect.controls?.act === "start" && starts === undefined)
            undeclared.add(`${recovery.action}: ${title.code}`);
      }
    expect([...undeclared]).toEqual([]);
  });

  it("declares whom it fences in every answer to two leaders", () => {
    const splitCodes = [cells.twoLeaders].flat().map(({ cause }) => cause);
    const fences = engine.recovery.actions.filter(
      ({ answers, action }) => action.includes("fence") && answers.some((code) => splitCodes.includes(code)),
    );
    const targets = listSnapshots().flatMap(([, snapshot]) => fences.flatMap((one) => one.targets(snapshot)));
    expect(targets.length > 0).toBe(engine.recovery.safety.describeRivalry !== undefined);
    expect(targets.filter(({ target, fences: fenced }) => fenced !== target)).toEqual([]);
  });

  it("offers no promotion in an outage that the rule on proof of death refuses", () => {
    const unproven = [];
    for (const [name, snapshot] of listSnapshots()) {
      const leaderless = engine.recovery.safety
        .listTakeoverGroups(snapshot)
        .flatMap(({ leader, candidates }) => (leader === null ? candidates.map(({ member }) => member) : []));
      if (leaderless.length === 0) continue;
      for (const recovery of engine.recovery.actions.filter((one) => one.blockers(snapshot).length === 0))
        for (const { target, promotes, replaces, blockers } of recovery.targets(snapshot)) {
          if (blockers.length > 0 || !leaderless.includes(promotes)) continue;
          const replacement = replaces ?? recovery.replaces ?? { isAttested: false };
          const outage = engine.recovery.safety.describeOutage(snapshot, replacement);
          const refusals =
            "lock" in outage
              ? listLockReplacementBlockers(outage)
              : listReplacementBlockers(outage, replacement.isAttested);
          if (refusals.length > 0) unproven.push(`${name} ${recovery.action} ${target}`);
        }
    }
    expect(unproven).toEqual([]);
  });
});

/** `npx vitest run test/unit/engines/safety -u` rewrites the page. */
it("is published in the manual", async () => {
  const getTitle = ({ id, messages }) => messages.en[`${id}/title`];
  const formatRow = (cells) => `|${cells.join("|")}|`;
  const reasons = [];
  const formatCell = (cell) => {
    if (cell === undefined) return "not tested";
    if (typeof cell !== "string") return "✓";
    if (!reasons.includes(cell)) reasons.push(cell);
    return reasons.indexOf(cell) + 1;
  };
  const rows = Object.entries(rules).map(([rule, { title }]) =>
    formatRow([title, ...engines.map(({ id }) => formatCell(getCells(id)[rule]))]),
  );
  const page = [
    "# Safety rules by engine\n",
    "A tick means that the [rule](../recovery.md#safety-rules) is tested on that engine's recorded responses. A number gives the reason why it does not apply.",
    "`test/unit/engines/safety` generates this page.\n",
    formatRow(["Rule", ...engines.map(getTitle)]),
    formatRow(["---", ...engines.map(() => ":-:")]),
    ...rows,
    "",
    ...reasons.map((reason, at) => `${at + 1}. ${reason}`),
  ];
  await expect(`${page.join("\n")}\n`).toMatchFileSnapshot("../../../../docs/development/safety-by-engine.md");
});
