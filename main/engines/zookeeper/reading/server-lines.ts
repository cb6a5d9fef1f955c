/** One ensemble member as listed in a configuration. */
export interface EnsembleServerEntry {
  readonly id: number;
  readonly host: string;
  readonly quorumPort: number;
  readonly electionPort: number;
  readonly role: "participant" | "observer";
  /** The server's group and weight in a hierarchical quorum; null if the configuration defines none. */
  readonly group: number | null;
  readonly weight: number | null;
}

/** The ensemble membership according to one server or configuration file. */
export interface EnsembleMembership {
  readonly servers: readonly EnsembleServerEntry[];
  /** True if the list includes observers, groups and weights. The AdminServer's `voting_view` omits them. */
  readonly isComplete: boolean;
  /**
   * The dynamic configuration version; servers adopt the newer of two lists. Null for a static list or if the version
   * is not reported.
   */
  readonly version: number | null;
  /** The ID of the server that reported the list. Only the `conf` command reports it. */
  readonly ownId?: number;
}

/**
 * Parses a configuration version, which is the hexadecimal zxid that created the list. It appears in `conf` output
 * (`version=100000000`) and in the file name (`zoo.cfg.dynamic.100000000`).
 */
export function parseConfigVersion(digits: string): number | null {
  const version = /^[0-9a-f]{1,16}$/i.test(digits) ? Number.parseInt(digits, 16) : Number.NaN;
  return Number.isSafeInteger(version) ? version : null;
}

/**
 * Returns true if the server list `own` has an older dynamic configuration version than the list `running`. A server
 * that starts with an older list adopts the newer one from its peers before voting (ZooKeeper 3.5).
 */
export function isServerListOutdated(own: EnsembleMembership, running: EnsembleMembership): boolean {
  return own.version !== null && running.version !== null && own.version < running.version;
}

/**
 * Parses a `server.N` line, or returns null for any other line. If several addresses are joined by `|`, the first is
 * used.
 * ```
 * server.1=10.77.0.51:2888:3888:participant;0.0.0.0:2181
 * server.2=zoo2.example.com:2888:3888
 * server.3=[2001:db8::3]:2888:3888:observer
 * ```
 */
function parseServerLine(line: string): EnsembleServerEntry | null {
  const found = /^server\.(\d+)\s*=\s*(\[[^\]]+\]|[^:\s|;]+):(\d+):(\d+)([^;]*)/.exec(line.trim());
  const [, id, host, quorumPort, electionPort, rest = ""] = found ?? [];
  if (id === undefined || host === undefined) return null;
  return {
    id: Number(id),
    host: host.replace(/^\[|\]$/g, ""),
    quorumPort: Number(quorumPort),
    electionPort: Number(electionPort),
    role: /:observer\b/.test(rest) ? "observer" : "participant",
    group: null,
    weight: null,
  };
}

/**
 * Parses all server lines in a text, sorted by ID, and applies group and weight lines such as:
 * ```
 * group.1=1:2:3
 * weight.2=0
 * ```
 */
export function parseServerLines(text: string): readonly EnsembleServerEntry[] {
  const lines = text.split("\n").map((line) => line.trim());
  const groups = new Map<number, number>();
  const weights = new Map<number, number>();
  for (const line of lines) {
    const [, group, ids] = /^group\.(\d+)\s*=\s*([\d:]+)$/.exec(line) ?? [];
    for (const id of ids?.split(":") ?? []) groups.set(Number(id), Number(group));
    const [, id, weight] = /^weight\.(\d+)\s*=\s*(\d+)$/.exec(line) ?? [];
    if (id !== undefined) weights.set(Number(id), Number(weight));
  }
  // If groups are defined, a voter's default weight is 1 (QuorumHierarchical), which is also what a running server
  // reports.
  const getDefaultWeight = ({ role }: EnsembleServerEntry): number | null =>
    groups.size > 0 && role === "participant" ? 1 : null;
  return lines
    .flatMap((line) => parseServerLine(line) ?? [])
    .map((server) => ({
      ...server,
      group: groups.get(server.id) ?? null,
      weight: weights.get(server.id) ?? getDefaultWeight(server),
    }))
    .sort((one, other) => one.id - other.id);
}

/** Formats a ZooKeeper server list as one line with each server's ID, address, role, group and weight. */
export function formatServerList({ servers }: EnsembleMembership): string {
  return servers.map(formatServer).join(" ");
}

function formatServer({ id, host, quorumPort, electionPort, role, group, weight }: EnsembleServerEntry): string {
  const address = `${id}=${host === "" ? "" : `${host}:`}${quorumPort}:${electionPort}`;
  return [
    role === "observer" ? `${address}:observer` : address,
    ...(group === null ? [] : [`(group ${group})`]),
    ...(weight === null ? [] : [`(weight ${weight})`]),
  ].join(" ");
}

/**
 * Formats ZooKeeper server lists so that equivalent lists give equal strings. A server's host is omitted if the lists
 * spell it differently, for example as `0.0.0.0` and as a name. Observers, groups and weights are omitted if any list
 * lacks that information.
 */
export function formatServerListsForComparison(lists: readonly EnsembleMembership[]): readonly string[] {
  const isComplete = lists.every((list) => list.isComplete);
  const hosts = new Map<number, Set<string>>();
  for (const { id, host } of lists.flatMap(({ servers }) => servers))
    hosts.set(id, (hosts.get(id) ?? new Set()).add(host));
  return lists.map(({ servers }) =>
    servers
      .filter(({ role }) => isComplete || role === "participant")
      .map((server) => ({
        ...server,
        host: hosts.get(server.id)?.size === 1 ? server.host : "",
        ...(!isComplete && { group: null, weight: null }),
      }))
      .map(formatServer)
      .join(" "),
  );
}
