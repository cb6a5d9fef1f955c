import { isListedAsSynchronous, parseSynchronousStandbyNames } from "./commits";
import { parseConninfo } from "../reading/conninfo";
import type { PostgresServerSnapshot } from "../snapshot";

/** The `application_name` in a server's own `primary_conninfo`; null if it sets none. */
function findApplicationName({ state, storedSettings }: PostgresServerSnapshot): string | null {
  if (state.kind === "value") return parseConninfo(state.value.primaryConnection).get("application_name") ?? null;
  return storedSettings.kind === "value" ? storedSettings.value.applicationName : null;
}

/** Returns the server's name in `pg_stat_replication`. `synchronous_standby_names` refers to standbys by this name. */
export function getStandbyApplicationName(server: PostgresServerSnapshot): string {
  const { state, storedSettings } = server;
  const stored = storedSettings.kind === "value" ? storedSettings.value.clusterName : "";
  return findApplicationName(server) ?? ((state.kind === "value" ? state.value.name : stored) || "walreceiver");
}

/**
 * Chooses the `application_name` for a server that becomes a standby, keeping its existing name if it has one. A former
 * primary usually has none, so it takes the unused name in the new primary's `synchronous_standby_names` if there is
 * exactly one. Otherwise it tries the name that the new primary used as a standby.
 */
export function chooseStandbyApplicationName(
  server: PostgresServerSnapshot,
  primary: PostgresServerSnapshot,
  servers: readonly PostgresServerSnapshot[],
): string {
  const own = findApplicationName(server);
  if (own !== null) return own;
  const setting = primary.state.kind === "value" ? primary.state.value.synchronousStandbyNames : "";
  const listed = [server.member, getStandbyApplicationName(server)].find((name) =>
    isListedAsSynchronous(setting, name),
  );
  if (listed !== undefined) return listed;
  // The server is already a standby and is not listed in `synchronous_standby_names`. Keep its current name, so that it
  // stays asynchronous.
  if (server.memberState.kind === "standby") return getStandbyApplicationName(server);
  if (server.liveness.kind === "value" && server.liveness.value.standbyMark !== null) return server.member;
  const listUnused = (others: readonly PostgresServerSnapshot[]): readonly string[] =>
    parseSynchronousStandbyNames(setting).filter(
      (name) => !others.some((other) => getStandbyApplicationName(other).toLowerCase() === name.toLowerCase()),
    );
  const others = servers.filter(({ member }) => member !== server.member);
  const choices = [listUnused(others), listUnused(others.filter(({ member }) => member !== primary.member))];
  return choices.find((names) => names.length === 1)?.[0] ?? server.member;
}
