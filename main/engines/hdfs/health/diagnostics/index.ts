import type { Check, CheckResult, EngineDiagnostics, Inquiry, ServerDirectory } from "../../../api/investigation";
import { parseAddress } from "../../../shared/hadoop/configuration";
import {
  listConfigurationFiles,
  listLogDirectory,
  listServerPaths,
  listZooKeeperLinks,
} from "../../../shared/hadoop/investigations";
import {
  createCause,
  selectLeaders,
  selectSubject,
  type ServerSelector,
  selectNamedIn,
} from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkLinks, type Link } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { refineCauses, type Refiner } from "../../../shared/investigate/refine";
import type { HdfsMemberConfig, hdfsSettings } from "../../settings";
import { findActiveNameNode, findDaemon, hasSingleNameNode, type HdfsDaemon, type HdfsSnapshot } from "../../snapshot";
import { isAutoFailoverEnabled } from "../../model/takeover";
import { findOutputBesideLog, listExitChecks } from "../../../shared/process/exit-checks";
import { checkFailedDirectories } from "./data-nodes";

type HdfsInquiry = Inquiry<HdfsSnapshot>;

function listDirectories({ settings }: HdfsMemberConfig): readonly ServerDirectory[] {
  const pattern = /^(?:current|previous)(?:\.\w+)?$/;
  const kept = { pattern: /^(?<name>kept-.+)$/, content: "hdfs/content.kept" } as const;
  const declare = (paths: string, entries: NonNullable<ServerDirectory["entries"]>): ServerDirectory[] =>
    listServerPaths(settings, paths).map((path) => ({ path, content: "investigate/content.data", entries }));
  return [
    ...declare(settings.nameDirectories, [{ pattern, content: "hdfs/content.metadata" }]),
    ...declare(settings.dataDirectories, [{ pattern, content: "hdfs/content.blocks" }, kept]),
    ...listLogDirectory(settings),
  ];
}

function selectRunning(matches: (daemon: HdfsDaemon) => boolean): ServerSelector<HdfsSnapshot> {
  return ({ snapshot, servers }) =>
    servers.filter(({ member, isStopped }) => {
      const daemon = findDaemon(snapshot, member);
      return !isStopped && daemon !== null && matches(daemon);
    });
}

const selectCheckpointers = selectRunning(
  ({ kind, memberState }) => kind === "secondarynamenode" || memberState.kind === "standby",
);

function checkExitWithCures(inquiry: HdfsInquiry): Promise<CheckResult> {
  const rebuild = hasSingleNameNode(inquiry.snapshot) ? [] : ["hdfs/bootstrap-standby"];
  return checkExit({
    "hdfs/log.cannot-load": rebuild,
    "hdfs/log.not-formatted": rebuild,
    "hdfs/log.cluster-id-mismatch": ["hdfs/adopt-datanodes"],
  })(inquiry);
}

/** No other NameNode has a copy, so the repair depends on which kind of file is damaged. */
const explainLoneDamage: Refiner<HdfsSnapshot> = ({ snapshot }, { member }, { quotes }) => {
  if (!hasSingleNameNode(snapshot) || findDaemon(snapshot, member)?.kind !== "namenode") return Promise.resolve({});
  const isImage = quotes.some(({ text }) => /Failed to load (?:an )?FSImage file/.test(text));
  const code = isImage ? "hdfs/cause.image-damaged" : "hdfs/cause.edits-damaged";
  return Promise.resolve({ causes: [createCause(code, { member }, { recoveries: [] })] });
};

/** Two of these exits say only that a directory is unusable. The host can show why. */
const checkDaemonExit = refineCauses(checkExitWithCures, {
  "hdfs/log.too-many-failed-volumes": checkDirectories(),
  "hdfs/log.not-formatted": checkDirectories(),
  "hdfs/log.cannot-load": explainLoneDamage,
});

const exitOptions = {
  findOutputFile: (snapshot: HdfsSnapshot, member: string) =>
    findOutputBesideLog(findDaemon(snapshot, member)?.memberConfig.settings.logFile),
};
export const storageExitChecks = listExitChecks("hdfs", [checkDaemonExit], exitOptions);
const exitChecks = listExitChecks("hdfs", [checkExit()], exitOptions);

