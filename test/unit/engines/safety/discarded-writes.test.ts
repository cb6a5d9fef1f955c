import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../../contract/logic/plan-risk";
import { countMostRemovals } from "../../../../main/engines/redis/replication/recovery/safety/stranded-writes";
import { sharedDirectory } from "../../../../main/engines/shared/control/shared-directory";
import { replayCase } from "../../../../tools/record/case";
import { engines } from "../../../../tools/setup/all-engines";
import { addKeys, findRecovery, openEngine } from "../redis/support";

const unreadable = { kind: "unavailable", reason: { code: "ssh/sudo-refused", facts: {} } };
const roomy = "size 16384\nplace 900000 /var/lib/server\nparent 900000 /var/lib";

/** Answers each command with the text of the first pattern that matches it. Null stands for a refusal by sudo. */
const answer =
  (...texts) =>
  (node, { ask, parse }) => {
    if (ask.kind !== "run") return null;
    const found = texts.find(([pattern]) => new RegExp(pattern).test(`${node} ${ask.command.argv.join(" ")}`));
    if (found === undefined) return null;
    return found[1] === null ? unreadable : { kind: "value", value: parse(found[1]) };
  };

const buildSnapshot = (id, name, modifier?) =>
  openEngine(id).reading.snapshot(replayCase(openEngine(id), name, modifier));
const findStopped = (members) => members.find(({ memberState }) => memberState.kind === "stopped");

function plan(action, snapshot, target, lookUp) {
  const recovery = findRecovery(action);
  const planned = recovery.plan(snapshot, target, {}, lookUp);
  const titles = planned.steps.map(({ title }) => title.code.replace(/^(?!team).*\./, ""));
  const codes = planned.warnings.map(({ code }) => code);
  return { ...planned, titles, codes, risk: deriveRiskLevel(recovery.baseEffect, planned.effects) };
}

