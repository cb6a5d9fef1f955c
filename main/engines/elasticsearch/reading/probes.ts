import { createSeriesProbe } from "../../../remote/probe/parse/series";
import {
  type HttpLogin,
  type Probe,
  type Probes,
  type Readings,
  ValueUnavailableError,
} from "../../../remote/probe/probe";
import { type ProcessActivityStats, createActivityProbe } from "../../shared/process/process-activity";
import { type ProcessRunningState, buildLivenessScript, parseLiveness } from "../../shared/process/process-liveness";
import { type Detail, buildGetCall, createDetailReader, getDetailValue } from "../../shared/rest/details";
import {
  type ClusterHealth,
  type CopyProgress,
  type ShardTransfer,
  copiesPath,
  healthPath,
  parseCopies,
  parseHealth,
  parseTransfers,
  transfersPath,
} from "./activity";
import { type ClusterSettings, parseClusterSettings, settingsPath } from "./cluster-settings";
import {
  type Layout,
  blockIds,
  buildIndexSettingsPath,
  layoutPath,
  managedIndexSettings,
  parseIndicesWithSetting,
  parseLayout,
  parseMountedIndices,
  parseWriteWaits,
  writeWaitSetting,
} from "./layout";
import {
  type ClusterView,
  type NodeIdentity,
  type NodeStats,
  identityPath,
  parseIdentity,
  parseStats,
  parseView,
  statsPath,
  viewPath,
} from "./node";
import { type IndexFilters, filterSettings, parseIndexFilters } from "./index-filters";
import { type MappedFields, createMappedFieldsProbe } from "./mapped-fields";
import { getValue, maxResponseBytes } from "./response";
import { type SearchMemberConfig, buildLogin, buildProcessMatcher } from "../settings";

export interface ManagedLayout extends Layout {
  /** The indices that are read-only by design. It is read only if an index has a write block. */
  readonly managedIndices: Detail<ReadonlySet<string>> | null;
  /** Those of them that are mounted snapshots. */
  readonly mountedIndices: Detail<ReadonlySet<string>> | null;
  /** By index, how many copies of a shard a write waits for. */
  readonly writeWaits: Detail<ReadonlyMap<string, string>> | null;
  readonly filters: Detail<IndexFilters> | null;
}

export interface ClusterActivity extends ClusterHealth {
  /** Read only while shards move. */
  readonly transfers: Detail<readonly ShardTransfer[]> | null;
}

/** The last five are sent only to the master. */
export interface SearchProbes extends Probes {
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly view: Probe<ClusterView>;
  readonly identity: Probe<NodeIdentity>;
  readonly stats: Probe<NodeStats>;
  readonly layout: Probe<ManagedLayout>;
  readonly clusterSettings: Probe<ClusterSettings>;
  readonly health: Probe<ClusterActivity>;
  readonly copies: Probe<readonly CopyProgress[]>;
  readonly mappedFields: Probe<MappedFields>;
}

type OtherReadings = Partial<Readings<SearchProbes>>;

const copiesEveryMs = 60_000;
/** A large cluster's state changes all the time, so its shard list is kept for this long per shard in any case. */
const layoutMsPerShard = 1;

export function createSearchProbes(memberConfig: SearchMemberConfig): SearchProbes {
  const { nodeId, port } = memberConfig.settings;
  const login = buildLogin(memberConfig.settings);
  const matcher = buildProcessMatcher(memberConfig);
  const isNeeded = ({ view, identity }: OtherReadings): boolean =>
    getValue(view)?.masterId === (getValue(identity)?.id ?? nodeId);
  return {
    liveness: { ask: { kind: "read", script: buildLivenessScript(matcher) }, parse: parseLiveness },
    activity: createActivityProbe(matcher, port),
    view: { ask: buildGetCall(login, viewPath), parse: parseView },
    identity: {
      ask: buildGetCall(login, identityPath),
      parse: parseIdentity,
      reuse: { forMs: 600_000, isUnchanged: (_earlier, now, before) => isSameProcess(now, before) },
    },
    stats: { ask: buildGetCall(login, statsPath), parse: parseStats },
    layout: { ...createLayoutProbe(login), isNeeded },
    clusterSettings: {
      ask: buildGetCall(login, settingsPath),
      parse: parseClusterSettings,
      isNeeded,
      reuse: { forMs: 60_000, isUnchanged: (_earlier, now, before) => isSameState(now, before) },
    },
    health: { ...createHealthProbe(login), isNeeded },
    mappedFields: {
      ...createMappedFieldsProbe(login, ({ view }: OtherReadings) => getValue(view)?.stateVersion),
      isNeeded,
    },
    copies: {
      ...createCopiesProbe(login),
      everyMs: copiesEveryMs,
      cachesFailure: true,
      asked: "in-cycles",
      isNeeded,
    },
  };
}

