import { isDeepStrictEqual } from "node:util";
import { createMessage } from "../../../contract/i18n/message";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import type { SettingsTable } from "../../../contract/model/server-settings";
import type { DriftReport } from "../../../contract/model/verification";
import { getAcceptanceTerms, identifyWarning } from "../../../contract/logic/acceptance";
import { findAcceptance, getDifferenceSubject, identifyFact } from "../assess/acceptance";
import type { SettingRules } from "../../engines/shared/verify/api";
import { acceptableFindingCodes, identifySuccessorDifference } from "../../engines/shared/verify/known-differences";
import { getMember } from "../../engines/shared/verify/units";
import { createConcurrencyLimiter } from "../../base/limiter";
import { addCorrection, correctByPlan, deferToManager, type Corrector } from "./correction";
import { listDrift, listSettingChanges, type Drift, type ServerSettings } from "./drift";
import { createQuerySender, describeWithoutData } from "./io";
import { readServer } from "./read-settings";
import { buildSettingsTable } from "./settings-table";
import { RequestError } from "../../base/ipc/request-error";
import { packBaseline, settingsBaselineSchema, unpackBaseline } from "./settings-baseline";
import { createAbortController, openLastSnapshot, type ComparisonDeps } from "./deps";

export interface DriftReader {
  read(cluster: Cluster, isFresh: boolean): Promise<DriftReport>;
  /** Like a fresh `read`, for a cluster that has just been polled. */
  compare(cluster: Cluster): Promise<DriftReport>;
  /** With a topic, the table has that topic's settings. */
  readTable(cluster: Cluster, isFresh: boolean, topic?: string): Promise<SettingsTable>;
  /** Drops what was read, because a run has changed it. */
  forget(clusterId: string): void;
  isDue(assessment: Assessment): boolean;
  /** Reads the running settings, and adds their changes to the timeline. */
  recordChanges(cluster: Cluster, assessment: Assessment): Promise<void>;
  close(): void;
}

interface DriftReading extends Omit<DriftReport, "entries"> {
  readonly entries: readonly Drift[];
  readonly buildTable: () => Omit<SettingsTable, "drift" | "takenAt">;
}

const minIntervalMs = 5 * 60_000;
/** Limits the whole fleet to about one server's settings per second. */
const pausePerServerMs = 1_000;
const reuseMs = 60_000;
const maxConcurrentServers = 8;
const maxSlotHoldMs = 5_000;

