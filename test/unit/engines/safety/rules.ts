// The rows of the table of rules by engines. A cell supplies only a situation, so every engine is held to the same assertions.
import { expect } from "vitest";
import { listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { deriveRiskLevel } from "../../../../contract/logic/plan-risk";
import { evaluateConsistency } from "../../../../contract/logic/verdicts";
import { catalogues } from "../../../../main/catalogue";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";

export interface Situation {
  readonly recording: string;
  /** Changes a raw response. */
  readonly alter?: (raw: string, probe: string, member: string) => string;
  /** Returns changed copies of the parsed readings. The originals are shared with other tests. */
  readonly alterMembers?: (members) => unknown;
  readonly lookUp?: (node: string, probe) => unknown;
  /** The recovery, without the engine's prefix. */
  readonly action?: string;
  readonly target?: string;
  /** The full code of the blocker, warning or finding that must name the cause. */
  readonly cause?: string;
}

/** A string says why the rule does not apply to the engine, and appears in the manual. */
export type Cells = Record<keyof typeof rules, Situation | readonly Situation[] | string>;

const listCodes = (messages = []) => messages.map(({ code }) => code);

export function observe(
  engine,
  { recording, alter, alterMembers = (all) => all, lookUp, action, target, cause }: Situation,
) {
  const members = alterMembers(replayCase(engine, recording, alter));
  const snapshot = engine.reading.snapshot(members);
  const assessment = assessMembers(engine, recording, members);
  const seen = { engine, snapshot, assessment, target, cause };
  if (action === undefined) return seen;
  const recovery = engine.recovery.actions.find((one) => one.action === `${engine.id}/${action}`);
  const early = [
    ...recovery.blockers(snapshot),
    ...(recovery.targets(snapshot).find((one) => one.target === target)?.blockers ?? []),
  ];
  const plan = early.length > 0 ? null : recovery.plan(snapshot, target, {}, lookUp);
  const blockers = plan?.blockers ?? early;
  const texts = [
    ...blockers,
    ...(plan?.warnings ?? []),
    ...assessment.findings.filter(({ level }) => level !== "unknown"),
  ];
  expect(texts.flatMap((message) => listUnfilledPlaceholders(catalogues.en, message))).toEqual([]);
  return {
    ...seen,
    recovery,
    plan,
    blockers: listCodes(blockers),
    risk: deriveRiskLevel(recovery.baseEffect, plan?.effects),
  };
}

function expectRefusal({ blockers, cause }) {
  expect(blockers).toContain(cause);
}

function getSteps({ blockers, plan }) {
  expect(blockers).toEqual([]);
  return plan.steps;
}

function expectLossRating({ blockers, plan, risk, cause }) {
  expect([blockers, risk]).toEqual([[], "R3"]);
  expect(plan.effects.map(({ message }) => message.code)).toContain(cause);
}

/** Expects a shared finding about the cause, or the engine's own finding that stands in for it. */
function expectReported({ engine, snapshot, assessment, cause }) {
  const own = engine.recovery.safety
    .listTakeoverGroups(snapshot)
    .flatMap((group) => [group, ...group.candidates].flatMap(({ shortfalls = [] }) => shortfalls))
    .find(({ message }) => message.code === cause)?.reportedAs;
  const reported = assessment.findings.map(({ code, facts }) => facts.shortfall ?? code);
  expect(reported).toContain(reported.includes(cause) ? cause : (own ?? cause));
}

export const rules = {
  blockedFailover: {
    title: "A blocked failover means tolerance 0",
    check(seen) {
      expectRefusal(seen);
      expectReported(seen);
      const counted = seen.assessment.tolerances.filter(({ isAside, tolerates }) => !isAside && tolerates !== null);
      expect(Math.min(...counted.map(({ tolerates }) => tolerates))).toBe(0);
      expect(seen.assessment.ifGone.map(({ level }) => level)).toContain("critical");
    },
  },
  otherCluster: { title: "Another cluster's data is not promoted or started", check: expectRefusal },
  proofOfDeath: { title: "A server is replaced only if it is down", check: expectRefusal },
  loss: { title: "A loss is rated May lose data", check: expectLossRating },
  successorDiffers: {
    title: "A successor's differences are shown",
    check(seen) {
      expectReported(seen);
      expect([...seen.blockers, ...listCodes(seen.plan?.warnings)]).toContain(seen.cause);
    },
  },
  rightfulLeader: {
    title: "The rightful leader is not fenced unattended",
    check(seen) {
      (seen.blockers.length > 0 ? expectRefusal : expectLossRating)(seen);
      const { steps = [], blockers = [] } = seen.recovery.planDeferredFence?.(seen.snapshot, seen.target) ?? {};
      expect(blockers.length > 0 ? [] : steps).toEqual([]);
    },
  },
  twoLeaders: {
    title: "Two leaders make Consistency critical",
    check({ assessment, cause }) {
      expect(assessment.findings.find(({ code }) => code === cause)).toMatchObject({ kind: "data", level: "critical" });
      expect(evaluateConsistency(assessment).level).toBe("critical");
    },
  },
  startChecked: {
    title: "Configuration is checked before a restart",
    check(seen) {
      // A check runs on the host when the plan is made, unless the readings already show the fault.
      const onHost = (seen.plan?.steps ?? []).flatMap(({ effect }) => effect.prerequisites ?? []);
      expect([...seen.blockers, ...onHost.map(({ blocker, message }) => (blocker ?? message)?.code)]).toContain(
        seen.cause,
      );
    },
  },
  emptyStart: { title: "An empty or stale server does not displace data", check: expectRefusal },
  wrongRole: {
    title: "A server that starts in the wrong role is stopped",
    check(seen) {
      const { wrongRole, node } = getSteps(seen).find(({ starts }) => starts !== undefined);
      expect(listCodes(wrongRole.when)).toContain(seen.cause);
      expect(wrongRole.stop.node).toBe(node);
    },
  },
  hungServer: {
    title: "A hung server can be restarted",
    check(seen) {
      expect(seen.assessment.findings.map(({ kind }) => kind)).toContain("unresponsive");
      expect(getSteps(seen).findIndex(({ starts }) => starts === seen.target)).toBeGreaterThan(0);
    },
  },
  independentReplicas: {
    title: "One replica's failure does not stop a failover",
    check(seen) {
      const steps = getSteps(seen);
      const repoints = steps.filter(({ title }) => title.code === seen.cause);
      expect(repoints).not.toEqual([]);
      expect(repoints.filter(({ independentPart }) => independentPart === undefined)).toEqual([]);
      expect(steps.find(({ promotes }) => promotes === seen.target).independentPart).toBeUndefined();
    },
  },
  rollingRestart: { title: "A rolling restart checks every turn first", check: expectRefusal },
  clientsServed: {
    title: "Refused or stalled work is not healthy",
    check({ assessment, cause }) {
      expect(["degraded", "critical"]).toContain(assessment.findings.find(({ code }) => code === cause)?.level);
    },
  },
};
