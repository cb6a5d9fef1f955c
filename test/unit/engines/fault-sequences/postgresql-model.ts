import * as fc from "fast-check";
import { parseConninfo } from "../../../../main/engines/postgresql/replication/reading/conninfo";
import { listNamedMembers } from "./ledger";
import { engine, readServer } from "./postgresql-readings";
import { drawWeighted } from "./simulation";

/** `wal_receiver_timeout`: a connection whose packets vanish counts as streaming for this long. */
const receiverTimeoutMs = 60_000;

/** The warnings that announce a loss, and the parameter that names whose transactions are lost. */
const lossWarnings = {
  "unsent-lost": "primary",
  "ends-at-work": "primary",
  attested: "primary",
  "attested-others": "members",
  "copies-left-out": "members",
  "passes-over": "other",
  "wal-not-reported": "members",
  fences: "member",
};
const secondPrimaryWarnings = { attested: "primary", "attested-others": "members", "left-alone": "primary" };

export const postgresqlModel = {
  engine,
  configuration: fc.record({
    size: fc.constantFrom(3, 3, 3, 2, 4),
    version: fc.constantFrom(15, 18, 12),
    synchronous: drawWeighted({ nowhere: 2, everywhere: 2, "first primary": 1 }),
    hasOwnNames: fc.boolean(),
    hasPassword: fc.boolean(),
    usesSlots: fc.boolean(),
    lastStandby: drawWeighted({ ordinary: 3, delayed: 1, cascading: 1 }),
    control: drawWeighted({ systemd: 3, "systemd with restarts": 1, pg_ctl: 1 }),
  }),
  faultWeights: { kill: 6, stop: 2, "power off": 3, freeze: 2, "cut link": 2, "lose SSH": 1, pause: 1, "hang disk": 1 },
  actionWeights: {
    failover: 8,
    "failover-on-attestation": 2,
    switchover: 4,
    "start-primary": 3,
    "start-standby": 2,
    "fence-primary": 6,
    "rejoin-as-standby": 2,
    "rewind-to-primary": 2,
    "rebuild-from-primary": 1,
    "point-at-primary": 2,
    "restart-server": 1,
    "rolling-restart": 1,
  },
  createWorld,
};

function createServers({ size, synchronous, hasOwnNames, hasPassword, usesSlots, lastStandby }, nowMs) {
  const numbers = Array.from({ length: size }, (_, at) => at + 1);
  const getName = (number) => (hasOwnNames ? `site_${number}` : `p${number}`);
  const getSource = (number) => (lastStandby === "cascading" && number === size && size > 2 ? 2 : 1);
  const firstRecord = { row: null };
  return numbers.map((number) => ({
    name: `p${number}`,
    address: `192.0.2.${number}`,
    process: "running",
    pid: 100 * number,
    startedAt: nowMs - 86_400_000 + number,
    isPoweredOn: true,
    standbyMark: number === 1 ? null : "",
    connection:
      number === 1
        ? ""
        : `host=192.0.2.${getSource(number)} port=5432 user=replicator application_name=${getName(number)}`,
    hasPassword: hasPassword && number > 1,
    slotName: usesSlots && number > 1 ? `slot_p${number}` : "",
    slots: new Set(numbers.filter((n) => usesSlots && n > 1 && getSource(n) === number).map((n) => `slot_p${n}`)),
    synchronousNames:
      synchronous === "everywhere" || (synchronous === "first primary" && number === 1) ? numbers.map(getName) : [],
    isDelayed: lastStandby === "delayed" && number === size && size > 2,
    // Records are compared by identity, so two histories that have diverged never look alike.
    wal: [firstRecord],
    replayedCount: 1,
    checkpointIndex: 0,
    timeline: 1,
    historyTimeline: 1,
    /** The server that the WAL receiver is connected to. */
    sender: null,
  }));
}