/** Finds a state in which nothing would make a NameNode active. */
export function checkElection({ snapshot }: HdfsInquiry): Promise<CheckResult> {
  const { nameNodes, controllers } = snapshot;
  const loading = nameNodes.find(({ memberState }) => memberState.kind === "starting");
  if (!nameNodes.some(({ memberState }) => memberState.kind === "standby"))
    return Promise.resolve(loading ? { causes: [createCause("hdfs/cause.loading", { member: loading.member })] } : {});
  if (isAutoFailoverEnabled(snapshot) === false)
    return Promise.resolve({ causes: [createCause("hdfs/cause.no-election", {})] });
  const areStopped = controllers.length > 0 && controllers.every(({ memberState }) => memberState.kind === "stopped");
  return Promise.resolve(areStopped ? { causes: [createCause("hdfs/cause.no-controller", {})] } : {});
}

export const checkControllerLogs = checkLogs<HdfsSnapshot>({
  of: selectRunning(({ kind }) => kind === "zkfc"),
  signs: [{ code: "hdfs/log.fencing-failed", pattern: /Unable to fence service by any configured method/ }],
  failure: /Exception handling the winning of election|Couldn't make .{1,200} active|Unable to fence/,
  endedBy: /Successfully transitioned NameNode .{1,200} to active state/,
});

export function listControllerLinks(inquiry: HdfsInquiry): readonly Link[] {
  const named = selectNamedIn("members")(inquiry).map(({ member }) => member);
  const controller = inquiry.snapshot.controllers.find(({ member }) => named.includes(member));
  return controller ? listZooKeeperLinks(controller.member, controller.memberConfig.settings.zooKeepers) : [];
}

/** Lists the links to the JournalNodes from the finding's NameNode, or else from the active one. */
export function listJournalLinks(inquiry: HdfsInquiry): readonly Link[] {
  const { snapshot, finding } = inquiry;
  const from = finding.subject.kind === "member" ? finding.subject.member : findActiveNameNode(snapshot)?.member;
  if (from === undefined) return [];
  return snapshot.journalNodes
    .filter(({ memberState }) => memberState.kind !== "stopped")
    .map(({ member, memberConfig: { settings } }) => ({
      from,
      to: member,
      ...parseAddress(settings.name, settings.port),
    }));
}

function checkCheckpointer(inquiry: HdfsInquiry): Promise<CheckResult> {
  if (selectCheckpointers(inquiry).length > 0) return Promise.resolve({});
  const facts = hasSingleNameNode(inquiry.snapshot) ? { topology: "single" } : {};
  return Promise.resolve({ causes: [createCause("hdfs/cause.no-checkpointer", facts)] });
}

export const checkpointChecks: readonly Check<HdfsSnapshot>[] = [
  checkCheckpointer,
  checkLogs({
    of: selectCheckpointers,
    signs: [{ code: "hdfs/cause.other-checkpoint", pattern: /Inconsistent checkpoint fields/ }],
    failure: /(?:Exception|Throwable Exception) in doCheckpoint/,
    endedBy: /Checkpoint done|Uploaded image with txid/,
  }),
];

export const checkCorruptionReports = checkLogs<HdfsSnapshot>({
  of: selectLeaders,
  signs: [
    { code: "hdfs/cause.corrupt-replica", pattern: /reportBadBlocks for block: \S+ on datanode: (?<address>[\w.:-]+)/ },
    { code: "hdfs/cause.corrupt-replica", pattern: /blk_\S+ added as corrupt on (?<address>[\w.:-]+)/ },
  ],
  isLoggedOnce: true,
});

export const failedDirectoryChecks = [
  checkFailedDirectories,
  checkLogs({
    failure: /DiskErrorException|Removing failed volume|failed volumes?: |Error reported on storage directory/,
    isLoggedOnce: true,
  }),
];

export const checkStartingMaster = checkLogs<HdfsSnapshot>({
  of: (inquiry) =>
    selectSubject(inquiry).filter(({ member }) => findDaemon(inquiry.snapshot, member)?.kind !== "datanode"),
});

export const journalNodesSkippedChecks: readonly Check<HdfsSnapshot>[] = [
  checkLinks(listJournalLinks),
  checkLogs({ of: selectLeaders, failure: /Remote journal \S+ failed to write txns/ }),
];

export const handlersBusyChecks: readonly Check<HdfsSnapshot>[] = [
  checkLogs({ failure: /lock held (?:for|at) \d+|Detected pause in JVM|Waited \d+ ms .{0,60}for a response/ }),
];

export const hdfsDiagnostics: EngineDiagnostics<typeof hdfsSettings, HdfsSnapshot> = {
  exitChecks,
  listFiles: (memberConfig) => ({
    directories: listDirectories(memberConfig),
    configuration: listConfigurationFiles("hdfs", memberConfig),
  }),
};
