import { createMessage } from "../../../../contract/i18n/message";
import { createSeriesProbe } from "../../../remote/probe/parse/series";
import {
  ParseError,
  ValueUnavailableError,
  type HttpLogin,
  type Probe,
  type ProbeReuse,
  type Probes,
  type Readings,
  type SeriesResponses,
} from "../../../remote/probe/probe";
import { hasOwnNetwork } from "../../shared/control/container";
import { splitCommaList } from "../../shared/hadoop/configuration";
import {
  buildProcessAddressesScript,
  listHostAddressesScript,
  parseAddresses,
} from "../../shared/network/host-addresses";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import {
  buildForEachProcessScript,
  buildLivenessScript,
  parseLiveness,
  type ProcessRunningState,
} from "../../shared/process/process-liveness";
import { parseServiceControl } from "../../shared/control/service-control";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { type MountTable, createMountsProbe } from "../../shared/storage/mounts";
import { type YarnApplication, buildResourceManagerLogin } from "../../shared/yarn-applications/applications";
import { buildGetCall } from "../../shared/rest/details";
import { storageSpaceProbe } from "../../shared/storage/space";
import { listElectionRequests } from "../../shared/quorum/read-election";
import { buildLeaderCall, combineElection, isSameAddress } from "./election";
import { findOtherClusterReason, isOwnJobManager } from "../model/identity";
import type { ClusterReport, Election, JobManagerConfiguration, RecoveryFiles } from "../model/types";
import { condenseConfiguration, parseConfiguration, parseVersion } from "./rest/cluster";
import { combineReport, findReportAddress, listReportRequests } from "./rest/report";
import { buildProcessMatcher, buildRestLogin, getMemberKind, type FlinkMemberConfig } from "../settings";
import {
  buildApplicationsPath,
  filterOwnApplications,
  parseFlinkApplications,
  selectCurrentApplication,
} from "./yarn-application";
import { createRecoveryFilesProbe } from "../recovery/safety/recovery-files";

/** The probes of a member. Probes that do not apply to its kind are absent. */
export interface FlinkProbes extends Probes {
  readonly answer?: Probe<string | null>;
  readonly configuration?: Probe<JobManagerConfiguration>;
  readonly storageSpace?: typeof storageSpaceProbe;
  readonly recoveryFiles?: Probe<RecoveryFiles>;
  readonly election?: Probe<Election>;
  readonly report?: Probe<ClusterReport>;
  readonly applications?: Probe<readonly YarnApplication[]>;
  readonly liveness?: Probe<ProcessRunningState>;
  readonly activity?: Probe<ProcessActivityStats>;
  readonly serviceManager?: Probe<ServiceManagerState>;
  readonly mounts?: Probe<MountTable>;
  /** The addresses of a TaskManager's host or container. */
  readonly addresses?: Probe<readonly string[]>;
}

export function createFlinkProbes(memberConfig: FlinkMemberConfig): FlinkProbes {
  switch (getMemberKind(memberConfig)) {
    case "jobmanager":
      return { ...createJobManagerProbes(memberConfig), ...createProcessProbes(memberConfig) };
    case "taskmanager":
      return { ...createProcessProbes(memberConfig), addresses: createAddressesProbe(memberConfig) };
    case "application":
      return createApplicationProbes(memberConfig);
  }
}

function createProcessProbes(memberConfig: FlinkMemberConfig): FlinkProbes {
  const matcher = buildProcessMatcher(memberConfig);
  return {
    liveness: { ask: { kind: "read", script: buildLivenessScript(matcher) }, parse: parseLiveness },
    activity: createActivityProbe(matcher, memberConfig.settings.port),
    serviceManager: createServiceManagerProbe(memberConfig.settings.control),
    mounts: createMountsProbe("flink", matcher),
  };
}

/** A container with its own network has its own addresses, which exist only while it runs. */
function createAddressesProbe(memberConfig: FlinkMemberConfig): Probe<readonly string[]> {
  if (!hasOwnNetwork(parseServiceControl(memberConfig.settings.control)))
    return { ask: { kind: "read", script: listHostAddressesScript }, parse: parseAddresses, everyMs: 60_000 };
  const script = buildForEachProcessScript(buildProcessMatcher(memberConfig), buildProcessAddressesScript('"$p"'));
  return { ask: { kind: "read", script }, parse: parseAddresses };
}

function createJobManagerProbes(memberConfig: FlinkMemberConfig): FlinkProbes {
  const login = buildRestLogin(memberConfig);
  return {
    // A standby answers `/config` itself, but passes `/overview` on to the leader, which may be dead.
    answer: { ask: buildGetCall(login, "/config"), parse: parseVersion },
    configuration: { ...createConfigurationProbe(memberConfig), reuse: reuseConfiguration },
    ...createElectionProbe(memberConfig, null),
    report: { ...createReportProbe(memberConfig), isNeeded: mayLead },
    storageSpace: storageSpaceProbe,
    recoveryFiles: createRecoveryFilesProbe(memberConfig),
  };
}

