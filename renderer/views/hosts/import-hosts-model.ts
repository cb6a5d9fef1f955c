import type { ImportPreview } from "../../../contract/model/hosts";
import type { Login } from "../../../contract/model/inventory";

export interface ImportChangeCounts {
  readonly added: number;
  readonly changed: number;
  readonly removed: number;
  /**
   * The number of hosts that the import leaves unchanged. This includes saved hosts that are missing from the imported
   * file but are kept.
   */
  readonly unchanged: number;
  readonly total: number;
}

/** Counts the hosts that an import would add, change, remove or leave unchanged. */
export function countImportChanges({ added, changed, gone, unchangedCount }: ImportPreview): ImportChangeCounts {
  const removed = gone.filter(({ kept }) => kept === null).length;
  return {
    added: added.length,
    changed: changed.length,
    removed,
    unchanged: unchangedCount + gone.length - removed,
    total: added.length + changed.length + removed,
  };
}

/** Formats a login as ssh command-line arguments. */
export function formatSshLogin({ host, user, port, identityFile, jump }: Login): string {
  return [
    `${user === undefined ? "" : `${user}@`}${host}`,
    ...(port === undefined ? [] : [`-p ${port}`]),
    ...(identityFile === undefined ? [] : [`-i ${identityFile}`]),
    ...(jump === undefined ? [] : [`-J ${jump}`]),
  ].join(" ");
}
