import { readFacts } from "../../../contract/i18n/facts";
import { carryLeaderRoles } from "../../../contract/logic/statements/leadership";
import { carryLastLags } from "../../../contract/logic/statements/replication-lag";
import type { Assessment } from "../../../contract/model/assessment";
import type { WordingFacts } from "../../../contract/model/finding-facts";
import type { Evidence } from "../../../contract/model/metric";
import type { ClientCheckStatus } from "../../../contract/model/client-check";
import type { BackupStatus } from "../../../contract/model/backups";
import { isFindingSeenOnlyOnce, mayBeOutage } from "../../../contract/logic/findings";
import { hasRoleTrait, hasTrait } from "../../../contract/logic/traits";
import { buildSeriesId } from "../../../contract/model/history/metric-history";
import type {
  Finding,
  HealthLevel,
  MemberHealthAndMetrics,
  HostHealthAndMetrics,
} from "../../../contract/model/health";
import { hostUnreachableCode } from "../../../contract/model/host-codes";
import type { Cluster } from "../../../contract/model/inventory";
import { getMostSevereLevel } from "../../../contract/logic/level";
import type { RecoveryActionAvailability } from "../../../contract/model/recovery";
import { createMessage } from "../../../contract/i18n/message";
import { type HealthRule, listRules } from "../../engines/api/findings";
import type { ConfirmedOrSuspectedProblem } from "../../engines/api/rules";
import type { Engine } from "../../engines/api/engine";
import type { PolledJobs } from "../../engines/api/jobs";
import type { EngineMember, MemberProbeResults, SettingFields } from "../../engines/api/member";
import { redactAll } from "../../../contract/logic/redact";
import { lookUpConsequences } from "../../engines/api/consequences";
import { addRoleTraits } from "../../engines/api/traits";
import type { Probes } from "../../remote/probe/probe";
import { contradictedSettingsFindings } from "../../engines/api/contradicted-settings";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { activityFindings, applyClientRates, type JudgedServer } from "./activity/findings";
import { addRecordedParts } from "./activity/parts";
import { commonTraits, commonConsequences } from "./common-findings";
import { assessLimits, limitFindings } from "./limits/assess-limits";
import { findLimits } from "../../../contract/logic/thresholds";
import { backupFindings } from "./backups";
import { listClientCheckFindings } from "./client-check";
import { certificateFindings } from "./certificates";
import { buildDiskSeriesId } from "../../../contract/logic/disks";
import { addDiskGrowth, capacityFindings, forecastSeries, type DailyMeansBySeries } from "./capacity-forecast";
import { anomalyFindings, detectAnomalies, type AnomalyHistory } from "./anomalies";
import { disagreementFindings, trackUnexplainedDisagreements } from "./disagreements";
import { trackDataTransferProgress } from "./move-progress";
import { adviseClusterStart } from "./full-stop";
import { lostRedundancyFindings } from "./readiness";
import { findThroughputDrops, throughputFindings } from "./throughput-drops";
import { deriveRiskLevel } from "../../../contract/logic/plan-risk";
import type { ThresholdSetting } from "../../../contract/model/thresholds";
import type { TraitTable } from "../../../contract/model/traits";
import { followFindings } from "./follow-findings";
import { getHostLevel, getMemberLevel } from "./levels";
import { assessRedundancy } from "./redundancy";
import { gradeProblem, type ClusterThresholds } from "./thresholds";
import { type LostWork, rateByLostWork } from "../service/findings";

export interface AssessmentInput<
  F extends SettingFields,
  P extends Probes,
  S,
  HF extends SettingFields,
  HP extends Probes,
  HS,
