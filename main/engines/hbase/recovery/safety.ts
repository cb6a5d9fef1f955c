// The facts on which the shared safety rules decide. The Masters' election is ZooKeeper's, and no daemon keeps data of its own.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup } from "../../api/recovery";
import type { EngineSafetyFacts, Shortfall, TakeoverGroup } from "../../api/safety";
import { classifyNonStandby } from "../../shared/daemons/masters";
import { splitCommaList, type HadoopConfiguration } from "../../shared/hadoop/configuration";
import { inspectSiteFile } from "../../shared/hadoop/site-file";
import { toShortfalls } from "../../shared/safety/takeover";
import { listEditedFileChecks } from "../../shared/start/next-start/checks";
import { readClusterSettings, siteFilterScript, type ClusterSettings } from "../reading/configuration";
import { getValue } from "../reading/probes";
import { getServerAddress } from "../reading/rpc";
import { getSiteFile } from "../settings";
import { findDaemon, listRegisteredBackups, type Daemon, type HbaseSnapshot } from "../snapshot";

export function getMasterGroup({ masters, leader }: HbaseSnapshot): TakeoverGroup {
  return {
    leader: leader?.member ?? null,
    candidates: masters
      .filter((one) => one !== leader)
      .map((one) => ({ member: one.member, shortfalls: listBackupShortfalls(one, leader) })),
    evidence: masters.flatMap(({ answer, readings }) =>
      [answer, readings.backups].flatMap((one) => one?.evidence.id ?? []),
    ),
  };
}

function listBackupShortfalls(backup: Daemon, leader: Daemon | null): readonly Shortfall[] {
  const { member, readings, addresses } = backup;
  if (backup.memberState.kind !== "standby")
    return toShortfalls(classifyNonStandby(backup), createMessage("hbase/not-standby", { member }));
  const outside = createMessage("hbase/not-in-election", { member });
  if (getValue(readings.backups)?.kind === "outage")
    return [{ kind: "cannot-lead", message: outside, reportedAs: "hbase/NoZooKeeper" }];
  const registered = listRegisteredBackups(backup);
  if (registered === null) return toShortfalls("unread", createMessage("hbase/election-unread", { member }));
  const isRegistered = registered.some((name) => addresses.includes(getServerAddress(name)));
  return [
    // A Master opens its web server a moment before it registers.
    ...toShortfalls(backup.uptimeMs < startupMs ? "down" : "cannot-lead", isRegistered ? null : outside),
    ...toShortfalls(
      "other-cluster",
      leader &&
        compareClusters(member, getValue(readings.site) ?? backup.memberConfig.settings, leader.memberConfig.settings),
    ),
  ];
}

export const startupMs = 60_000;

/** An ensemble can gain or lose a server, so only lists with no server in common name different ones. */
function compareClusters(member: string, own: ClusterSettings, cluster: ClusterSettings): Message | null {
  const hasSameEnsemble = splitCommaList(own.zooKeepers).some((one) =>
    splitCommaList(cluster.zooKeepers).includes(one),
  );
  const differences = [
    ["hbase.rootdir", own.rootDirectory, cluster.rootDirectory],
    ["zookeeper.znode.parent", own.parentZnode, cluster.parentZnode],
    ["hbase.zookeeper.quorum", own.zooKeepers, hasSameEnsemble ? own.zooKeepers : cluster.zooKeepers],
  ] as const;
  const found = differences.find(([, value, wanted]) => value !== wanted);
  return found
    ? createMessage("hbase/other-cluster", { member, setting: found[0], value: found[1], wanted: found[2] })
    : null;
}

function inspectConfiguration(snapshot: HbaseSnapshot, member: string, lookUp: PlanLookup): PartialRecoveryPlan {
  const daemon = findDaemon(snapshot, member);
  if (daemon === null) return {};
  const { memberConfig } = daemon;
  const compare = (site: HadoopConfiguration) =>
    compareClusters(member, readClusterSettings(site), memberConfig.settings);
  return inspectSiteFile(
    "hbase",
    memberConfig,
    { path: getSiteFile(memberConfig), filter: siteFilterScript, compare },
    lookUp,
  );
}

export const hbaseSafetyFacts: EngineSafetyFacts<HbaseSnapshot> = {
  listTakeoverGroups: (snapshot) => (snapshot.masters.length === 0 ? [] : [getMasterGroup(snapshot)]),
  // The next Master resumes the procedures. A snapshot that is being taken is not read.
  readWorkInFlight: () => [],
  describeStart: () => null,
  inspectConfiguration,
  listStartChecks: (snapshot, member) => {
    const daemon = findDaemon(snapshot, member);
    if (daemon === null) return [];
    const { memberConfig } = daemon;
    return listEditedFileChecks(daemon, [
      getSiteFile(memberConfig),
      `${memberConfig.settings.configurationDirectory}/hbase-env.sh`,
    ]);
  },
};
