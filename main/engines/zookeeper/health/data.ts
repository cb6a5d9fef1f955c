import type { FindingGroup } from "../../api/findings";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkLogs } from "../../shared/investigate/check-logs";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { slownessChecks } from "./diagnostics";
import { listElectionLinks, listLinksOfCutOffServer } from "./diagnostics/links";
import {
  maxInSyncZxidLag,
  findLeader,
  listServersServingClients,
  listVoters,
  type ZookeeperServer,
  type EnsembleSnapshot,
} from "../snapshot";
import { clusterSubject, createServerRule, createMetricReader, hasState } from "./common";

const snapshotWatchMs = 24 * 3_600_000;
/**
 * The number of transactions that must follow ZooKeeper's last data snapshot before the snapshot is reported as too
 * old. Age alone is normal on a quiet ensemble, because ZooKeeper takes a snapshot only every `snapCount` transactions
 * (100,000 by default).
 */
const snapshotWatchCount = 1_000_000;

export const dataFindings = {
  "zookeeper/FollowersNotSynced": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["replication-stops now"],
    checks: [],
    find: (snapshot) => {
      const leader = findLeader(snapshot);
      const synced = leader === null ? null : createMetricReader("synced_followers")(leader);
      if (leader === null || synced === null) return [];
      const needs = listVoters(snapshot).length - 1;
      if (synced >= needs || needs < 1) return [];
      const params = { leader: leader.member, synced, needs };
      return [{ subject: clusterSubject, facts: params, evidence: [leader.measured.evidence.id] }];
    },
  },
  "zookeeper/EpochsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: [checkLinks(listElectionLinks)],
    find: createDisagreementRule((snapshot) =>
      listServersServingClients(snapshot).flatMap(({ member, disk }) =>
        disk.kind === "value" && disk.value.currentEpoch !== null
          ? [{ member, says: disk.value.currentEpoch, evidence: disk.evidence.id }]
          : [],
      ),
    ),
  },
  "zookeeper/ServerBehind": {
    level: "watch",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkLinks(listLinksOfCutOffServer), ...slownessChecks],
    find: createServerRule((server, snapshot) => {
      const leader = findLeader(snapshot);
      if (leader?.srvr.kind !== "value" || server.srvr.kind !== "value") return null;
      const [ahead, own] = [leader.srvr.value, server.srvr.value];
      if (ahead.epoch !== own.epoch || ahead.counter - own.counter <= maxInSyncZxidLag) return null;
      return { facts: { leader: leader.member, behind: ahead.counter - own.counter }, of: "srvr" };
    }),
  },
  "zookeeper/DigestMismatch": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
    find: createServerRule((server, snapshot) => {
      const countMismatches = (one: ZookeeperServer): number => createMetricReader("digest_mismatches_count")(one) ?? 0;
      const count = countMismatches(server);
      if (count === 0) return null;
      // The followers compare their digests with the leader's. If no follower agrees, the leader may be the damaged one.
      const hasWitness = snapshot.servers.some((one) => hasState(one, "follower") && countMismatches(one) === 0);
      return { facts: { count, ...((!hasWitness || hasState(server, "leader")) && { cause: "all" }) } };
    }),
  },
  // Such an error ends the server's role, and a follower can get one merely by losing its leader. A server that reports
  // metrics has a new role since, but the counter lasts as long as the process.
  "zookeeper/UnrecoverableErrors": {
    level: "watch",
    consequences: [],
    checks: [checkLogs({ failure: /Severe unrecoverable error/, isLoggedOnce: true })],
    find: createServerRule(({ since }) => {
      const count = since?.grown("unrecoverable_error_count") ?? 0;
      return count > 0 ? { facts: { count } } : null;
    }),
  },
  "zookeeper/SnapshotOld": {
    level: "watch",
    consequences: [],
    checks: [checkDirectories()],
    find: createServerRule(({ lastSnapshot, srvr }) => {
      if (lastSnapshot.kind !== "value" || srvr.kind !== "value") return null;
      const { at, epoch, counter } = lastSnapshot.value;
      const ageMs = lastSnapshot.evidence.takenAt - at;
      // Counts the transactions since the last ZooKeeper snapshot. If the snapshot is from an earlier epoch, only those
      // of the current epoch are counted, because the zxid counter resets with each epoch.
      const transactions = srvr.value.epoch === epoch ? srvr.value.counter - counter : srvr.value.counter;
      if (ageMs <= snapshotWatchMs || transactions < snapshotWatchCount) return null;
      return { facts: { ageMs, transactions }, of: "lastSnapshot" };
    }),
  },
} satisfies FindingGroup<"zookeeper", EnsembleSnapshot>;