> {
  readonly cluster: Cluster;
  readonly engine: Engine<F, P, S>;
  readonly members: readonly MemberProbeResults<F, P>[];
  /** The snapshot of `members`, if the caller has built it already. */
  readonly snapshot?: S;
  readonly host: Engine<HF, HP, HS>;
  readonly hosts: readonly MemberProbeResults<HF, HP>[];
  readonly hostSnapshot?: HS;
  readonly thresholds?: readonly ThresholdSetting[] | undefined;
  readonly sharedFindings?: readonly Finding[] | undefined;
  /** Findings about how the cluster is set up. They stand for long, so they must explain no disagreement. */
  readonly setupFindings?: readonly Finding[] | undefined;
  readonly activity?: readonly JudgedServer[] | undefined;
  readonly clientCheck?: ClientCheckStatus | undefined;
  readonly lostWork?: LostWork | undefined;
  /** The members of the snapshot, if the caller has listed them already. */
  readonly entries?: readonly EngineMember[];
  /** Metric history. If it is absent, no forecasts are made and no anomalies are detected. */
  readonly past?: AnomalyHistory & { readonly days: DailyMeansBySeries };
  /** The SSH client (built-in or system `ssh`) used for each host. */
  readonly transports: ReadonlyMap<string, HostHealthAndMetrics["transport"]>;
  readonly evidence: readonly Evidence[];
  readonly backups?: readonly BackupStatus[] | undefined;
  readonly jobs?: PolledJobs | undefined;
  readonly previous: Assessment | null;
  readonly cycle: number;
  readonly takenAt: number;
  readonly tookMs: number;
  /**
   * Returns the age at which an assessment becomes stale. Unhealthy clusters are polled more often and become stale
   * sooner.
   */
  readonly staleAfter: (level: HealthLevel) => number;
  /** If true, a newly critical finding is marked as unconfirmed until the next poll shows it too. */
  readonly confirmsCriticalFindings?: boolean;
  /**
   * True if the leader's host could not be reached in the last two polls, neither from this computer nor from its
   * replicas.
   */
  readonly isUpstreamLost?: boolean;
  /** The hosts that this computer cannot reach, but the cluster's other hosts can. */
  readonly reachedByPeers?: readonly string[];
  /** True for the polls of a command such as `check`, which reports once and exits. */
  readonly isOneShot?: boolean;
}

/** What one poll shows, before `main/monitor/problems` has joined its findings and explained them. */
export interface Poll {
  readonly assessment: Assessment;
  /** The rules that declare symptoms, in the order in which they are preferred as a cause. */
  readonly causeRules: readonly Pick<HealthRule<unknown>, "code" | "explains">[];
  readonly isUpstreamLost: boolean;
  /** Set if the other hosts reach the leader's host, and a replica is connected to it. */
  readonly heardLeader: { readonly member: string; readonly receiver: string } | null;
  readonly staleAfter: (level: HealthLevel) => number;
}

/** Evaluates the health rules on the results of one poll. `input.previous` is from its previous call. Has no side effects. */
export function assessPoll<
  F extends SettingFields,
  P extends Probes,
  S,
  HF extends SettingFields,
  HP extends Probes,
  HS,
