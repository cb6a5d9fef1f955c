import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { createMessage } from "../../../contract/i18n/message";
import { catalogues } from "../../../main/catalogue";
import { engines } from "../../../tools/setup/all-engines";
import type { Reading } from "../../../main/remote/probe/probe";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { chooseLength } from "../../../tools/setup/property-runs";
import type { UntypedValue } from "../../support/field-cases";

/** Returns each target's blockers when one probe of a member fails, or all its probes if none is named. */
function listBlockersWithout(engineId: string, name: string, action: string, member = "", probe = "") {
  const engine = engines.find(({ id }) => id === engineId);
  if (engine === undefined) throw new Error(`there is no engine ${engineId}`);
  return engine.open((opened) => {
    const members = replayCase(opened, name).map((one) => {
      if (one.memberConfig.member !== member) return one;
      const reason = createMessage("ssh/deadline", { node: one.memberConfig.node, deadlineMs: 5_000 });
      const readings = Object.entries<Reading<unknown>>(one.readings).map(([name, reading]) => [
        name,
        probe === "" || name === probe ? { kind: "failed", reason, evidence: reading.evidence } : reading,
      ]);
      const reachability = probe === "" ? { state: "unreachable", reason, since: 0 } : one.reachability;
      return { ...one, reachability, readings: Object.fromEntries(readings) as typeof one.readings } as typeof one;
    });
    const snapshot = opened.reading.snapshot(members);
    const recovery = opened.recovery.actions.find((one) => one.action === `${engineId}/${action}`);
    if (recovery === undefined) throw new Error(`there is no action ${action}`);
    const general = recovery.blockers(snapshot);
    return new Map(recovery.targets(snapshot).map(({ target, blockers }) => [target, [...general, ...blockers]]));
  });
}

function offeredWithout(...args: Parameters<typeof listBlockersWithout>): readonly string[] {
  return [...listBlockersWithout(...args)].flatMap(([target, blockers]) => (blockers.length > 0 ? [] : [target]));
}

it.each([
  // A follower's member list shows the removal, even if its leader does not answer.
  ["etcd", "member-removed", "e1", "status", "restart-member", "e2"],
  // The unread node may hold the last replica of the slots that would be abandoned.
  ["redis-cluster", "master-killed", "r5", "nodes", "give-up-lost-slots", "r1"],
  ["redis-cluster", "master-killed", "r5", "", "give-up-lost-slots", "r1"],
  // The unread node may be a master with slots, which must hand over its shard first.
  ["redis-cluster", "master-back", "r2", "nodes", "restart-node", "r2"],
  // The unread server may be the primary with the authoritative data, and the rewind would discard rows.
  ["postgresql", "two-primaries", "pg-1", "state", "rewind-to-primary", "pg-3"],
  ["postgresql", "two-primaries", "pg-2", "state", "rebuild-from-primary", "pg-3"],
  // The unread member's server may be accepting writes in addition to the leader, and would lose them.
  ["patroni", "split-view", "t2", "postmaster", "restart-patroni", "t2"],
  // The server that is missing from z1's edited file is still a member of the running ensemble.
  ["zookeeper", "lists-differ", "z1", "conf", "fence-lost-member", "z3"],
] as const)(
  "%s, %s: a failed reading of %s (%j) does not cause %s to be offered for %s",
  (engine, name, member, probe, action, target) => {
    expect(offeredWithout(engine, name, action)).not.toContain(target);
    expect(offeredWithout(engine, name, action, member, probe)).not.toContain(target);
  },
);

it.each([
  ["cassandra", "node-hung", "cs2", "liveness", "restart-node", "cs1", "process state"],
  ["cassandra", "node-hung", "cs2", "activity", "restart-node", "cs1", "process state"],
  ["postgresql", "replay-paused", "pg-3", "replay", "switchover", "pg-3", "WAL replay state"],
  ["postgresql", "standby-slot-lost", "pg-1", "slots", "rejoin-as-standby", "pg-3", "replication slots"],
  ["postgresql", "standby-slot-lost", "pg-1", "slots", "rewind-to-primary", "pg-3", "replication slots"],
  ["postgresql", "standby-slot-lost", "pg-1", "tablespaces", "rebuild-from-primary", "pg-3", "list of tablespaces"],
  ["hdfs", "zookeeper-cut", "h1:zkfc", "zooKeepers", "failover", "h1:namenode", "ZooKeeper connections"],
  ["hdfs", "safe-mode", "h1:namenode", "nameNode", "leave-safe-mode", "h2:namenode", "role and status"],
  ["yarn", "healthy", "y2:resourcemanager", "info", "restart-daemon", "y1:resourcemanager", "role and status"],
  ["patroni", "minority-partition", "t1", "cluster", "switchover", "t2", "member list"],
  ["redis-sentinel", "tilt", "s2", "master", "failover", "s2:6379", "role and status"],
  ["postgresql", "configuration-broken", "p2", "configurationErrors", "restart-server", "p2", "configuration"],
  ["patroni", "all-stopped", "t3", "dataFiles", "restart-patroni", "t3", "data directory"],
  ["hdfs", "host-lost", "h2:namenode", "fencing", "restart-daemon", "h2:zkfc", "fencing configuration"],
  ["hbase", "server-hung", "hb2:regionserver", "liveness", "failover", "hb1:master", "process state"],
  ["hbase", "server-hung", "hb2:regionserver", "activity", "run-balancer", "all", "process state"],
  ["hive", "database-down", "hv2:metastore", "liveness", "restart-daemon", "hv2:hiveserver2", "process state"],
  ["elasticsearch", "refused", "es1", "liveness", "restart-node", "es2", "process state"],
] as const)(
  "%s, %s: a failed reading of %s (%s) is named as the blocker of %s",
  (engine, name, member, probe, action, target, value) => {
    const blockers = listBlockersWithout(engine, name, action, member, probe).get(target) ?? [];
    expect(blockers.map((one) => formatMessage(catalogues.en, "en", one)).join("\n")).toContain(
      `The ${value} of ${member} could not be read`,
    );
  },
);

