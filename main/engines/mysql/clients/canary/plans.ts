// Creates and drops the canary's account and database, on the server that takes the writes.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { Probe } from "../../../../remote/probe/probe";
import { canaryName } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup, Step } from "../../../api/recovery";
import { createCanaryStep, describeCanaryWrites } from "../../../shared/canary/steps";
import { isClusterWriter } from "../../model/groups";
import { parseOnlyRow } from "../../reading/server-state";
import { createSqlProbe } from "../../reading/sql-probe";
import { findMissingPrivileges } from "../../recovery/own-privileges";
import { buildSqlEffect, limitLockWaitStatement } from "../../recovery/sql";
import { findSolePrimary, listRunningServers, type MysqlSnapshot, type RunningServer } from "../../snapshot";
import {
  canaryAccount,
  formatProcedureLabel,
  listInstallationStatements,
  listRemovalStatements,
  nameProcedure,
  procedureNames,
  tableNames,
  type Layout,
  type ProcedureHome,
} from "./objects";
import { listClusterWarnings, listReaderBlockers, listServerBlockers } from "./obstacles";
import { maxSilentAttempts } from "./requests";
import { followsAnotherCluster, hasTwoLeaders } from "./writers";

interface Objects {
  readonly hasDatabase: boolean;
  readonly hasAccount: boolean;
  readonly hasPassword: boolean;
  readonly hasProcedures: boolean;
  readonly hasCurrentProcedures: boolean;
  /** Set if the database holds something else, or an account of this name has other privileges or another host. */
  readonly isNameTaken: boolean;
  /** Set if Evenkeel's account has its privileges without GRANT OPTION. */
  readonly cannotGrant: boolean;
}

interface LoginRules {
  readonly paddingCount: number;
  /** Null if the server blocks no host. */
  readonly maxConnectErrors: number | null;
}

function createObjectsProbe({ memberConfig }: RunningServer, layout: Layout): Probe<Objects> {
  const count = (view: string, condition: string): string =>
    `(SELECT COUNT(*) FROM information_schema.${view} WHERE ${condition})`;
  const list = (names: readonly string[]): string => `(${names.map(quoteMysqlString).join(", ")})`;
  const isAccount = `GRANTEE = ${quoteMysqlString(canaryAccount)}`;
  const hasName = `GRANTEE LIKE ${quoteMysqlString(canaryAccount)}`;
  const isProcedureIn = (home: ProcedureHome): string =>
    `ROUTINE_SCHEMA = '${home}' AND ROUTINE_NAME IN ${list(procedureNames.map((name) => nameProcedure(home, name)))}`;
  const statement = `SELECT ${count("SCHEMATA", `SCHEMA_NAME = '${canaryName}'`)} AS database_count, ${count("USER_PRIVILEGES", isAccount)} AS account_count,
 ${count("ROUTINES", `${isProcedureIn(layout.home)} AND ROUTINE_COMMENT = '${formatProcedureLabel(layout)}'`)} AS procedure_count,
 ${count("ROUTINES", isProcedureIn("mysql"))} AS outside_count, ${count("TABLES", `TABLE_SCHEMA = '${canaryName}' AND TABLE_NAME = 'login'`)} AS login_count,
 ${count("TABLES", `TABLE_SCHEMA = '${canaryName}' AND TABLE_NAME NOT IN ${list(tableNames)}`)}
 + ${count("ROUTINES", `ROUTINE_SCHEMA = '${canaryName}' AND ROUTINE_NAME NOT IN ${list(procedureNames)}`)}
 + ${count("EVENTS", `EVENT_SCHEMA = '${canaryName}'`)} + ${count("TRIGGERS", `EVENT_OBJECT_SCHEMA = '${canaryName}'`)} + ${count("SCHEMA_PRIVILEGES", `${hasName} AND TABLE_SCHEMA <> '${canaryName}'`)}
 + ${count("USER_PRIVILEGES", `${hasName} AND NOT (${isAccount} AND PRIVILEGE_TYPE IN ('USAGE', 'SLAVE MONITOR', 'REPLICA MONITOR'))`)} AS foreign_count,
 ${count("USER_PRIVILEGES", "BINARY REPLACE(GRANTEE, CHAR(39), '') = BINARY CURRENT_USER() AND PRIVILEGE_TYPE = 'CREATE USER' AND IS_GRANTABLE = 'NO'")} AS ungrantable_count`;
  return createSqlProbe(memberConfig.settings, [statement], (text) => {
    const row = parseOnlyRow("the canary's objects", text);
    return {
      hasDatabase: row.number("database_count") > 0,
      hasAccount: row.number("account_count") > 0,
      hasPassword: row.number("login_count") > 0,
      hasProcedures: row.number("outside_count") > 0,
      // A new account has lost its privileges on them, and those in `mysql` would be called first.
      hasCurrentProcedures:
        row.number("procedure_count") === procedureNames.length &&
        row.number("account_count") > 0 &&
        (layout.home === "mysql" || row.number("outside_count") === 0),
      isNameTaken: row.number("foreign_count") > 0,
      cannotGrant: row.number("ungrantable_count") > 0,
    };
  });
}

