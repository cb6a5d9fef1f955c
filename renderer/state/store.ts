import { create } from "zustand";
import type { Assessment, ClusterSummary } from "../../contract/model/assessment";
import type { Upcoming } from "../../contract/model/automatic";
import type { Gives } from "../../contract/ipc/channels";
import type { Damage } from "../../contract/model/damage";
import type { Question } from "../../contract/model/inventory";
import type { Maintenance } from "../../contract/model/maintenance";
import { standardPreferences, type Preferences } from "../../contract/model/preferences";
import type { ReportFormat } from "../../contract/model/report";
import type { RunRecord } from "../../contract/model/recovery";
import type { Catalogue, Sentence } from "../../contract/i18n/message";
import { listen, request } from "../api";
import { lastKnownOf, withLastKnown } from "./last-known";
import { keepPlace, onReturn, renamePlace, type Place } from "./place";
import { sharedWith, withUnchanged, type Fleet } from "./unchanged";

interface Known {
  readonly place: Place;
  /** Null until the core's first response. */
  readonly fleet: Fleet | null;
  /** The assessments of the clusters that the user has opened, by cluster ID. */
  readonly assessments: Readonly<Record<string, Assessment>>;
  readonly runs: Readonly<Record<string, RunRecord>>;
  readonly journal: Gives<"recovery:journal">;
  /** Current and recently ended host maintenance. */
  readonly maintenance: readonly Maintenance[];
  /** Pending automatic recoveries, by cluster ID. */
  readonly upcoming: Readonly<Record<string, Upcoming>>;
  readonly questions: readonly Question[];
  readonly progress: readonly Sentence[];
  readonly preferences: Preferences;
  readonly catalogue: Catalogue;
  readonly isCoreRunning: boolean;
  /** The last request error, shown until the user dismisses it. */
  readonly trouble: Sentence | null;
  /** The path of the last exported report, shown until the user dismisses it. */
  readonly written: string | null;
  /** Notices about corrupt data files, each shown until the user acknowledges it. */
  readonly damage: readonly Damage[];
}

export const useStore = create<Known>(() => ({
  place: { kind: "fleet" },
  fleet: null,
  assessments: {},
  runs: {},
  journal: { barred: null, problem: null },
  maintenance: [],
  upcoming: {},
  questions: [],
  progress: [],
  preferences: standardPreferences,
  catalogue: {},
  isCoreRunning: true,
  trouble: null,
  written: null,
  damage: [],
}));

/** Navigates to a route and clears the notices that belong to the previous page. */
export function go(place: Place): void {
  keepPlace(place);
  useStore.setState({ place, trouble: null, written: null });
}

/** Changes the route without adding a browser history entry. */
export function stay(place: Place): void {
  renamePlace(place);
  useStore.setState({ place });
}

/**
 * Shows a cluster's state at a past time. Moving between past times adds no history entry, so Back returns to the live
 * view.
 */
export function lookAt(clusterId: string, atMs: number): void {
  const { place } = useStore.getState();
  const isThere = place.kind === "cluster" && place.clusterId === clusterId && place.atMs !== undefined;
  (isThere ? stay : go)({ kind: "cluster", clusterId, page: "overview", atMs });
}

/** Adds or replaces a run in the store. */
export function keepRun(run: RunRecord): void {
  useStore.setState(({ runs }) => ({ runs: { ...runs, [run.runId]: run } }));
}

/** Returns a reply's value. On failure, shows the error and returns null. */
export async function ask<T>(
  reply: Promise<{ readonly ok: true; readonly value: T } | { readonly ok: false; readonly sentence: Sentence }>,
): Promise<T | null> {
  const answered = await reply;
  if (answered.ok) return answered.value;
  // A stopped core has its own banner, which disappears when the core restarts.
  if (answered.sentence.code !== "request/core-stopped") useStore.setState({ trouble: answered.sentence });
  return null;
}

/** Subscribes to the core's events and loads the initial state. */
export async function begin(): Promise<void> {
  onReturn((place) => useStore.setState({ place, trouble: null }));
  listen("fleet:changed", showFleet);
  // Update only the changed cluster, so that the other rows do not re-render.
  listen("cluster:changed", (row) => {
    const { place } = useStore.getState();
    // If the cluster is open, update its row and assessment together so that the page renders once.
    if (isShownAt(place, row)) void readCluster(row.clusterId, row);
    else useStore.setState(({ fleet }) => ({ fleet: withRow(fleet, row) }));
  });
  listen("run:changed", keepRun);
  listen("maintenance:changed", (maintenance) => useStore.setState({ maintenance }));
  listen("automatic:changed", ({ clusterId, upcoming }) =>
    useStore.setState((state) => {
      const { [clusterId]: _before, ...others } = state.upcoming;
      return { upcoming: upcoming === null ? others : { ...others, [clusterId]: upcoming } };
    }),
  );
  listen("question:raised", (question) =>
    useStore.setState(({ questions }) => ({ questions: [...questions, question] })),
  );
  listen("question:settled", ({ questionId }) =>
    useStore.setState(({ questions }) => ({ questions: questions.filter((one) => one.questionId !== questionId) })),
  );
  listen("alerts:changed", ({ channel, failure, queuedCount }) => {
    if (failure === null) return;
    useStore.setState({
      trouble: { code: "alerts/status.failing", facts: { name: channel.name, count: queuedCount } },
    });
  });
  listen("secret:not-kept", (trouble) => useStore.setState({ trouble }));
  listen("discovery:progress", ({ line }) => useStore.setState(({ progress }) => ({ progress: [...progress, line] })));
  listen("preferences:changed", (preferences) => {
    useStore.setState({ preferences });
    void loadCatalogue();
  });
  // Reload everything, because the data that replaces a corrupt file may differ from what is shown.
  listen("damage:changed", () => void load());
  listen("cluster:wanted", ({ clusterId }) => go({ kind: "cluster", clusterId, page: "overview" }));
  listen("alarm:raised", ({ kind }) => {
    if (useStore.getState().preferences.sounds !== true) return;
    void import("./alarm-sound").then(({ sound }) => sound(kind));
  });
  listen("core:state", ({ state }) => {
    useStore.setState({ isCoreRunning: state === "running" });
    if (state === "running") void load();
  });
  await load();
  // If a run needs the operator's attention, open it first.
  const owed = [...(useStore.getState().fleet?.values() ?? [])].find(({ openRunId }) => openRunId !== null);
  if (owed !== undefined) go({ kind: "cluster", clusterId: owed.clusterId, page: "recovery" });
}