/** The offers that are right although a reading failed, as `action target probe`. A prefix `case: ` limits one to that case. */
const offeredDespite = new Set([
  // The plan warns that the permissions were not read.
  "etcd/replace-member e2 rights",
  // The JournalNodes that were not read may form a quorum, and starting the stopped NameNode may then end the outage.
  // Without a quorum, the NameNode only shuts down again.
  "hdfs/restart-daemon h2:namenode liveness",
  // The member that was not read may be a second primary. Restarting a replica is safe even then, because the replica
  // keeps its data and its upstream server.
  "patroni/restart-server t1 postmaster",
  "patroni/restart-patroni t1 postmaster",
  "postgresql/restart-server pg-3 state",
  // The server that was not read may be a second master. Restarting a replica changes neither master.
  "redis-replication/restart-server g3 info",
  "redis-sentinel/restart-member s3:6379 info",
  // The master that was not read may be active too. The restart of a worker that may serve it is rated as a possible loss.
  "spark/restart-daemon sp2:worker master",
  "spark/restart-daemon sp3:worker master",
  // The plan stops the master again if it becomes a second active one.
  "spark/restart-daemon sp1:master configuration",
  // The plan is refused, because it requires the primary's control file, which an empty directory lacks.
  "primary-emptied: postgresql/start-primary p1 dataFiles",
  // The lists of regions show only whether the recovery is needed. Its safety depends on the old processes being gone,
  // which is still checked.
  "region-hole: hbase/recover-unknown-servers all regions",
  // The server that was not read may be a second master, but s2:6379 is a replica, and its restart changes neither.
  "master-outvoted: redis-sentinel/restart-member s2:6379 info",
]);

describe.each(engines.map((engine) => ({ id: engine.id, engine })))("$id", ({ id, engine }) => {
  const all = listCaseNames(id);
  const names = chooseLength({
    short: all.filter((name) =>
      /^(split|split-view|two-primaries|quorum-lost|regions-closed|servers-stopped|both-standby)$/.test(name),
    ),
    long: all,
  });

  it.each(names)("in %s, no other failed reading causes a blocked action to be offered", (name) => {
    engine.open((opened: UntypedValue) => {
      const members: UntypedValue[] = [...replayCase(opened, name)];
      const listOffered = (from: UntypedValue[]): string[] => {
        const snapshot = opened.reading.snapshot(from);
        return opened.recovery.actions
          .filter((recovery: UntypedValue) => recovery.blockers(snapshot).length === 0)
          .flatMap(({ action, targets }: UntypedValue) =>
            targets(snapshot).flatMap(({ target, blockers }: UntypedValue) =>
              blockers.length > 0 ? [] : [`${action} ${target}`],
            ),
          );
      };
      const offered = new Set(listOffered(members));
      const reason = createMessage("wire/permission-denied");
      const wrong = members.flatMap((member) =>
        Object.entries<UntypedValue>(member.readings)
          .filter(([, { kind }]) => kind === "value")
          .flatMap(([probe, { evidence }]) => {
            const readings = { ...member.readings, [probe]: { kind: "failed", reason, evidence } };
            return listOffered(members.map((one) => (one === member ? { ...one, readings } : one)))
              .filter((action) => !offered.has(action) && !offeredDespite.has(`${action} ${probe}`))
              .filter((action) => !offeredDespite.has(`${name}: ${action} ${probe}`))
              .map((action) => `${action} without ${probe} of ${member.memberConfig.member}`);
          }),
      );
      expect(wrong).toEqual([]);
    });
  });
});