>(input: AssessmentInput<F, P, S, HF, HP, HS>): Poll {
  const { cluster, engine, host, takenAt, lostWork } = input;
  const snapshot = input.snapshot ?? engine.reading.snapshot(input.members);
  const hosts = input.hostSnapshot ?? host.reading.snapshot(input.hosts);
  const hostEntries = host.views.members(hosts);
  const entries = applyClientRates(input.entries ?? engine.views.members(snapshot), input.activity ?? []);
  const nodeByMember = new Map(entries.map(({ member, node }) => [member, node]));
  const traits = { ...commonTraits, ...host.traits, ...engine.traits };
  const consequences = { ...commonConsequences, ...host.health.consequences, ...engine.health.consequences };
  const metrics = { traits, members: entries, nodes: hostEntries, evidence: input.evidence };
  const { past } = input;
  const thresholds = { settings: input.thresholds ?? [], clusterId: cluster.clusterId };
  const limits = assessLimits(engine.activity?.limits?.(snapshot) ?? [], {
    previous: input.previous,
    nowMs: takenAt,
    thresholds: findLimits(thresholds.settings, "limit-use", cluster.clusterId).limits,
    forecast: (series, usedRatio) => forecastSeries(past?.days, series, usedRatio),
  });
  const ruleFindings = [
    ...evaluateRules(engine.health.rules, snapshot, thresholds),
    ...evaluateRules(listRules(limitFindings), limits, thresholds),
    ...evaluateRules(listRules(activityFindings), input.activity ?? []),
    ...evaluateRules(listRules(certificateFindings), input.members),
    ...evaluateRules(listRules(contradictedSettingsFindings), cluster),
    ...evaluateRules(host.health.rules, hosts, thresholds),
    ...(past === undefined ? [] : evaluateRules(listRules(capacityFindings), { shown: metrics, days: past.days })),
  ];
  const unhealthyHosts = findUnhealthyHosts(ruleFindings, nodeByMember);
  const anomalies =
    past === undefined ? [] : evaluateRules(listRules(anomalyFindings), detectAnomalies(metrics, past, unhealthyHosts));
  // Check for throughput drops only if all hosts are healthy, because a known problem already explains lower traffic.
  const drops =
    past === undefined || unhealthyHosts.size > 0
      ? []
      : evaluateRules(listRules(throughputFindings), findThroughputDrops(metrics, past));
  const failureImpacts = [...engine.model.failureImpact(snapshot, new Set())];
  const days = past?.days.get(buildSeriesId({ kind: "no-successor" })) ?? [];
  const readinessFindings =
    unhealthyHosts.size > 0
      ? []
      : evaluateRules(listRules(lostRedundancyFindings), {
          now: failureImpacts,
          before: input.previous?.ifGone ?? [],
          days,
        });
  const detected = [...ruleFindings, ...anomalies, ...drops, ...readinessFindings, ...(input.sharedFindings ?? [])];
  const consistency = engine.views.consistency(snapshot);
  const checks =
    detected.length > 0
      ? consistency.witnesses
      : trackUnexplainedDisagreements(traits, consistency.witnesses, input.previous, takenAt);
  const roles = entries.map((entry) => addRoleTraits(traits, entry));
  const addParts = (finding: Finding): Finding =>
    addRecordedParts(
      finding,
      engine.health.totals[finding.code] ?? host.health.totals[finding.code],
      roles,
      input.activity ?? [],
    );
  const declare = (finding: Finding): Finding => ({
    ...addClusterName(addParts(finding), cluster, engine.health.rules),
    traits: [...(traits[finding.code] ?? []), ...(finding.traits ?? [])],
    consequences: finding.consequences ?? lookUpConsequences(consequences, finding),
  });
  const reported = [
    ...detected,
    ...evaluateRules(listRules(disagreementFindings), { checks, takenAt, isOneShot: input.isOneShot }),
    ...evaluateRules(listRules(backupFindings), input.backups ?? []),
    ...(input.jobs?.findings ?? []),
    ...(input.setupFindings ?? []),
    ...(lostWork?.findings ?? []),
  ]
    .map(declare)
    .map((one) => rateByLostWork(one, lostWork?.faults ?? [], input.previous?.findings ?? []));
  const found = [...reported, ...judgeClientCheck(input, reported, entries).map(declare)];
  const findings = followFindings(adviseClusterStart(found, engine.recovery, snapshot, entries.length), input);
  const level = getMostSevereLevel(findings);
  const members = roles.map((entry): MemberHealthAndMetrics => ({
    ...entry,
    figures: [...entry.figures],
    level: getMemberLevel(entry, findings),
  }));
  const assessment: Omit<Assessment, "recoveries"> = {
    clusterId: cluster.clusterId,
    name: cluster.name,
    engine: engine.id,
    cycle: input.cycle,
    takenAt,
    tookMs: input.tookMs,
    staleAfterMs: input.staleAfter(level),
    level,
    unknowns: findings.filter((finding) => finding.level === "unknown").length,
    nodes: buildNodeViews(input, hostEntries, findings),
    members: carryLeaderRoles(carryLastLags(members, input.previous), input.previous),
    ...(engine.views.keyMetrics && { keyMetrics: [...engine.views.keyMetrics] }),
    traits,
    findings: [...findings],
    setAside: [],
    balances: [...engine.views.balance(snapshot)],
    ...(engine.activity?.limits && { limits: limits.summary }),
    ...(engine.activity?.readLoad && { hasLoadDetails: true }),
    ...(engine.activity?.sessions && { hasSessions: true }),
    ...(engine.views.moves && {
      moves: trackDataTransferProgress(engine.views.moves(snapshot), input.previous?.moves ?? [], takenAt),
    }),
    consistency: { ...consistency, witnesses: checks },
    ...(engine.backups && { backups: { tools: [...engine.backups.tools], sources: [...(input.backups ?? [])] } }),
    ...(input.jobs && { importantJobs: [...input.jobs.important] }),
    ...(input.clientCheck && { clientCheck: input.clientCheck }),
    ...(lostWork !== undefined && lostWork.times.length > 0 && { lostWork: [...lostWork.times] }),
    ...(isLossUnmeasured(engine, snapshot, findings) && { isLossUnmeasured: true }),
    ...assessRedundancy(members, {
      counts: engine.model.tolerance(snapshot),
      ifGone: failureImpacts,
      predict: (ended) => engine.model.failureImpact(snapshot, ended),
    }),
    ...(engine.views.drawing && { drawing: engine.views.drawing(snapshot) }),
    evidence: [...input.evidence],
  };
  const get = deferRecoveryOffers(engine, snapshot, findings);
  const cutOff = entries.filter(({ node }) => input.reachedByPeers?.includes(node)).map(({ member }) => member);
  return {
    assessment: Object.defineProperty(assessment, "recoveries", { get, enumerable: true }) as Assessment,
    causeRules:
      findings.length === 0 ? [] : [...engine.health.rules, ...host.health.rules, ...listRules(anomalyFindings)],
    isUpstreamLost: input.isUpstreamLost === true,
    heardLeader: findHeardLeader(engine, snapshot, cutOff),
    staleAfter: input.staleAfter,
  };
}

