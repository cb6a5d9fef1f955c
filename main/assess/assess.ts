import type { Assessment } from "../../contract/model/assessment";
import type { Evidence } from "../../contract/model/figure";
import { isSeenOnce } from "../../contract/logic/findings";
import { seriesId } from "../../contract/model/history";
import type { Finding, FindingCode, Level, MemberView, NodeView, Subject } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import { levelOf } from "../../contract/logic/level";
import type { RecoveryOffer } from "../../contract/model/recovery";
import { sentence } from "../../contract/i18n/message";
import type {
  DoubtfulDetection,
  Engine,
  EngineMember,
  HealthRule,
  MemberReadings,
  SettingFields,
} from "../engine/engine";
import type { Probes } from "../probe/probe";
import { certificateRules } from "./certificates";
import { putAside, type InMaintenance } from "./maintenance";
import { fillingRules, type PastDays } from "./filling-up";
import { odditiesOf, oddRules, type Before } from "./odd-figures";
import { readinessRules } from "./readiness";
import { findThroughputDrops, throughputRules } from "./throughput-drops";

export interface AssessParts<
  F extends SettingFields,
  P extends Probes,
  S,
  HF extends SettingFields,
  HP extends Probes,
  HS,
> {
  readonly cluster: Cluster;
  readonly engine: Engine<F, P, S>;
  readonly members: readonly MemberReadings<F, P>[];
  readonly host: Engine<HF, HP, HS>;
  readonly hosts: readonly MemberReadings<HF, HP>[];
  /** The hosts in maintenance; absent means none. */
  readonly inMaintenance?: InMaintenance;
  /** Metric history. If it is absent, no forecasts are made and no anomalies are detected. */
  readonly past?: Before & { readonly days: PastDays };
  /** The SSH client used for each node. */
  readonly transports: ReadonlyMap<string, NodeView["transport"]>;
  readonly evidence: readonly Evidence[];
  readonly previous: Assessment | null;
  readonly cycle: number;
  readonly takenAt: number;
  readonly tookMs: number;
  /**
   * Returns the age at which an assessment becomes stale. Unhealthy clusters are polled more often and become stale
   * sooner.
   */
  readonly staleAfter: (level: Level) => number;
  /** If true, a finding that was not critical in `previous` stays unconfirmed until a second poll shows it too. */
  readonly looksTwice?: boolean;
}

