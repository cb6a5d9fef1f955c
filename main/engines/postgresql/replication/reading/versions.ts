import { formatVersion } from "../../server/reading/version-number";
import type { EngineVersionPolicy } from "../../../shared/versions";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";

/**
 * Returns the major version from the server, or from PG_VERSION if it is stopped. Returns null if neither could be
 * read.
 */
function findMajorVersion({ state, liveness }: PostgresServerSnapshot): number | null {
  if (state.kind === "value") return Math.floor(state.value.versionNumber / 10_000);
  return liveness.kind === "value" ? (liveness.value.majorVersion ?? null) : null;
}

export function isMajorVersionBelow(server: PostgresServerSnapshot, majorVersion: number): boolean {
  return (findMajorVersion(server) ?? majorVersion) < majorVersion;
}

/**
 * Recovery actions that also work before PostgreSQL 12, because they change no replication setting and write no file.
 * The other actions would need to edit recovery.conf, which Evenkeel does not support.
 */
const versionIndependentActions = [
  "start-primary",
  "start-standby",
  "restart-server",
  "rolling-restart",
  "drop-slot",
  "end-session",
  "cancel-statements",
  "commit-prepared",
  "roll-back-prepared",
].map((name) => `postgresql/${name}`);

export const postgresqlVersions: EngineVersionPolicy<PostgresClusterSnapshot> = {
  products: { PostgreSQL: { reads: ["10", "18"], recovers: ["12", "18"] } },
  reported: ({ servers }) =>
    servers.flatMap((server) => {
      const version = findMajorVersion(server);
      const { evidence } = server.state.kind === "value" ? server.state : server.liveness;
      const exactVersion = server.state.kind === "value" ? formatVersion(server.state.value.versionNumber) : undefined;
      return version === null
        ? []
        : [
            {
              member: server.member,
              product: "PostgreSQL",
              version: String(version),
              exactVersion,
              evidence: evidence.id,
            },
          ];
    }),
  isVersionIndependent: (action) => versionIndependentActions.includes(action),
};
