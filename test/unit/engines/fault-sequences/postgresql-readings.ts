import { postgresql } from "../../../../main/engines/postgresql/replication";
import { replayCase } from "../../../../tools/record/case";

export const engine = postgresql.open((opened) => opened);

/** A real primary's readings supply the values that the model does not simulate. */
const [{ readings: recorded }] = replayCase(engine, "healthy");
const constantValues = {
  ...Object.fromEntries(["walDisk", "prepared", "archiving", "sizes"].map((name) => [name, recorded[name].value])),
  ...{ tablespaces: [], rewindRoles: ["replicator"], isLocalOnlyUser: false, missingPrograms: [], unlogged: [] },
  ...{ managers: [], routers: [] },
};

const toBytes = (recordCount) => (1 << 24) + recordCount * 8_192;
const formatSynchronous = ({ synchronousNames: names }) => (names.length === 0 ? "" : `ANY 1 (${names.join(", ")})`);

/** Returns what each probe would read from a simulated server. */
export function readServer(server, servers, configuration, nowMs) {
  const { process, pid, standbyMark, sender } = server;
  const receivers = servers.filter((other) => other.sender === server && other.process !== "stopped");
  const slots = [...server.slots].map((name) => ({
    ...recorded.slots.value[0],
    name,
    isActive: receivers.some(({ slotName }) => slotName === name),
  }));
  const onDisk = {
    standbyMark,
    isDirectoryClosed: false,
    locks: server.isLocked ? ["own"] : [],
    isManagedByPatroni: false,
  };
  const values = {
    ...constantValues,
    state: readState(server, configuration, nowMs),
    replication: receivers.map((other) => ({
      ...recorded.replication.value[0],
      applicationName: other.applicationName,
      clientAddress: other.address,
      syncState: standbyMark === null && server.synchronousNames.includes(other.applicationName) ? "quorum" : "async",
    })),
    slots,
    slotsEachMinute: slots,
    replay: {
      isPaused: standbyMark === null ? null : server.isPaused === true,
      target: null,
      delayMs: server.isDelayed ? 3_600_000 : 0,
      lagMs: sender === null ? null : 0,
      lastContactAt: sender === null ? null : server.lastContactAt,
    },
    addresses: [server.address],
    liveness:
      process === "stopped"
        ? { kind: "not-running", ...onDisk, slotName: server.slotName || null, storedSlots: [...server.slots] }
        : { kind: "running", ...onDisk, pid, isStopped: process === "frozen", ageMs: nowMs - server.startedAt },
    activity: { pid, ranMicroseconds: 1, clientCount: 1 },
    serviceManager: {
      restartsAfterMs: { systemd: null, "systemd with restarts": 20_000, pg_ctl: "unknown" }[configuration.control],
      isStarting: server.restartAt !== undefined,
      startsAtBoot: configuration.control !== "pg_ctl",
      isMasked: false,
      mayStop: "yes",
    },
    controlFile: {
      systemIdentifier: recorded.state.value.systemIdentifier,
      isShutDown: server.isShutDown === true,
      checkpointBytes: toBytes(server.checkpointIndex),
    },
    latestTimeline: server.historyTimeline,
    walTimeline: server.timeline,
    storedSettings: {
      applicationName: server.applicationName ?? null,
      logsHints: true,
      clusterName: "",
      synchronousStandbyNames: formatSynchronous(server),
      applyDelay: server.isDelayed ? "1h" : null,
    },
  };
  return { process, values };
}

function readState(server, { version }, nowMs) {
  const { sender } = server;
  const isInRecovery = server.standbyMark !== null;
  const endBytes = toBytes(server.wal.length);
  const waitCount = Number(!isInRecovery && nowMs - server.blockedSince > 3_000);
  const { value } = recorded.state;
  return {
    ...value,
    isInRecovery,
    versionNumber: version * 10_000 + 4,
    name: "",
    timeline: isInRecovery && sender === null ? null : server.timeline,
    writeBytes: isInRecovery ? null : endBytes,
    flushBytes: isInRecovery ? null : endBytes,
    receiveBytes: isInRecovery && server.hasReceived ? endBytes : null,
    replayBytes: isInRecovery ? toBytes(server.replayedCount) : null,
    receiver: sender && { status: "streaming", senderHost: sender.address, senderPort: 5432 },
    receiverIdleMs: sender && nowMs - server.lastContactAt,
    startedAt: server.startedAt,
    activity: { ...value.activity, commitWaitCount: server.isDiskHung ? 0 : waitCount },
    diskWaitCount: server.isDiskHung ? waitCount : 0,
    synchronousStandbyNames: formatSynchronous(server),
    primaryConnection: server.connection,
    primaryConnectionHasPassword: server.hasPassword,
    primarySlotName: server.slotName,
    logsHints: true,
  };
}
