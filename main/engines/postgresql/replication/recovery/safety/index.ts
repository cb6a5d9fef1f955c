import type { EngineSafetyFacts } from "../../../../api/safety";
import { rankTakeoverGroups } from "../../../../shared/safety/candidate-ranking";
import { listSuccessors } from "../../../../shared/safety/takeover";
import type { PostgresClusterSnapshot } from "../../snapshot";
import { listConnections } from "./connections";
import { describeStart, listStartChecks } from "./start";
import { describeOverwrittenWrites, describeStrandedWrites } from "./stranded-writes";
import { describeTakeoverGroup } from "./takeover";
import { describeOutage } from "./outage";
import { describeRivalry } from "./rivals";
import { readWorkInFlight } from "./work-in-flight";

export const postgresqlSafety: EngineSafetyFacts<PostgresClusterSnapshot> = {
  listTakeoverGroups: rankTakeoverGroups((snapshot) => [describeTakeoverGroup(snapshot)]),
  listConnections,
  readWorkInFlight,
  describeOutage,
  describeRivalry,
  describeStart,
  listStartChecks,
  describeStrandedWrites,
  describeOverwrittenWrites,
};

export function listSuccessorNames(snapshot: PostgresClusterSnapshot): readonly string[] {
  return postgresqlSafety.listTakeoverGroups(snapshot).flatMap(listSuccessors);
}
