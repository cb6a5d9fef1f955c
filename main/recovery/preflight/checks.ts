import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Engine } from "../../engines/api/engine";
import type { MemberProbeResults, SettingFields } from "../../engines/api/member";
import type { RecoveryAction } from "../../engines/api/recovery";
import type { SimulatedOutage, OutageSimulator } from "../../engines/shared/plans/preflight";
import { listVersionBlockers } from "../../engines/shared/versions";
import type { Probes, Reading, Readings } from "../../remote/probe/probe";

/** One test case of the preflight check: a recovery target and the real or simulated cluster state to plan against. */
export interface RecoveryDryRunScenario<S> {
  readonly target: string;
  readonly scenario: Message | null;
  readonly snapshot: S;
}

export interface DryRunScenariosForAction<S> {
  readonly action: string;
  readonly trials: readonly RecoveryDryRunScenario<S>[];
  /** Reasons why this recovery cannot be planned at all, such as having no eligible target server. */
  readonly blockers: readonly Message[];
  readonly notes: readonly Message[];
}

/**
 * The maximum number of test plans per recovery action. Each plan checks its hosts over SSH, and a cluster may have
 * hundreds of members.
 */
const maxTrials = 40;

/**
 * Chooses the preflight test cases for each of an engine's recovery actions. A test case is a target with a real or
 * simulated cluster state.
 */
export function chooseRecoveryDryRunScenarios<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  members: readonly MemberProbeResults<F, P>[],
): readonly DryRunScenariosForAction<S>[] {
  const simulator = createSimulator(engine, members);
  const { now } = simulator;
  const declared = engine.recovery.preflight?.outages?.(simulator) ?? [];
  const names = members.map(({ memberConfig }) => memberConfig.member);
  const outages = [
    ...declared,
    ...listStartOutages(engine.recovery.actions, simulator, names.slice(0, maxTrials), declared),
  ];
  const roleBlockers: readonly string[] = engine.recovery.preflight?.roleBlockers ?? [];
  // Check for unsupported versions only if at least one server reported its version. Unknown versions are left to
  // planning, because an unknown version blocks a recovery only for some target servers.
  const { versions } = engine.reading;
  const versionBlockers = versions?.reported(now).length ? listVersionBlockers(versions, now) : [];
  const needed = engine.recovery.actions.filter(({ isSetup }) => isSetup !== true);
  return needed.map((recovery): DryRunScenariosForAction<S> => {
    const { action } = recovery;
    if (engine.recovery.preflight?.needOptions?.includes(action) === true)
      return { action, trials: [], blockers: [], notes: [createMessage("discover/preflight.needs-options")] };
    const isRoutine = engine.recovery.preflight?.routine.includes(action) === true;
    const relevant = outages.flatMap((outage) =>
      outage.recoveries.filter((one) => one.action === action).map(({ targets }) => ({ ...outage, targets })),
    );
    const allBlockers = recovery.blockers(now);
    const targets = recovery.targets(now);
    const current = isRoutine
      ? targets.filter((one) => !one.blockers.some(({ code }) => roleBlockers.includes(code)))
      : targets.filter((one) => allBlockers.length + one.blockers.length === 0);
    const simulated = relevant.map(({ scenario, snapshot, targets: declaredTargets }) =>
      (declaredTargets ?? recovery.targets(snapshot).map(({ target }) => target)).map((target) => ({
        target,
        scenario,
        snapshot,
      })),
    );
    const all = [...current.map(({ target }) => ({ target, scenario: null, snapshot: now })), ...simulated.flat()];
    const explainNoTarget = (snapshot: S): readonly Message[] => [
      ...recovery.blockers(snapshot),
      createMessage("discover/preflight.no-target"),
    ];
    const needsVersion =
      recovery.traits?.includes("cluster-start") !== true && versions?.isVersionIndependent(action, "", now) !== true;
    const blockers = [
      ...(isRoutine && targets.length === 0 ? explainNoTarget(now).slice(0, 1) : []),
      ...relevant.flatMap(({ snapshot }, at) =>
        simulated[at]?.length === 0 ? explainNoTarget(snapshot).slice(0, 1) : [],
      ),
      ...(all.length === 0 && needsVersion ? versionBlockers : []),
    ];
    if (all.length === 0) {
      const [reason] = [...allBlockers, ...targets.flatMap((one) => one.blockers)];
      const notes =
        blockers.length > 0 ? [] : [createMessage("discover/preflight.not-simulated"), ...(reason ? [reason] : [])];
      return { action, trials: [], blockers, notes };
    }
    const isTruncated = all.length > maxTrials || (recovery.automatic?.kind === "start" && names.length > maxTrials);
    const notes = isTruncated ? [createMessage("discover/preflight.sampled", { count: maxTrials })] : [];
    return { action, trials: all.slice(0, maxTrials), blockers, notes };
  });
}

