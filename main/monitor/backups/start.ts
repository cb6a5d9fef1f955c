import { z } from "zod";
import { isSameBackupSource } from "../../../contract/logic/backups";
import type { BackupStatus } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { AnyEngine } from "../../engines/api/engine";
import { attachBackups } from "../../engines/api/known-backups";
import { readBackupSource, sourceRecordSchema, type BackupReadDeps, type SourceRecord } from "./read-source";
import { createBackupTracker, type BackupTracker } from "./tracker";
import type { Monitor, MonitorDeps } from "../poll/monitor";
import type { Probe, Reading } from "../../remote/probe/probe";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import type { LocalServices } from "../../services";
import { applyImportedLogin, getSavedLogins } from "../../fleet/inventory/logins";
import { logStoreFailure } from "../../base/store/store-error";

export interface BackupTracking {
  readonly tracker: BackupTracker;
  readonly access: BackupReadDeps;
  readonly listForPoll: NonNullable<MonitorDeps["listBackups"]>;
  /** Wraps an engine so that its plans know the cluster's backups. */
  readonly addToSnapshots: (engine: AnyEngine, cluster: Cluster) => AnyEngine;
  readonly findEvidence: Monitor["evidence"];
}

/** Connects the backup tracker to the hosts, the data directory and the monitor. */
export function startBackupTracking(
  context: LocalServices,
  { access, wire }: ConnectionsAndCredentials,
): BackupTracking {
  const { clock, inventory, hosts, findCluster } = context;
  const take = createProbeRunner({ clock, wire });
  const getClient = (node: string): ReturnType<typeof access.node> => {
    if (!getSavedLogins(inventory.read()).has(node))
      access.know(node, applyImportedLogin(hosts.read(), { host: node }));
    return access.node(node);
  };
  const backupAccess: BackupReadDeps = {
    clock,
    ask: async <T>(node: string, name: string, probe: Probe<T>) => {
      const results = await take(getClient(node), "backups", { [name]: probe }, new Map());
      // The runner returns a result for every probe, with the value of that probe's parser.
      return results[name] as { readonly reading: Reading<T>; readonly raw: string };
    },
    isRoot: (node) => {
      const state = getClient(node).state();
      return state.state === "ready" && state.isRoot;
    },
  };
  const stored = context.state.openDocument({ kind: "backups", schema: () => z.array(sourceRecordSchema) }, []);
  const logError = (error: unknown): void => logStoreFailure("backups", error);
  const backups = createBackupTracker({
    clock,
    readSource: (request) => readBackupSource(backupAccess, request),
    load: () => stored.read(),
    save: async (record) => {
      const isKept = ({ clusterId, status: { source } }: SourceRecord): boolean =>
        !(clusterId === record.clusterId && isSameBackupSource(source, record.status.source)) &&
        findCluster(clusterId)?.backups?.some((one) => isSameBackupSource(one, source)) === true;
      await stored.update((all) => [...all.filter(isKept), record]).catch(logError);
    },
  });
  return {
    tracker: backups,
    access: backupAccess,
    addToSnapshots: (engine, cluster) =>
      cluster.backups === undefined
        ? engine
        : withBackups(engine, () => backups.listStatuses(findCluster(cluster.clusterId) ?? cluster)),
    findEvidence: (clusterId, evidenceId) => {
      const cluster = findCluster(clusterId);
      return cluster && (backups.listEvidence(cluster).find(({ id }) => id === evidenceId) ?? null);
    },
    listForPoll: async (clusterId, { polledAt, isOneShot, describe }) => {
      backups.notePoll(clusterId, polledAt, describe);
      const cluster = findCluster(clusterId);
      if (cluster?.backups === undefined) return { sources: [], evidence: [] };
      if (isOneShot) await backups.read(cluster, { isHurried: true });
      else if (context.core.watch) backups.read(cluster, { isHurried: false }).catch(logError);
      return {
        sources: backups.listStatuses(cluster),
        evidence: backups.listEvidence(cluster).map(({ raw: _raw, problem: _problem, ...evidence }) => evidence),
      };
    },
  };
}

function withBackups(engine: AnyEngine, listStatuses: () => readonly BackupStatus[]): AnyEngine {
  return {
    ...engine,
    open: (use) =>
      engine.open((opened) =>
        use({
          ...opened,
          reading: {
            ...opened.reading,
            snapshot: (members) => attachBackups(opened.reading.snapshot(members), listStatuses()),
          },
        }),
      ),
  };
}