export async function acknowledgeDamage(damageId: string): Promise<void> {
  const damage = await ask(request("damage:acknowledge", { damageId }));
  if (damage !== null) useStore.setState({ damage });
}

/** Exports a report to a file that the user chooses. If `clusterId` is null, the report covers all clusters. */
export async function saveReport(
  clusterId: string | null,
  format: ReportFormat,
  days: number | "last" = 1,
  isAnonymous = false,
  hasEvidence = false,
): Promise<void> {
  const { language } = useStore.getState().preferences;
  const periodMs = days === "last" ? days : days * 86_400_000;
  const saved = await ask(
    request("report:export", { clusterId, format, language, periodMs, isAnonymous, hasEvidence }),
  );
  if (saved !== null) useStore.setState({ written: saved.path });
}

async function load(): Promise<void> {
  const preferences = await ask(request("preferences:read", undefined));
  if (preferences !== null) useStore.setState({ preferences });
  const [damage, journal] = await Promise.all([
    ask(request("damage:read", undefined)),
    ask(request("recovery:journal", undefined)),
    loadCatalogue(),
  ]);
  useStore.setState({ ...(damage !== null && { damage }), ...(journal !== null && { journal }) });
  const fleet = await ask(request("fleet:read", undefined));
  if (fleet === null) return;
  showFleet(fleet);
  const questions = await ask(request("question:list", undefined));
  if (questions !== null) useStore.setState({ questions });
  const maintenance = await ask(request("maintenance:list", undefined));
  if (maintenance !== null) useStore.setState({ maintenance });
  const upcoming = await ask(request("automatic:upcoming", undefined));
  if (upcoming !== null) useStore.setState({ upcoming });
  const { place } = useStore.getState();
  for (const row of fleet) if (isShownAt(place, row)) void readCluster(row.clusterId);
  await Promise.all(fleet.map(({ clusterId }) => loadRuns(clusterId)));
}

const lastKnownKey = "last-known";
const keepsEveryMs = 60_000;

function showFleet(told: readonly ClusterSummary[]): void {
  const rows = withLastKnown(told, localStorage.getItem(lastKnownKey));
  useStore.setState(({ fleet }) => ({ fleet: withUnchanged(fleet, rows) }));
}

/** Periodically saves the cluster states for the next launch, because connecting to a large fleet takes a while. */
export function beginKeeping(): void {
  const keep = (): void => {
    const { fleet } = useStore.getState();
    if (fleet !== null) localStorage.setItem(lastKnownKey, lastKnownOf(fleet.values()));
  };
  setInterval(keep, keepsEveryMs);
  addEventListener("pagehide", keep);
}

/**
 * Updates one cluster's row. Does nothing before the fleet has loaded, because a partial list could be misreported as
 * all healthy.
 */
function withRow(fleet: Fleet | null, row: ClusterSummary): Fleet | null {
  return fleet && new Map(fleet).set(row.clusterId, row);
}

/** Returns true if the route shows details of the cluster, beyond its summary row. */
function isShownAt(place: Place, { clusterId, nodes }: ClusterSummary): boolean {
  return place.kind === "cluster" ? place.clusterId === clusterId : place.kind === "host" && nodes.includes(place.node);
}

/** Loads a cluster's assessment. Assessments are large, so only views that show the cluster request one. */
export async function readCluster(clusterId: string, row?: ClusterSummary): Promise<void> {
  const assessment = await ask(request("cluster:read", { clusterId }));
  useStore.setState(({ assessments, fleet }) => ({
    ...(row !== undefined && { fleet: withRow(fleet, row) }),
    ...(assessment !== null && {
      assessments: { ...assessments, [clusterId]: sharedWith(assessments[clusterId], assessment) },
    }),
  }));
  // After startup or system sleep, poll the open cluster ahead of the rest of the fleet.
  if (assessment === null || assessment.staleAfterMs <= 0) void request("cluster:refresh", { clusterId });
}

async function loadRuns(clusterId: string): Promise<void> {
  const runs = await ask(request("recovery:runs", { clusterId }));
  if (runs !== null)
    useStore.setState((state) => ({
      runs: { ...state.runs, ...Object.fromEntries(runs.map((run) => [run.runId, run])) },
    }));
}

async function loadCatalogue(): Promise<void> {
  const { language } = useStore.getState().preferences;
  const catalogue = await ask(request("catalogue:read", { language }));
  if (catalogue !== null) useStore.setState({ catalogue });
}