/**
 * Simulates a crash of each server in turn, to test the recovery actions that start a stopped server. Actions already
 * covered by the engine's own outage scenarios (`declared`) are skipped.
 */
function listStartOutages<S>(
  recoveries: readonly RecoveryAction<S>[],
  simulator: OutageSimulator<S>,
  members: readonly string[],
  declared: readonly SimulatedOutage<S>[],
): readonly SimulatedOutage<S>[] {
  const covered = new Set(declared.flatMap((outage) => outage.recoveries.map(({ action }) => action)));
  const starts = recoveries.filter(({ action, automatic }) => automatic?.kind === "start" && !covered.has(action));
  if (starts.length === 0) return [];
  return members.map((member) => {
    const snapshot = simulator.kill([member]);
    const offered = starts.filter((start) => start.targets(snapshot).some(({ target }) => target === member));
    return {
      scenario: createMessage("discover/scenario.member-down"),
      snapshot,
      recoveries: offered.map(({ action }) => ({ action, targets: [member] })),
    };
  });
}

function createSimulator<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  members: readonly MemberProbeResults<F, P>[],
): OutageSimulator<S> {
  const simulate = (
    names: readonly string[],
    change: (member: MemberProbeResults<F, P>) => MemberProbeResults<F, P>,
  ): S =>
    engine.reading.snapshot(
      members.map((member) => (names.includes(member.memberConfig.member) ? change(member) : member)),
    );
  return {
    now: engine.reading.snapshot(members),
    kill: (names, liveness) =>
      simulate(names, (member) => {
        const probes: Probes = engine.reading.probes(member.memberConfig);
        const reason = createMessage("ssh/dial-refused", {
          node: member.memberConfig.node,
          target: member.memberConfig.member,
          problem: "Connection refused",
        });
        return mapReadings(member, (name, reading) => {
          // In the simulated crash, the process check reports "not running". Leave the check unchanged if it failed on
          // the real host, because a real crash would then go undetected too.
          if (name === "liveness" && reading.kind === "value")
            return {
              ...reading,
              value: Object.assign({}, reading.value, liveness, { kind: "not-running", isSimulated: true }),
            };
          const kind = probes[name]?.ask.kind;
          return kind === "read" || kind === "run" ? reading : { kind: "failed", reason, evidence: reading.evidence };
        });
      }),
    disconnect: (names) =>
      simulate(names, (member) => {
        const reason = createMessage("discover/scenario.host-down", { member: member.memberConfig.member });
        const failed = mapReadings(member, (_name, { evidence }) => ({ kind: "failed", reason, evidence }));
        return { ...failed, reachability: { state: "unreachable", reason, since: 0 } };
      }),
  };
}

function mapReadings<F extends SettingFields, P extends Probes>(
  member: MemberProbeResults<F, P>,
  change: (name: string, reading: Reading<unknown>) => Reading<unknown>,
): MemberProbeResults<F, P> {
  const entries = Object.entries<Reading<unknown>>(member.readings);
  // The cast is safe because the keys are unchanged. TypeScript loses the key types in `Object.entries`.
  const readings = Object.fromEntries(entries.map(([name, reading]) => [name, change(name, reading)])) as Readings<P>;
  return { ...member, readings };
}
