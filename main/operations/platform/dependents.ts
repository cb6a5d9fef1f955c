// Names what a plan takes down with its cluster: the saved clusters that rely on it, and Hadoop services that were never added.
import { createMessage } from "../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../contract/model/warning";
import type { Cluster } from "../../../contract/model/inventory";
import { buildForEachProcessScript } from "../../engines/shared/process/process-liveness";
import { createOnDemandReader } from "../../monitor/activity/server-load";
import { ValueUnavailableError, type Probe, type Reading } from "../../remote/probe/probe";
import type { Services } from "../../services";
import { findPlatformGraph, type PlatformGraph } from "../../fleet/inventory/platform-graph";
import { measureAbsence } from "../../monitor/problems/service-fault";

/** The servers that every Hadoop distribution runs on top of HDFS and ZooKeeper. */
const knownDependents = [
  { engine: "hbase", name: "HBase Master", mainClass: "hadoop.hbase.master.HMaster", needs: ["hdfs", "zookeeper"] },
  {
    engine: "hbase",
    name: "HBase RegionServer",
    mainClass: "hadoop.hbase.regionserver.HRegionServer",
    needs: ["hdfs", "zookeeper"],
  },
  { engine: "hive", name: "Hive metastore", mainClass: "hadoop.hive.metastore.HiveMetaStore", needs: ["hdfs"] },
  { engine: "hive", name: "HiveServer2", mainClass: "hive.service.server.HiveServer2", needs: ["hdfs", "zookeeper"] },
];

export const savedDependentsCode = "platform/warning.dependents";
const maxNamedHosts = 5;

const printMainClass = `case $line in ${knownDependents.map(({ mainClass }) => `*org.apache.${mainClass}*) echo ${mainClass};;`).join(" ")} esac`;

/** Lists the main classes of the known dependents that run on a host. */
const dependentsProbe: Probe<readonly string[]> = {
  ask: {
    kind: "read",
    script: `${buildForEachProcessScript({ name: "java", words: ["org.apache."], control: "" }, printMainClass)}
[ -r /proc/1/stat ] || echo hidden`,
  },
  parse: (text) => {
    const lines = text.split("\n");
    if (lines.includes("hidden")) throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
    return lines;
  },
};

interface DependentsDeps extends Pick<Services, "access" | "wire" | "clock" | "inventory"> {
  readonly monitor: Pick<Services["monitor"], "latest">;
}

/** Returns the warnings for a plan during which the cluster does not serve. */
export async function listDependentWarnings(deps: DependentsDeps, cluster: Cluster): Promise<readonly Warning[]> {
  const graph = findPlatformGraph(deps.inventory.read(), cluster.clusterId);
  const running = graph.listDependents(cluster.clusterId).filter(({ clusterId }) => {
    const assessment = deps.monitor.latest(clusterId);
    return assessment === null || measureAbsence(assessment) < 1;
  });
  const hasKnownDependents = knownDependents.some(({ needs }) => needs.includes(cluster.engine));
  const nodes = new Set(hasKnownDependents ? graph.clusters.flatMap((one) => one.nodes.map(({ node }) => node)) : []);
  const read = createOnDemandReader(deps);
  const readings = await Promise.all(
    [...nodes].map(async (node) => [node, await read(node, dependentsProbe)] as const),
  );
  return describeDependents(cluster, running, graph, new Map(readings));
}

export function describeDependents(
  { name, engine }: Pick<Cluster, "name" | "engine">,
  saved: readonly Pick<Cluster, "name" | "engine">[],
  { clusters }: Pick<PlatformGraph, "clusters">,
  readings: ReadonlyMap<string, Reading<readonly string[]>>,
): readonly Warning[] {
  const isSaved = (dependent: string, node: string): boolean =>
    clusters.some((one) => one.engine === dependent && one.members.some((member) => member.node === node));
  const listNodes = (test: (reading: Reading<readonly string[]>, node: string) => boolean): readonly string[] =>
    [...readings].filter(([node, reading]) => test(reading, node)).map(([node]) => node);
  const unsaved = knownDependents
    .filter(({ needs }) => needs.includes(engine))
    .map((one) => ({
      ...one,
      nodes: listNodes(
        (seen, node) => seen.kind === "value" && seen.value.includes(one.mainClass) && !isSaved(one.engine, node),
      ),
    }))
    .filter(({ nodes }) => nodes.length > 0);
  const hidden = listNodes(({ kind }) => kind === "not-there");
  const names = saved.map((one) => one.name).join(", ");
  const servers = unsaved.map((one) => `${one.name} (${formatHosts(one.nodes)})`).join(", ");
  const hasHbase = (found: readonly { readonly engine: string }[]): string =>
    String(found.some((one) => one.engine === "hbase"));
  return [
    names === ""
      ? null
      : createWarning(savedDependentsCode, ["some-clients-refused during-run"], {
          name,
          names,
          hasHbase: hasHbase(saved),
        }),
    servers === ""
      ? null
      : createWarning("platform/warning.unsaved-dependents", ["some-clients-refused during-run"], {
          name,
          servers,
          hasHbase: hasHbase(unsaved),
        }),
    hidden.length === 0
      ? null
      : createWarning("platform/warning.dependents-unread", ["some-clients-refused unchecked"], {
          nodes: formatHosts(hidden),
        }),
  ].filter((one) => one !== null);
}

function formatHosts(nodes: readonly string[]): string {
  const more = nodes.length > maxNamedHosts ? [`+${nodes.length - maxNamedHosts}`] : [];
  return [...nodes.toSorted().slice(0, maxNamedHosts), ...more].join(", ");
}
