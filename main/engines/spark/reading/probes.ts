import { createSeriesProbe } from "../../../remote/probe/parse/series";
import type { HttpLogin, Probe, Probes, Reading, Readings } from "../../../remote/probe/probe";
import { findContainer } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import { type ServiceManagerState, createServiceManagerProbe } from "../../shared/control/service-manager";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { type ProcessActivityStats, createActivityProbe } from "../../shared/process/process-activity";
import {
  type ProcessMatcher,
  type ProcessRunningState,
  buildLivenessScript,
  parseLiveness,
} from "../../shared/process/process-liveness";
import {
  type ElectionReading,
  combineElectionResponses,
  listElectionRequests,
} from "../../shared/quorum/read-election";
import { buildGetCall } from "../../shared/rest/details";
import { type MountTable, createMountsProbe } from "../../shared/storage/mounts";
import { storageSpaceProbe } from "../../shared/storage/space";
import {
  type ApplicationReport,
  combineApplicationReports,
  listApplicationRequests,
  parseApplicationsOnYarn,
  sparkApplicationsPath,
} from "./applications";
import {
  type RecoveryStore,
  type SparkConfiguration,
  buildConfigurationScript,
  parseSparkConfiguration,
  readRecoveryStore,
} from "./configuration";
import {
  type ListedApplication,
  type MasterStatus,
  type StoredState,
  type WorkerStatus,
  buildPageCall,
  buildStoreCall,
  condensePage,
  parseHistoryVersion,
  parseMasterStatus,
  parsePageVersion,
  parseStoredState,
  parseWorkerPage,
  withholdWorkerState,
} from "./daemons";
import { listItems } from "./driver";
import { type ExecutorProcess, executorProcessesProbe } from "./executor-processes";
import { type SparkMemberConfig, buildWebLogin, getMemberKind, buildProcessMatcher } from "../settings";

/** The probes of a member. Probes that do not apply to its kind are absent. */
export interface SparkProbes extends Probes {
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager?: Probe<ServiceManagerState>;
  readonly configuration?: Probe<SparkConfiguration>;
  /** Replaces `configuration` if the SSH user cannot read the files. */
  readonly ownerConfiguration?: Probe<SparkConfiguration>;
  readonly space?: typeof storageSpaceProbe;
  readonly mounts?: Probe<MountTable>;
  readonly master?: Probe<MasterStatus>;
  readonly store?: Probe<ElectionReading<StoredState>>;
  readonly worker?: Probe<WorkerStatus>;
  readonly executors?: Probe<readonly ExecutorProcess[]>;
  readonly hasHistory?: Probe<boolean>;
  /** The IDs of the applications whose event logs are in progress, newest first. */
  readonly openLogs?: Probe<readonly string[]>;
  readonly version?: Probe<string>;
  readonly applications?: Probe<readonly ListedApplication[]>;
  readonly reports?: Probe<ReadonlyMap<string, ApplicationReport>>;
}

export type SparkReadings = Partial<Readings<SparkProbes>>;

/** How long a failure is reported after it happened. */
export const recentMs = 15 * 60_000;
export const maxOpenLogs = 1_000;
const maxBytes = 16 << 20;

export function getValue<T>(reading: Reading<T> | undefined): T | null {
  return reading?.kind === "value" ? reading.value : null;
}

