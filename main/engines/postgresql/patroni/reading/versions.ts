import { formatVersion } from "../../server/reading/version-number";
import type { EngineVersionPolicy } from "../../../shared/versions";
import type { PatroniSnapshot } from "../snapshot";

/**
 * Recovery actions that work with any Patroni version, because they only start or stop processes and do not call the
 * REST API.
 */
const versionIndependentActions = ["patroni/restart-patroni", "patroni/fence-old-leader", "patroni/end-second-primary"];

/**
 * The Patroni and PostgreSQL versions that Evenkeel can monitor and recover. PostgreSQL 10 and 11 can be recovered too,
 * because Patroni writes recovery.conf itself.
 */
export const patroniVersions: EngineVersionPolicy<PatroniSnapshot> = {
  products: {
    Patroni: { reads: ["2", "4"], recovers: ["2", "4"] },
    PostgreSQL: { reads: ["10", "18"], recovers: ["10", "18"] },
  },
  reported: ({ members }) =>
    members.flatMap(({ member, status }) => {
      if (status.kind !== "value") return [];
      const { version, serverVersion } = status.value;
      const evidence = status.evidence.id;
      const server =
        serverVersion === null
          ? []
          : [{ version: String(Math.floor(serverVersion / 10_000)), exactVersion: formatVersion(serverVersion) }];
      return [
        { member, product: "Patroni", version, evidence },
        ...server.map((own) => ({ member, product: "PostgreSQL", ...own, evidence })),
      ];
    }),
  isVersionIndependent: (action) => versionIndependentActions.includes(action),
};
