import { expect, it } from "vitest";
import type { Finding } from "../../../contract/model/health";
import { listUnfilledPlaceholders } from "../../../contract/i18n/format-message";
import type { Message } from "../../../contract/i18n/message";
import { catalogues } from "../../../main/core/catalogue";
import type { Engine, SettingFields } from "../../../main/engine/engine";
import { engines, hostEngine } from "../../../main/engine/registry";
import type { Probes } from "../../../main/probe/probe";
import { casesOf, replay } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/judged";

/** Every text within a value that reads as a code of the engine's own messages. */
function codesIn(engine: string, value: unknown): readonly string[] {
  if (typeof value === "string") return value.startsWith(`${engine}/`) && /^[\w./-]+$/.test(value) ? [value] : [];
  if (typeof value !== "object" || value === null) return [];
  return Object.values(value).flatMap((part) => codesIn(engine, part));
}

/** Every sentence within a value; of a finding its meaning and its remedy too, also as they are said in doubt. */
function sentencesIn(value: unknown): readonly Message[] {
  if (typeof value !== "object" || value === null) return [];
  const inner = Object.values(value).flatMap((part) => sentencesIn(part));
  if (!("code" in value && "facts" in value)) return inner;
  const { code, facts } = value as Finding;
  const codes = "level" in value ? ["", ".meaning", ".remedy", ".doubt", ".doubt.meaning", ".doubt.remedy"] : [""];
  return [...codes.map((part) => ({ code: `${code}${part}`, facts })), ...inner];
}

/** What a person is shown of a case: the assessment and every plan that is offered, without what its steps send. */
function shown<F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>, name: string): unknown {
  const snapshot = engine.snapshot(replay(engine, name));
  const plans = engine.recoveries
    .filter((recovery) => recovery.objections(snapshot).length === 0)
    .flatMap((recovery) =>
      recovery
        .targets(snapshot)
        .filter(({ objections }) => objections.length === 0)
        .map(({ target }) => recovery.plan(snapshot, target)),
    )
    .map((plan) => ({ ...plan, steps: plan.steps.map((step) => ({ ...step, effect: null })) }));
  return [assessCase(engine, name), plans];
}

// Codes that are put together, such as `etcd/role.${kind}`, stand nowhere whole in the source, so only what is shown tells them.
it.each([hostEngine, ...engines].map((engine) => ({ id: engine.id, engine })))(
  "$id has words for every code that its recorded cases show, and a fact for every slot of them",
  ({ id, engine }) => {
    const wrong = casesOf(id).flatMap((name) => {
      const told = engine.open((opened) => shown(opened, name));
      const silent = codesIn(id, told).filter((code) => catalogues.en[code] === undefined);
      const empty = sentencesIn(told)
        .filter(({ code }) => catalogues.en[code] !== undefined)
        .flatMap((said) => listUnfilledPlaceholders(catalogues.en, said).map((slot) => `${said.code} lacks ${slot}`));
      return [...silent, ...empty];
    });
    expect([...new Set(wrong)]).toEqual([]);
  },
);
