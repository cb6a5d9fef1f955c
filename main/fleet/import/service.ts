import type { RequestInput } from "../../../contract/ipc/channels";
import type { ImportedHost, ImportOutcome, ImportPreview } from "../../../contract/model/hosts";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import { applyHostImportDiff, diffImportedHosts, keepWorkingLogins, type HostImportDiff } from "./compare-hosts";
import type { ParsedHosts } from "./parse-result";
import type { HostFileImportResult, ImportChoices } from "./read-hosts";
import type { StoredDocument } from "../../base/store/state";
import { RequestError } from "../../base/ipc/request-error";

export interface HostImportService {
  /**
   * Prompts the user for a file and returns the changes that importing it would make. Returns null if no file was
   * chosen.
   */
  preview(request: RequestInput<"hosts:preview-import">): Promise<ImportPreview | null>;
  /**
   * Saves the host changes that were shown in the import preview with this ID. Throws RequestError if a recovery is in
   * progress or the saved hosts have changed since the preview.
   */
  accept(importId: string): Promise<ImportOutcome>;
  /** Throws RequestError if a recovery is in progress. */
  save(host: ImportedHost): Promise<void>;
}

export interface HostImportDeps {
  readonly hosts: StoredDocument<ImportedHost[]>;
  readonly clusters: () => readonly Cluster[];
  readonly choosePath: (isFolder: boolean) => Promise<string | null>;
  readonly read: (path: string, choices: ImportChoices) => Promise<HostFileImportResult>;
  readonly newId: () => string;
  /** Throws RequestError if any cluster has a recovery that is running or unresolved. */
  readonly refuseWhileRecovering: () => void;
  /** Called after an import, because the connection settings of hosts may have changed. */
  readonly changed: () => void;
}

export function createHostImportService(deps: HostImportDeps): HostImportService {
  let shown: { readonly preview: ImportPreview; readonly found: ParsedHosts } | null = null;
  const listClustersUsingHost = (name: string): readonly string[] =>
    deps
      .clusters()
      .filter(({ nodes }) => nodes.some(({ login }) => login.host === name))
      .map((cluster) => cluster.name);
  const diffHosts = (now: readonly ImportedHost[], found: ParsedHosts, path: string): HostImportDiff =>
    diffImportedHosts(now, found, path, listClustersUsingHost);
  const selectImported = (now: readonly ImportedHost[], found: ParsedHosts): ParsedHosts =>
    keepWorkingLogins(
      found,
      now,
      new Set(deps.clusters().flatMap(({ nodes }) => nodes.map(({ login }) => login.host))),
    );

  return {
    preview: async ({ isFolder = false, isSameFile, ...choices }) => {
      const path = isSameFile === true && shown !== null ? shown.preview.path : await deps.choosePath(isFolder);
      if (path === null) return null;
      const { format, encoding = null, found } = await deps.read(path, choices);
      const imported = selectImported(deps.hosts.read(), found);
      const preview: ImportPreview = {
        importId: deps.newId(),
        path,
        format,
        encoding,
        columns: [...(found.columns ?? [])],
        sheets: [...(found.sheets ?? [])],
        ...diffHosts(deps.hosts.read(), imported, path),
        unreadable: [...found.unreadable],
        notTaken: [...imported.notTaken],
      };
      shown = { preview, found };
      return preview;
    },
    accept: async (importId) => {
      if (shown?.preview.importId !== importId)
        throw new RequestError("not-found", createMessage("request/import-gone"));
      const { preview, found } = shown;
      const { added, changed, gone, unchangedCount } = preview;
      await deps.hosts.update((now) => {
        // Check for a running recovery while holding the file lock, because one may have started during the wait for
        // the lock.
        deps.refuseWhileRecovering();
        const difference = diffHosts(now, selectImported(now, found), preview.path);
        if (JSON.stringify(difference) !== JSON.stringify({ added, changed, gone, unchangedCount }))
          throw new RequestError("refused", createMessage("request/import-overtaken"));
        return applyHostImportDiff(now, difference);
      });
      shown = null;
      deps.changed();
      const removed = gone.filter(({ kept }) => kept === null).length;
      return { added: added.length, changed: changed.length, removed };
    },
    save: async (host) => {
      await deps.hosts.update((now) => {
        deps.refuseWhileRecovering();
        return [...now.filter(({ name }) => name !== host.name), host];
      });
      deps.changed();
    },
  };
}