/** Builds a cluster's assessment from one round of readings and the previous assessment. Has no side effects. */
export function assess<F extends SettingFields, P extends Probes, S, HF extends SettingFields, HP extends Probes, HS>(
  parts: AssessParts<F, P, S, HF, HP, HS>,
): Assessment {
  const { cluster, engine, host, takenAt } = parts;
  const snapshot = engine.snapshot(parts.members);
  const hosts = host.snapshot(parts.hosts);
  const hostEntries = host.members(hosts);
  const entries = engine.members(snapshot);
  const nodeOf = new Map(entries.map(({ member, node }) => [member, node]));
  const maintained = onlyOf(parts.cluster, parts.inMaintenance ?? new Map());
  const figures = { members: entries, nodes: hostEntries, evidence: parts.evidence };
  const { past } = parts;
  const sure = [
    ...sight(engine.health, snapshot),
    ...sight(certificateRules, parts.members),
    ...sight(host.health, hosts),
    ...(past === undefined ? [] : sight(fillingRules, { shown: figures, days: past.days })),
  ];
  const unwell = ailing(sure, nodeOf);
  const odd = past === undefined ? [] : sight(oddRules, odditiesOf(figures, past, unwell));
  // A known problem explains a drop in traffic.
  const drops = past === undefined || unwell.size > 0 ? [] : sight(throughputRules, findThroughputDrops(figures, past));
  const ifGone = [...engine.ifGone(snapshot, new Set())];
  const days = past?.days.get(seriesId({ kind: "no-successor" })) ?? [];
  const unready =
    unwell.size > 0 ? [] : sight(readinessRules, { now: ifGone, before: parts.previous?.ifGone ?? [], days });
  const found = explain([...engine.health, ...host.health, ...oddRules] as readonly HealthRule<unknown>[], [
    ...sure,
    ...odd,
    ...drops,
    ...unready,
  ])
    .map((finding) => ({ ...finding, firstSeenAt: earlier(parts.previous, finding)?.firstSeenAt ?? takenAt }))
    .map((finding) => (parts.looksTwice === true ? confirmed(parts.previous, finding) : finding));
  const { findings, setAside } = putAside(found, maintained, (member) => nodeOf.get(member));
  const level = levelOf(findings);
  return {
    clusterId: cluster.clusterId,
    name: cluster.name,
    engine: engine.id,
    cycle: parts.cycle,
    takenAt,
    tookMs: parts.tookMs,
    staleAfterMs: parts.staleAfter(level),
    level,
    unknowns: findings.filter((finding) => finding.level === "unknown").length,
    nodes: nodeViews(parts, hostEntries, findings),
    members: entries.map((entry): MemberView => ({
      ...entry,
      figures: [...entry.figures],
      // A member whose role could not be read has the level unknown, even if no rule reports it.
      level: levelOf([
        { level: levelAt(findings, [entry.member]) },
        ...(entry.role.state === "missing" && !maintained.has(entry.node) ? [{ level: "unknown" } as const] : []),
      ]),
    })),
    findings: [...findings],
    setAside: [...setAside],
    balances: [...engine.balance(snapshot)],
    consistency: engine.consistency(snapshot),
    tolerances: [...engine.tolerance(snapshot)],
    ifGone,
    ifHostGone: shared(entries).flatMap((own) => engine.ifGone(snapshot, own).filter(({ member }) => own.has(member))),
    recoveries: offers(engine, snapshot).map((offer) => onlyOnConfirmed(offer, found)),
    ...(engine.drawing && { drawing: engine.drawing(snapshot) }),
    evidence: [...parts.evidence],
  };
}

function onlyOf({ members }: Cluster, all: InMaintenance): InMaintenance {
  return new Map([...all].filter(([node]) => members.some((one) => one.node === node)));
}

/** Returns the hosts that have a degraded or critical finding. An empty string represents a cluster-wide finding. */
function ailing(findings: readonly Finding[], nodeOf: ReadonlyMap<string, string>): ReadonlySet<string> {
  return new Set(
    findings
      .filter(({ level }) => level === "degraded" || level === "critical")
      .map(({ subject }) => {
        if (subject.kind === "cluster") return "";
        return subject.kind === "node" ? subject.node : (nodeOf.get(subject.member) ?? "");
      }),
  );
}

/** Returns one set of members for each host that runs more than one member. */
function shared(entries: readonly EngineMember[]): readonly ReadonlySet<string>[] {
  const byHost = new Map<string, Set<string>>();
  for (const { node, member } of entries) byHost.set(node, (byHost.get(node) ?? new Set()).add(member));
  return [...byHost.values()].filter(({ size }) => size > 1);
}

function sight<S>(rules: readonly HealthRule<S>[], snapshot: S): readonly Finding[] {
  return rules.flatMap((rule) =>
    rule.find(snapshot).map((seen: DoubtfulDetection): Finding => {
      const facts = { ...seen.facts };
      const level = seen.level ?? rule.level;
      return {
        code: rule.code,
        level: seen.cannotTell !== undefined ? "unknown" : level,
        subject: seen.subject,
        facts,
        ...(seen.cannotTell !== undefined && { reason: seen.cannotTell }),
        ...(seen.cannotTell !== undefined && level === "critical" && { mayBeCritical: true }),
        evidence: [...seen.evidence],
        firstSeenAt: 0,
        explainedBy: null,
      };
    }),
  );
}

/**
 * A finding is nested under another only if that other finding is confirmed. The exception is a member that cannot be
 * read because its host is unreachable, which is one problem and not two.
 */
