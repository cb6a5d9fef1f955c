import { postgresBackupTools, type EngineBackups } from "../../api/backups";
import { postgresqlRebuild } from "./recovery/from-backup/index";
import { buildPostgresLogin } from "./settings";
import { listPrimaries, listStandbys, type PostgresClusterSnapshot } from "./snapshot";

export const postgresqlBackups: EngineBackups<PostgresClusterSnapshot> = {
  tools: postgresBackupTools,
  dialect: "postgres",
  rebuild: postgresqlRebuild,
  describe: (snapshot) => {
    const primaries = listPrimaries(snapshot);
    const primary = primaries.length === 1 ? primaries[0] : undefined;
    const server = primary ?? listStandbys(snapshot)[0];
    return {
      leaderNode: primary?.node,
      postgres: server && { node: server.node, login: buildPostgresLogin(server.memberConfig) },
    };
  },
};