function createWorld(configuration, clock, ledger) {
  const servers = createServers(configuration, clock.nowMs());
  const find = (name) => servers.find((server) => server.name === name);
  const isRunning = (server) => server.process === "running";
  const isPrimary = (server) => isRunning(server) && server.standbyMark === null;
  const isReceiving = (server) => isRunning(server) && !server.isCut && server.sender?.process === "running";
  const listRows = (some) => some.flatMap(({ wal }) => wal.map(({ row }) => row));

  function setConnection(server, connection) {
    const options = parseConninfo(connection);
    const upstream = servers.find(({ address }) => address === options.get("host"));
    Object.assign(server, { connection, upstream, applicationName: options.get("application_name"), sender: null });
  }
  for (const server of servers) setConnection(server, server.connection);

  function connect(standby) {
    const { upstream, wal } = standby;
    // A standby asks for WAL only when it has replayed all that it has.
    if (upstream === undefined || !isRunning(upstream) || standby.isCut || standby.replayedCount < wal.length) return;
    // It fetches the history file even if it cannot follow that timeline.
    standby.historyTimeline = Math.max(standby.historyTimeline, upstream.timeline);
    const hasSlot = standby.slotName === "" || upstream.slots.has(standby.slotName);
    if (hasSlot && upstream.wal[wal.length - 1] === wal.at(-1)) standby.sender = upstream;
  }

  function receive(standby) {
    const { sender, wal } = standby;
    wal.push(...sender.wal.slice(wal.length));
    Object.assign(standby, { timeline: sender.timeline, lastContactAt: clock.nowMs(), hasReceived: true });
    standby.historyTimeline = Math.max(standby.historyTimeline, sender.timeline);
  }

  function replicate(standby) {
    if (standby.sender === null) connect(standby);
    if (isReceiving(standby)) receive(standby);
    else if (clock.nowMs() - standby.lastContactAt > receiverTimeoutMs) standby.sender = null;
    if (!standby.isDelayed && !standby.isPaused) standby.replayedCount = standby.wal.length;
  }

  const findConfirmingStandby = (primary) =>
    servers.find(
      (one) => one.sender === primary && isReceiving(one) && primary.synchronousNames.includes(one.applicationName),
    );
  const canCommit = (server) =>
    isPrimary(server) &&
    !server.isDiskHung &&
    (server.synchronousNames.length === 0 || findConfirmingStandby(server) !== undefined);

  function write(primary) {
    primary.blockedSince = canCommit(primary) ? undefined : (primary.blockedSince ?? clock.nowMs());
    if (primary.blockedSince !== undefined) return [];
    const row = ledger.nextRow();
    primary.wal.push({ row });
    if (primary.synchronousNames.length > 0) receive(findConfirmingStandby(primary));
    return [{ member: primary.name, row }];
  }

  function checkpoint(primary) {
    primary.checkpointIndex = primary.wal.push({ row: null }) - 1;
  }

  /** Ends the postmaster. Its peers notice at once, unless the host has lost power. */
  function end(server) {
    Object.assign(server, { process: "stopped", sender: null, isPaused: false, restartAt: undefined });
    if (server.isPoweredOn)
      for (const other of servers) if (other.sender === server && !other.isCut) other.sender = null;
  }

  function stop(server) {
    if (isPrimary(server)) {
      checkpoint(server);
      for (const other of servers) if (other.sender === server && isReceiving(other)) receive(other);
      server.isShutDown = true;
    }
    end(server);
  }

  function start(server) {
    server.restartAt = undefined;
    if (server.isLocked) return "using recovery command file recovery.conf is not supported";
    if (server.process !== "stopped") return null;
    for (const other of servers) if (other.sender === server) other.sender = null;
    Object.assign(server, { process: "running", pid: server.pid + 1, startedAt: clock.nowMs() });
    Object.assign(server, { isShutDown: false, hasReceived: false });
    if (server.standbyMark === null) checkpoint(server);
    return null;
  }

  function promote(server, { command }) {
    if (!isRunning(server)) return "no server is running";
    const reserved = command.argv
      .filter((word) => /^[0-9A-F]{8}\.history$/.test(word))
      .map((name) => parseInt(name, 16));
    const timeline = Math.max(server.historyTimeline, ...reserved) + 1;
    Object.assign(server, { timeline, historyTimeline: timeline, standbyMark: null, sender: null, isPaused: false });
    server.wal.push({ row: null });
    return null;
  }

  /** Applies the settings that a script appends to postgresql.auto.conf. */
  function applySettings(server, { command, secretInput }) {
    const read = (name) => new RegExp(`^${name} = '(.*)'$`, "m").exec(command.stdin)?.[1];
    setConnection(server, read("primary_conninfo"));
    server.slotName = read("primary_slot_name") ?? server.slotName;
    server.hasPassword ||= secretInput !== undefined;
    return null;
  }

  function makeStandby(server, effect) {
    if (server.process !== "stopped") return "the server is running";
    if (server.standbyMark === null) server.replayedCount = server.wal.length;
    server.standbyMark = effect.command.argv.find((word) => word.includes("host=") && !word.includes(" "));
    ledger.rivals.delete(server.name);
    return applySettings(server, effect);
  }

  function resync(server, effect, { primary }) {
    const source = find(primary);
    if (!isPrimary(source)) return "could not connect to the source server";
    const { wal, timeline, historyTimeline } = source;
    Object.assign(server, { wal: [...wal], replayedCount: wal.length, timeline, historyTimeline, slots: new Set() });
    server.isLocked = false;
    return makeStandby(server, effect);
  }

  function execute(server, statement) {
    if (!isRunning(server)) return "could not connect";
    const literal = /'(.*)'/.exec(statement)?.[1];
    if (statement === "CHECKPOINT") checkpoint(server);
    else if (statement.includes("pg_create_physical_replication_slot")) server.slots.add(literal);
    else if (statement.includes("pg_drop_replication_slot")) server.slots.delete(literal);
    else if (statement.includes("SET primary_conninfo")) setConnection(server, literal);
    else if (statement.endsWith("SET synchronous_standby_names = ''")) server.synchronousNames = [];
    else if (!statement.includes("pg_reload_conf")) throw new Error(`unknown statement: ${statement}`);
    return null;
  }

  /** Shell commands are identified by their step. The lab scenarios test the scripts themselves. */
  const commands = {
    stop,
    endSilent: stop,
    kill: end,
    keepDown: end,
    start,
    promote,
    lock: (server) => void (server.isLocked = true),
    unlock: (server) => void (server.isLocked = false),
    pointAt: applySettings,
    pointBack: applySettings,
    makeStandby,
    rewind: resync,
    copy: resync,
  };

  const faults = {
    kill: (server) => {
      end(server);
      if (configuration.control === "systemd with restarts") server.restartAt = clock.nowMs() + 20_000;
    },
    stop,
    "power off": (server) => end(Object.assign(server, { isPoweredOn: false })),
    freeze: (server) => (server.process = "frozen"),
    "cut link": (server) =>
      servers.filter((one) => one === server || one.sender === server).map((one) => (one.isCut = true)),
    "lose SSH": (server) => (server.isSshLost = true),
    pause: (server) => (server.isPaused = server.standbyMark !== null),
    "hang disk": (server) => (server.isDiskHung = server.standbyMark === null),
  };
  const isBroken = (one) => !isRunning(one) || one.isCut || one.isSshLost || one.isPaused || one.isDiskHung;
  const control = configuration.control === "pg_ctl" ? "pg_ctl" : "systemd:postgresql.service";

  return {
    members: servers.map(({ name, address }) => ({
      member: name,
      node: name,
      settings: { host: address, dataDirectory: "/data", binDirectory: "/bin", logFile: "/log", control },
    })),
    isReachable: (node) => find(node).isPoweredOn && !find(node).isSshLost,
    read: (member) => readServer(find(member), servers, configuration, clock.nowMs()),
    canWrite: () => servers.some(canCommit),

    tick() {
      for (const server of servers) if (clock.nowMs() >= server.restartAt) start(server);
      for (const server of servers) if (isRunning(server) && server.standbyMark !== null) replicate(server);
      ledger.acknowledge(servers.filter(isPrimary).flatMap(write));
    },

    findVictim(kind, pick) {
      const running = servers.filter((one) => isRunning(one) && isPrimary(one) === (kind === "leader"));
      const choices = kind === "broken" ? servers.filter(isBroken) : running;
      return choices[pick % choices.length]?.name;
    },
    inject: (kind, member) => faults[kind](find(member)),
    /** Ends all faults of a member. A stopped server is started, as a boot would start it. */
    repair(member) {
      const server = find(member);
      Object.assign(server, { isPoweredOn: true, isCut: false, isSshLost: false, isPaused: false, isDiskHung: false });
      if (server.process === "frozen") server.process = "running";
      start(server);
    },

    perform({ node, title }, effect) {
      const server = find(node);
      if (server.isDiskHung) return "the command timed out";
      if (effect.kind === "run") return commands[title.code.split("step.")[1]](server, effect, title.facts) ?? null;
      return (effect.calls ?? [effect]).reduce(
        (reported, { statement }) => reported ?? execute(server, statement),
        null,
      );
    },

    accept(plan) {
      for (const member of listNamedMembers(plan, secondPrimaryWarnings))
        if (find(member).standbyMark === null) ledger.rivals.add(member);
      const named = listNamedMembers(plan, lossWarnings).map(find);
      const copies = servers.filter((one) => !named.includes(one) && (one.standbyMark !== null || isPrimary(one)));
      ledger.excuse(listRows(named), listRows(copies));
    },
    checkData() {
      const primaries = servers.filter(isPrimary);
      // The operator accepted that the data diverges if such a server comes back.
      for (const rival of primaries.filter(({ name }) => ledger.rivals.has(name)))
        ledger.excuseAllBut(listRows([rival]));
      if (primaries.length === 1 && canCommit(primaries[0])) ledger.checkLeader(primaries[0].name, listRows(primaries));
    },
  };
}
