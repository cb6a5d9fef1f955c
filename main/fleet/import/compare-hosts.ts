import type { RemovedHost, ImportedHostChange, ImportedHost, ImportPreview } from "../../../contract/model/hosts";
import { createMessage } from "../../../contract/i18n/message";
import { createImportProblem, formatHostNames, type ParsedHosts } from "./parse-result";

export type HostImportDiff = Pick<ImportPreview, "added" | "changed" | "gone" | "unchangedCount">;

/**
 * Compares the hosts in a file with the saved hosts. A host that is missing from the file is removed only if it was
 * imported from that file, the file was read completely, and no cluster uses the host.
 */
export function diffImportedHosts(
  savedHosts: readonly ImportedHost[],
  found: ParsedHosts,
  source: string,
  listClustersUsing: (name: string) => readonly string[],
): HostImportDiff {
  const known = new Map(savedHosts.map((host) => [host.name, host]));
  const named = new Set([...found.hosts.map(({ name }) => name), ...found.unreadHosts]);
  const added: ImportedHost[] = [];
  const changed: ImportPreview["changed"] = [];
  let unchangedCount = 0;
  for (const host of [...found.hosts].sort(compareByName)) {
    const before = known.get(host.name);
    const changes = before === undefined ? [] : listHostChanges(before, host);
    if (before === undefined) added.push(host);
    else if (changes.length > 0) changed.push({ host, changes });
    else unchangedCount += 1;
  }
  const removed = savedHosts
    .filter((host) => host.source === source && !named.has(host.name))
    .map((host): RemovedHost => ({
      host,
      kept: findReasonToKeep(host.name, found.isPartial, listClustersUsing(host.name)),
    }));
  return { added, changed, gone: removed, unchangedCount };
}

/**
 * An import never takes over the login by which a cluster already reaches a host, because that could make the cluster unreachable. Of such
 * a host, only the name and groups are imported. A login that came from an import still follows its file.
 */
export function keepWorkingLogins(
  found: ParsedHosts,
  savedHosts: readonly ImportedHost[],
  monitoredNames: ReadonlySet<string>,
): ParsedHosts {
  const importedLogins = new Set(savedHosts.filter(hasOwnLogin).map(({ name }) => name));
  const isKept = (host: ImportedHost): boolean =>
    monitoredNames.has(host.name) && hasOwnLogin(host) && !importedLogins.has(host.name);
  const kept = found.hosts.filter(isKept);
  if (kept[0] === undefined) return found;

  const hosts = found.hosts.map((host) => (isKept(host) ? { ...host, login: { host: host.name } } : host));
  const names = formatHostNames(kept.map(({ name }) => name));
  const note = createImportProblem({ file: kept[0].source, line: null }, "import/login-kept", { hosts: names });
  return { ...found, hosts, notTaken: [note, ...found.notTaken] };
}

function hasOwnLogin({ name, login: { host, ...settings } }: ImportedHost): boolean {
  return host !== name || Object.values(settings).some((value) => value !== undefined);
}

/** Returns the saved hosts after applying an import's additions, changes and removals. */
export function applyHostImportDiff(
  savedHosts: readonly ImportedHost[],
  { added, changed, gone }: HostImportDiff,
): ImportedHost[] {
  const after = new Map(savedHosts.map((host) => [host.name, host]));
  for (const one of gone) if (one.kept === null) after.delete(one.host.name);
  for (const { host } of changed) after.set(host.name, host);
  for (const host of added) after.set(host.name, host);
  return [...after.values()].sort(compareByName);
}

function compareByName(one: ImportedHost, other: ImportedHost): number {
  return one.name < other.name ? -1 : one.name > other.name ? 1 : 0;
}

function findReasonToKeep(name: string, isPartial: boolean, clusters: readonly string[]): RemovedHost["kept"] {
  if (isPartial) return createMessage("import/kept-unread");
  return clusters.length > 0 ? createMessage("import/kept-used", { name, clusters: clusters.join(", ") }) : null;
}

function listHostChanges(before: ImportedHost, after: ImportedHost): ImportedHostChange[] {
  const fields = ["host", "user", "port", "identityFile", "jump"] as const;
  const shown = (value: string | number | undefined): string | null => (value === undefined ? null : String(value));
  const all: ImportedHostChange[] = [
    ...fields.map((field) => ({ field, before: shown(before.login[field]), after: shown(after.login[field]) })),
    { field: "groups", before: before.groups.join(", "), after: after.groups.join(", ") },
    { field: "source", before: before.source, after: after.source },
  ];
  return all.filter((one) => one.before !== one.after);
}