describe("starting a Patroni leader that has been replaced", () => {
  const recorded = buildSnapshot("patroni", "leader-killed");
  const old = findStopped(recorded.members).member;
  const leader = recorded.members.find(({ takesWrites }) => takesWrites);
  const { timeline } = leader.status.value;
  const stored = (value) => ({ kind: "value", value: { kind: "present", isStandby: false, ...value } });
  const change = (snapshot, member, fields) => ({
    ...snapshot,
    members: snapshot.members.map((one) => (one.member === member ? { ...one, ...fields } : one)),
  });
  const crashed = change(recorded, old, { dataFiles: stored({ timeline: timeline - 1 }) });
  const files = "files 83886080 16777216 000000010000000000000002 \n";
  const end = "error in WAL record at 0/401BE90: invalid record length at 0/401BEB8: wanted 24, got 0\n";
  const commits =
    "500\nrmgr: Transaction len (rec/tot): 34/ 34, tx: 731, lsn: 0/0401BE90, prev 0/0401BE50, desc: COMMIT";
  const read = (wal, room = roomy, dataKib = 100_000) =>
    answer(
      [`${sharedDirectory} .* PG_VERSION`, room && room.replace("size 16384", `size ${dataKib}`)],
      [sharedDirectory, room],
      ["walker", wal],
      ["history$", `${timeline - 1}\t0/4000100\tno recovery target specified`],
      ["postmaster.opts$", "/usr/lib/postgresql/15/bin/postgres"],
    );
  const start = (lookUp, snapshot = crashed) => plan("patroni/restart-patroni", snapshot, old, lookUp);

  it("counts its own commits, and saves its data directory first", () => {
    const planned = start(read(files + end + commits));
    expect(planned).toMatchObject({ risk: "R3", titles: ["team/save.pack", "start"], blockers: [] });
    expect(planned.comparisons).toMatchObject([{ member: old, successor: leader.member, count: 500 }]);
    expect(planned.steps[0].effect.command.argv).toEqual(expect.arrayContaining(["base", "pg_wal"]));
  });

  it("saves the WAL from the first segment that is not archived if the data directory does not fit", () => {
    const name = (number) => `0000000${timeline - 1}000000000000000${number}`;
    const planned = start(read(files.replace("\n", `${name(2)}.done\n`) + end + commits, roomy, 500_000));
    expect(planned.steps[0].effect.command.argv.slice(-3)).toEqual([
      expect.stringMatching(/pg_wal$/),
      name(3),
      name(4),
    ]);
    expect(planned.codes).toContain("postgresql/warning.saved-form");
  });

  it("needs no room for files that it has saved before", () => {
    const planned = start(read(files + end + commits, "size 16384\nplace 1 /var/lib/server\nkept /var/lib/server"));
    expect([planned.blockers, planned.steps[0].effect.command.argv.at(-1)]).toEqual([[], "pg_wal"]);
  });

  describe("and reinitializing it, or a replica that followed it", () => {
    const replica = recorded.members.find(({ memberState }) => memberState.kind === "replica");
    const moveTo = (value) =>
      change(recorded, replica.member, { status: { ...replica.status, value: { ...replica.status.value, ...value } } });
    const left = moveTo({ timeline: timeline - 1 });
    const reinitialize = (snapshot, wal) => plan("patroni/reinitialize", snapshot, replica.member, read(wal));

    it.each([
      ["saves its commits", left, files + end + commits, ["team/save.pack", "reinitialize"], [500]],
      ["saves what cannot be counted", left, null, ["team/save.pack", "reinitialize"], [null]],
      ["saves nothing if its WAL ends before the fork", left, files + end, ["reinitialize"], [0]],
      ["saves nothing on the leader's timeline", moveTo({ timeline }), files + end + commits, ["reinitialize"], []],
    ])("%s", (_name, snapshot, wal, titles, counts) => {
      const planned = reinitialize(snapshot, wal);
      expect([planned.titles, planned.comparisons.map(({ count }) => count)]).toEqual([titles, counts]);
    });
  });

  it("only starts it if the leader has every commit", () => {
    expect(start(read(files + end))).toMatchObject({ risk: "R2", titles: ["start"], comparisons: [{ count: 0 }] });
  });

  it("saves all of its WAL if that cannot be counted", () => {
    const planned = start(read(null, roomy, 500_000));
    expect(planned).toMatchObject({ risk: "R3", titles: ["team/save.pack", "start"], comparisons: [{ count: null }] });
    expect(planned.steps[0].effect.command.argv.at(-1)).toMatch(/^\?+/);
  });

  it("says that nothing is saved if the login may not read the files", () => {
    const planned = start(read(null, null));
    expect(planned).toMatchObject({ risk: "R3", titles: ["start"] });
    expect(planned.codes).toContain("safety/start.not-saved");
  });

  it("refuses, instead of saving nothing, if reading the files timed out", () => {
    const timedOut = { kind: "failed", reason: { code: "ssh/deadline", facts: {} } };
    const slow = (lookUp) => (node, probe) => (lookUp(node, probe) === unreadable ? timedOut : lookUp(node, probe));
    expect(start(slow(read(null, null))).blockers).toMatchObject([{ code: "safety/start.read-timed-out" }]);
    expect(start(slow(read(null)))).toMatchObject({ titles: ["team/save.pack", "start"], blockers: [] });
  });

  it("uses the shared directory if the server's disk is full, and refuses if both are", () => {
    const wal = files + end + commits;
    const elsewhere = start(read(wal, roomy.replace("900000", "20000")));
    expect(elsewhere.titles).toEqual(["team/save.create", "team/save.pack", "start"]);
    expect(start(read(wal, roomy.replaceAll("900000", "20000"))).blockers).toMatchObject([
      { code: "team/save.no-room" },
    ]);
  });

  it("kills a hung Patroni before the save, and does not start it again if the save fails", () => {
    const hung = change(crashed, old, { memberState: { kind: "hung", pid: 77, reason: unreadable.reason } });
    const planned = start(read(files + end + commits), hung);
    expect(planned.titles).toEqual(["kill", "team/save.pack", "start"]);
    expect(planned.steps[0].undo.kind).toBe("none");
  });

  it("leaves a replica alone, unless it is a demoted leader with commits", () => {
    const standby = change(recorded, old, { dataFiles: stored({ timeline: timeline - 1, isStandby: true }) });
    expect(start(read(files), standby)).toMatchObject({ risk: "R2", titles: ["start"] });
    expect(start(read(files + end + commits), standby).risk).toBe("R3");
  });

  it("saves the commits without delaying the start while no replica has taken over", () => {
    const status = { ...leader.status.value, role: "replica", timeline: timeline - 1, receivedBytes: 0x4000100 };
    const members = crashed.members.map((one) =>
      one.member === old
        ? one
        : {
            ...one,
            takesWrites: false,
            status: { ...one.status, value: status },
            memberState: { kind: "replica", status },
          },
    );
    const planned = start(read(files + end + commits), { ...crashed, members });
    expect(planned).toMatchObject({ risk: "R2", titles: ["team/save.pack", "start"], comparisons: [] });
  });

  it("compares it with the member that will lead after an outage of the whole cluster", () => {
    const down = crashed.members.find(({ member }) => member === old);
    const members = crashed.members.map((one) => {
      if (one === down) return one;
      const { member, node, name, memberConfig } = one;
      return {
        ...down,
        member,
        node,
        name,
        memberConfig,
        dataFiles: stored({ timeline, isStandby: one.member !== leader.member }),
      };
    });
    const positions = (node, probe) =>
      answer(
        [`^${old} .*pg_controldata`, `last 0000000${timeline - 1}0000000000000004 0/0401BE90`],
        ["pg_controldata", `last 0000000${timeline}0000000000000004 0/04000200`],
      )(node, probe) ?? read(files + end + commits)(node, probe);
    const planned = plan("patroni/start-cluster", { ...crashed, view: null, members }, "all", positions);
    const at = planned.steps.findIndex(({ starts }) => starts === old);
    expect(planned.risk).toBe("R3");
    expect(planned.steps[at - 1]).toMatchObject({ title: { code: "team/save.pack" }, independentPart: old });
  });
});

