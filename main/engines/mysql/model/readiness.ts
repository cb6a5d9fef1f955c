import type { FailureImpact } from "../../../../contract/model/tolerance";
import { predictManualFailover } from "../../shared/safety/failover-impact";
import { enforceSafetyRules } from "../../shared/safety/enforce";
import { uniteGtids } from "./gtid";
import { listLinksOfServer, measureLagBytes } from "./lag";
import { failover } from "../recovery/failover";
import {
  findChannelSource,
  findServer,
  isRunning,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  listClusterChannels,
} from "../snapshot";
import { listSuccessorServers, mysqlSafety } from "../recovery/safety/facts";
import { selectClusterGtids } from "../recovery/history";

const checkedFailover = enforceSafetyRules(mysqlSafety, failover);

/** Predicts the result of a manual failover if the primary and the servers in `failedMembers` failed now. */
export function predictFailoverImpact(
  snapshot: MysqlSnapshot,
  primary: RunningServer,
  failedMembers: ReadonlySet<string>,
): Omit<FailureImpact, "member"> {
  const servers = snapshot.servers.map((server): MysqlServer =>
    server.member === primary.member || failedMembers.has(server.member)
      ? { ...server, memberState: { kind: "stopped" } }
      : server,
  );
  return predictManualFailover("mysql", {
    failover: checkedFailover,
    simulated: simulateLostPrimary({ ...snapshot, servers }, primary),
    successors: listSuccessorServers(snapshot).map(({ member }) => member),
    measureLossBytes: (heir) => {
      const server = findServer(snapshot, heir);
      const [link] = server === null ? [] : listLinksOfServer(snapshot, server);
      const lag = link?.source?.member === primary.member ? measureLagBytes(link, "received") : null;
      return typeof lag === "number" ? lag : null;
    },
  });
}

/**
 * Changes a snapshot in which the primary is down to what its replicas would then report. The servers are read at
 * slightly different times, so those that were connected are assumed to have received everything.
 */
export function simulateLostPrimary<S extends MysqlSnapshot>(snapshot: S, primary: RunningServer): S {
  const received = listRunningServers(snapshot).flatMap((server) =>
    listClusterChannels(server).map(({ retrieved }) => selectClusterGtids(snapshot, server, retrieved)),
  );
  const everything = uniteGtids(primary.memberState.state.gtids.history, ...received);
  const servers = snapshot.servers.map((server): MysqlServer => {
    if (server.member === primary.member)
      return {
        ...server,
        binaryLog: primary.binaryLog,
        catalog: primary.catalog,
        lastState: primary.memberState.state,
        receivers: [],
        wasLastLeader: true,
      };
    if (!isRunning(server)) return server;
    const channels = server.memberState.state.channels.map((channel) => {
      const source = findChannelSource(snapshot.servers, server, channel);
      const isCutOff = channel.receiver === "running" && source !== null && !isRunning(source);
      if (!isCutOff) return channel;
      const end =
        source.member === primary.member && primary.binaryLog.kind === "value"
          ? primary.binaryLog.value
          : channel.readPosition;
      return { ...channel, receiver: "connecting" as const, retrieved: everything, readPosition: end };
    });
    return { ...server, memberState: { ...server.memberState, state: { ...server.memberState.state, channels } } };
  });
  return { ...snapshot, servers };
}
