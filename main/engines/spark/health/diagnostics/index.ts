import { getNamedMember, readFacts } from "../../../../../contract/i18n/facts";
import type { CheckResult, EngineDiagnostics, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { parseAddress } from "../../../shared/hadoop/configuration";
import { listZooKeeperLinks } from "../../../shared/hadoop/investigations";
import { checkEach, createCause, selectSubject } from "../../../shared/investigate/causes";
import { checkHostReachable } from "../../../shared/investigate/check-host";
import { checkLinks, type Link } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkMasterAddress } from "../../../shared/investigate/check-master-address";
import { checkServerDisk } from "../../../shared/investigate/check-server-disk";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { getValue } from "../../reading/probes";
import type { sparkSettings } from "../../settings";
import { findMasterAt, findMember, listUnknownMasters, type SparkMember, type SparkSnapshot } from "../../snapshot";
import { checkExit } from "../../../shared/investigate/check-exit";
import { listExitChecks } from "../../../shared/process/exit-checks";
import type { DirectoryFacts } from "../facts";
import { explainSparkContent, listSparkFiles } from "./files";

type SparkInquiry = Inquiry<SparkSnapshot>;

/** Lists the finding's worker, or all workers if it is about the master. */
function listWorkers({ snapshot, finding }: SparkInquiry): readonly SparkMember[] {
  const workers = snapshot.daemons.filter(({ kind }) => kind === "worker");
  const own = workers.filter(({ member }) => member === getNamedMember(finding.facts));
  return own.length > 0 ? own : workers;
}

export function checkLeaderAddress(inquiry: SparkInquiry): Promise<CheckResult> {
  const { leader } = inquiry.snapshot;
  const status = getValue(leader?.readings.master);
  if (leader === null || status === null) return Promise.resolve({});
  const address = parseAddress(status.address, leader.memberConfig.settings.rpcPort);
  const master = {
    member: leader.member,
    ...address,
    setting: "SPARK_MASTER_HOST",
    restartAction: "spark/restart-daemon",
  };
  return checkMasterAddress(
    inquiry,
    master,
    listWorkers(inquiry).map(({ node }) => node),
  );
}

function checkMasterUrl(inquiry: SparkInquiry): Promise<CheckResult> {
  const { snapshot } = inquiry;
  const [worker] = listWorkers(inquiry);
  const [leader, status] = [snapshot.leader, getValue(snapshot.leader?.readings.master)];
  if (worker === undefined || leader === null || status === null) return Promise.resolve({});
  const known = worker.configuration?.masters ?? [];
  const isLocal = (address: string): boolean => isLocalOnlyAddress(parseAddress(address, 0).host);
  const isAstray = known.length > 0 && known.every(isLocal) && worker.node !== leader.node;
  if (!isAstray && !listUnknownMasters(snapshot, worker).includes(leader)) return Promise.resolve({});
  const facts = {
    member: worker.member,
    leader: leader.member,
    url: `spark://${known.join(",")}`,
    address: status.address,
  };
  return Promise.resolve({ causes: [createCause("spark/cause.master-url", facts, { recoveries: [] })] });
}

/** Lists the addresses in a worker's master URL that may be the active master's. */
function listMasterLinks(inquiry: SparkInquiry): readonly Link[] {
  const { snapshot } = inquiry;
  const [worker] = listWorkers(inquiry);
  if (worker === undefined) return [];
  const links = (worker.configuration?.masters ?? []).map((address) => ({
    from: worker.member,
    to: findMasterAt(snapshot, worker, address)?.member,
    ...parseAddress(address, 7077),
  }));
  const toLeader = links.filter(({ to }) => to === snapshot.leader?.member);
  return toLeader.length > 0 ? toLeader : links.filter(({ to }) => to === undefined);
}

export const workerChecks = [
  checkHostReachable,
  checkLeaderAddress,
  checkMasterUrl,
  checkLinks(listMasterLinks),
  checkLogs({
    signs: [
      { code: "spark/log.other-version", pattern: /InvalidClassException/ },
      { code: "spark/cause.authentication", pattern: /SaslException|Expected SaslMessage|Unknown challenge message/ },
    ],
    failure: /Failed to connect to master|Connection to master failed/,
    endedBy: /Successfully registered with master/,
  }),
];

export function listStoreLinks({ snapshot, finding }: SparkInquiry): readonly Link[] {
  const master = findMember(snapshot, getNamedMember(finding.facts) ?? "");
  return master === null ? [] : listZooKeeperLinks(master.member, master.store?.zooKeepers ?? "");
}

export function selectMasters({ snapshot, servers }: SparkInquiry): readonly InvestigatedServer[] {
  return servers.filter(({ member, isStopped }) => !isStopped && findMember(snapshot, member)?.kind === "master");
}

export function checkMastersRun(inquiry: SparkInquiry): Promise<CheckResult> {
  const areStopped = inquiry.snapshot.masters.every(({ memberState }) => memberState.kind === "stopped");
  return Promise.resolve(
    areStopped ? { causes: [createCause("spark/cause.masters-stopped", {}, { repair: null })] } : {},
  );
}

export function checkWorkersRun(inquiry: SparkInquiry): Promise<CheckResult> {
  const areStopped = listWorkers(inquiry).every(({ memberState }) => memberState.kind === "stopped");
  return Promise.resolve(
    areStopped ? { causes: [createCause("spark/cause.workers-stopped", {}, { repair: null })] } : {},
  );
}

export function checkFillingDirectory(inquiry: SparkInquiry): Promise<CheckResult> {
  const paths = [readFacts<DirectoryFacts>(inquiry.finding.facts).directory ?? ""];
  return checkEach(selectSubject(inquiry), (server) => checkServerDisk(inquiry, server, paths));
}

const exitChecks = listExitChecks("spark", [checkExit()]);

export const sparkDiagnostics: EngineDiagnostics<typeof sparkSettings, SparkSnapshot> = {
  exitChecks,
  listFiles: listSparkFiles,
  explainContent: explainSparkContent,
};
