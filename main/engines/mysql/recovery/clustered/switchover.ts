import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Step } from "../../../api/recovery";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { isClusterWriter, listClusteredServers } from "../../model/groups";
import { conditions } from "../conditions";
import { buildSetStatements, getReadOnlyValues, isMysqlFrom, limitLockWaitStatement } from "../sql";
import { buildSqlStep, declareIrreversible } from "../steps";
import type { MysqlServer, MysqlSnapshot } from "../../snapshot";
import { clusterChecks, clusterConditions } from "./conditions";
import { groupDeadlineMs } from "./join";

export function findSoleWriter({ servers }: MysqlSnapshot): MysqlServer | null {
  const [writer = null, ...others] = servers.filter(isClusterWriter);
  return others.length === 0 ? writer : null;
}

export const changePrimary = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/switchover",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    const states = listClusteredServers(snapshot).flatMap(({ lastState }) => lastState ?? []);
    if (
      snapshot.servers.filter(isClusterWriter).length > 1 ||
      states.some(({ group }) => group?.isSinglePrimary === false)
    )
      return [createMessage("mysql/several-writers")];
    if (findSoleWriter(snapshot) === null) return [createMessage("mysql/no-sole-primary")];
    return snapshot.clustering === "group" && !states.every((state) => isMysqlFrom(state, "8.0.13"))
      ? [createMessage("mysql/group-cannot-appoint")]
      : [];
  },
  listMembers: (snapshot) => listClusteredServers(snapshot).filter((server) => !isClusterWriter(server)),
  listMemberBlockers: (snapshot, server) => [
    clusterChecks.synced(snapshot, server),
    server.lastState?.isOffline === true ? createMessage("mysql/refuses-clients", { member: server.member }) : null,
  ],
  describeTarget: (snapshot) => ({ replacedLeader: findSoleWriter(snapshot)?.member }),
  plan: (snapshot, target) => {
    const writer = findSoleWriter(snapshot);
    if (writer === null) return { blockers: [createMessage("mysql/no-sole-primary")] };
    const assumptions = [
      clusterConditions.soleWriter(writer.member),
      clusterConditions.synced(target.member),
      conditions.noLongWrite(writer.member),
    ];
    const { steps = [], warnings = [] } =
      snapshot.clustering === "group" ? { steps: [buildAppointStep(target)] } : planWriterChange(writer, target);
    return {
      steps: steps.map((step, at) => (at === 0 ? { ...step, preconditions: assumptions, pausesWrites: true } : step)),
      warnings,
      assumptions,
      goal: [clusterConditions.soleWriter(target.member), clusterConditions.synced(writer.member)],
    };
  },
});

/** The group waits for the old primary's transactions, and for the new one to apply them. */
function buildAppointStep(target: MysqlServer): Step {
  const { member, lastState } = target;
  const step = buildSqlStep(
    target,
    createMessage("mysql/step.promote", { member }),
    [`SELECT group_replication_set_as_primary(${quoteMysqlString(lastState?.serverUuid ?? "")})`],
    {
      preconditions: [],
      postconditions: [clusterConditions.soleWriter(member)],
      undo: declareIrreversible("mysql/no-undo.promoted", member),
    },
  );
  return { ...step, deadlineMs: groupDeadlineMs };
}

/** Galera certifies writes from any member, so a rollback that leaves two writers harms no data. */
function planWriterChange(writer: MysqlServer, target: MysqlServer): PartialRecoveryPlan {
  const change = (server: MysqlServer, isReadOnly: boolean): Step => {
    const { title, node, effect, deadlineMs, preconditions, postconditions } = buildReadOnlyStep(server, !isReadOnly);
    return {
      ...buildReadOnlyStep(server, isReadOnly),
      rollsBackOnFailure: true,
      undo: { kind: "by", title, node, effect, deadlineMs, preconditions, postconditions },
    };
  };
  return {
    steps: [change(writer, true), change(target, false)],
    warnings: [createWarning("mysql/warning.writer-not-saved", ["clients-refused on-restart"])],
  };
}

/** With `wsrep_sync_wait`, a transaction begins only after the member has applied all earlier writes. */
export function buildReadOnlyStep(server: MysqlServer, isReadOnly: boolean): Step {
  const { member, lastState } = server;
  const statements = [
    ...(isReadOnly ? [limitLockWaitStatement] : ["SET SESSION wsrep_sync_wait = 1", "BEGIN", "COMMIT"]),
    ...buildSetStatements(getReadOnlyValues(lastState ?? { flavor: "mariadb" }, isReadOnly ? "ON" : "OFF")),
  ];
  return buildSqlStep(
    server,
    createMessage(isReadOnly ? "mysql/step.stop-writes" : "mysql/step.make-writable", { member }),
    statements,
    {
      preconditions: [],
      postconditions: [isReadOnly ? conditions.readOnly(member) : clusterConditions.writer(member)],
      undo: { kind: "needless", reason: createMessage("mysql/no-undo.as-before") },
    },
  );
}
