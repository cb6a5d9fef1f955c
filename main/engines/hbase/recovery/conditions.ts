import { createMessage, type Message } from "../../../../contract/i18n/message";
import { checkOnlyActive } from "../../shared/daemons/masters";
import { checkProcessRead } from "../../shared/health/failed-readings";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import {
  createProcessStateConditionChecks,
  createStopStartStepBuilders,
  isMemberStateUnknown,
} from "../../shared/process/member-process";
import { listSuccessors } from "../../shared/safety/takeover";
import { getValue } from "../reading/probes";
import { getMasterGroup } from "./safety";
import {
  countUnservedRegions,
  findDaemon,
  findServer,
  isDown,
  listReceivers,
  listUnknownServers,
  type HbaseSnapshot,
} from "../snapshot";

/** Says why the active Master's RPC calls gave no answer. */
export function checkMasterRead({ leader }: HbaseSnapshot): Message | null {
  if (leader === null) return createMessage("hbase/no-leader");
  if (leader.memberConfig.settings.kerberos) return createMessage("hbase/needs-rpc");
  const { status, procedures, draining } = leader.readings;
  return (
    [status, procedures, draining].flatMap((one) =>
      one === undefined || one.kind === "value" ? [] : [one.reason],
    )[0] ?? null
  );
}

/** The recovery of a server that is lost, but still live for the Master, can begin at any moment. */
function checkNoRecovery({ recoveringMs, servers }: HbaseSnapshot): Message | null {
  if (recoveringMs !== null) return createMessage("hbase/recovering");
  const live = servers.filter(({ liveName }) => liveName !== null);
  return live.map((server) => checkProcessRead("hbase", server)).find(Boolean) ?? null;
}

/** With Kerberos, only the bean's count of regions in transition is known. */
function checkRegions(now: HbaseSnapshot, mayMove: boolean): Message | null {
  const { leader, metrics, status, closed } = now;
  const unread = leader?.memberConfig.settings.kerberos === true ? null : checkMasterRead(now);
  if (unread !== null) return unread;
  const recovery = checkNoRecovery(now);
  if (recovery !== null) return recovery;
  const notOpen =
    status?.tables.reduce((sum, { total, open }) => sum + total - open, 0) ?? metrics?.inTransition?.count;
  const lasting =
    closed.reduce((sum, one) => sum + one.count, 0) + (notOpen === 0 ? 0 : (metrics?.inTransition?.overdue ?? 0));
  // A region that is about to move is in transition while it still counts as open.
  const count = mayMove ? lasting : notOpen || (status?.inTransition.length ?? notOpen);
  if (count === undefined) return createMessage("probe/not-told");
  return count === 0 ? null : createMessage("hbase/not-all-open", { count });
}

const countRegions = (now: HbaseSnapshot, member: string): number | undefined =>
  getValue(findServer(now, member)?.readings.regions)?.size;

/** The property names are stored in journals, so never rename one. */
export const {
  conditions,
  checks,
  evaluators: hbaseEvaluators,
} = defineRecoveryConditions<HbaseSnapshot>("hbase")({
  ...createProcessStateConditionChecks("hbase", findDaemon),
  runs: (now, { member }: MemberConditionParams) => {
    const daemon = findDaemon(now, member);
    const answers = daemon !== null && !isDown(daemon) && !isMemberStateUnknown(daemon.memberState);
    return answers ? null : createMessage("hbase/does-not-run", { member });
  },
  serves: ({ leader }) => (leader === null ? createMessage("hbase/no-leader") : null),
  active: (now, { member }: MemberConditionParams) => checkOnlyActive("hbase", now.masters, member),
  handedOver: ({ leader }, { member }: MemberConditionParams) =>
    leader !== null && leader.member !== member ? null : createMessage("hbase/no-other-leader", { member }),
  hasSuccessor: (now) => (listSuccessors(getMasterGroup(now)).length > 0 ? null : createMessage("hbase/no-successor")),
  registered: (now, { member }: MemberConditionParams) =>
    findServer(now, member)?.isServing === true ? null : createMessage("hbase/not-registered", { member }),
  othersServe: (now, { member }: MemberConditionParams) =>
    listReceivers(now).some((one) => one.member !== member) ? null : createMessage("hbase/last-server", { member }),
  allOpen: (now) => checkRegions(now, false),
  /** Unlike `allOpen`, it holds during a split or a move. */
  settled: (now) => checkRegions(now, true),
  noRecovery: checkNoRecovery,
  draining: (now, { member }: MemberConditionParams) =>
    checkMasterRead(now) ??
    (findServer(now, member)?.isDraining === true ? null : createMessage("hbase/not-draining", { member })),
  notDraining: (now, { member }: MemberConditionParams) =>
    checkMasterRead(now) ??
    (findServer(now, member)?.isDraining === false ? null : createMessage("hbase/still-draining", { member })),
  empty: (now, { member }: MemberConditionParams) =>
    countRegions(now, member) === 0 ? null : createMessage("hbase/not-empty", { member }),
  hasRegions: (now, { member }: MemberConditionParams) =>
    (countRegions(now, member) ?? 0) > 0 ? null : createMessage("hbase/has-no-regions", { member }),
  balancerOn: (now) =>
    checkMasterRead(now) ?? (now.status?.isBalancerOn === true ? null : createMessage("hbase/BalancerOff")),
  balancerOff: (now) =>
    checkMasterRead(now) ?? (now.status?.isBalancerOn === false ? null : createMessage("hbase/balancer-is-on")),
  noProcedures: (now) => {
    const [first] = now.procedures ?? [];
    return (
      checkMasterRead(now) ??
      (first === undefined ? null : createMessage("hbase/procedure-runs", { type: first.type, id: String(first.id) }))
    );
  },
  tableOpen: (now, { table }: { readonly table: string }) => {
    const found = now.status?.tables.find((one) => one.table === table);
    return (
      checkMasterRead(now) ??
      (found && found.open === found.total ? null : createMessage("hbase/table-not-open", { table }))
    );
  },
  /**
   * A server stays listed if a closed region was last on it. A new name shows that hbase:meta has opened, and has told of
   * further servers.
   */
  serversRecovered: (now, { servers }: { readonly servers: string }) => {
    const isRead = (now.leader ?? now.starting?.master)?.readings.status?.kind === "value";
    const listed = listUnknownServers(now);
    const isPast = listed.length === 0 || listed.some((name) => !servers.split("; ").includes(name));
    const isServed = now.recoveringMs === null && countUnservedRegions(now) === 0;
    return isRead && (isPast || isServed) ? null : createMessage("hbase/still-unknown", { servers });
  },
  allServe: (now): Message | null =>
    [
      checks.serves(now),
      ...now.masters.map((one) => checks.runs(now, one)),
      ...now.servers.map(({ member, isServing }) =>
        isServing ? null : createMessage("hbase/not-registered", { member }),
      ),
      now.masters.length > 1 ? checks.hasSuccessor(now) : null,
      checks.settled(now),
    ].find((one) => one !== null) ?? null,
});

/** A Master reads the state of every region when it starts, and a RegionServer flushes its memstores when it stops. */
export const takeoverMs = 600_000;

export const daemonSteps = createStopStartStepBuilders("hbase", conditions, {
  stopMs: takeoverMs,
  startMs: takeoverMs,
});
