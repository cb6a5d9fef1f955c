import { redisSentinelEngine } from "../../../../main/engines/redis/sentinel";
import { replayCase } from "../../../../tools/record/case";

export const engine = redisSentinelEngine.open((opened) => opened);

/** A real deployment's readings supply the values that the model does not simulate. */
const [sentinelInfo, dataInfo] = replayCase(engine, "healthy").map(({ readings }) => readings.info.value);

export const quorum = 2;
const toOffset = (rowCount) => 1_000 + rowCount * 100;
const getRunId = ({ name, pid }) => `${name}-${pid}`;

/** Returns what each probe would read from a simulated data server or sentinel. */
export function readMember(member, deployment, configuration, nowMs) {
  const { process, pid } = member;
  const ageMs = nowMs - member.startedAt;
  const identity = { version: configuration.version, runId: getRunId(member), uptimeSeconds: Math.floor(ageMs / 1000) };
  const values = {
    liveness:
      process === "stopped"
        ? { kind: "not-running" }
        : { kind: "running", pid, isStopped: process === "frozen", ageMs },
    activity: { pid, ranMicroseconds: 1, clientCount: 1 },
    serviceManager: { restartsAfterMs: null, isStarting: false, startsAtBoot: true, isMasked: false, mayStop: "yes" },
    routers: [],
    ...(member.kind === "sentinel"
      ? { info: { ...sentinelInfo, ...identity }, ...readSentinel(member, deployment, nowMs) }
      : {
          info: {
            ...dataInfo,
            ...identity,
            persistence: { ...dataInfo.persistence, usesAppendOnlyFile: configuration.persists },
            keyCount: member.rows.length,
            replication: readReplication(member, deployment, configuration, nowMs),
          },
          slowCalls: [],
          replicasNeeded: configuration.minReplicas,
          saving: { isOff: !configuration.persists, stopsWrites: false },
        }),
  };
  return { process, values };
}

/** Counts the replicas that acknowledged within `min-replicas-max-lag`. */
export const countGoodReplicas = (master, { servers }, nowMs) =>
  servers.filter((one) => one.source === master && one.isLinkUp && nowMs - one.lastContactAt <= 10_000).length;

function readReplication(server, deployment, { minReplicas }, nowMs) {
  const countSeconds = (sinceMs) => Math.floor((nowMs - sinceMs) / 1000);
  const { source, isLinkUp, linkDownAt } = server;
  const common = {
    ...dataInfo.replication,
    replicationId: server.replicationId,
    offsetBytes: toOffset(server.rows.length),
    replicas: deployment.servers
      .filter((one) => one.source === server && one.isLinkUp)
      .map(({ host, rows, lastContactAt }) => ({
        ...{ host: host.address, port: 6379, state: "online" },
        ...{ offsetBytes: toOffset(rows.length), lagSeconds: countSeconds(lastContactAt) },
      })),
  };
  if (source === null)
    return { ...common, goodReplicaCount: minReplicas === 0 ? null : countGoodReplicas(server, deployment, nowMs) };
  return {
    ...common,
    ...{ role: "replica", masterHost: source.host.address, masterPort: 6379, isLinkUp, isSyncing: false },
    linkDownSeconds: isLinkUp || linkDownAt === null ? null : countSeconds(linkDownAt),
    lastContactSeconds: isLinkUp ? countSeconds(server.lastContactAt) : null,
    priority: server.priority,
  };
}

function readSentinel(sentinel, { servers, sentinels, master, epoch, failover }, nowMs) {
  const { downAfterMs } = sentinel;
  const describe = (one, role) => ({
    address: one.address,
    runId: getRunId(one),
    lastPingAgeMs: nowMs - one.answeredAt,
    flags: [
      role,
      ...(nowMs - one.answeredAt > downAfterMs ? ["s_down"] : []),
      ...(one.process === "stopped" && one.host.isPoweredOn ? ["disconnected"] : []),
    ],
  });
  const peers = sentinels
    .filter((one) => one !== sentinel)
    .map((one) => ({ ...describe(one, "sentinel"), id: one.name }));
  const usableCount = 1 + peers.filter(({ flags }) => !flags.includes("s_down")).length;
  const seen = describe(master, "master");
  return {
    master: {
      ...seen,
      flags: [...seen.flags, ...(failover === null ? [] : ["failover_in_progress"])],
      ...{ quorum, otherSentinelCount: peers.length, replicaCount: servers.length - 1, configEpoch: epoch },
      ...{ downAfterMs, downForMs: Math.max(0, seen.lastPingAgeMs - downAfterMs), failoverTimeoutMs: 10_000 },
    },
    replicas: servers
      .filter((one) => one !== master)
      .map((one) => ({
        ...describe(one, "slave"),
        ...{
          isLinkUp: one.isLinkUp,
          priority: one.priority,
          lastInfoAgeMs: nowMs - one.answeredAt,
          knownForMs: 60_000,
        },
      })),
    sentinels: peers,
    quorum: { usableCount, lacksQuorum: usableCount < quorum, lacksMajority: usableCount < quorum },
  };
}
