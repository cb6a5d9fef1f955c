import { postgresBackupTools, type EngineBackups } from "../../api/backups";
import { patroniRebuild } from "./recovery/from-backup";
import { buildPostgresLogin } from "./settings";
import { findSoleLeader, type PatroniSnapshot } from "./snapshot";

export const patroniBackups: EngineBackups<PatroniSnapshot> = {
  tools: postgresBackupTools,
  dialect: "postgres",
  rebuild: patroniRebuild,
  describe: (snapshot) => {
    const leader = findSoleLeader(snapshot);
    const member = [leader, ...snapshot.members].find((one) => one?.server.kind === "value") ?? undefined;
    return {
      leaderNode: leader?.node,
      postgres: member && { node: member.node, login: buildPostgresLogin(member.memberConfig) },
    };
  },
};
