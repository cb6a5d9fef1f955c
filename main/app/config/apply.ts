// Applies a file in stages: check it, discover what is new, check it again, and only then change anything.
import { createMessage } from "../../../contract/i18n/message";
import type { RequestInput, RequestOutput } from "../../../contract/ipc/channels";
import type { ConfigChange } from "../../../contract/ipc/requests/config";
import type { Discovery } from "../../../contract/model/inventory";
import { listDifferenceSubjects, listFindingSubjects, listRiskSubjects } from "../../operations/acceptance/subjects";
import { listUnsavedLines, planAcceptance, type Subject } from "./acceptances";
import { completeEntry, discoverEntry, rejectDuplicate, saveEntry } from "./discover-clusters";
import { openHostTrust, type HostTrust } from "./host-keys";
import type { ItemChange } from "./item";
import { describeClusterChange, listUnusedCredentials, matchClusters, type ClusterEntry } from "./match-clusters";
import { locateError, mapParts, MistakeError, refuse, stopAtMistakes, type ConfigPath } from "./mistakes";
import { planConfig } from "./plan";
import { parseConfig, type AcceptanceConfig, type Config } from "./schema";
import { checkStartCheck } from "./start-check";
import { readState, type ConfigServices } from "./state";

type Outcome = RequestOutput<"config:apply">;

interface Application {
  readonly deps: ConfigServices;
  readonly config: Config;
  readonly onlyCompares: boolean;
  /** Grows with each step, so that a failure still tells what was done. */
  readonly outcome: Outcome;
}

const maxRiskAgeMs = 3_600_000;

export async function applyConfig(deps: ConfigServices, request: RequestInput<"config:apply">): Promise<Outcome> {
  const outcome: Outcome = { changes: [], kept: [], notes: [], problems: [], isValid: false };
  try {
    await runStages(
      { deps, outcome, config: parseConfig(request.document), onlyCompares: request.onlyCompares },
      request,
    );
  } catch (error) {
    outcome.problems.push(...locateError([], error));
  }
  return outcome;
}

async function runStages(run: Application, { commands, prunes }: RequestInput<"config:apply">): Promise<void> {
  const { deps, config, onlyCompares, outcome } = run;
  const file = { config, commands, prunes };
  const before = await readState(deps);
  const listed = matchClusters(config, before.clusters);
  const draft = planConfig(file, listed, before);
  const mustWait =
    [...draft.changes, ...(prunes ? draft.removals : [])].some(({ waitsForRecoveries }) => waitsForRecoveries) ||
    listed.some((entry) => entry.saved !== null && describeClusterChange(entry) !== null);
  if (mustWait && !onlyCompares) deps.editing.refuseWhileRecovering("config/recovering");
  stopAtMistakes((await Promise.all(listed.map((entry) => checkStartCheck(deps, entry, prunes)))).flat());

  const trust = await openHostTrust(deps, config, { onlyCompares, onChange: (change) => outcome.changes.push(change) });
  const entries = onlyCompares ? listed : await discoverNewHosts(run, listed, trust);
  const plan = planConfig(file, entries, before);
  await mapParts(entries, (entry) => rejectDuplicate(entry, plan.state.clusters));
  await trust.trustAll(plan.state);
  outcome.isValid = true;
  outcome.notes.push(...entries.flatMap(listUnusedCredentials));

  for (const entry of entries)
    await takeStep(run, entry.path, describeClusterChange(entry), () => saveEntry(deps, entry));
  for (const change of plan.changes) await sendChange(run, change);
  if (prunes) for (const removal of plan.removals) await sendChange(run, removal);
  else outcome.kept.push(...plan.removals.map(({ change }) => change.item));
  // What there is to accept depends on the thresholds, labels and backup sources.
  for (const entry of entries) await acceptSubjects(run, entry);
}

async function takeStep(
  run: Application,
  path: ConfigPath,
  change: ConfigChange | null,
  work: () => Promise<unknown>,
): Promise<void> {
  if (change === null) return;
  try {
    if (!run.onlyCompares) await work();
  } catch (error) {
    throw new MistakeError(locateError(path, error));
  }
  run.outcome.changes.push(change);
}

function getClusterId({ inventory }: ConfigServices, cluster: string): string {
  const saved = inventory.read().find(({ name }) => name === cluster);
  return saved?.clusterId ?? refuse(createMessage("request/cluster-unknown", { cluster }));
}

function sendChange(run: Application, { path, change, build }: ItemChange): Promise<void> {
  const { deps } = run;
  return takeStep(run, path, change, () => {
    const [name, argument] = build({
      getClusterId: (cluster) => getClusterId(deps, cluster),
      preferences: deps.preferences.read(),
    });
    return deps.send(name, argument);
  });
}

/** Clusters are discovered one at a time, because those that share a host share its connection and its password prompts. */
async function discoverNewHosts(
  run: Application,
  entries: readonly ClusterEntry[],
  trust: HostTrust,
): Promise<ClusterEntry[]> {
  const { deps, config, outcome } = run;
  const discoveries = new Map<ClusterEntry, Discovery>();
  for (const entry of entries.filter(({ newHosts }) => newHosts.length > 0)) {
    const discovery = await discoverEntry(deps, config, entry, trust);
    discoveries.set(entry, discovery);
    outcome.notes.push(...discovery.notes.map((message) => ({ path: entry.path, message })));
  }
  await trust.finish();
  return mapParts(entries, (entry) => {
    const discovery = discoveries.get(entry);
    return discovery === undefined ? entry : completeEntry(config, entry, discovery);
  });
}

async function acceptSubjects(run: Application, { saved, ...listed }: ClusterEntry): Promise<void> {
  const { deps, onlyCompares, outcome } = run;
  // Pruning an acceptance also ends those that rest on the same fact, and the file may still list one of them.
  const entry = { ...listed, saved: saved && { ...saved, acceptedWarnings: deps.listAcceptances(saved.clusterId) } };
  const lines = listUnsavedLines(entry, deps.clock.nowMs());
  if (lines.length === 0 || (onlyCompares && entry.saved === null)) return;
  const subjects = await readSubjects(deps, entry.saved?.clusterId ?? getClusterId(deps, entry.name), lines);
  for (const line of lines) {
    const planned = planAcceptance(entry, line, subjects);
    if ("message" in planned) outcome.notes.push(planned);
    else await sendChange(run, planned);
  }
}

async function readSubjects(
  { send }: ConfigServices,
  clusterId: string,
  lines: readonly AcceptanceConfig[],
): Promise<Subject[]> {
  await send("cluster:refresh", { clusterId, takesSamples: true });
  const subjects = listFindingSubjects(await send("cluster:read", { clusterId }));
  if (lines.some((line) => "risk" in line))
    subjects.push(
      ...listRiskSubjects(await send("readiness:check", { clusterIds: [clusterId], maxAgeMs: maxRiskAgeMs })),
    );
  if (lines.some((line) => "difference" in line))
    subjects.push(...listDifferenceSubjects(await send("drift:read", { clusterId, isFresh: false })));
  return subjects;
}
