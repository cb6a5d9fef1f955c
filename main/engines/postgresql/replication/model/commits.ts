import type { ConnectedReplica, ServerState } from "../reading/probes";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../snapshot";

/** The synchronous standbys that a primary's commits wait for. */
export interface SyncStandbyCommitRequirement {
  /** The value of `synchronous_standby_names`. */
  readonly wanted: string;
  readonly needs: number;
}

/**
 * Returns the synchronous standbys that commits wait for, or null if `synchronous_standby_names` is empty. Also returns
 * null if synchronous_commit is off or local, unless a session is seen waiting anyway.
 */
export function getSyncStandbyCommitRequirement({
  synchronousStandbyNames: configured,
  commitsAlone,
  activity,
}: ServerState): SyncStandbyCommitRequirement | null {
  const commitsLocally = commitsAlone && (activity?.commitWaitCount ?? 0) === 0;
  return configured === "" || commitsLocally
    ? null
    : { wanted: configured, needs: parseRequiredStandbyCount(configured) };
}

/**
 * Returns how many standbys a `synchronous_standby_names` value requires, as in `FIRST 2 (a, b, c)`, `ANY 1 (a, b)` or
 * `2 (a, b)`. A plain list of names requires one.
 */
export function parseRequiredStandbyCount(names: string): number {
  const found = /^\s*(?:(?:first|any)\s+)?(\d+)\s*\(/i.exec(names);
  return found?.[1] === undefined ? 1 : Number(found[1]);
}

/** The names in `synchronous_standby_names`, without their quotes. */
export function parseSynchronousStandbyNames(setting: string): readonly string[] {
  const list = /^\s*(?:(?:first|any)\s+)?\d+\s*\((.*)\)\s*$/is.exec(setting)?.[1] ?? setting;
  return [...list.matchAll(/"((?:[^"]|"")*)"|[^\s,]+/g)].map(([bare, quoted]) => quoted?.replaceAll('""', '"') ?? bare);
}

/**
 * Returns true if a `synchronous_standby_names` value includes the standby name or `*`. Case is ignored, as in
 * PostgreSQL.
 */
export function isListedAsSynchronous(setting: string, name: string): boolean {
  return parseSynchronousStandbyNames(setting).some(
    (listed) => listed === "*" || listed.toLowerCase() === name.toLowerCase(),
  );
}

/**
 * Counts the standbys that can confirm the primary's commits. pg_stat_replication lists a frozen standby as streaming
 * until `wal_sender_timeout`, so a connection does not count if every other server at its address is hung.
 */
export function countSynchronousStandbys(
  { servers }: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
  replicas: readonly ConnectedReplica[],
): number {
  const isFrozen = ({ clientAddress }: ConnectedReplica): boolean => {
    const present = servers.filter(
      ({ member, addresses }) =>
        member !== primary.member && addresses.kind === "value" && addresses.value.includes(clientAddress ?? ""),
    );
    // Another program on that host, such as pg_receivewal, may be the synchronous standby.
    const connections = replicas.filter((one) => one.clientAddress === clientAddress);
    return present.length >= connections.length && present.every(({ memberState }) => memberState.kind === "hung");
  };
  return replicas.filter(
    (one) => one.state === "streaming" && ["sync", "quorum"].includes(one.syncState) && !isFrozen(one),
  ).length;
}