/** The recording ends before the takeover. */
function promoteReplica(snapshot) {
  const shard = snapshot.shards.find(({ master }) => master.id === findStopped(snapshot.nodes).id);
  const { id } = shard.replicas[0];
  const master = { ...shard.master, id, configEpoch: 9 };
  const history = { role: "master", earlierReplicationId: "a".repeat(40), earlierOffsetBytes: 700 };
  const promote = (node) => {
    const info = { ...node.info.value, replication: { ...node.info.value.replication, ...history } };
    return { ...node, own: master, info: { ...node.info, value: info }, memberState: { ...node.memberState, info } };
  };
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((one) => (one.id === id ? promote(one) : one)),
    shards: snapshot.shards.map((one) => (one === shard ? { ...shard, master, replicas: [] } : one)),
  };
}

describe.each([
  ["redis-sentinel/start-member", "after-master-killed"],
  ["redis-replication/start-server", "old-master-stopped"],
  ["redis-cluster/start-node", "master-killed"],
])("%s for a master that has been replaced", (action, recording) => {
  const id = action.split("/")[0];
  const isCluster = id === "redis-cluster";
  const recorded = buildSnapshot(id, recording, addKeys);
  const snapshot = isCluster ? promoteReplica(recorded) : recorded;
  const servers = snapshot.data ?? snapshot.servers ?? snapshot.nodes;
  const old = findStopped(servers);
  const successor = servers.find(
    ({ info }) =>
      info.value?.replication.role === "master" && (!isCluster || info.value.replication.earlierOffsetBytes === 700),
  );
  const { earlierReplicationId, earlierOffsetBytes } = successor.info.value.replication;
  const firstSlot = successor.own?.ranges[0].from;
  const toHex = (text) => Buffer.from(text).toString("hex");
  const describeSnapshot = (offset, history = earlierReplicationId) => {
    const digits = String(offset);
    const field = (digits.length.toString(16).padStart(2, "0") + toHex(digits)).padEnd(32, "0");
    return `snapshot 5\noffset ${field}\nhistory ${toHex(history)}`;
  };
  const start = (data, role = isCluster ? `node ${old.id} -\nclaim 1 ${firstSlot}` : "") =>
    plan(
      action,
      snapshot,
      old.member,
      answer(
        [sharedDirectory, roomy],
        ["^\\S+ systemctl", "/usr/bin/redis-server /etc/redis/redis.conf"],
        ["scan\\(\\)", `writable /etc/redis/redis.conf\ndata\n${role}\n${data}\nend`],
      ),
    );
  const appendOnly = "set appendonly yes\nmanifest\nappend-only 5";

  it.each([
    ["a snapshot that goes beyond the takeover", describeSnapshot(earlierOffsetBytes + 1), "dump.rdb"],
    ["a snapshot of another history", describeSnapshot(1, "f".repeat(40)), "dump.rdb"],
    ["an append-only file", appendOnly, "appendonlydir/appendonly.aof.*"],
  ])("saves %s before anything else, and needs an operator", (_name, data, file) => {
    const planned = start(data);
    expect([planned.risk, planned.titles[0]]).toEqual(["R3", "team/save.pack"]);
    expect(planned.steps[0].effect.command.argv.at(-1)).toBe(file);
  });

  it.each([
    ["the successor has received all of its snapshot", describeSnapshot(earlierOffsetBytes)],
    ["it has no files", ""],
  ])("saves nothing if %s", (_name, data) => {
    expect(start(data).codes).not.toContain("safety/start.may-discard");
    expect(start(data).titles).not.toContain("team/save.pack");
  });

  it.each([
    [33, [33]],
    [28, []],
  ])("takes %i more bytes in its snapshot for a loss unless they may be pings", (bytes, lost) => {
    const { comparisons } = start(describeSnapshot(earlierOffsetBytes + bytes));
    expect(comparisons.flatMap(({ unsent }) => unsent?.bytes ?? [])).toEqual(lost);
  });

  it("saves nothing if it was a replica", () => {
    const role = isCluster ? `node ${old.id} ${successor.id}` : "set replicaof 192.0.2.9 6379";
    expect(start(appendOnly, role).titles).not.toContain("team/save.pack");
  });
});

