// Finds in a server's files why it cannot start, or why they fill its disk.
import { readSubject } from "../../../../../contract/i18n/facts";
import type { Cause } from "../../../../../contract/model/diagnosis";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type {
  CheckResult,
  Inquiry,
  InvestigatedServer,
  MeasuredContent,
  ServerFiles,
} from "../../../api/investigation";
import { resolveLookups } from "../../../api/lookups";
import { createCause } from "../../../shared/investigate/causes";
import { locateTool } from "../../../shared/investigate/locate-tool";
import { filterFile, isInContainer, locateOnHost } from "../../../shared/start/server-files/read";
import { readDataDirectories } from "../../recovery/safety/configuration";
import { listDataFaults } from "../../recovery/safety/damage";
import { readDataFiles } from "../../recovery/safety/history";
import { hasServerId, type ZookeeperMemberConfig } from "../../settings";
import { findServer, type EnsembleSnapshot } from "../../snapshot";

/** ZooKeeper's purge refuses to keep fewer snapshots. */
const keptSnapshotCount = 3;
/** The files beside zoo.cfg that hold JVM options. The last is Debian's. */
const startFiles = ["java.env", "zookeeper-env.sh", "environment"];

export function listZookeeperFiles({ settings }: ZookeeperMemberConfig): ServerFiles {
  const entries = [
    { pattern: /^snapshot\./, content: "zookeeper/content.snapshots" },
    { pattern: /^log\./, content: "zookeeper/content.transaction-logs" },
  ] as const;
  const directories = [...new Set([settings.dataDirectory, settings.dataLogDirectory])].filter((path) => path !== "");
  return {
    directories: directories.map((path) => ({
      path: `${path}/version-2`,
      content: "investigate/content.data",
      entries,
    })),
    configuration: [settings.configFile, ...startFiles.map((name) => settings.configFile.replace(/[^/]+$/, name))],
  };
}

export async function checkDataFiles(
  { snapshot, read }: Inquiry<EnsembleSnapshot>,
  { member, node }: InvestigatedServer,
): Promise<CheckResult> {
  const server = findServer(snapshot, member);
  if (server === null) return {};
  const faults = await resolveLookups(read, (lookUp) => listDataFaults(server, lookUp));
  const recoveries = [{ action: "zookeeper/resync-server", target: member }];
  const causes = faults.map((fault): Cause => {
    if (fault.code !== "zookeeper/log-empty")
      return createCause(
        "zookeeper/cause.files-incomplete",
        { ...fault.facts, cause: describeFault(fault.code) },
        { recoveries },
      );
    // Deleting the empty file loses nothing, so no recovery is suggested in its place.
    const commands = [{ node, text: quoteShellArgs(["rm", String(readSubject(fault.facts).path)]) }];
    return createCause("zookeeper/cause.empty-log", fault.facts, { commands, recoveries: [] });
  });
  return { causes };
}

function describeFault(code: string): "snapshot" | "epochs" {
  return code === "zookeeper/snapshot-missing" ? "snapshot" : "epochs";
}

export async function checkServerId(
  { snapshot, read }: Inquiry<EnsembleSnapshot>,
  { member, node }: InvestigatedServer,
): Promise<CheckResult> {
  const server = findServer(snapshot, member);
  if (server === null || !hasServerId(server)) return {};
  if (isInContainer(server) || server.memberConfig.settings.isRunByHbase) return {};
  const file = await resolveLookups(read, (lookUp) => {
    const path = locateOnHost(server, `${readDataDirectories(server, lookUp).dataDir}/myid`);
    return filterFile(server, lookUp, path, ":");
  });
  if (file.kind !== "absent") return {};
  const commands = [{ node, text: `echo ${server.serverId} > ${quoteShellArgs([file.path])}` }];
  const facts = { member, path: file.path, id: String(server.serverId) };
  return { causes: [createCause("zookeeper/cause.no-myid", facts, { commands, recoveries: [] })] };
}

/** Names the purge command, unless a purge would find nothing to delete. */
export async function explainDataGrowth(
  inquiry: Inquiry<EnsembleSnapshot>,
  { server: { member, node, account }, content, path, bytes }: MeasuredContent,
): Promise<Cause | null> {
  const server = findServer(inquiry.snapshot, member);
  if (server === null || !["zookeeper/content.snapshots", "zookeeper/content.transaction-logs"].includes(content))
    return null;
  const files = await resolveLookups(inquiry.read, (lookUp) => readDataFiles(server, lookUp));
  if (files.kind !== "files") return null;
  const facts = { member, account, content, path, bytes, count: files.snapshots.length };
  if (files.snapshots.length <= keptSnapshotCount) return createCause("zookeeper/cause.nothing-to-purge", facts);
  if (isInContainer(server)) return null;

  const { configFile } = server.memberConfig.settings;
  const usualHomes = ["/usr/share/zookeeper", "/opt/zookeeper"];
  const tool = await locateTool(inquiry, node, ["zkCleanup.sh"], { configFile, usualHomes });
  const commands = [{ node, text: quoteShellArgs([tool, "-n", String(keptSnapshotCount)]) }];
  return createCause("zookeeper/cause.not-purged", facts, { commands });
}
