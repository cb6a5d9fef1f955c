// Connects the investigations to the running core.
import type { Message, MessageCode } from "../../../contract/i18n/message";
import { dataLostCode, failoverUnfinishedCode, serverAtFaultCode } from "../../../contract/logic/findings";
import type { Diagnosis } from "../../../contract/model/diagnosis";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Finding } from "../../../contract/model/health";
import type { Engine } from "../../engines/api/engine";
import type { Inquiry, Investigation } from "../../engines/api/investigation";
import type { SettingFields } from "../../engines/api/member";
import { hostInvestigations } from "../../engines/registry";
import { changeWindowMs } from "../../engines/shared/investigate/edited-files";
import { createOnDemandReader } from "../activity/server-load";
import type { Probes } from "../../remote/probe/probe";
import type { LocalServices, Services } from "../../services";
import { diagnose } from "./diagnose";
import { createBaselineKeeper, isWell, type Baseline, type BaselineKeeper } from "./examine/baselines";
import { createComparer } from "./examine/compare";
import type { Fingerprint } from "./examine/fingerprint";
import { listNeededLinks } from "./examine/links";
import { readHostState } from "./examine/read-state";
import { findInvestigation } from "./find-investigation";
import { createAccessGuard, type AccessGuard } from "./guarded-access";
import { listServers, prepareInquiries } from "./inquiry";
import { createInvestigator, type InvestigationBatch, type Investigator } from "./investigator";
import { addParts, hasPartsToRead } from "./read-parts";
import { listRecentChanges } from "./recent-changes";
import { withSeparateSql } from "./separate-sql";

export { createRecentLogReader } from "./recent-log";

interface InvestigationDeps extends LocalServices, Pick<Services, "access" | "wire"> {
  readonly getMonitor: () => Services["monitor"];
  readonly isRecovering: (clusterId: string) => boolean;
}

/** After this long, the investigations of a cluster start no further command. */
const batchDeadlineMs = 40_000;

export function startInvestigations(deps: InvestigationDeps): Investigator {
  const guard = createAccessGuard(() => deps.clock.monotonicMs());
  const wire = withSeparateSql(deps.wire);
  let isClosed = false;
  const failed = (error: unknown): void => void (isClosed || console.error(`investigation: ${String(error)}`));
  const baselines = createBaselineKeeper({
    ...deps,
    failed,
    take: (id) => takeFingerprints(deps, guard, id, () => isClosed),
  });
  const hasChecks = (clusterId: string, finding: Finding): boolean => {
    const cluster = deps.findCluster(clusterId);
    return (
      cluster !== null && deps.getEngineForCluster(cluster).open((engine) => Array.isArray(findChecks(engine, finding)))
    );
  };
  const hasParts = (clusterId: string, finding: Finding): boolean => {
    const cluster = deps.findCluster(clusterId);
    return cluster !== null && deps.getEngineForCluster(cluster).open((engine) => hasPartsToRead(engine, finding));
  };
  const investigator = createInvestigator({
    isWatching: deps.core.watch,
    monotonicMs: () => deps.clock.monotonicMs(),
    findAssessment: (clusterId) => deps.getMonitor().latest(clusterId),
    isRecovering: deps.isRecovering,
    hasChecks,
    isExamined: (clusterId, finding) => isExamined(finding) || hasParts(clusterId, finding),
    diagnoseAll: (batch) => diagnoseBatch({ ...deps, wire }, guard, baselines, batch),
    refresh: (clusterId) => deps.getMonitor().refreshSoon(clusterId),
    failed,
  });
  return {
    ...investigator,
    annotate: (assessment) => {
      if (deps.core.watch) baselines.note(assessment);
      return investigator.annotate(assessment);
    },
    close: () => {
      isClosed = true;
      investigator.close();
    },
  };
}

function isExamined(finding: Finding): boolean {
  const { code, level, subject } = finding;
  if (hasFindingTrait(finding, "about-job")) return false;
  if ([serverAtFaultCode, dataLostCode, failoverUnfinishedCode].includes(code)) return false;
  return level === "watch" ? subject.kind === "member" : subject.kind !== "node";
}