export function createCopiesProbe(login: HttpLogin): Probe<readonly CopyProgress[]> {
  return { ask: buildGetCall(login, copiesPath), parse: parseCopies, maxBytes: maxResponseBytes, deadlineMs: 10_000 };
}

function isSameProcess({ liveness: now }: OtherReadings, { liveness: before }: OtherReadings): boolean {
  const [one, other] = [getValue(now), getValue(before)];
  return one?.kind === "running" && other?.kind === "running" && one.pid === other.pid;
}

function isSameState({ view: now }: OtherReadings, { view: before }: OtherReadings): boolean {
  return getValue(now)?.stateVersion === getValue(before)?.stateVersion;
}

function requireValue<T>(detail: Detail<T>): T {
  if (detail.kind !== "value") throw new ValueUnavailableError(detail.reason);
  return detail.value;
}

const readLayout = createDetailReader("elasticsearch", parseLayout);
const readWriteWaits = createDetailReader("elasticsearch", parseWriteWaits);
const readFilters = createDetailReader("elasticsearch", parseIndexFilters);
const readMountedIndices = createDetailReader("elasticsearch", parseMountedIndices);
const readManagedIndices = createDetailReader("elasticsearch", parseIndicesWithSetting);

function createLayoutProbe(login: HttpLogin): Probe<ManagedLayout> {
  const state = {
    name: "state",
    call: buildGetCall(login, layoutPath),
    isEssential: true,
    deadlineMs: 10_000,
  } as const;
  const waits = {
    name: "waits",
    call: buildGetCall(login, buildIndexSettingsPath([writeWaitSetting, ...filterSettings])),
  };
  const managed = { name: "managed", call: buildGetCall(login, buildIndexSettingsPath(managedIndexSettings)) };
  return {
    ...createSeriesProbe(state.call, {
      listRequests: (responses) => {
        const blocks = [...(getDetailValue(readLayout(responses.get("state")))?.blocks.values() ?? [])].flat();
        const hasWriteBlock = blocks.includes(blockIds.indexWrite) || blocks.includes(blockIds.indexReadOnly);
        return hasWriteBlock ? [state, managed, waits] : [state, waits];
      },
      combine: (responses) => ({
        ...requireValue(readLayout(responses.get("state"))),
        writeWaits: responses.has("waits") ? readWriteWaits(responses.get("waits")) : null,
        filters: responses.has("waits") ? readFilters(responses.get("waits")) : null,
        mountedIndices: responses.has("managed") ? readMountedIndices(responses.get("managed")) : null,
        managedIndices: responses.has("managed") ? readManagedIndices(responses.get("managed")) : null,
      }),
    }),
    maxBytes: maxResponseBytes,
    reuse: {
      forMs: 60_000,
      isUnchanged: ({ value, evidence }, now, before) =>
        isSameState(now, before) ||
        (now["view"]?.evidence.takenAt ?? Infinity) - evidence.takenAt < value.shards.length * layoutMsPerShard,
    },
  };
}

const readHealth = createDetailReader("elasticsearch", parseHealth);
const readTransfers = createDetailReader("elasticsearch", parseTransfers);

function createHealthProbe(login: HttpLogin): Probe<ClusterActivity> {
  const health = { name: "health", call: buildGetCall(login, healthPath), isEssential: true } as const;
  const transfers = { name: "transfers", call: buildGetCall(login, transfersPath), everyMs: 10_000 };
  return createSeriesProbe(health.call, {
    listRequests: (responses) =>
      (getDetailValue(readHealth(responses.get("health")))?.movingCount ?? 0) > 0 ? [health, transfers] : [health],
    combine: (responses) => ({
      ...requireValue(readHealth(responses.get("health"))),
      transfers: responses.has("transfers") ? readTransfers(responses.get("transfers")) : null,
    }),
  });
}
