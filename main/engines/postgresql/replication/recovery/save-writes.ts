import { defineSaveWritesAction } from "../../../shared/plans/save-writes";
import { describeStrandedWrites, listCopies } from "./safety/stranded-writes";
import {
  findSolePrimary,
  hasStandbySignalFile,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
} from "../snapshot";
import { conditions } from "./conditions";

export const saveLostCommits = defineSaveWritesAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  engine: "postgresql",
  listReplaced: (snapshot) =>
    findSolePrimary(snapshot) === null
      ? []
      : snapshot.servers.filter((one) => one.memberState.kind === "stopped" && !hasStandbySignalFile(one)),
  compare: describeStrandedWrites,
  listCopies,
  isStopped: conditions.stopped,
});