function findChecks<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  finding: Finding,
): Investigation<S> | undefined {
  // What a measurement states is only likely, and a check may prove more.
  if (hasFindingTrait(finding, "states-cause") && !hasFindingTrait(finding, "measured")) return "states-its-cause";
  return hostInvestigations[finding.code] ?? findInvestigation(engine.health.diagnostics ?? {}, finding);
}

/** Reads one running server after the other, and never asks for a password. */
async function takeFingerprints(
  deps: InvestigationDeps,
  guard: AccessGuard,
  clusterId: string,
  isClosed: () => boolean,
): Promise<ReadonlyMap<string, Fingerprint> | null> {
  const isUnfit = (): boolean => {
    const latest = deps.getMonitor().latest(clusterId);
    return isClosed() || latest === null || !isWell(latest) || deps.isRecovering(clusterId);
  };
  const cluster = deps.findCluster(clusterId);
  const assessment = deps.getMonitor().latest(clusterId);
  const members = deps.getMonitor().findLastReadings(clusterId);
  if (cluster === null || assessment === null || members === undefined || isUnfit()) return null;

  const servers = deps
    .getEngineForCluster(cluster)
    .open((engine) =>
      listServers(engine, { cluster, assessment, members, snapshot: engine.reading.snapshot(members) }),
    );
  const rules = { mayPrompt: false, findStopReason: () => (isUnfit() ? "investigate/out-of-time" : null) } as const;
  const read = createOnDemandReader({ ...deps, access: { node: (name) => guard(deps.access.node(name), rules) } });
  const taken = new Map<string, Fingerprint>();
  for (const server of servers.filter(({ isReachable, pid }) => isReachable && pid != null)) {
    const reading = await readHostState({ read, servers, nowMs: deps.clock.nowMs() }, server, null);
    if (reading.kind === "value") taken.set(server.member, reading.value);
  }
  return isUnfit() ? null : taken;
}

async function diagnoseBatch(
  deps: InvestigationDeps,
  guard: AccessGuard,
  baselines: BaselineKeeper,
  { assessment, findings, isRequested, isCancelled }: InvestigationBatch,
): Promise<readonly Diagnosis[]> {
  const { clock } = deps;
  const { clusterId } = assessment;
  const cluster = deps.findCluster(clusterId);
  const members = deps.getMonitor().findLastReadings(clusterId);
  if (cluster === null || members === undefined) return [];

  const deadlineMs = clock.monotonicMs() + batchDeadlineMs;
  const findStopReason = (): MessageCode | null =>
    isCancelled() || clock.monotonicMs() > deadlineMs ? "investigate/out-of-time" : null;
  const access = { node: (name: string) => guard(deps.access.node(name), { mayPrompt: isRequested, findStopReason }) };
  const listChanges = async (inquiry: Inquiry<unknown>): Promise<readonly Message[]> => {
    const sinceMs = inquiry.finding.firstSeenAt - changeWindowMs;
    // A command that polls once leaves the history to the process that writes it.
    return listRecentChanges(inquiry, deps.core.watch ? await deps.past.read(clusterId, sinceMs, inquiry.nowMs) : null);
  };
  const healthy = assessment.members
    .filter(({ level }) => level === "ok" || level === "watch")
    .map(({ member }) => member);
  const readBaselines = (): readonly Baseline[] => baselines.read(clusterId);
  const compare = createComparer({ readBaselines, healthy });

  return deps.getEngineForCluster(cluster).open((engine) => {
    const snapshot = engine.reading.snapshot(members);
    const open = prepareInquiries({ ...deps, access }, engine, { cluster, assessment, snapshot, members });
    const links = listNeededLinks(engine, cluster, snapshot);
    const facts = { links, readBaselines, compare, listRecentChanges: listChanges };
    return Promise.all(
      findings.map((finding) => {
        const diagnosis = diagnose(open(finding), findChecks(engine, finding), facts);
        return addParts(engine, cluster, open(finding), diagnosis);
      }),
    );
  });
}
