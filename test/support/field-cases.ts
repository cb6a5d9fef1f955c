import type { Assessment } from "../../contract/model/assessment";
import { formatMessage } from "../../contract/i18n/format-message";
import { createMessage } from "../../contract/i18n/message";
import { catalogues } from "../../main/catalogue";
import type { AnyEngine } from "../../main/engines/api/engine";
import { parseProbeResponse } from "../../main/remote/probe/run-probes";
import { replayCase, type ResponseModifier } from "../../tools/record/case";
import { assessMembers } from "../../tools/record/evaluate-case";

/** Parsed JSON, or the readings of an engine whose types the test does not know. */
export type UntypedValue = ReturnType<typeof JSON.parse>;

/** Returns the response of an engine's liveness probe on a host where the server is not running. */
function describeMissingProcess(engineId: string): string {
  if (engineId.startsWith("redis")) return "absent\n";
  return `${engineId === "postgresql" ? "stale\n" : ""}uptime 100.00 100.00\n`;
}

/**
 * Loads a recorded cluster whose members, settings and readings can be edited to simulate an installation that the lab
 * does not have.
 */
export function editCase(engine: AnyEngine, name: string, alter: ResponseModifier = (raw) => raw) {
  return engine.open((opened: UntypedValue) => {
    let members: UntypedValue[] = [
      ...replayCase(opened, name, (raw, ...rest) => (raw.trim() === "" ? raw : alter(raw, ...rest))),
    ];
    const change = (who: RegExp, edit: (member: UntypedValue) => object) => {
      members = members.map((one) => (who.test(one.memberConfig.member) ? { ...one, ...edit(one) } : one));
      return api;
    };
    const describe = (one: UntypedValue, probe: string) => ({
      ...Object.values<UntypedValue>(one.readings)[0].evidence,
      id: `${one.memberConfig.member}/${probe}`,
    });
    const api = {
      keep: (who: RegExp) => {
        members = members.filter(({ memberConfig }) => who.test(memberConfig.member));
        return api;
      },
      set: (who: RegExp, settings: object) =>
        change(who, ({ memberConfig }) => ({
          memberConfig: { ...memberConfig, settings: { ...memberConfig.settings, ...settings } },
        })),
      /** Drops the readings that the member's current settings do not require. */
      forget: (who: RegExp) =>
        change(who, ({ memberConfig, readings }) => ({
          readings: Object.fromEntries(
            Object.entries(readings).filter(([probe]) => probe in opened.reading.probes(memberConfig)),
          ),
        })),
      answer: (who: RegExp, probe: string, raw: string) =>
        change(who, (one) => ({
          readings: {
            ...one.readings,
            [probe]: parseProbeResponse(opened.reading.probes(one.memberConfig)[probe], raw, () =>
              describe(one, probe),
            ),
          },
        })),
      fail: (who: RegExp, probes: readonly string[], code: UntypedValue, facts = {}) =>
        change(who, (one) => {
          const failed = Object.fromEntries(
            probes.map((probe) => [
              probe,
              { kind: "failed", reason: createMessage(code, facts), evidence: describe(one, probe) },
            ]),
          );
          return { readings: { ...one.readings, ...failed }, previous: one.previous && { ...one.previous, ...failed } };
        }),
      /** Makes the previous poll, `agoMs` earlier, give the same result for a probe as the current one. */
      persist: (who: RegExp, probe: string, agoMs: number) =>
        change(who, ({ readings, previous = readings }) => {
          const { evidence } = readings[probe];
          const earlier = { ...readings[probe], evidence: { ...evidence, takenAt: evidence.takenAt - agoMs } };
          return { previous: { ...previous, [probe]: earlier } };
        }),
      /** Sets how long the members' processes have been running. */
      age: (who: RegExp, ageMs: number) =>
        change(who, ({ readings }) => ({
          readings: { ...readings, liveness: { ...readings.liveness, value: { ...readings.liveness.value, ageMs } } },
        })),
      /** Simulates a member whose process has exited and whose ports refuse connections. */
      kill: (who: RegExp) => {
        for (const { memberConfig } of members.filter((one) => who.test(one.memberConfig.member))) {
          const own = new RegExp(`^${memberConfig.member}$`);
          const calls = Object.entries<UntypedValue>(opened.reading.probes(memberConfig)).filter(
            ([, { ask }]) =>
              !["read", "run"].includes(ask.kind) && (ask.service !== "ZooKeeper" || engine.id === "zookeeper"),
          );
          api.fail(
            own,
            calls.map(([probe]) => probe),
            "ssh/dial-refused",
            { problem: "Connection refused" },
          );
          if ("liveness" in opened.reading.probes(memberConfig))
            api.answer(own, "liveness", describeMissingProcess(engine.id));
        }
        return api;
      },
      /** Runs `use` and then undoes its changes, which is cheaper than parsing the recording again. */
      attempt: <T>(use: () => T): T => {
        const before = members;
        try {
          return use();
        } finally {
          members = before;
        }
      },
      names: (): string[] => members.map(({ memberConfig }) => memberConfig.member),
      snapshot: () => opened.reading.snapshot(members),
      assess: (shared?: Assessment["findings"]): Assessment => assessMembers(opened, name, members, undefined, shared),
      plan: (action: string, target: string) =>
        opened.recovery.actions
          .find((one: UntypedValue) => one.action === action)
          .plan(opened.reading.snapshot(members), target),
    };
    return api;
  });
}

export const listFindingLevels = ({ findings }: Assessment): string[] =>
  findings.map(({ level, code }) => `${level} ${code}`);

/** Returns the complete English text of all findings. */
export const readAdvice = ({ findings }: Assessment): string =>
  findings
    .flatMap(({ code, facts }) =>
      ["", ".meaning", ".remedy"].map((part) => formatMessage(catalogues.en, "en", { code: code + part, facts })),
    )
    .join("\n");

export const listBlockerCodes = ({ recoveries }: Assessment, action: string, target: string): string[] => {
  const offer = recoveries.find((one) => one.action === action)!;
  return [...offer.objections, ...(offer.targets.find((one) => one.target === target)?.objections ?? [])].map(
    ({ code }) => code,
  );
};

export const explainLogLine = (engine: AnyEngine, line: string): string | undefined =>
  engine.open(({ health }) => health.logs?.patterns.find(({ pattern }) => pattern.test(line))?.code);