export function createSparkProbes(memberConfig: SparkMemberConfig): SparkProbes {
  const kind = getMemberKind(memberConfig);
  const { control, port } = memberConfig.settings;
  const login = buildWebLogin(memberConfig);
  const matcher = buildProcessMatcher(memberConfig);
  const process = {
    liveness: { ask: { kind: "read", script: buildLivenessScript(matcher) }, parse: parseLiveness },
    activity: createActivityProbe(matcher, port),
  } as const;
  if (kind === "yarn")
    return { ...process, applications: createApplicationsProbe(login), reports: createReportsProbe(memberConfig) };
  const common = {
    ...process,
    ...createConfigurationProbes(memberConfig, matcher),
    serviceManager: createServiceManagerProbe(control),
    space: storageSpaceProbe,
  };
  const page = { ask: buildPageCall(login), condense: condensePage };
  switch (kind) {
    case "worker":
      return { ...common, worker: { ...page, parse: parseWorkerPage }, executors: executorProcessesProbe };
    case "history":
      return {
        ...common,
        version: { ask: buildGetCall(login, "/api/v1/version"), parse: parseHistoryVersion },
        hasHistory: {
          ask: buildGetCall(login, "/api/v1/applications?limit=1"),
          parse: (text) => listItems("the history", text).length > 0,
          everyMs: 60_000,
        },
        openLogs: {
          ask: buildGetCall(login, `/api/v1/applications?status=running&limit=${maxOpenLogs}`),
          parse: (text) => listItems("the history", text).map((one) => one.text("id")),
          everyMs: 60_000,
        },
      };
    case "master":
      return {
        ...common,
        master: {
          ask: buildGetCall(login, "/json/"),
          condense: withholdWorkerState,
          parse: parseMasterStatus,
          maxBytes,
        },
        version: {
          ...page,
          parse: parsePageVersion,
          everyMs: 60_000,
          isNeeded: ({ master }) => master?.kind === "value",
        },
        mounts: createMountsProbe("spark", matcher),
        store: createStoreProbe(memberConfig),
        reports: createReportsProbe(memberConfig),
      };
  }
}

function createConfigurationProbes(
  memberConfig: SparkMemberConfig,
  matcher: ProcessMatcher,
): Pick<SparkProbes, "configuration" | "ownerConfiguration"> {
  const { launchOptions, control, account } = memberConfig.settings;
  const ask = { kind: "read", script: buildConfigurationScript(memberConfig, matcher) } as const;
  const parse = (text: string) => parseSparkConfiguration(text, launchOptions);
  return {
    configuration: { ask, parse },
    ownerConfiguration: {
      ask: { ...ask, runAs: findContainer(parseServiceControl(control)) === null ? account : "root" },
      parse,
      everyMs: 60_000,
      cachesFailure: true,
      isChangedByRecoveries: true,
      isNeeded: ({ configuration }) => configuration?.kind === "not-there",
    },
  };
}

function createApplicationsProbe(login: HttpLogin): Probe<readonly ListedApplication[]> {
  const path = `${sparkApplicationsPath}&states=NEW,NEW_SAVING,SUBMITTED,ACCEPTED,RUNNING`;
  return { ask: buildGetCall(login, path), parse: parseApplicationsOnYarn, maxBytes };
}

function createStoreProbe({ settings }: SparkMemberConfig): Probe<ElectionReading<StoredState>> {
  const findStore = ({ configuration }: SparkReadings): RecoveryStore => {
    const options = getValue(configuration)?.current;
    return options === undefined
      ? { mode: "", zooKeepers: settings.zooKeepers, directory: settings.electionPath }
      : readRecoveryStore(options);
  };
  return {
    ...createSeriesProbe(buildStoreCall(splitCommaList(settings.zooKeepers)[0] ?? "localhost", settings.electionPath), {
      listRequests: (responses, { others, earlier }) => {
        const { zooKeepers, directory } = findStore(others);
        return listElectionRequests(zooKeepers, (server) => buildStoreCall(server, directory), responses, earlier);
      },
      combine: (responses) => combineElectionResponses("spark", responses, parseStoredState),
    }),
    isNeeded: (others) => findStore(others).zooKeepers !== "",
  };
}

function createReportsProbe(memberConfig: SparkMemberConfig): Probe<ReadonlyMap<string, ApplicationReport>> {
  const list = ({ master, applications }: SparkReadings) =>
    getValue(master)?.applications ?? getValue(applications) ?? [];
  return {
    ...createSeriesProbe(buildGetCall(buildWebLogin(memberConfig), "/"), {
      listRequests: (responses, { others }) =>
        list(others).flatMap((one) => listApplicationRequests(memberConfig, one, responses)),
      combine: combineApplicationReports,
    }),
    maxBytes,
    asked: "in-cycles",
    isNeeded: (others) => list(others).length > 0,
  };
}
