import { createStartClusterAction, planSingleStart } from "../../../shared/start/cold-start/start-cluster";
import { formatWalPosition, readStoredData } from "../../server/model/stored-position";
import { listLastPrimaryCandidates, startPrimary } from "./start-primary";
import { startStandby } from "./start-standby";
import { postgresqlSafety } from "./safety";
import { listPrimaries, type PostgresClusterSnapshot, type PostgresServerSnapshot } from "../snapshot";
import { describeDataFiles } from "../../server/reading/data-files";

export const startCluster = createStartClusterAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  ...postgresqlSafety,
  engine: "postgresql",
  answers: ["postgresql/NoPrimary", "postgresql/ServerStopped"],
  listMembers: ({ servers }) => servers,
  describeData: ({ dataFiles }) => describeDataFiles(dataFiles),
  listStages: (snapshot, lookUp) => [
    {
      members: snapshot.servers,
      rule: {
        kind: "leader",
        recorded: listLastPrimaryCandidates(snapshot).filter(({ memberState }) => memberState.kind === "stopped"),
        succession: "failover",
      },
      isFormed: listPrimaries(snapshot).length > 0,
      readData: (server) => readStoredData(server, lookUp),
      formatPosition: formatWalPosition,
      planStart: (server, { first }) =>
        planSingleStart(server === first ? startPrimary : startStandby, snapshot, server.member, lookUp),
    },
  ],
});