function createConfigurationProbe(memberConfig: FlinkMemberConfig): Probe<JobManagerConfiguration> {
  const call = buildGetCall(buildRestLogin(memberConfig), "/jobmanager/config");
  return createSeriesProbe(call, {
    listRequests: () => [{ name: "configuration", call, isEssential: true, condense: condenseConfiguration }],
    combine: (responses) => {
      const text = responses.get("configuration")?.outcome;
      if (typeof text !== "string") throw new ParseError("the JobManager's configuration", "");
      const configuration = parseConfiguration(text);
      if (isOwnJobManager(memberConfig.settings, configuration)) return configuration;
      throw new ValueUnavailableError(
        createMessage("flink/other-cluster", { port: String(memberConfig.settings.port) }),
      );
    },
  });
}

/** A JobManager reads its configuration only when it starts. */
const reuseConfiguration: ProbeReuse<JobManagerConfiguration> = {
  forMs: 300_000,
  isUnchanged: ({ evidence }, others) => {
    const { answer, liveness } = getFlinkReadings(others);
    if (answer?.kind !== "value" || liveness?.kind !== "value" || liveness.value.kind !== "running") return false;
    return (liveness.value.ageMs ?? 0) > liveness.evidence.takenAt - evidence.takenAt;
  },
};

/** Restores the types of the readings that the probe runner passes to a conditional probe. */
function getFlinkReadings(readings: Readings<Probes>): Partial<Readings<FlinkProbes>> {
  return readings;
}

/** Returns false for a JobManager that does not respond, and for a standby, which would only repeat the leader's answers. */
function mayLead(others: Readings<Probes>): boolean {
  const { answer, configuration, election } = getFlinkReadings(others);
  if (answer?.kind !== "value" || answer.value === null || findOtherClusterReason(configuration) !== null) return false;
  if (election?.kind !== "value" || election.value.kind !== "read" || configuration?.kind !== "value") return true;
  return isSameAddress(election.value.leader, configuration.value.rpcAddress);
}

function createApplicationProbes(memberConfig: FlinkMemberConfig): FlinkProbes {
  const { settings } = memberConfig;
  const report = createReportProbe(memberConfig);
  return {
    applications: {
      ask: buildGetCall(buildResourceManagerLogin(memberConfig), buildApplicationsPath(settings)),
      parse: (text) => filterOwnApplications(parseFlinkApplications(text), settings),
      maxBytes: 16 << 20,
    },
    mounts: createMountsProbe("flink", null),
    ...createElectionProbe(memberConfig, findApplication),
    report: {
      ...report,
      isNeeded: () => true,
      buildQuery: (others) => {
        const login = findRestLogin(memberConfig, others);
        return login === null ? report.ask : buildGetCall(login, "/jobs/overview");
      },
    },
  };
}

function findApplication(others: Readings<Probes>): YarnApplication | null {
  const { applications } = getFlinkReadings(others);
  return applications?.kind === "value" ? selectCurrentApplication(applications.value) : null;
}

/** Returns the login for the member's JobManager. On YARN, it is null unless this member's ResourceManager named one. */
export function findRestLogin(memberConfig: FlinkMemberConfig, others: Readings<Probes>): HttpLogin | null {
  if (getMemberKind(memberConfig) === "jobmanager") return buildRestLogin(memberConfig);
  const address = findApplication(others)?.address ?? null;
  return address && buildRestLogin(memberConfig, address);
}

function createReportProbe(memberConfig: FlinkMemberConfig): Probe<ClusterReport> {
  const isOnYarn = getMemberKind(memberConfig) === "application";
  /** Jobs keep running while YARN is down, so the JobManager is then read at its last address. */
  const findEarlierLogin = (others: Readings<Probes>, earlier: SeriesResponses): HttpLogin | null => {
    const address = getFlinkReadings(others).applications?.kind === "value" ? null : findReportAddress(earlier);
    return address && buildRestLogin(memberConfig, address);
  };
  const ask = buildGetCall(
    isOnYarn ? buildResourceManagerLogin(memberConfig) : buildRestLogin(memberConfig),
    "/jobs/overview",
  );
  return createSeriesProbe(ask, {
    listRequests: (responses, { others, earlier }) => {
      const login = findRestLogin(memberConfig, others) ?? findEarlierLogin(others, earlier);
      return login === null ? [] : listReportRequests(login, responses, isOnYarn);
    },
    combine: combineReport,
  });
}

/** On YARN, pass the function that finds the current application, because its ID is normally part of the znode's path. */
function createElectionProbe({ settings }: FlinkMemberConfig, findCurrent: typeof findApplication | null): FlinkProbes {
  const { highAvailability, zooKeepers, electionPath } = settings;
  const [firstServer] = splitCommaList(zooKeepers);
  if (highAvailability !== "zookeeper" || firstServer === undefined) return {};
  const probe = createSeriesProbe(buildLeaderCall(firstServer, electionPath), {
    listRequests: (responses, { others, earlier }) => {
      const current = findCurrent?.(others) ?? null;
      const path = current === null ? electionPath : electionPath.replace(/application_\d+_\d+$/, current.id);
      return listElectionRequests(zooKeepers, (server) => buildLeaderCall(server, path), responses, earlier);
    },
    combine: combineElection,
  });
  return { election: findCurrent === null ? probe : { ...probe, isNeeded: () => true } };
}
