import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults, SettingFields } from "../../main/engines/api/member";
import type { Message } from "../../contract/i18n/message";
import type { Assessment } from "../../contract/model/assessment";
import { assessPoll, type Poll } from "../../main/monitor/assess/assess";
import { buildProblemsAlone } from "../../main/monitor/problems/build";
import type { Circumstances } from "../../main/monitor/problems/circumstances";
import type { MaintenanceByHost } from "../../main/monitor/problems/work/windows";
import { findEngineById, hostMonitoringEngine } from "../../main/engines/registry";
import type { Probes } from "../../main/remote/probe/probe";
import { replayCase, type ResponseModifier } from "./case";
import "../setup/all-engines";
import type { FailureImpact } from "../../contract/model/tolerance";
import type { RecoveryAction, Step } from "../../main/engines/api/recovery";

/** An engine's result for a recorded case, without the data that only repeats the recording. */
export interface CaseResult {
  readonly level: string;
  readonly roles: Readonly<Record<string, string>>;
  readonly findings: readonly {
    readonly code: string;
    readonly level: string;
    readonly subject: unknown;
    readonly facts: unknown;
    readonly reason?: string;
    readonly explainedBy?: string;
  }[];
  readonly witnesses: Readonly<Record<string, string>>;
  readonly tables: Readonly<Record<string, readonly string[]>>;
  readonly balances: Readonly<Record<string, string>>;
  readonly tolerances: readonly {
    readonly object: string;
    readonly has: number | null;
    readonly tolerates: number | null;
  }[];
  /** The level and outcome of losing each server, and of losing it with its host where that differs. */
  readonly losses: Readonly<Record<string, string>>;
  /** The groups of the topology diagram, if the engine draws them itself. */
  readonly topology: readonly string[];
  /** The blocker codes by action and target. An empty list means that the action is offered. */
  readonly recoveries: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  /** The steps of each offered recovery in their order, by action and target. They are planned without look-ups. */
  readonly plans: Readonly<Record<string, string>>;
}

const codes = (sentences: readonly Message[]): readonly string[] => sentences.map(({ code }) => code);

/** Assesses a recorded case. The result depends only on the recording. */
export function assessCase<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  name: string,
  alter?: ResponseModifier,
): Assessment {
  return assessMembers(engine, name, replayCase(engine, name, alter));
}

export function assessMembers<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  name: string,
  members: readonly MemberProbeResults<F, P>[],
  windows: MaintenanceByHost = new Map(),
  sharedFindings?: Assessment["findings"],
): Assessment {
  return buildProblemsAlone(pollMembers(engine, name, members, sharedFindings), { windows });
}

/** Returns what the rules find, before the findings are joined into problems. */
export function pollMembers<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  name: string,
  members: readonly MemberProbeResults<F, P>[],
  sharedFindings?: Assessment["findings"],
): Poll {
  return hostMonitoringEngine.open((host) =>
    assessPoll({
      cluster: {
        clusterId: "case",
        name,
        engine: engine.id,
        nodes: [],
        members: members.map(({ memberConfig }) => ({
          member: memberConfig.member,
          node: memberConfig.node,
          settings: {},
        })),
        addedAt: 0,
      },
      engine,
      members,
      host,
      transports: new Map(),
      hosts: [],
      evidence: [],
      previous: null,
      cycle: 1,
      takenAt: 0,
      tookMs: 0,
      staleAfter: () => 0,
      sharedFindings,
    }),
  );
}

export function evaluateCase<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  name: string,
): CaseResult {
  const members = replayCase(engine, name);
  const assessment = assessMembers(engine, name, members);
  // Whether a set-up is offered does not depend on the state of a cluster.
  const offers = assessment.recoveries.filter(
    ({ action }) => !engine.recovery.actions.some((one) => one.action === action && one.isSetup),
  );
  return {
    level: assessment.level,
    roles: Object.fromEntries(
      assessment.members.map(({ member, role }) => [
        member,
        role.state === "known" ? String(role.value) : `missing: ${role.reason.code}`,
      ]),
    ),
    findings: assessment.findings.map(({ code, level, subject, facts, reason, explainedBy }) => ({
      code,
      level,
      subject,
      facts,
      ...(reason !== undefined && { reason: reason.code }),
      ...(explainedBy !== null && { explainedBy }),
    })),
    witnesses: Object.fromEntries(assessment.consistency.witnesses.map(({ claim, verdict }) => [claim, verdict])),
    tables: Object.fromEntries(
      assessment.consistency.tables.map(({ name: table, rows, complete }) => [
        table,
        [...rows.map(({ subject }) => subject), ...(complete ? [] : ["(incomplete)"])],
      ]),
    ),
    balances: Object.fromEntries(assessment.balances.map(({ measure, verdict }) => [measure, verdict])),
    tolerances: assessment.tolerances.map(({ object, has, tolerates }) => ({ object: object.code, has, tolerates })),
    losses: describeLosses(assessment),
    topology: (assessment.drawing?.parts ?? []).map((part) => part.members.join(", ")),
    recoveries: Object.fromEntries(
      offers.map(({ action, targets, objections }) => [
        action,
        {
          ...(objections.length > 0 && { "*": codes(objections) }),
          ...Object.fromEntries(targets.map(({ target, objections: own }) => [target, codes(own)])),
        },
      ]),
    ),
    plans: describePlans(engine.recovery.actions, engine.reading.snapshot(members), offers),
  };
}

function removePrefix(code: string): string {
  return code.slice(code.indexOf("/") + 1);
}

function describeLosses({ ifGone, ifHostGone }: Assessment): CaseResult["losses"] {
  const describe = ({ level, outcome }: FailureImpact): string => `${level} ${removePrefix(outcome.code)}`;
  const alone = Object.fromEntries(ifGone.map((one) => [one.member, describe(one)]));
  const withHost = ifHostGone.filter((one) => describe(one) !== alone[one.member]);
  return { ...alone, ...Object.fromEntries(withHost.map((one) => [`${one.member} with its host`, describe(one)])) };
}

function describePlans<S>(
  recoveries: readonly RecoveryAction<S>[],
  snapshot: S,
  offers: Assessment["recoveries"],
): CaseResult["plans"] {
  const plans: Record<string, string> = {};
  for (const { action, targets, objections } of offers) {
    const recovery = recoveries.find((one) => one.action === action);
    if (recovery === undefined || objections.length > 0) continue;
    for (const { target } of targets.filter((one) => one.objections.length === 0)) {
      const { steps } = recovery.plan(snapshot, target);
      plans[`${removePrefix(action)} ${target}`] = steps.map(describeStep).join(", ");
    }
  }
  return plans;
}

function describeStep({ title, node, stops, starts }: Step): string {
  return `${removePrefix(title.code).replace(/^step\./, "")} ${stops ?? starts ?? node}`;
}

/** Builds the problems of an assessment again, after its findings, hosts or times have been changed. */
export function rebuildProblems(
  assessment: Assessment,
  { isUpstreamLost = false, ...known }: Partial<Circumstances & Pick<Poll, "isUpstreamLost">> = {},
): Assessment {
  const engine = findEngineById(assessment.engine);
  const poll: Poll = {
    assessment: { ...assessment, findings: [...assessment.findings, ...assessment.setAside], setAside: [] },
    causeRules: engine?.open(({ health }): Poll["causeRules"] => health.rules) ?? [],
    isUpstreamLost,
    heardLeader: null,
    staleAfter: () => assessment.staleAfterMs,
  };
  return buildProblemsAlone(poll, known);
}
