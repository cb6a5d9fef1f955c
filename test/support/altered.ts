import type { Assessment } from "../../contract/model/assessment";
import { createMessage, type MessageCode } from "../../contract/i18n/message";
import { engines } from "../../tools/setup/all-engines";
import type { Reading } from "../../main/remote/probe/probe";
import { replayCase, type ResponseModifier } from "../../tools/record/case";
import { assessCase, assessMembers } from "../../tools/record/evaluate-case";
import { listOrdinaryOffers } from "./whole-cluster";

/** Assesses a recorded case of this engine after modifying its responses. */
export function assessAltered(engineId: string, name: string, alter: ResponseModifier): Assessment {
  const engine = engines.find(({ id }) => id === engineId);
  if (engine === undefined) throw new Error(`there is no engine ${engineId}`);
  return engine.open((opened) => assessCase(opened, name, alter));
}

/**
 * Assesses a recorded case in which one member's service rejects every direct network request. The member's host still
 * responds.
 */
export function assessRefusing(
  engineId: string,
  name: string,
  member: string,
  code: MessageCode,
  problem: string,
  facts: Readonly<Record<string, string>> = {},
): Assessment {
  const engine = engines.find(({ id }) => id === engineId);
  if (engine === undefined) throw new Error(`there is no engine ${engineId}`);
  return engine.open((opened) => {
    const members = replayCase(opened, name).map((one) => {
      if (one.memberConfig.member !== member) return one;
      const reason = createMessage(code, { service: opened.id, node: one.memberConfig.node, problem, ...facts });
      const probes = opened.reading.probes(one.memberConfig);
      const readings = Object.entries(one.readings).map(([probe, reading]: [string, Reading<unknown>]) => {
        const isWire = ["postgres", "redis"].includes(probes[probe]?.ask.kind ?? "");
        return [probe, isWire ? { kind: "failed", reason, evidence: reading.evidence } : reading] as const;
      });
      return { ...one, readings: Object.fromEntries(readings) as typeof one.readings };
    });
    return assessMembers(opened, name, members);
  });
}

/** Lists every ordinary action that can currently be planned, as `action target`. */
export const listOfferedActions = (seen: Assessment): readonly string[] =>
  listOrdinaryOffers(seen).flatMap(({ action, objections, targets }) =>
    objections.length > 0
      ? []
      : targets.filter((one) => one.objections.length === 0).map(({ target }) => `${action} ${target}`),
  );

export const listFindingCodes = ({ findings }: Assessment): readonly string[] => findings.map(({ code }) => code);
