import type { Takes } from "../../../contract/ipc/channels";
import type {
  ColumnChoice,
  ImportedHost,
  ImportFormat,
  ImportOutcome,
  ImportPreview,
} from "../../../contract/model/hosts";
import type { Cluster, Login } from "../../../contract/model/inventory";
import { sentence } from "../../../contract/i18n/message";
import { acceptHosts, compareHosts, type HostDifference } from "../../import/compare-hosts";
import type { FoundHosts } from "../../import/found";
import type { ReadFile } from "../../import/read-hosts";
import type { Document } from "../../store/durable-file";
import { RequestError } from "../ipc/dispatch";

export interface ImportDesk {
  /**
   * Prompts the user for a file and returns the changes that importing it would make. Returns null if no file was
   * chosen.
   */
  preview(request: Takes<"hosts:preview-import">): Promise<ImportPreview | null>;
  /**
   * Applies exactly the changes shown in the preview with this ID. Throws RequestError if a recovery is in progress or
   * the saved hosts have changed since the preview.
   */
  accept(importId: string): Promise<ImportOutcome>;
}

export interface ImportParts {
  readonly hosts: Document<ImportedHost[]>;
  readonly clusters: () => readonly Cluster[];
  readonly choosePath: () => Promise<string | null>;
  readonly read: (path: string, format: ImportFormat | null, columns: readonly ColumnChoice[]) => Promise<ReadFile>;
  readonly newId: () => string;
  /** Throws RequestError if any cluster has a recovery that is running or unresolved. */
  readonly refuseWhileRecovering: () => void;
  /** Called after an import, because the connection settings of hosts may have changed. */
  readonly changed: () => void;
}

export function createImportDesk(parts: ImportParts): ImportDesk {
  let shown: { readonly preview: ImportPreview; readonly found: FoundHosts } | null = null;
  const clustersOf = (name: string): readonly string[] =>
    parts
      .clusters()
      .filter(({ nodes }) => nodes.some(({ login }) => login.host === name))
      .map((cluster) => cluster.name);
  const differenceOf = (now: readonly ImportedHost[], found: FoundHosts, path: string): HostDifference =>
    compareHosts(now, found, path, clustersOf);

  return {
    preview: async ({ format: asked, columns = [], isSameFile }) => {
      const path = isSameFile === true && shown !== null ? shown.preview.path : await parts.choosePath();
      if (path === null) return null;
      const { format, encoding = null, found } = await parts.read(path, asked, columns);
      const preview: ImportPreview = {
        importId: parts.newId(),
        path,
        format,
        encoding,
        columns: [...(found.columns ?? [])],
        ...differenceOf(parts.hosts.read(), found, path),
        unreadable: [...found.unreadable],
        notTaken: [...found.notTaken],
      };
      shown = { preview, found };
      return preview;
    },
    accept: async (importId) => {
      if (shown?.preview.importId !== importId) throw new RequestError("not-found", sentence("request/import-gone"));
      const { preview, found } = shown;
      const { added, changed, gone, unchangedCount } = preview;
      await parts.hosts.update((now) => {
        // Check while holding the file lock, because a recovery may have started during the wait for the lock.
        parts.refuseWhileRecovering();
        const difference = differenceOf(now, found, preview.path);
        if (JSON.stringify(difference) !== JSON.stringify({ added, changed, gone, unchangedCount }))
          throw new RequestError("refused", sentence("request/import-overtaken"));
        return acceptHosts(now, difference);
      });
      shown = null;
      parts.changed();
      const removed = gone.filter(({ kept }) => kept === null).length;
      return { added: added.length, changed: changed.length, removed };
    },
  };
}

/**
 * Expands the name of an imported host into its login, like an ssh_config alias. Fields set on `login` take precedence.
 */
export function withImported(hosts: readonly ImportedHost[], login: Login): Login {
  const host = hosts.find(({ name }) => name === login.host);
  return host === undefined ? login : { ...host.login, ...login, host: host.login.host };
}
