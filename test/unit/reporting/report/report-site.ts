// Real history files in a temporary directory, filled from recorded clusters, and the export that reads them.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { explainReportIncidents } from "../../../../main/reporting/incidents/read-pasts";
import { exportReadiness } from "../../../../main/reporting/report/export-readiness";
import { exportReport } from "../../../../main/reporting/report/export-report";
import { createEventHistoryStore } from "../../../../main/base/store/events";
import { createMetricHistoryStore } from "../../../../main/base/store/metrics";
import { openHistoryStore } from "../../../support/stores";
import "../../../../tools/setup/all-engines";

export function openReportSite(clusters) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-report-"));
  const getDataPath = (file: string): string => join(directory, file);
  const state = { nowMs: 0, runs: [], incidents: [], readiness: [], checked: [], latest: new Map() };
  const options = { nowMs: () => state.nowMs, maxBytes: 2 ** 28 };
  const readReadiness = (ids: readonly string[]) => ({
    clusters: state.readiness.filter(({ clusterId }) => ids.includes(clusterId)),
    unchecked: [],
    labels: [],
  });
  const deps = {
    getDataPath,
    clock: options,
    core: {
      version: "1.0.0",
      shell: {
        chooseSavePath: () => Promise.resolve(getDataPath("report")),
        printPdf: (html: string) => Promise.resolve(Buffer.from(html)),
      },
    },
    past: openHistoryStore(createEventHistoryStore, { ...options, path: getDataPath("history.sqlite") }),
    history: openHistoryStore(createMetricHistoryStore, { ...options, path: getDataPath("history.sqlite") }),
    inventory: { read: () => clusters },
    incidents: { read: () => state.incidents },
    mutes: { read: () => [] },
    findJobs: () => Promise.resolve(null),
    reported: { read: () => [], update: () => Promise.resolve() },
    monitor: { latest: (id: string) => state.latest.get(id) ?? null, evidence: () => null, pauseMs: () => 5_000 },
    runner: {
      runs: (id: string) => state.runs.filter(({ clusterId }) => clusterId === id),
      journalHead: () => "0".repeat(64),
      journalProblem: () => null,
    },
    readiness: {
      read: readReadiness,
      check: ({ clusterIds }) => {
        state.checked.push(...clusterIds);
        return Promise.resolve(readReadiness(clusterIds));
      },
    },
    explainIncidents: (report, history) => explainReportIncidents({ ...deps, ...history }, report),
  };
  return {
    state,
    deps,
    /** Polls may be up to an hour apart without leaving a gap. */
    poll({ clusterId, name }, assessment, takenAt: number, stores = [deps.past, deps.history]): void {
      const polled = { ...assessment, clusterId, name, takenAt, staleAfterMs: 3_600_000 };
      state.nowMs = takenAt;
      state.latest.set(clusterId, polled);
      for (const store of stores) store.note(polled);
    },
    /** A PDF is returned as the HTML that would be printed. */
    async write(request): Promise<string> {
      const whole = { clusterId: null, format: "md", language: "en", timeZone: "UTC", ...request };
      const chosen = clusters.filter(({ clusterId }) => clusterId === (whole.clusterId ?? clusterId));
      const { path } = await (whole.kind === "readiness" ? exportReadiness : exportReport)(deps, chosen, whole);
      return readFileSync(path, "utf8");
    },
    async close(): Promise<void> {
      await Promise.all([deps.past.close(), deps.history.close()]);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