/** A cluster without a leader has no position either, but only for the moment. */
function isLossUnmeasured<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
  findings: readonly Finding[],
): boolean {
  if (engine.model.listPositions === undefined) return !hasTrait(engine.traits, `${engine.id}/title`, "no-data");
  return !findings.some(mayBeOutage) && engine.model.listPositions(snapshot).length === 0;
}

function judgeClientCheck(
  input: Pick<AssessmentInput<never, never, never, never, never, never>, "clientCheck" | "cluster" | "isOneShot"> & {
    readonly engine: { readonly traits: TraitTable };
  },
  findings: readonly Finding[],
  entries: readonly EngineMember[],
): readonly Finding[] {
  const { clientCheck, cluster, engine, isOneShot = false } = input;
  if (clientCheck?.canary === undefined && clientCheck?.query === undefined) return [];
  const isAnyServerAway = entries
    .map((one) => addRoleTraits(engine.traits, one))
    .some((one) => one.role.state !== "known" || hasRoleTrait(one, "stopped") || hasRoleTrait(one, "hung"));
  const clusterName = quoteShellArgs([cluster.name]);
  return listClientCheckFindings(clientCheck, { findings, isAnyServerAway, isOneShot, clusterName });
}

function findHeardLeader<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
  cutOffMembers: readonly string[],
): Poll["heardLeader"] {
  if (cutOffMembers.length === 0) return null;
  const outage = engine.recovery.safety?.describeOutage?.(snapshot, { isAttested: false });
  if (outage === undefined || "lock" in outage) return null;
  const leader = outage.possibleLeaders.find(({ member, wasLeader }) => wasLeader && cutOffMembers.includes(member));
  const [receiver] = leader?.receivers ?? [];
  return leader === undefined || receiver === undefined ? null : { member: leader.member, receiver };
}

/**
 * Returns the names of the hosts that have a degraded or critical finding. A finding about the whole cluster is
 * represented by an empty string in the set.
 */
function findUnhealthyHosts(
  findings: readonly Finding[],
  nodeByMember: ReadonlyMap<string, string>,
): ReadonlySet<string> {
  return new Set(
    findings
      .filter(({ level }) => level === "degraded" || level === "critical")
      .map(({ subject }) => {
        if (subject.kind === "cluster") return "";
        return subject.kind === "node" ? subject.node : (nodeByMember.get(subject.member) ?? "");
      }),
  );
}

function evaluateRules<S>(
  rules: readonly HealthRule<S>[],
  snapshot: S,
  thresholds: ClusterThresholds = { settings: [], clusterId: null },
): readonly Finding[] {
  return rules.flatMap((rule) =>
    rule.find(snapshot).flatMap((problem: ConfirmedOrSuspectedProblem): Finding | [] => {
      const seen = gradeProblem(problem, thresholds);
      if (seen === null) return [];
      const params = redactAll({ ...seen.facts });
      const level = seen.level ?? rule.level;
      return {
        code: rule.code,
        kind: rule.kind ?? "other",
        level: seen.unconfirmedReason !== undefined ? "unknown" : level,
        subject: seen.subject,
        facts: params,
        ...(seen.threshold !== undefined && { threshold: seen.threshold }),
        ...(seen.felt !== undefined && { felt: seen.felt }),
        ...(seen.traits !== undefined && { traits: [...seen.traits] }),
        ...(seen.consequences !== undefined && { consequences: [...seen.consequences] }),
        ...(seen.unconfirmedReason !== undefined && { reason: redactAll(seen.unconfirmedReason) }),
        ...(seen.unconfirmedReason !== undefined && level === "critical" && { mayBeCritical: true }),
        ...(seen.parts !== undefined && { parts: redactAll([...seen.parts]) }),
        evidence: [...seen.evidence],
        firstSeenAt: 0,
        explainedBy: null,
      };
    }),
  );
}

