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
  /** Null until the core answered for the first time. */
  readonly fleet: Fleet | null;
  /** Of the clusters that were opened. */
  readonly assessments: Readonly<Record<string, Assessment>>;
  readonly runs: Readonly<Record<string, RunRecord>>;
  readonly journal: Gives<"recovery:journal">;
  /** Hosts that somebody works on, or did until lately. */
  readonly maintenance: readonly Maintenance[];
  /** By cluster, what is about to be done by itself. */
  readonly upcoming: Readonly<Record<string, Upcoming>>;
  readonly questions: readonly Question[];
  readonly progress: readonly Sentence[];
  readonly preferences: Preferences;
  readonly catalogue: Catalogue;
  readonly isCoreRunning: boolean;
  /** The last refusal, shown until it is closed. */
  readonly trouble: Sentence | null;
  /** Where the last report was written, shown until it is closed. */
  readonly written: string | null;
  /** Shown until a person acknowledges each. */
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

/** A refusal is about what was asked where it stands, and is not taken along. */
export function go(place: Place): void {
  keepPlace(place);
  useStore.setState({ place, trouble: null, written: null });
}

/** As `go`, where a person has not gone anywhere. */
export function stay(place: Place): void {
  renamePlace(place);
  useStore.setState({ place });
}

/** Shows what was known of a cluster at a moment. From one moment to the next is no step: back leads to now. */
export function lookAt(clusterId: string, atMs: number): void {
  const { place } = useStore.getState();
  const isThere = place.kind === "cluster" && place.clusterId === clusterId && place.atMs !== undefined;
  (isThere ? stay : go)({ kind: "cluster", clusterId, page: "overview", atMs });
}

/** What the core says of a run takes the place of what it said before. */
export function keepRun(run: RunRecord): void {
  useStore.setState(({ runs }) => ({ runs: { ...runs, [run.runId]: run } }));
}

/** Takes a reply apart: its value, or null with the refusal shown. */
export async function ask<T>(
  reply: Promise<{ readonly ok: true; readonly value: T } | { readonly ok: false; readonly sentence: Sentence }>,
): Promise<T | null> {
  const answered = await reply;
  if (answered.ok) return answered.value;
  // That the core has stopped is said by its own bar, which goes when it is back.
  if (answered.sentence.code !== "request/core-stopped") useStore.setState({ trouble: answered.sentence });
  return null;
}

/** Loads what is there and keeps it fresh by what the core announces. */
export async function begin(): Promise<void> {
  onReturn((place) => useStore.setState({ place, trouble: null }));
  listen("fleet:changed", showFleet);
  // Of fifty rows one was read: the others stay what they were, and nothing that shows them is drawn again.
  listen("cluster:changed", (row) => {
    const { place } = useStore.getState();
    // At once with what is shown of it, so that the page is drawn once.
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
  // What stands in for a damaged file is other than what is shown.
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
  // A run that is owed an answer is shown before anything else.
  const owed = [...(useStore.getState().fleet?.values() ?? [])].find(({ openRunId }) => openRunId !== null);
  if (owed !== undefined) go({ kind: "cluster", clusterId: owed.clusterId, page: "recovery" });
}

export async function acknowledgeDamage(damageId: string): Promise<void> {
  const damage = await ask(request("damage:acknowledge", { damageId }));
  if (damage !== null) useStore.setState({ damage });
}

/** Has a report written to where the person chooses; without a cluster it is of all. */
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

/** Keeps the fleet for the next start, at which a thousand logins take their time. */
export function beginKeeping(): void {
  const keep = (): void => {
    const { fleet } = useStore.getState();
    if (fleet !== null) localStorage.setItem(lastKnownKey, lastKnownOf(fleet.values()));
  };
  setInterval(keep, keepsEveryMs);
  addEventListener("pagehide", keep);
}

/** One row is no fleet: without the others nothing may be called well. */
function withRow(fleet: Fleet | null, row: ClusterSummary): Fleet | null {
  return fleet && new Map(fleet).set(row.clusterId, row);
}

/** Whether more is shown there of a cluster than its row. */
function isShownAt(place: Place, { clusterId, nodes }: ClusterSummary): boolean {
  return place.kind === "cluster" ? place.clusterId === clusterId : place.kind === "host" && nodes.includes(place.node);
}

/** Asked for by who shows the cluster: all that is known of one is much, and of the others the window needs their rows alone. */
export async function readCluster(clusterId: string, row?: ClusterSummary): Promise<void> {
  const assessment = await ask(request("cluster:read", { clusterId }));
  useStore.setState(({ assessments, fleet }) => ({
    ...(row !== undefined && { fleet: withRow(fleet, row) }),
    ...(assessment !== null && {
      assessments: { ...assessments, [clusterId]: sharedWith(assessments[clusterId], assessment) },
    }),
  }));
  // What a person looks at is read before the rest of a large fleet, after the start and after the desktop slept.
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