export function createDriftReader(deps: ComparisonDeps): DriftReader {
  const { clock } = deps;
  const controller = createAbortController();
  const send = createQuerySender(deps, controller.signal);
  const readings = new Map<string, DriftReading>();
  const recorded = new Map<string, { readonly atMs: number; readonly level: Assessment["level"] }>();
  const revisions = new Map<string, string | undefined>();
  let restsUntilMs = 0;

  function readCluster(cluster: Cluster, isRequested: boolean): Promise<DriftReading> {
    return openLastSnapshot(deps, cluster, async (engine, snapshot) => {
      const comparison = engine.verify;
      const rules = comparison?.settings ?? { consequences: {} };
      const versions = engine.reading.versions?.reported(snapshot) ?? [];
      const limiter = createConcurrencyLimiter(maxConcurrentServers);
      const sources = (comparison?.listSettingSources(snapshot, send) ?? []).filter(({ member, revision }) => {
        const key = `${cluster.clusterId} ${member}`;
        const isChanged = revision === undefined || (revisions.has(key) && revisions.get(key) !== revision);
        revisions.set(key, revision);
        return isRequested || isChanged;
      });
      const results = await Promise.all(
        sources.map((source) => {
          const version = versions
            .filter(({ member }) => member === source.member)
            .map((one) => `${one.product} ${one.version}`)
            .join(", ");
          return limiter.run(() => readServer(source, rules, version, isRequested), maxSlotHoldMs);
        }),
      );
      const servers = results.flatMap(({ server }) => server ?? []);
      if (!controller.signal.aborted) await saveChanges(deps, cluster, servers, rules);
      const successorDifferences = engine.health.rules
        .filter(({ code }) => acceptableFindingCodes.includes(code))
        .flatMap((rule) => rule.find(snapshot).map((one) => ({ ...one, code: rule.code })));
      const shown = results.flatMap((one) => one.shown ?? []);
      const findFix: Corrector = async (member, change) => {
        const byHand = (await getMember(sources, member).correct?.(change)) ?? null;
        if (byHand !== null) return deferToManager(cluster, member, byHand);
        const needsRestart = getMember(shown, member).details.get(change.setting)?.applied === "restart";
        return correctByPlan(cluster.name, comparison?.editor?.isClusterWide ? null : member, change, needsRestart);
      };
      const correct: Corrector = (member, change) =>
        limiter
          .run(() => findFix(member, change), maxSlotHoldMs)
          .catch((error: unknown) => describeWithoutData(error, member));
      const differences = isRequested ? listDrift(servers, rules, successorDifferences) : [];
      const entries = differences.map((entry) => {
        const own = successorDifferences.filter((one) => entry.findings.includes(identifySuccessorDifference(one)));
        return { ...entry, restsOn: own.map((one) => identifyFact(identifyWarning(one), one)) };
      });
      return {
        takenAt: clock.nowMs(),
        serverCount: servers.length,
        entries: await Promise.all(entries.map((entry) => addCorrection(entry, rules, correct))),
        gaps: results.flatMap(({ gaps }) => gaps),
        buildTable: () => ({
          ...buildSettingsTable(shown, rules, comparison?.editor),
          topics: [...(comparison?.topics?.list(snapshot) ?? [])],
        }),
      };
    });
  }

  async function readTopic(cluster: Cluster, topic: string): Promise<SettingsTable> {
    if (deps.monitor.findLastReadings(cluster.clusterId) === undefined) await deps.monitor.refresh(cluster.clusterId);
    return openLastSnapshot(deps, cluster, async (engine, snapshot) => {
      const { topics, settings, editor } = engine.verify ?? {};
      if (topics === undefined || settings === undefined)
        throw new RequestError("refused", createMessage("setting/no-topics"));
      const { shown, gaps } = await readServer(topics.createSource(snapshot, topic, send), settings, "", true);
      const [takenAt, read] = [clock.nowMs(), shown === null ? [] : [shown]];
      const drift = { takenAt, serverCount: read.length, entries: [], gaps };
      return { ...buildSettingsTable(read, settings, editor), takenAt, topics: [...topics.list(snapshot)], drift };
    });
  }

  async function getReading(cluster: Cluster, isFresh: boolean): Promise<DriftReading> {
    const last = readings.get(cluster.clusterId);
    if (!isFresh && last !== undefined && Math.abs(clock.nowMs() - last.takenAt) < reuseMs) return last;
    if (isFresh || deps.monitor.findLastReadings(cluster.clusterId) === undefined)
      await deps.monitor.refresh(cluster.clusterId);
    const reading = await readCluster(cluster, true);
    readings.set(cluster.clusterId, reading);
    return reading;
  }

  function addAcceptances({ clusterId }: Cluster, { buildTable: _buildTable, ...reading }: DriftReading): DriftReport {
    const acceptances = deps.listAcceptances(clusterId);
    const entries = reading.entries.map(({ findings: _findings, ...entry }) => {
      const found = findAcceptance(getDifferenceSubject(entry), acceptances);
      return { ...entry, acceptance: found && getAcceptanceTerms(found) };
    });
    return {
      ...reading,
      entries: entries.toSorted((one, other) => Number(one.acceptance !== null) - Number(other.acceptance !== null)),
    };
  }

  return {
    read: async (cluster, isFresh) => addAcceptances(cluster, await getReading(cluster, isFresh)),
    compare: async (cluster) => addAcceptances(cluster, await readCluster(cluster, true)),
    readTable: async (cluster, isFresh, topic) => {
      if (topic !== undefined) return readTopic(cluster, topic);
      const reading = await getReading(cluster, isFresh);
      return { ...reading.buildTable(), takenAt: reading.takenAt, drift: addAcceptances(cluster, reading) };
    },
    forget: (clusterId) => {
      readings.delete(clusterId);
      recorded.delete(clusterId);
    },
    isDue: ({ clusterId, level, cycle }) => {
      const last = recorded.get(clusterId);
      // The first polls draw the window, and must not wait for this.
      if (cycle < 3 || clock.monotonicMs() < restsUntilMs) return false;
      // A change that has just caused trouble belongs next to it in the timeline.
      return last === undefined || last.level !== level || clock.monotonicMs() - last.atMs >= minIntervalMs;
    },
    recordChanges: async (cluster, { level }) => {
      recorded.set(cluster.clusterId, { atMs: clock.monotonicMs(), level });
      restsUntilMs = clock.monotonicMs() + pausePerServerMs * cluster.members.length;
      await readCluster(cluster, false);
    },
    close: () => controller.abort(),
  };
}

async function saveChanges(
  deps: ComparisonDeps,
  { clusterId, members }: Cluster,
  servers: readonly ServerSettings[],
  rules: SettingRules,
): Promise<void> {
  if (servers.length === 0 || deps.findCluster(clusterId) === null) return;
  const file = deps.comparisons.openDetails(clusterId, "settings", settingsBaselineSchema);
  const known = unpackBaseline(file.read());
  for (const server of servers) {
    const { member, values } = server;
    for (const message of listSettingChanges(known.get(member) ?? values, server, rules))
      deps.past.noteChange(clusterId, { kind: "configuration", member, message });
    known.set(member, values);
  }
  const baseline = packBaseline(new Map([...known].filter(([name]) => members.some(({ member }) => member === name))));
  if (!isDeepStrictEqual(baseline, file.read())) await file.write(baseline);
}
