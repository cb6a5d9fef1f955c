import type { EngineVersionPolicy } from "../../shared/versions";
import type { ServerVariables } from "./server-state";
import type { MysqlSnapshot } from "../snapshot";

export function getProductName({ flavor }: ServerVariables): "MySQL" | "MariaDB" {
  return flavor === "mysql" ? "MySQL" : "MariaDB";
}

export const mysqlVersions: EngineVersionPolicy<MysqlSnapshot> = {
  products: {
    MySQL: { reads: ["5.7", "9"], recovers: ["5.7", "9"] },
    MariaDB: { reads: ["10.5", "12"], recovers: ["10.5", "12"] },
  },
  reported: ({ servers }) =>
    servers.flatMap(({ member, variables, lastState }) => {
      const known = variables.kind === "value" ? variables.value : lastState;
      return known === null
        ? []
        : [{ member, product: getProductName(known), version: known.version, evidence: variables.evidence.id }];
    }),
  isVersionIndependent: (action) => /\/(?:start-primary|start-replica|restart-server)$/.test(action),
};