describe("a former primary", () => {
  const listCodes = (planned) => planned.effects.map(({ message }) => message.code);

  it("of PostgreSQL is saved just before its rewind, and kept by its rebuild", () => {
    const asRecorded = buildSnapshot("postgresql", "old-primary-stopped");
    const stopped = findStopped(asRecorded.servers);
    const withWal = { ...stopped, walTimeline: { ...stopped.liveness, value: 1 } };
    const snapshot = { ...asRecorded, servers: asRecorded.servers.map((one) => (one === stopped ? withWal : one)) };
    const old = stopped.member;
    const [rewind, rebuild] = ["rewind-to-primary", "rebuild-from-primary"].map((action) =>
      plan(`postgresql/${action}`, snapshot, old, answer([sharedDirectory, roomy])),
    );
    expect(rewind.titles[rewind.titles.indexOf("rewind") - 1]).toBe("team/save.pack");
    expect(rebuild.titles).not.toContain("team/save.pack");
    for (const planned of [rewind, rebuild]) expect(listCodes(planned)).toContain("safety/start.may-discard");
  });

  it("of MySQL is compared before its rebuild, and so is a replica with errant transactions", () => {
    const snapshot = buildSnapshot("mysql", "errant-transaction");
    const compared = snapshot.servers.flatMap(
      ({ member }) =>
        openEngine("mysql").recovery.safety.describeOverwrittenWrites(snapshot, member, () => null)?.writes ?? [],
    );
    expect(compared).toMatchObject([{ lostCount: 1 }]);
  });
});

describe.each([
  ["redis-replication/rejoin", "replica-astray"],
  ["redis-sentinel/repoint-replica", "replica-astray"],
])("%s for a running server", (action, recording) => {
  const snapshot = buildSnapshot(action.split("/")[0], recording, addKeys);
  const key = snapshot.data === undefined ? "servers" : "data";
  const { target } = findRecovery(action)
    .targets(snapshot)
    .find(({ blockers }) => blockers.length === 0);
  const edit = (server, fields) => {
    const info = { ...server.info.value, replication: { ...server.info.value.replication, ...fields } };
    const settings = new Map(Object.entries({ dir: "/var/lib/redis", dbfilename: "dump.rdb" }));
    const setup = { ...server.setup, runningSettings: { ...server.info, value: settings } };
    return { ...server, setup, info: { ...server.info, value: info }, memberState: { ...server.memberState, info } };
  };
  const history = { replicationId: "new", earlierReplicationId: "old", earlierOffsetBytes: 700 };
  const repoint = (own) => {
    const servers = snapshot[key].map((one) =>
      edit(one, one.member === target ? { isLinkUp: false, ...own } : history),
    );
    return plan(action, { ...snapshot, [key]: servers, members: servers }, target, answer([sharedDirectory, roomy]));
  };

  it.each([
    ["received more from the old master than the new one did", { replicationId: "old", offsetBytes: 701 }],
    ["has another history", { replicationId: "other", offsetBytes: 1 }],
  ])("saves a snapshot first if it %s", (_name, own) => {
    const { titles, risk } = repoint(own);
    expect([risk, ...titles.slice(0, 3)]).toEqual(["R3", "snapshot", "team/save.pack", "repoint"]);
  });

  it.each([
    ["received no more than the new master", { replicationId: "old", offsetBytes: 700 }],
    ["has followed the new master", { replicationId: "new", offsetBytes: 1e9 }],
  ])("saves nothing if it %s", (_name, own) => {
    const { titles, risk } = repoint(own);
    expect([risk, titles[0]]).toEqual(["R2", "repoint"]);
  });
});

it.each([
  ["cmdstat_set:calls=90,usec=1\r\nexpired_keys:0", 0],
  ["cmdstat_lpop:calls=3,usec=1\r\ncmdstat_hdel:calls=1,usec=1\r\nexpired_keys:2\r\nevicted_keys:1", 7],
  ["cmdstat_del:calls=1,usec=1", Infinity],
  ["cmdstat_flushdb:calls=1,usec=1", Infinity],
])("bounds the keys that a successor with %j has removed", (statistics, count) => {
  expect(countMostRemovals(statistics)).toBe(count);
});

it("every engine that can rewind or rebuild a member says what that would discard", () => {
  const silent = engines.filter((one) =>
    one.open(
      ({ recovery }) =>
        recovery.actions.some(({ traits = [] }) => traits.includes("rewind") || traits.includes("rebuild")) &&
        recovery.safety.describeOverwrittenWrites === undefined,
    ),
  );
  expect(silent).toEqual([]);
});
