import type { EngineSafetyFacts } from "../../../api/safety";
import { rankTakeoverGroups } from "../../../shared/safety/candidate-ranking";
import { listSuccessors } from "../../../shared/safety/takeover";
import { type MysqlServer, type MysqlSnapshot, findServer } from "../../snapshot";
import { listConnections } from "./connections";
import { inspectMysqlConfiguration } from "./next-start";
import { describeStart } from "./start";
import { describeOverwrittenWrites, describeStrandedWrites } from "./stranded-writes";
import { listStartChecks } from "./validate-options";
import { listTakeoverGroups } from "./takeover";
import { describeOutage } from "./outage";
import { describeRivalry } from "./rivals";
import { readWorkInFlight } from "./work-in-flight";

export const mysqlSafety: EngineSafetyFacts<MysqlSnapshot> = {
  describeStrandedWrites,
  describeOverwrittenWrites,
  listTakeoverGroups: rankTakeoverGroups(listTakeoverGroups),
  listConnections,
  readWorkInFlight,
  describeOutage,
  describeRivalry,
  describeStart,
  listStartChecks,
  inspectConfiguration: inspectMysqlConfiguration,
};

/** Lists the servers other than the last primary, the best successor first. */
export function listRankedServers(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  return mysqlSafety
    .listTakeoverGroups(snapshot)
    .flatMap(({ candidates }) => candidates.flatMap(({ member }) => findServer(snapshot, member) ?? []));
}

export function listSuccessorServers(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  return mysqlSafety
    .listTakeoverGroups(snapshot)
    .flatMap(listSuccessors)
    .flatMap((member) => findServer(snapshot, member) ?? []);
}
