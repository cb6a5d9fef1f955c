import * as fc from "fast-check";
import { listNamedMembers } from "./ledger";
import { countGoodReplicas, engine, quorum, readMember } from "./sentinel-readings";

/** `repl-timeout`: a link whose packets vanish counts as up for this long. */
const linkTimeoutMs = 60_000;
/** The sentinels reconfigure a server once it has reported the wrong role or source for this long. */
const reconfigureAfterMs = 10_000;

const lossWarnings = {
  "unsent-gone": "master",
  "copies-left-out": "members",
  "passes-over": "other",
  "writes-dropped": "member",
};

export const sentinelModel = {
  engine,
  configuration: fc.record({
    version: fc.constantFrom("7.0.15", "7.0.15", "7.0.15", "6.0.16"),
    downAfterMs: fc.constantFrom(3_000, 5_000, 30_000),
    priorities: fc.constantFrom([100, 100, 100], [100, 100, 10], [100, 100, 0]),
    minReplicas: fc.constantFrom(0, 0, 1),
    persists: fc.boolean(),
  }),
  faultWeights: { kill: 3, "power off": 2, freeze: 2, "cut link": 4, "kill sentinels": 2, "lose SSH": 1 },
  actionWeights: {
    failover: 8,
    "failover-after-loss": 8,
    "fence-master": 4,
    "start-member": 4,
    "restart-member": 1,
    "repoint-replica": 2,
    "rolling-restart": 1,
  },
  createWorld,
};

/** Three hosts, each with a data server and a sentinel. The sentinels reach each other, so they share one view. */
function createDeployment({ downAfterMs, priorities }, nowMs) {
  const hosts = [1, 2, 3].map((number) => ({ name: `s${number}`, address: `192.0.2.${number}`, isPoweredOn: true }));
  const createMember = (host, kind, port) => ({
    ...{ kind, host, port, name: `${host.name}:${port}`, address: `${host.address}:${port}` },
    ...{ process: "running", pid: port, startedAt: nowMs - 86_400_000, answeredAt: nowMs },
  });
  const servers = hosts.map((host, at) => ({
    ...createMember(host, "data", 6379),
    ...{ source: null as object | null, rows: [], replicationId: "first", priority: priorities[at], pausedUntil: 0 },
    ...{ isLinkUp: false, linkDownAt: null as number | null },
  }));
  for (const replica of servers.slice(1)) replica.source = servers[0];
  for (const server of servers) server.savedSource = server.source;
  const sentinels = hosts.map((host) => ({ ...createMember(host, "sentinel", 26379), downAfterMs }));
  return { hosts, servers, sentinels, master: servers[0], epoch: 0, failover: null as object | null };
}