function explain(rules: readonly HealthRule<unknown>[], findings: readonly Finding[]): readonly Finding[] {
  const certain = new Set(findings.filter((finding) => finding.level !== "unknown").map((finding) => finding.code));
  const explainers = rules.filter((rule) => certain.has(rule.code));
  const hostDoubts = new Map(
    findings.flatMap(({ subject, reason, code }) =>
      subject.kind === "node" && reason !== undefined
        ? [[JSON.stringify(reason), code] as const, [subject.node, code] as const]
        : [],
    ),
  );
  // Queries made during a login attempt may fail with a different SSH error than the host's, but the cause is the same.
  const doubted = ({ subject, reason }: Finding): FindingCode | undefined => {
    if (subject.kind !== "member" || reason === undefined) return undefined;
    const wayTo = reason.code.startsWith("ssh/") ? reason.facts["node"] : undefined;
    return hostDoubts.get(JSON.stringify(reason)) ?? hostDoubts.get(String(wayTo));
  };
  return findings.map((finding) => ({
    ...finding,
    explainedBy: explainers.find((rule) => rule.explains?.includes(finding.code))?.code ?? doubted(finding) ?? null,
  }));
}

function earlier(previous: Assessment | null, finding: Finding): Finding | undefined {
  const key = subjectKey(finding.subject);
  return [...(previous?.findings ?? []), ...(previous?.setAside ?? [])].find(
    ({ code, subject }) => code === finding.code && subjectKey(subject) === key,
  );
}

function confirmed(previous: Assessment | null, finding: Finding): Finding {
  const before = earlier(previous, finding);
  const isNew = before === undefined || (before.level !== "critical" && !isSeenOnce(before));
  return finding.level === "critical" && isNew
    ? { ...finding, level: "unknown", reason: sentence("assess/seen-once.reason") }
    : finding;
}

function onlyOnConfirmed(offer: RecoveryOffer, findings: readonly Finding[]): RecoveryOffer {
  const isDoubted = findings.some((finding) => isSeenOnce(finding) && offer.answers.includes(finding.code));
  return isDoubted ? { ...offer, objections: [sentence("assess/seen-once.reason"), ...offer.objections] } : offer;
}

function subjectKey(subject: Subject): string {
  return JSON.stringify(subject);
}

/** Returns the worst level among the findings about these members or nodes. */
function levelAt(findings: readonly Finding[], names: readonly string[]): Level {
  const own = findings.filter(({ subject }) => {
    const name = subject.kind === "node" ? subject.node : subject.kind === "cluster" ? null : subject.member;
    return name !== null && names.includes(name);
  });
  return levelOf(own);
}

function nodeViews<F extends SettingFields, P extends Probes, S, HF extends SettingFields, HP extends Probes, HS>(
  parts: AssessParts<F, P, S, HF, HP, HS>,
  entries: ReturnType<Engine<HF, HP, HS>["members"]>,
  findings: readonly Finding[],
): NodeView[] {
  const about = findings.filter(({ code, subject }) => subject.kind === "node" || code.startsWith(`${parts.host.id}/`));
  return parts.cluster.nodes.map(({ node, login }) => ({
    node,
    address: login.host,
    level: levelAt(about, [node]),
    reachability: parts.hosts.find(({ site }) => site.node === node)?.reachability ?? { state: "connecting" },
    transport: parts.transports.get(node) ?? null,
    figures: [...(entries.find((entry) => entry.node === node)?.figures ?? [])],
  }));
}

function offers<F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>, snapshot: S): RecoveryOffer[] {
  return engine.recoveries.map((recovery) => {
    const targets = recovery.targets(snapshot).map(({ target, objections, relieves }) => ({
      target,
      objections: [...objections],
      ...(relieves !== undefined && { relieves }),
    }));
    const objections = [...recovery.objections(snapshot)];
    if (targets.length === 0 && objections.length === 0) objections.push(sentence("recovery/nobody-to-act-on"));
    const { action, risk, answers, byItself } = recovery;
    return {
      ...{ action, risk, answers: [...answers], targets, objections },
      ...(byItself !== undefined && { byItself: { ...byItself, answers: [...byItself.answers] } }),
    };
  });
}