function blockUntilConfirmed(
  offer: RecoveryActionAvailability,
  findings: readonly Finding[],
): RecoveryActionAvailability {
  const isUnconfirmed = findings.some(
    (finding) => isFindingSeenOnlyOnce(finding) && offer.answers.includes(finding.code),
  );
  return isUnconfirmed
    ? { ...offer, objections: [createMessage("assess/seen-once.reason"), ...offer.objections] }
    : offer;
}

function buildNodeViews<F extends SettingFields, P extends Probes, S, HF extends SettingFields, HP extends Probes, HS>(
  input: AssessmentInput<F, P, S, HF, HP, HS>,
  entries: readonly EngineMember[],
  findings: readonly Finding[],
): HostHealthAndMetrics[] {
  return input.cluster.nodes.map(({ node, login }) => {
    const entry = entries.find((one) => one.node === node);
    const disks = (entry?.disks ?? []).map((disk) =>
      addDiskGrowth(disk, input.past?.days.get(buildDiskSeriesId(node, disk.mountedOn)) ?? []),
    );
    return {
      node,
      address: login.host,
      level: getHostLevel(node, findings),
      reachability: input.hosts.find(({ memberConfig }) => memberConfig.node === node)?.reachability ?? {
        state: "connecting",
      },
      transport: input.transports.get(node) ?? null,
      figures: [...(entry?.figures ?? [])],
      ...(disks.length > 0 && { disks }),
    };
  });
}

/**
 * The offers take a third of an assessment's work, and nothing reads them while a cluster is healthy and not on screen.
 * A closure inside `assessPoll` would keep the previous assessment in memory, and with it all earlier ones.
 */
function deferRecoveryOffers<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
  findings: readonly Finding[],
): () => RecoveryActionAvailability[] {
  let offers: RecoveryActionAvailability[] | undefined;
  return () => (offers ??= buildRecoveryOffers(engine, snapshot).map((offer) => blockUntilConfirmed(offer, findings)));
}

function buildRecoveryOffers<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
): RecoveryActionAvailability[] {
  return engine.recovery.actions.map((recovery) => {
    const targets = recovery
      .targets(snapshot)
      .map(({ target, blockers, replacedLeader, bytesPerSecond, objectId, isRunning }) => ({
        target,
        objections: [...blockers],
        ...(replacedLeader !== undefined && { relieves: replacedLeader }),
        ...(bytesPerSecond !== undefined && { bytesPerSecond }),
        ...(objectId !== undefined && { objectId }),
        ...(isRunning && { isRunning }),
      }));
    const blockers = [...recovery.blockers(snapshot)];
    if (targets.length === 0 && blockers.length === 0) blockers.push(createMessage("recovery/nobody-to-act-on"));
    const { action, traits = [], baseEffect, automatic, options, textOptions } = recovery;
    const answers = recovery.isSuggested?.(snapshot) === false ? [] : recovery.answers;
    const canPowerOff = recovery.listHostsToPowerOff?.(snapshot) ?? null;
    return {
      ...{ action, risk: deriveRiskLevel(baseEffect), answers: [...answers], targets, objections: blockers },
      traits: [...traits],
      ...(options !== undefined && { options: [...options] }),
      ...(textOptions !== undefined && { textOptions: [...textOptions] }),
      ...(automatic !== undefined && { byItself: { ...automatic, answers: [...automatic.answers] } }),
      ...(canPowerOff !== null && { canPowerOff: [...canPowerOff] }),
    };
  });
}

/** Some remedies give a command, and an engine does not know its cluster's name. */
function addClusterName<S>(finding: Finding, { name }: Cluster, rules: readonly HealthRule<S>[]): Finding {
  const remedy = findInventoryRemedy(finding, rules);
  if (remedy === undefined && readFacts<WordingFacts>(finding.facts).dismissalCode === undefined) return finding;
  return { ...finding, facts: { ...finding.facts, cluster: quoteShellArgs([name]), ...(remedy && { remedy }) } };
}

const silentHostReasons = ["ssh/unresolvable", "ssh/unreachable", "ssh/silent", "ssh/deadline"];

/** A member may have been added or retired on purpose, which only the list of members has to follow. */
function findInventoryRemedy<S>({ code, reason }: Finding, rules: readonly HealthRule<S>[]): string | undefined {
  if (code === hostUnreachableCode && reason?.code === "ssh/host-key-changed") return "discover/remedy.host-key";
  if (code === hostUnreachableCode)
    return silentHostReasons.includes(reason?.code ?? "") ? "discover/remedy.retire" : undefined;
  return rules.some((rule) => rule.code === code && rule.findsUnmonitored === true) ? "discover/remedy.add" : undefined;
}