function createWorld(configuration, clock, ledger) {
  const deployment = createDeployment(configuration, clock.nowMs());
  const { hosts, servers, sentinels } = deployment;
  const members = [...servers, ...sentinels];
  const find = (name) => members.find((one) => one.name === name);
  const isRunning = (member) => member.process === "running";
  const isMaster = (server) => isRunning(server) && server.source === null;
  const isPaused = (server) => clock.nowMs() < server.pausedUntil;
  const canCommit = (server) =>
    isMaster(server) &&
    !isPaused(server) &&
    countGoodReplicas(server, deployment, clock.nowMs()) >= configuration.minReplicas;
  const canWrite = () => sentinels.some(isRunning) && canCommit(deployment.master);
  /** One client keeps its connection for as long as it works. Another asks the sentinels before each write. */
  let connectedTo = deployment.master;

  function dropLink(replica) {
    if (replica.isLinkUp) Object.assign(replica, { isLinkUp: false, linkDownAt: clock.nowMs() });
  }
  const dropLinksTo = (server) => servers.filter((one) => one.source === server && !one.isCut).forEach(dropLink);

  /** The sentinels save every role that they assign. A bare REPLICAOF lasts only until the next start. */
  function assignSource(server, source) {
    setSource(server, source);
    server.savedSource = source;
  }

  function setSource(server, source) {
    if (server.source === source) return;
    dropLink(server);
    dropLinksTo(server);
    Object.assign(server, { source, isCut: false, astraySince: undefined, isOpenedByEvenkeel: false });
    if (source === null) server.replicationId = `${server.name} ${clock.nowMs()}`;
    else ledger.rivals.delete(server.name);
  }

  function replicate(replica) {
    const { source } = replica;
    const isFlowing = isRunning(replica) && isRunning(source) && !replica.isCut;
    if (isFlowing && (replica.isLinkUp || source.source === null || source.isLinkUp)) {
      const { rows, replicationId } = source;
      Object.assign(replica, { rows, replicationId, isLinkUp: true, lastContactAt: clock.nowMs() });
    } else if (clock.nowMs() - replica.lastContactAt > linkTimeoutMs) dropLink(replica);
  }

  /** Follows `sentinelSelectSlave`. */
  function selectReplica({ downAfterMs }) {
    const nowMs = clock.nowMs();
    const maxLinkDownMs = 10 * downAfterMs + Math.max(0, nowMs - deployment.master.answeredAt - downAfterMs);
    return servers
      .filter((one) => one !== deployment.master && isRunning(one) && one.source !== null && one.priority !== 0)
      .filter(({ isLinkUp, linkDownAt }) => isLinkUp || linkDownAt === null || nowMs - linkDownAt <= maxLinkDownMs)
      .toSorted((one, other) => one.priority - other.priority || other.rows.length - one.rows.length)[0];
  }

  function promote({ coordinator, answersOutage }) {
    const [old, chosen] = [deployment.master, isRunning(coordinator) ? selectReplica(coordinator) : undefined];
    deployment.failover = null;
    if (chosen === undefined) return;
    // Sentinel's own answer to a dead master loses what it loses, whatever Evenkeel does.
    if (answersOutage) ledger.excuseAllBut(chosen.rows);
    if (answersOutage && isMaster(old)) ledger.rivals.add(old.name);
    assignSource(chosen, null);
    for (const one of servers) if (isRunning(one) && one.source !== null) assignSource(one, chosen);
    Object.assign(deployment, { master: chosen, epoch: deployment.epoch + 1 });
  }

  function runSentinels() {
    const nowMs = clock.nowMs();
    // A write pause blocks a sentinel's PUBLISH, and the PINGs queued behind it.
    for (const member of members) if (isRunning(member) && !isPaused(member)) member.answeredAt = nowMs;
    if (deployment.failover !== null) return promote(deployment.failover);
    const { master } = deployment;
    const voters = sentinels.filter((one) => isRunning(one) && nowMs - master.answeredAt > one.downAfterMs);
    if (voters.length >= quorum && selectReplica(voters[0]) !== undefined)
      deployment.failover = { coordinator: voters[0], answersOutage: !isRunning(master) };
    for (const server of servers) {
      const isAstray = server !== master && server.source !== master && isRunning(server);
      server.astraySince = isAstray ? (server.astraySince ?? nowMs) : undefined;
      const canDemote = sentinels.some(isRunning) && isMaster(master);
      // Sentinel leaves a replaced master writable while it has no working master or no sentinel. That loss is its own,
      // unless Evenkeel started that server or ended its write pause.
      if (isAstray && isMaster(server) && !canDemote && !server.isOpenedByEvenkeel) ledger.rivals.add(server.name);
      const canReconfigure = canDemote && !isPaused(server);
      if (canReconfigure && nowMs - server.astraySince >= reconfigureAfterMs) assignSource(server, master);
    }
  }

  function write(server) {
    const row = ledger.nextRow();
    // Replicas share the array that they copied, so it is never changed in place.
    server.rows = [...server.rows, row];
    return { member: server.name, row };
  }

  function end(member, isPlanned = true) {
    Object.assign(member, { process: "stopped", pausedUntil: 0, isOpenedByEvenkeel: false });
    // Without persistence, the rows that no other server holds are lost with the process, whatever Evenkeel does next.
    if (!configuration.persists && !isPlanned && member.kind === "data")
      ledger.excuse(
        member.rows,
        servers.flatMap(({ process, rows }) => (process === "stopped" ? [] : rows)),
      );
    if (member.host.isPoweredOn) {
      dropLink(member);
      dropLinksTo(member);
    }
  }

  function start(member) {
    if (member.process !== "stopped") return;
    Object.assign(member, { process: "running", pid: member.pid + 1, startedAt: clock.nowMs() });
    if (member.kind === "sentinel") return;
    if (member.source !== member.savedSource) throw new Error(`${member.name} restarts in a role that it had given up`);
    dropLinksTo(member);
    Object.assign(member, { isLinkUp: false, linkDownAt: null, isCut: false });
    if (!configuration.persists) member.rows = [];
  }

  function call(node, { login: { target }, command }) {
    const host = hosts.find(({ name, address }) =>
      target.host === "127.0.0.1" ? name === node : address === target.host,
    );
    const member = find(`${host.name}:${target.port}`);
    if (!isRunning(member)) return "could not connect";
    const [verb, first, second] = command;
    if (verb === "CONFIG" && first === "REWRITE") member.savedSource = member.source;
    else if (verb === "REPLICAOF")
      setSource(
        member,
        servers.find(({ address }) => address === `${first}:${second}`),
      );
    else if (first === "PAUSE") member.pausedUntil = Math.max(member.pausedUntil, clock.nowMs() + Number(second));
    else if (first === "UNPAUSE")
      Object.assign(member, { pausedUntil: 0, isOpenedByEvenkeel: member !== deployment.master });
    else if (first === "SET") member.downAfterMs = Number(command.at(-1));
    else if (first !== "FAILOVER") throw new Error(`unknown command: ${command.join(" ")}`);
    else if (deployment.failover !== null) return "INPROG Failover already in progress";
    else if (selectReplica(member) === undefined) return "NOGOODSLAVE No suitable replica to promote";
    else deployment.failover = { coordinator: member, answersOutage: false };
    return null;
  }

  function startByEvenkeel(member) {
    start(member);
    member.isOpenedByEvenkeel = member !== deployment.master;
  }

  const commands = { stop: end, kill: end, keepDown: end, "stop-wrong-role": end, start: startByEvenkeel };
  const listOnHost = ({ host }) => members.filter((one) => one.host === host);
  const faults = {
    kill: (server) => end(server, false),
    "power off": (server) => {
      server.host.isPoweredOn = false;
      for (const member of listOnHost(server)) end(member, false);
    },
    freeze: (server) => (server.process = "frozen"),
    "cut link": (server) =>
      ((server.source === null ? servers.findLast((one) => one !== server) : server).isCut = true),
    "kill sentinels": ({ host }) => sentinels.filter((one) => one.host !== host).map((one) => end(one)),
    "lose SSH": ({ host }) => (host.isSshLost = true),
  };
  const isBroken = (server) => !listOnHost(server).every(isRunning) || server.isCut || server.host.isSshLost;

  return {
    members: members.map(({ name, host, kind, port, address }) => ({
      member: name,
      node: host.name,
      settings: { kind, port, masterName: "main", announced: address, control: `systemd:redis-${kind}.service` },
    })),
    isReachable: (node) => hosts.some((host) => host.name === node && host.isPoweredOn && !host.isSshLost),
    read: (name) => readMember(find(name), deployment, configuration, clock.nowMs()),
    canWrite,

    tick() {
      for (const server of servers) if (server.source !== null) replicate(server);
      runSentinels();
      if (!isMaster(connectedTo) && sentinels.some(isRunning)) connectedTo = deployment.master;
      // With no sentinel to ask, clients fall back on the servers that they know.
      const known = sentinels.some(isRunning) ? [] : servers;
      const written = new Set([connectedTo, ...(canWrite() ? [deployment.master] : []), ...known]);
      ledger.acknowledge([...written].filter(canCommit).map(write));
    },

    findVictim(kind, pick) {
      const running = servers.filter((one) => isRunning(one) && isMaster(one) === (kind === "leader"));
      const choices = kind === "broken" ? servers.filter(isBroken) : running;
      return choices[pick % choices.length]?.name;
    },
    inject: (kind, name) => faults[kind](find(name)),
    /** Ends all faults on a server's host, and starts what is stopped there, as a boot would. */
    repair(name) {
      const server = find(name);
      Object.assign(server.host, { isPoweredOn: true, isSshLost: false });
      Object.assign(server, { isCut: false, process: server.process === "frozen" ? "running" : server.process });
      const startsEmpty = server === deployment.master && !isRunning(server) && !configuration.persists;
      listOnHost(server).forEach(start);
      if (startsEmpty) ledger.excuseAllBut([]);
    },

    perform({ node, title }, effect) {
      if (effect.kind === "run") return commands[title.code.split("step.")[1]](find(title.facts.member)) ?? null;
      return (effect.calls ?? [effect]).reduce((reported, one) => reported ?? call(node, one), null);
    },

    accept(plan) {
      const named = listNamedMembers(plan, lossWarnings).map(find);
      const listRows = (some) => some.flatMap(({ rows }) => rows);
      ledger.excuse(listRows(named), listRows(servers.filter((one) => !named.includes(one) && isRunning(one))));
      for (const name of listNamedMembers(plan, { "unsent-lost": "master" })) {
        if (find(name).source === null) ledger.rivals.add(name);
        ledger.excuseAllBut(deployment.master.rows);
      }
      for (const name of listNamedMembers(plan, { "stays-master": "member" }))
        if (find(name).source === null && find(name) !== deployment.master) ledger.rivals.add(name);
      if (listNamedMembers(plan, { "starts-empty": "member", "may-be-copied": "member" }).length > 0)
        ledger.excuseAllBut(deployment.master.rows);
    },
    checkData() {
      if (canWrite()) ledger.checkLeader(deployment.master.name, deployment.master.rows);
    },
  };
}
