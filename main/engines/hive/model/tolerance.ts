// No daemon holds data, so any one of each kind can serve. Whether it could carry the load is not judged.
import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { isAddressOf, isServing, isUnread, listOfKind, type Daemon, type HiveSnapshot } from "../snapshot";
import { buildTolerance, countInterchangeable } from "../../shared/prediction/tolerance";

export function assessHiveTolerance(snapshot: HiveSnapshot): readonly FaultTolerance[] {
  return (["metastore", "hiveserver2"] as const).flatMap((kind): readonly FaultTolerance[] => {
    const all = listOfKind(snapshot, kind);
    if (all.length === 0) return [];
    const servingCount = all.filter((one) => isServing(one) && isUsed(snapshot, one)).length;
    const has = countInterchangeable(servingCount, all.some(isUnread));
    const evidence = all.map(({ answer }) => answer.evidence.id);
    return [buildTolerance(createMessage(`hive/tolerance.${kind}`), { has, evidence })];
  });
}

/** A metastore that no HiveServer2 names cannot stand in for one that they do. An unknown address may lead to any. */
function isUsed(snapshot: HiveSnapshot, daemon: Daemon): boolean {
  const named = listOfKind(snapshot, "hiveserver2").flatMap(({ node, memberConfig }) =>
    splitCommaList(memberConfig.settings.metastores).map((address) =>
      snapshot.daemons.find((one) => isAddressOf(one, address, node)),
    ),
  );
  return daemon.kind !== "metastore" || named.length === 0 || named.includes(daemon) || named.includes(undefined);
}

/** Lists the other daemons of its kind that would serve without this one. */
export function listStandIns(snapshot: HiveSnapshot, daemon: Daemon): readonly Daemon[] {
  return listOfKind(snapshot, daemon.kind).filter((one) => one !== daemon && isServing(one) && isUsed(snapshot, one));
}

export function assessHiveFailureImpact(snapshot: HiveSnapshot, ended: ReadonlySet<string>): readonly FailureImpact[] {
  return snapshot.daemons.filter(isServing).flatMap((daemon): readonly FailureImpact[] => {
    const { member, kind } = daemon;
    if (listStandIns(snapshot, daemon).some((one) => !ended.has(one.member)))
      return [{ member, level: "ok", outcome: createMessage(`hive/gone.${kind}`) }];
    if (listOfKind(snapshot, kind).some((one) => isUnread(one) && !ended.has(one.member))) return [];
    return [{ member, level: "critical", outcome: createMessage(`hive/gone.last-${kind}`) }];
  });
}
