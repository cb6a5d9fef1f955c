import type { Message } from "../../../../contract/i18n/message";
import type { HttpLogin } from "../../../remote/probe/probe";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, HostDiscoveryResult } from "../../api/discovery";
import { getInitialTlsSettings, getTlsOptions, type TlsSettings } from "../../shared/network/tls";
import type { YarnApplication } from "../../shared/yarn-applications/applications";
import { type FoundYarnApplications, findYarnApplications } from "../../shared/yarn-applications/discovery";
import { parseConfiguration } from "../reading/rest/cluster";
import { isTlsRedirect } from "../reading/rest/response";
import type { NetworkAddress } from "../settings";
import { runningApplicationsPath } from "../reading/yarn-application";
import { fetchJobStorage, fetchRest, formatStorage } from "./query";

/**
 * Finds the running Flink applications on each ResourceManager's host. From any other YARN host, the discovery of YARN
 * itself leads there.
 */
export async function discoverYarnApplications(
  access: HostSshClient,
  context: DiscoveryContext,
): Promise<readonly HostDiscoveryResult[]> {
  const found = await findYarnApplications("flink", access, context, runningApplicationsPath);
  return Promise.all(found.map((one) => describeApplications(access, context, one)));
}

async function describeApplications(
  access: HostSshClient,
  context: DiscoveryContext,
  { resourceManager, applications, yarnKey }: FoundYarnApplications,
): Promise<HostDiscoveryResult> {
  const found = await Promise.all(
    applications.map(async (one) => ({ ...one, ...(await queryJobManager(context, one.address)) })),
  );
  return {
    members: found.map((application) => {
      const followsName = hasOwnName(application, applications);
      const { id, name, user } = application;
      const settings = {
        kind: "application",
        ...resourceManager,
        ...application.settings,
        applicationId: id,
        applicationName: name,
        followsName,
        account: user,
      };
      return {
        clusterKeys: [`${yarnKey} ${id}`],
        clusterName: followsName ? name : id,
        part: "flink",
        member: { node: access.node, settings },
      };
    }),
    peers: [],
    problems: found.flatMap(({ problems }) => problems),
  };
}

/** The names that Flink gives to an application unless `yarn.application.name` is set. */
const defaultNames = /^Flink (?:session cluster|per-job cluster|Application Cluster)/;

/** Only a name that no other application has shows that a later application is a resubmission of this one. */
function hasOwnName({ id, name, user }: YarnApplication, all: readonly YarnApplication[]): boolean {
  return (
    !defaultNames.test(name) && !all.some((other) => other.id !== id && other.name === name && other.user === user)
  );
}

async function queryJobManager(
  context: DiscoveryContext,
  address: NetworkAddress | null,
): Promise<{ readonly settings: Readonly<Record<string, string | boolean>>; readonly problems: readonly Message[] }> {
  if (address === null) return { settings: { mode: "" }, problems: [] };
  const initial = getInitialTlsSettings(context);
  const toLogin = (tls: TlsSettings): HttpLogin => ({
    service: "JobManager",
    target: { kind: "tcp", ...address },
    tls: getTlsOptions(tls),
  });
  try {
    const tls = { ...initial, tls: isTlsRedirect(await fetchRest(context, toLogin(initial), "/config")) };
    const configuration = parseConfiguration(await fetchRest(context, toLogin(tls), "/jobmanager/config"));
    const { highAvailability, zooKeepers, electionPath, target } = configuration;
    const storage = formatStorage(configuration, await fetchJobStorage(context, toLogin(tls)));
    const mode = ["embedded", "yarn-application", "yarn-per-job"].includes(target ?? "") ? "application" : "session";
    return { settings: { mode, ...tls, highAvailability, zooKeepers, electionPath, storage }, problems: [] };
  } catch (error) {
    return { settings: { mode: "" }, problems: [context.describeReason(error)] };
  }
}
