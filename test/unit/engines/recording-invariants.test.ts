// What must hold for every recorded case, whatever its expected assessment is.
import { describe, expect, it } from "vitest";
import { listFindingsCausedBy, listRootCauseFindings } from "../../../contract/logic/findings";
import type { Step } from "../../../main/engines/api/recovery";
import { hostMonitoringEngine } from "../../../main/engines/registry";
import { engines } from "../../../tools/setup/all-engines";
import { buildMemberConfig } from "../../../main/fleet/inventory/gather";
import { getStoredProbeName, ValueUnavailableError, ParseError } from "../../../main/remote/probe/probe";
import { listCaseNames, readCase, readResponse, replayCase } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";
import { chooseLength } from "../../../tools/setup/property-runs";

describe.each([hostMonitoringEngine, ...engines].map((engine) => ({ id: engine.id, engine })))(
  "$id",
  ({ id, engine }) => {
    const names = listCaseNames(id);

    it.each(names)("%s shows every finding, either directly or under the finding that explains it", (name) => {
      const { findings } = engine.open((opened) => assessCase(opened, name));
      const reported = new Set(
        listRootCauseFindings(findings).flatMap((one) => [one, ...listFindingsCausedBy(one, findings)]),
      );
      expect(findings.filter((one) => !reported.has(one))).toEqual([]);
    });

    it.each(names)("%s: no step's postconditions are already satisfied by its preconditions", (name) => {
      const evaluatedBefore = engine.open((opened) => {
        const snapshot = opened.reading.snapshot(replayCase(opened, name));
        return opened.recovery.actions.flatMap((recovery) =>
          recovery.blockers(snapshot).length > 0
            ? []
            : recovery
                .targets(snapshot)
                .filter(({ blockers }) => blockers.length === 0)
                .flatMap(({ target }) => recovery.plan(snapshot, target).steps)
                .flatMap((step) => [
                  ...(leavesSomething(step) ? [step] : []),
                  // An undo without postconditions, such as ending a pause, is always sent.
                  ...(step.undo.kind === "by" && step.undo.postconditions.length > 0 ? [step.undo] : []),
                ])
                .filter(({ preconditions, postconditions }) => {
                  const before = new Set(preconditions.map((claim) => JSON.stringify(claim)));
                  return postconditions.every((claim) => before.has(JSON.stringify(claim)));
                })
                .map(({ title }) => title.code),
        );
      });
      expect(evaluatedBefore).toEqual([]);
    });

    it("parses truncated recordings without an internal error", () => {
      let recordings = 0;
      for (const name of names) {
        for (const { member, probes } of readCase(id, name).members) {
          engine.open((opened) => {
            for (const [probe, { parse }] of Object.entries(opened.reading.probes(buildMemberConfig(opened, member)))) {
              const taken = probes[getStoredProbeName(probe)];
              if (taken === undefined || taken.reason !== undefined) continue;
              const raw = readResponse(id, name, member.member, probe);
              for (const at of cuts(raw.length, (recordings += 1))) parseSafely(parse, raw.slice(0, at));
            }
          });
        }
      }
    });
  },
);

/** A step that needs no undo may have no observable effect, and one that yields a value is verified by its output. */
function leavesSomething({ changes, undo, effect }: Step): boolean {
  return changes && effect.yields === undefined && undo.kind !== "needless";
}

const cutsPerRecording = chooseLength({ short: 6, long: 200 });

/** Evenly spaced offsets. Recordings of one probe are much alike, so `shift` makes each start at a different offset. */
function cuts(length: number, shift: number): readonly number[] {
  const step = Math.max(1, Math.floor(length / cutsPerRecording));
  const first = (shift * 7_919) % step;
  return [0, ...Array.from({ length: Math.ceil(length / step) }, (_, at) => first + at * step)];
}

function parseSafely(parse: (text: string) => unknown, text: string): void {
  // Most cuts throw, and collecting their stack traces costs as much as parsing them.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    parse(text);
  } catch (error) {
    if (error instanceof ParseError || error instanceof ValueUnavailableError) return;
    // This is an internal error, so parse again to throw it with its stack trace.
    Error.stackTraceLimit = stackTraceLimit;
    parse(text);
    throw error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
