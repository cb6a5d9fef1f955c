import { readFacts } from "../../../../../contract/i18n/facts";
import type {
  CheckResult,
  EngineDiagnostics,
  Inquiry,
  InvestigatedServer,
  ServerFiles,
} from "../../../api/investigation";
import { listLogDirectory, listZooKeeperLinks } from "../../../shared/hadoop/investigations";
import { checkEach, createCause, selectSubject } from "../../../shared/investigate/causes";
import type { Link } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkMasterAddress } from "../../../shared/investigate/check-master-address";
import { checkServerDisk } from "../../../shared/investigate/check-server-disk";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import type { FlinkSnapshot } from "../../model/types";
import { toLocalPath } from "../../recovery/paths";
import { getMemberKind, type FlinkMemberConfig, type flinkSettings } from "../../settings";
import type { StorageFacts } from "../facts";
import { selectEndpoint, withoutRecords } from "./jobs";
import { checkExit } from "../../../shared/investigate/check-exit";
import { findOutputBesideLog, listExitChecks } from "../../../shared/process/exit-checks";

type FlinkInquiry = Inquiry<FlinkSnapshot>;

/** On YARN, the members are the ResourceManagers' hosts, which hold none of Flink's files. */
function listFlinkFiles(memberConfig: FlinkMemberConfig, { configuration }: FlinkSnapshot): ServerFiles {
  if (getMemberKind(memberConfig) === "application") return { directories: [], configuration: [] };
  const { configurationDirectory } = memberConfig.settings;
  const storage = [
    { url: configuration?.checkpointDirectory, content: "flink/content.checkpoints" },
    { url: configuration?.savepointDirectory, content: "flink/content.savepoints" },
    { url: configuration?.highAvailabilityDirectory, content: "flink/content.recovery" },
  ] as const;
  const files = configurationDirectory === "" ? [] : ["config.yaml", "flink-conf.yaml"];
  return {
    directories: [
      ...storage.map(({ url, content }) => ({ path: toLocalPath(url ?? "") ?? "", content })),
      ...listLogDirectory(memberConfig.settings),
    ],
    configuration: files.map((name) => `${configurationDirectory}/${name}`),
  };
}

/** The configuration that comes with Flink 1.15 and later binds a JobManager to localhost. */
export function checkLeaderAddress(inquiry: FlinkInquiry): Promise<CheckResult> {
  const { endpoint, configuration } = inquiry.snapshot;
  if (endpoint === null || !configuration?.rpcAddress) return Promise.resolve({});
  const address = { host: null, port: configuration.rpcAddress.port };
  const master = {
    member: endpoint.member,
    ...address,
    setting: "jobmanager.bind-host",
    restartAction: "flink/restart-daemon",
  };
  return checkMasterAddress(
    inquiry,
    master,
    selectSubject(inquiry).map(({ node }) => node),
  );
}

export function checkTaskManagerLog(inquiry: FlinkInquiry): Promise<CheckResult> {
  const { endpoint } = inquiry.snapshot;
  const check = checkLogs<FlinkSnapshot>({
    signs: [
      {
        code: "flink/cause.local-leader",
        pattern: /Could not resolve ResourceManager address \S{1,30}@(?<address>(?:localhost|127\.[\d.]+):\d+)/,
        describe: (_facts, { node }) =>
          endpoint === null || endpoint.node === node
            ? null
            : {
                commands: [{ node, place: "elsewhere" as const, text: `jobmanager.rpc.address: ${endpoint.node}` }],
                recoveries: [],
              },
      },
    ],
    failure:
      /Could not resolve ResourceManager address|Registration (?:at|failure at|with) ResourceManager (?:failed|occurred|at \S+ was rejected)/,
    endedBy: /Successful registration at resource manager/,
  });
  return withoutRecords(check)(inquiry);
}

export function listLeaderLinks(inquiry: FlinkInquiry): readonly Link[] {
  const { endpoint, configuration } = inquiry.snapshot;
  const address = configuration?.rpcAddress ?? null;
  if (endpoint === null || address === null || isLocalOnlyAddress(address.host)) return [];
  return selectSubject(inquiry).map(({ member }) => ({ from: member, to: endpoint.member, ...address }));
}

export function listElectionLinks({ snapshot, finding }: FlinkInquiry): readonly Link[] {
  const from = finding.subject.kind === "member" ? finding.subject.member : snapshot.members[0]?.member;
  const settings = snapshot.members.find(({ member }) => member === from)?.memberConfig.settings;
  return from === undefined ? [] : listZooKeeperLinks(from, settings?.zooKeepers ?? "");
}

export function selectJobManagers({ snapshot, servers }: FlinkInquiry): readonly InvestigatedServer[] {
  const workers = new Set(snapshot.taskManagers.map(({ member }) => member));
  return servers.filter(({ member, isStopped }) => !isStopped && !workers.has(member));
}

export function selectTaskManagers({ snapshot, servers }: FlinkInquiry): readonly InvestigatedServer[] {
  return servers.filter(({ member }) => snapshot.taskManagers.some((one) => one.member === member));
}

export function checkJobManagersRun({ snapshot: { jobManagers } }: FlinkInquiry): Promise<CheckResult> {
  const areStopped = jobManagers.length > 0 && jobManagers.every(({ memberState }) => memberState.kind === "stopped");
  return Promise.resolve(
    areStopped ? { causes: [createCause("flink/cause.jobmanagers-stopped", {}, { repair: null })] } : {},
  );
}

export function checkCheckpointDisk(inquiry: FlinkInquiry): Promise<CheckResult> {
  const paths = [toLocalPath(readFacts<StorageFacts>(inquiry.finding.facts).directory ?? "") ?? ""];
  return checkEach(selectEndpoint(inquiry), (server) => checkServerDisk(inquiry, server, paths));
}

const exitChecks = listExitChecks<FlinkSnapshot>("flink", [checkExit()], {
  announcements: ["flink/log.fatal"],
  findOutputFile: ({ members }, member) =>
    findOutputBesideLog(members.find((one) => one.member === member)?.memberConfig.settings.logFile),
});

export const flinkDiagnostics: EngineDiagnostics<typeof flinkSettings, FlinkSnapshot> = {
  exitChecks,
  listFiles: listFlinkFiles,
};
