import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, EngineDiscovery, HostDiscoveryResult, HostProcess } from "../../api/discovery";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { describeMember } from "./describe-member";
import { inspectProcess, isServerProcess, mysqlProcessNames } from "./inspect-process";
import { logIn } from "./log-in";
import { findStoppedServer } from "./stopped-server";
import { mysqlPrograms } from "./programs";

export const mysqlDiscovery: EngineDiscovery = {
  processNames: mysqlProcessNames,
  programs: mysqlPrograms,
  detect: async (access, context) => {
    const processes = await context.processes();
    const servers = processes.filter((process) => isServerProcess(process, processes));
    if (servers.length === 0) return findStoppedServer(access, context);
    return mergeDiscoveryResults(
      await Promise.all(servers.map((server) => discoverServer(access, context, server, servers.length > 1))),
    );
  },
};

async function discoverServer(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
  hasNeighbours: boolean,
): Promise<HostDiscoveryResult> {
  const installation = await inspectProcess(access, context, process, hasNeighbours);
  const login = await logIn(access, context, installation);
  if (login.settings === null) return { members: [], peers: [], problems: login.problems };
  const found = await describeMember(access, context, { ...installation, settings: login.settings }, login.report);
  return { ...found, problems: login.problems };
}
