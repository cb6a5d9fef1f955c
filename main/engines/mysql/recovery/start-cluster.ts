import type { PlanLookup } from "../../api/recovery";
import type { MemberData } from "../../api/safety";
import {
  createStartClusterAction,
  planSingleStart,
  type StartStage,
} from "../../shared/start/cold-start/start-cluster";
import { describeBootstrap, listUnfencedMembers } from "./clustered/outage";
import { isOutsideGroup, startMember } from "./clustered/restart";
import { getMembership, hasQuorum } from "../model/groups";
import { abbreviateGtids, type Gtids } from "../model/gtid";
import { doesErrorProvePortOpen } from "../../shared/process/member-process";
import {
  countExtraTransactions,
  describeDataDirectory,
  findLastPrimary,
  getHeldGtids,
  listFormerPrimaries,
} from "./history";
import { startPrimary, startReplica } from "./start";
import { mysqlSafety } from "./safety/facts";
import { describeData, selectComparable } from "./safety/start";
import { isRunning, listPrimaries, type MysqlServer, type MysqlSnapshot } from "../snapshot";

export const startCluster = createStartClusterAction<MysqlSnapshot, MysqlServer>({
  ...mysqlSafety,
  engine: "mysql",
  answers: ["mysql/NoQuorum", "mysql/NoPrimary", "mysql/ServerStopped"],
  listMembers: ({ servers }) => servers,
  describeData: describeDataDirectory,
  isIdle: (server, snapshot) => {
    const { clustering, memberState } = server;
    if (clustering === null)
      return (
        memberState.kind === "read-only" && listPrimaries(snapshot).length === 0 && findLastPrimary(snapshot) === server
      );
    if (snapshot.servers.some(hasQuorum)) return isOutsideGroup(server);
    const mayBeWaiting =
      clustering === "galera" && memberState.kind === "refusing" && !doesErrorProvePortOpen(memberState.reason);
    return mayBeWaiting || getMembership(server) !== null;
  },
  listStages: (snapshot, lookUp) => {
    if (snapshot.clustering === null) return [describeReplication(snapshot, lookUp)];
    const members = listUnfencedMembers(snapshot);
    const joining = { rule: { kind: "any" }, isFormed: true } as const;
    return [
      members.some(hasQuorum)
        ? {
            ...joining,
            members,
            planStart: ({ member }: MysqlServer) => planSingleStart(startMember, snapshot, member, lookUp),
          }
        : describeBootstrap(snapshot, members, false, lookUp),
      {
        ...joining,
        members: snapshot.servers.filter(({ clustering }) => clustering === null),
        planStart: ({ member }: MysqlServer) => planSingleStart(startReplica, snapshot, member, lookUp),
      },
    ];
  },
});

/** Leaves out what earlier polls saw, which a power cut may have taken from the disk. */
function findStoredGtids(server: MysqlServer): Gtids | null {
  if (isRunning(server)) return getHeldGtids(server);
  return server.storedLogs.kind === "value" ? server.storedLogs.value.gtids : null;
}

function describeReplication(snapshot: MysqlSnapshot, lookUp: PlanLookup): StartStage<MysqlServer> {
  const last = findLastPrimary(snapshot);
  const base = last && findStoredGtids(last);
  const readData = (server: MysqlServer): MemberData => {
    const gtids = findStoredGtids(server);
    const data = describeData(
      server,
      gtids === null || last === null || base === null
        ? 0
        : countExtraTransactions(selectComparable(last, gtids), base),
    );
    return data.kind === "present" && !gtids ? { kind: "present" } : data;
  };
  return {
    members: snapshot.servers,
    rule: { kind: "leader", recorded: last === null ? listFormerPrimaries(snapshot) : [last], succession: "failover" },
    isFormed: listPrimaries(snapshot).length > 0,
    readData,
    formatPosition: (_position, server) => `GTID ${abbreviateGtids(findStoredGtids(server) ?? "")}`,
    planStart: (server, { first, isJoining }) => {
      const plan = planSingleStart(server === first ? startPrimary : startReplica, snapshot, server.member, lookUp);
      return {
        ...plan,
        warnings: (plan.warnings ?? []).filter(
          ({ code }) => !isJoining || code !== "mysql/warning.start-discards-relay-log",
        ),
      };
    },
  };
}
