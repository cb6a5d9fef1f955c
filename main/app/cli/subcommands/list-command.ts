import type { ClusterSummary } from "../../../../contract/model/assessment";
import { systemClock } from "../../../base/clock";
import { openInventory } from "../../core/saved-clusters";
import { sendCoreRequest, type CommandOutput } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { formatOwnFault } from "../own-fault-text";

type ListedCluster = Pick<ClusterSummary, "clusterId" | "name" | "engine" | "environment" | "memberCount" | "nodes">;

export const listClustersCommand: CliCommandUsingBackend = {
  name: "list",
  arguments: "",
  options: ["damage-seen"],
  examples: ["list", "list --json"],
  access: "read",
  runWithoutCore: (output, directory, _args, options) => {
    if (options["damage-seen"]) return null;
    const { corruptFiles, inventory, state } = openInventory(directory, systemClock);
    const clusters = inventory.read();
    state.close();
    for (const notice of corruptFiles.listUnacknowledged()) output.deps.err(formatOwnFault(output, notice));
    return printClusters(
      output,
      clusters.map(({ environment = null, members, nodes, ...cluster }) => {
        return { ...cluster, environment, memberCount: members.length, nodes: nodes.map(({ node }) => node) };
      }),
    );
  },
  run: async (context, _args, options) => {
    if (options["damage-seen"])
      for (const { damageId } of await sendCoreRequest(context, "damage:read", undefined))
        await sendCoreRequest(context, "damage:acknowledge", { damageId });
    return printClusters(context, await sendCoreRequest(context, "fleet:read", undefined));
  },
};

function printClusters({ data, deps }: CommandOutput, fleet: readonly ListedCluster[]): number {
  const clusters = fleet.map(({ clusterId, name, engine, environment, memberCount, nodes }) => {
    return { clusterId, name, engine, environment, memberCount, hosts: nodes };
  });
  data({ clusters });
  for (const { name, engine, memberCount } of fleet) deps.out(`${name}\t${engine}\t${memberCount}`);
  return 0;
}
