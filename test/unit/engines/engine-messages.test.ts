import { expect, it } from "vitest";
import type { Finding } from "../../../contract/model/health";
import { listUnfilledPlaceholders } from "../../../contract/i18n/format-message";
import type { Message } from "../../../contract/i18n/message";
import { catalogues } from "../../../main/catalogue";
import type { Engine } from "../../../main/engines/api/engine";
import type { SettingFields } from "../../../main/engines/api/member";
import { hostMonitoringEngine } from "../../../main/engines/registry";
import { engines } from "../../../tools/setup/all-engines";
import type { Probes } from "../../../main/remote/probe/probe";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";

/** Collects every string in a value that looks like one of the engine's message codes. */
function collectMessageCodes(engine: string, value: unknown): readonly string[] {
  if (typeof value === "string") return value.startsWith(`${engine}/`) && /^[\w./-]+$/.test(value) ? [value] : [];
  if (typeof value !== "object" || value === null) return [];
  return Object.values(value).flatMap((part) => collectMessageCodes(engine, part));
}

/**
 * Collects every message in a value. For a finding, this includes its meaning, its remedy and their unconfirmed
 * variants.
 */
function collectMessages(value: unknown): readonly Message[] {
  if (typeof value !== "object" || value === null) return [];
  const inner = Object.values(value).flatMap((part) => collectMessages(part));
  if (!("code" in value && "facts" in value)) return inner;
  const { code, facts } = value as Finding;
  const codes =
    "level" in value ? ["", ".cause", ".meaning", ".remedy", ".doubt", ".doubt.meaning", ".doubt.remedy"] : [""];
  return [...codes.map((part) => ({ code: `${code}${part}`, facts })), ...inner];
}

/** Returns what the user sees of a case: the assessment and every offered plan, without the steps' commands. */
function shown<F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>, name: string): unknown {
  const snapshot = engine.reading.snapshot(replayCase(engine, name));
  const plans = engine.recovery.actions
    .filter((recovery) => recovery.blockers(snapshot).length === 0)
    .flatMap((recovery) =>
      recovery
        .targets(snapshot)
        .filter(({ blockers }) => blockers.length === 0)
        .map(({ target }) => recovery.plan(snapshot, target)),
    )
    .map((plan) => ({ ...plan, steps: plan.steps.map((step) => ({ ...step, effect: null })) }));
  return [assessCase(engine, name), plans];
}

// Composed codes such as `etcd/role.${kind}` never appear as complete literals in the source, so they can be found only
// in the output.
it.each([hostMonitoringEngine, ...engines].map((engine) => ({ id: engine.id, engine })))(
  "$id has a message for every code in its recorded cases, and a parameter for every placeholder",
  ({ id, engine }) => {
    const wrong = listCaseNames(id).flatMap((name) => {
      const reported = engine.open((opened) => shown(opened, name));
      const silent = collectMessageCodes(id, reported).filter((code) => catalogues.en[code] === undefined);
      const empty = collectMessages(reported)
        .filter(({ code }) => catalogues.en[code] !== undefined)
        .flatMap((result) =>
          listUnfilledPlaceholders(catalogues.en, result).map((slot) => `${result.code} lacks ${slot}`),
        );
      return [...silent, ...empty];
    });
    expect([...new Set(wrong)]).toEqual([]);
  },
);
