// Investigates NodeManagers that do not reach the ResourceManager, or report that they are unhealthy.
import { readFacts } from "../../../../../contract/i18n/facts";
import { withoutRepair } from "../../../../../contract/logic/diagnoses";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { parseAddress } from "../../../shared/hadoop/configuration";
import { checkWorkerRoute, type WorkerRoute } from "../../../shared/hadoop/investigations";
import { parseYarnLayout } from "../../../shared/hadoop/yarn-layout";
import { checkEach, createCause, hasCause, mergeResults, selectSubject } from "../../../shared/investigate/causes";
import { checkLog } from "../../../shared/investigate/check-logs";
import { checkMasterAddress } from "../../../shared/investigate/check-master-address";
import { checkPaths } from "../../../shared/investigate/check-paths";
import { checkServerDisk } from "../../../shared/investigate/check-server-disk";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { findActiveResourceManager, findDaemon, type ResourceManager, type YarnSnapshot } from "../../snapshot";
import type { NodeManagerFacts, HealthReportFacts } from "../facts";

type YarnInquiry = Inquiry<YarnSnapshot>;

const hostSetting = "yarn.resourcemanager.hostname";
const trackerSetting = "yarn.resourcemanager.resource-tracker.address";

function getMasterHost({ memberConfig, node }: ResourceManager): string {
  const { host } = parseAddress(memberConfig.settings.name, 0);
  return isLocalOnlyAddress(host) ? node : host;
}

export async function checkRegistration(inquiry: YarnInquiry): Promise<CheckResult> {
  const { snapshot } = inquiry;
  const active = findActiveResourceManager(snapshot);
  const workers = selectSubject(inquiry).filter(({ member }) => findDaemon(snapshot, member)?.kind === "nodemanager");
  if (active === null || workers.length === 0) return {};
  const { name, trackerPort: port } = active.memberConfig.settings;
  const { host } = parseAddress(name, 0);
  const master = { member: active.member, host, port, setting: hostSetting, restartAction: "yarn/restart-daemon" };
  const listening = await checkMasterAddress(
    inquiry,
    master,
    workers.map(({ node }) => node),
  );
  if (hasCause(listening)) return listening;
  return mergeResults([listening, await checkEach(workers, (server) => checkNodeManager(inquiry, server))]);
}

async function checkNodeManager(inquiry: YarnInquiry, server: InvestigatedServer): Promise<CheckResult> {
  const config = findDaemon(inquiry.snapshot, server.member)?.memberConfig;
  const route = config ? await checkWorkerRoute(inquiry, server, config, describeRoute(inquiry.snapshot)) : {};
  if (hasCause(route)) return route;
  const log = await checkLog(inquiry, server, {
    failure:
      /Caught exception in status-updater|Unexpected error starting NodeStatusUpdater|Retrying connect to server/,
    endedBy: /Registered with ResourceManager/,
  });
  return mergeResults([route, log]);
}

function describeRoute({ resourceManagers }: YarnSnapshot): WorkerRoute {
  return {
    engine: "yarn",
    masters: resourceManagers.map((one) => ({
      member: one.member,
      node: one.node,
      host: getMasterHost(one),
      takesWorkers: one.memberState.kind === "active",
    })),
    patterns: [
      `${hostSetting}*`,
      `${trackerSetting}*`,
      "yarn.resourcemanager.ha.enabled",
      "yarn.resourcemanager.ha.rm-ids",
    ],
    listAddresses: (site) => parseYarnLayout(site).resourceManagers.map(({ tracker }) => tracker),
    describeSetting: (site, { host }) => {
      const tracker = site.setting(trackerSetting);
      return tracker === null
        ? { setting: hostSetting, value: host, file: "yarn-site.xml" }
        : { setting: trackerSetting, value: `${host}:${parseAddress(tracker, 8031).port}`, file: "yarn-site.xml" };
    },
  };
}

/**
 * Lists the directories in a health report, in the forms of Hadoop 2.7 and of later versions:
 * ```
 * 1/1 local-dirs are bad: /data/1/local; 1/1 log-dirs are bad: /data/1/logs
 * 1/1 local-dirs usable space is below configured utilization percentage/no more usable space [ /data/1/local : used space above threshold of 90.0% ] ;
 * ```
 */
export function listBadDirectories(report: string): readonly string[] {
  if (!/\b(?:local|log)-dirs /.test(report)) return [];
  return [...new Set(report.match(/(?<=^|[\s,[])\/[^\s,;:\]]+/g) ?? [])];
}

export async function checkHealthReport(inquiry: YarnInquiry): Promise<CheckResult> {
  const { name: member = "", said: report = "" } = readFacts<NodeManagerFacts & HealthReportFacts>(
    inquiry.finding.facts,
  );
  const paths = listBadDirectories(report);
  const rest = { quotes: [{ member, at: null, text: report }], recoveries: [] };
  const servers = inquiry.servers.filter((one) => one.member === member);
  const facts = { member, paths: paths.join(", ") };
  if (/used space above threshold|free space below limit/.test(report)) {
    const usage = await checkEach(servers, (server) => checkServerDisk(inquiry, server, paths));
    const limit = createCause("yarn/cause.disk-limit", facts, rest);
    // What fills the disk comes first in the chain, so the repair is its own.
    return mergeResults([usage, { causes: [hasCause(usage) ? withoutRepair(limit) : limit] }]);
  }
  const obstacle = await checkEach(servers, (server) => checkPaths(inquiry, server, paths));
  if (hasCause(obstacle)) return obstacle;
  return {
    causes: [createCause(paths.length === 0 ? "yarn/cause.health-check" : "yarn/cause.bad-directories", facts, rest)],
  };
}
