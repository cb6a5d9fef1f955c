// Stands in for the cluster of a backup that is opened although that cluster was never added.
import { createMessage } from "../../../contract/i18n/message";
import { findLastSuccess } from "../../../contract/logic/backups";
import { getUnsavedId } from "../../../contract/logic/restore";
import type { BackupSourceSettings } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import { rejectInvalidSource } from "../../monitor/backups/handlers";
import type { EngineBackups, SqlDialect } from "../../engines/api/backups";
import { listLoadedEngines } from "../../engines/registry";
import { readValue, Refusal } from "./deps";
import { refreshSources, type RestoreServices } from "./operations";
import { createDumpDialectProbe } from "./program";

function buildCluster(source: BackupSourceSettings, wanted?: SqlDialect): Cluster {
  const fits = ({ dialect, tools }: Pick<EngineBackups<unknown>, "dialect" | "tools">): boolean =>
    dialect !== undefined && dialect === (wanted ?? dialect) && tools.includes(source.tool);
  const engine = listLoadedEngines().find((one) => one.open(({ backups }) => backups !== undefined && fits(backups)));
  if (engine === undefined)
    throw new Refusal(createMessage("restore/unsupported", { tool: `backup/tool.${source.tool}` }));
  rejectInvalidSource(source, engine);
  const backups = [{ ...source, name: source.tool }];
  const { node } = source;
  return { clusterId: getUnsavedId(node), name: node, engine: engine.id, nodes: [], members: [], addedAt: 0, backups };
}

/** A tool belongs to one kind of server, but a dump must say itself which has written it. Throws Refusal. */
export async function describeUnsavedCluster(deps: RestoreServices, source: BackupSourceSettings): Promise<Cluster> {
  const cluster = buildCluster(source);
  if (source.tool !== "dump") return cluster;
  await refreshSources(deps, cluster);
  // A run that failed may have left a file without its first lines.
  const newest = findLastSuccess(deps.backups.tracker.listStatuses(cluster)[0]?.reading ?? null);
  if (newest === undefined) return cluster;
  return buildCluster(source, await readValue(deps, source.node, createDumpDialectProbe(newest.label)));
}