const loginRulesStatement = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('max_connect_errors', 'skip_name_resolve', 'host_cache_size')
 OR Variable_name LIKE 'validate_password%' OR Variable_name LIKE 'simple_password_check%'`;
const randomCharacterCount = 32;

/** Parses rows such as `{"Variable_name":"validate_password.number_count","Value":"1"}`. */
export function parseLoginRules(text: string): LoginRules {
  const values = new Map(
    parseSqlRows("the rules for logins", text).map((row) => [row.text("Variable_name"), row.textOrNull("Value")]),
  );
  const repeatCounts = [...values].map(([name, value]) => {
    if (name.endsWith("length")) return Math.ceil((Number(value) - randomCharacterCount) / 4);
    return /(?:_count|_digits|_same_case|_other_characters)$/.test(name) ? Number(value) : 0;
  });
  const blocksHosts = values.get("skip_name_resolve") === "OFF" && values.get("host_cache_size") !== "0";
  return {
    paddingCount: Math.max(1, ...repeatCounts),
    maxConnectErrors: blocksHosts ? Number(values.get("max_connect_errors")) : null,
  };
}

function findWriter(snapshot: MysqlSnapshot): RunningServer | null {
  if (hasTwoLeaders(snapshot)) return null;
  if (snapshot.clustering === null) return findSolePrimary(snapshot);
  return listRunningServers(snapshot).find(isClusterWriter) ?? null;
}

function chooseHome({ servers }: MysqlSnapshot): ProcedureHome {
  return servers.some(({ lastState }) => lastState?.binlogFormat === "STATEMENT") ? canaryName : "mysql";
}

const neededPrivileges = [
  ...["CREATE USER", "CREATE", "DROP", "SELECT", "INSERT", "UPDATE", "CREATE ROUTINE", "ALTER ROUTINE", "EXECUTE"].map(
    (name) => [name] as const,
  ),
  // The procedures' definer is the canary's own account.
  ["SUPER", "SET USER", "SET_USER_ID", "SET_ANY_DEFINER"] as const,
];

type Planner = (writer: RunningServer, layout: Layout, objects: Objects) => PartialRecoveryPlan;

function planOnWriter(snapshot: MysqlSnapshot, lookUp: PlanLookup, plan: Planner): PartialRecoveryPlan {
  const refuse = (blocker: Message): PartialRecoveryPlan => ({ blockers: [blocker] });
  if (followsAnotherCluster(snapshot)) return refuse(createMessage("access/canary.read-only-cluster"));
  const writer = findWriter(snapshot);
  if (writer === null) return refuse(createMessage("access/canary.needs-leader"));
  const layout = { dialect: writer.memberState.state, clustering: snapshot.clustering, home: chooseHome(snapshot) };
  const objects = lookUp(writer.node, createObjectsProbe(writer, layout));
  if (objects === null) return {};
  if (objects.kind !== "value") return refuse(objects.reason);
  // The server hides from an account what it has no privilege on, so the objects count only after this.
  const needed = [...neededPrivileges, ...(objects.value.cannotGrant ? [["GRANT OPTION"] as const] : [])];
  const missing = findMissingPrivileges(writer, needed);
  if (missing !== null) return refuse(missing);
  if (objects.value.isNameTaken) return refuse(createMessage("mysql/canary.name-taken", { name: canaryName }));
  return plan(writer, layout, objects.value);
}

function buildStep(writer: RunningServer, what: "create" | "drop", statements: readonly string[]): Step {
  const title = createMessage(`mysql/canary.step.${what}`, { member: writer.member, name: canaryName });
  return createCanaryStep(title, writer.node, buildSqlEffect(writer, [limitLockWaitStatement, ...statements]));
}

export function planInstallation(snapshot: MysqlSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  return planOnWriter(snapshot, lookUp, (writer, layout, objects) => {
    const { member, node, memberConfig } = writer;
    const rules = lookUp(node, createSqlProbe(memberConfig.settings, [loginRulesStatement], parseLoginRules));
    if (rules?.kind !== "value") return { blockers: rules === null ? [] : [rules.reason] };
    const { paddingCount, maxConnectErrors } = rules.value;
    const mayBlock = maxConnectErrors !== null && maxConnectErrors <= maxSilentAttempts;
    return {
      steps: [buildStep(writer, "create", listInstallationStatements(layout, { ...objects, paddingCount }))],
      blockers: [
        ...snapshot.servers.flatMap(listServerBlockers),
        ...(layout.home === "mysql" ? [] : listReaderBlockers(snapshot)),
      ],
      warnings: [
        describeCanaryWrites(createMessage("mysql/canary.writes", { name: canaryName })),
        ...listClusterWarnings(snapshot),
        ...(mayBlock ? [createWarning("mysql/canary.may-block", [], { member, count: maxConnectErrors })] : []),
      ],
    };
  });
}

export function planRemoval(snapshot: MysqlSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  return planOnWriter(snapshot, lookUp, (writer, _layout, { hasDatabase, hasAccount, hasProcedures }) => ({
    steps:
      hasDatabase || hasAccount || hasProcedures ? [buildStep(writer, "drop", listRemovalStatements(hasDatabase))] : [],
  }));
}
