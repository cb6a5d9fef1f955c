// Creates and drops the canary's role. Its password is kept in a materialized view, which no publication can include.
import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import { parseSqlRows } from "../../../../../remote/probe/parse/rows";
import { ParseError, type Probe } from "../../../../../remote/probe/probe";
import { canaryName } from "../../../../api/clients";
import type { PartialRecoveryPlan } from "../../../../api/plan-parts";
import type { PlanLookup } from "../../../../api/recovery";
import { createCanaryStep, describeCanaryWrites } from "../../../../shared/canary/steps";
import type { PostgresqlEngineId } from "../../messages";
import { createSqlProbeFactory } from "../../reading/probes";
import { capturingSlotsSql } from "./requests";
import { findCanaryLogin, listTesters, type PostgresCanaryServer } from "./server";

interface Circumstances {
  readonly isPresent: boolean;
  readonly isSuperuser: boolean;
  /** Set if the name is taken by a role with privileges, or by a schema that an ordinary role owns. */
  readonly isNameTaken: boolean;
  readonly isReadOnly: boolean;
  readonly capturingSlots: string | null;
  /** 0 unless WAL is archived. */
  readonly archiveTimeoutSeconds: number;
  readonly logsStatements: boolean;
  readonly hasRandomUuids: boolean;
}

const circumstancesSql = `SELECT to_regrole('${canaryName}') IS NOT NULL OR to_regnamespace('${canaryName}') IS NOT NULL AS is_present,
 current_setting('is_superuser') = 'on' AS is_superuser, current_setting('transaction_read_only') = 'on' AS is_read_only,
 EXISTS (SELECT FROM pg_roles WHERE rolname = '${canaryName}' AND (rolsuper OR rolcreaterole OR rolcreatedb OR rolreplication))
  OR EXISTS (SELECT FROM pg_namespace n JOIN pg_roles r ON r.oid = nspowner WHERE nspname = '${canaryName}' AND NOT rolsuper) AS is_name_taken,
 (SELECT setting FROM pg_settings WHERE name = 'archive_timeout' AND current_setting('archive_mode') <> 'off') AS archive_timeout,
 current_setting('log_statement') = 'all' OR current_setting('log_min_duration_statement') = '0' AS logs_statements,
 current_setting('server_version_num')::int >= 130000 AS has_random_uuids, ${capturingSlotsSql}`;

function createCircumstancesProbe({ login }: PostgresCanaryServer): Probe<Circumstances> {
  return createSqlProbeFactory(login)(circumstancesSql, (text) => {
    const [row] = parseSqlRows("the conditions for a canary", text);
    if (row === undefined) throw new ParseError("the conditions for a canary", text);
    return {
      isPresent: row.flag("is_present"),
      isSuperuser: row.flag("is_superuser"),
      isNameTaken: row.flag("is_name_taken"),
      isReadOnly: row.flag("is_read_only"),
      capturingSlots: row.textOrNull("capturing_slots"),
      archiveTimeoutSeconds: row.numberOrNull("archive_timeout") ?? 0,
      logsStatements: row.flag("logs_statements"),
      hasRandomUuids: row.flag("has_random_uuids"),
    };
  });
}

export const passwordSql = `SELECT secret FROM ${canaryName}.login`;

/** A SCRAM secret also serves the method md5. The limit leaves room for several installations during a failover. */
function buildInstallationSql({ hasRandomUuids }: Circumstances): string {
  const random = hasRandomUuids ? "gen_random_uuid()::text" : "md5(concat(random(), clock_timestamp(), random()))";
  return `DO $$ BEGIN
 IF to_regrole('${canaryName}') IS NULL THEN CREATE ROLE ${canaryName}; END IF;
 CREATE SCHEMA IF NOT EXISTS ${canaryName};
 CREATE MATERIALIZED VIEW IF NOT EXISTS ${canaryName}.login AS SELECT ${random} AS secret;
 SET LOCAL password_encryption = 'scram-sha-256';
 EXECUTE format('ALTER ROLE ${canaryName} LOGIN CONNECTION LIMIT 20 VALID UNTIL ''infinity'' PASSWORD %L', (${passwordSql}));
 EXECUTE format('GRANT CONNECT ON DATABASE %I TO ${canaryName}', current_database());
END $$`;
}

/** Nothing cascades, so an object that somebody else has added makes the statement fail. */
const removalSql = `DO $$ BEGIN
 DROP MATERIALIZED VIEW IF EXISTS ${canaryName}.login;
 DROP SCHEMA IF EXISTS ${canaryName};
 IF to_regrole('${canaryName}') IS NULL THEN RETURN; END IF;
 EXECUTE format('REVOKE CONNECT ON DATABASE %I FROM ${canaryName}', current_database());
 DROP ROLE ${canaryName};
END $$`;

type Planner = (primary: PostgresCanaryServer, seen: Circumstances) => PartialRecoveryPlan;

function planOnPrimary(
  engine: PostgresqlEngineId,
  servers: readonly PostgresCanaryServer[],
  lookUp: PlanLookup,
  plan: Planner,
): PartialRecoveryPlan {
  if (servers.some(({ role }) => role === "standby-leader"))
    return { blockers: [createMessage("access/canary.read-only-cluster")] };
  const [primary, rival] = servers.filter(({ role }) => role === "primary");
  if (primary === undefined || rival !== undefined) return { blockers: [createMessage("access/canary.needs-leader")] };
  const seen = lookUp(primary.node, createCircumstancesProbe(primary));
  if (seen === null) return {};
  if (seen.kind !== "value") return { blockers: [seen.reason] };
  const { isSuperuser, isNameTaken, isReadOnly } = seen.value;
  if (isReadOnly) return { blockers: [createMessage("access/canary.read-only-cluster")] };
  if (isNameTaken) return { blockers: [createMessage(`${engine}/canary.name-taken`, { name: canaryName })] };
  if (!isSuperuser)
    return { blockers: [createMessage(`${engine}/canary.needs-superuser`, { user: primary.login.user })] };
  return plan(primary, seen.value);
}

export function planInstallation(
  engine: PostgresqlEngineId,
  servers: readonly PostgresCanaryServer[],
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  return planOnPrimary(engine, servers, lookUp, (primary, seen) => {
    const { node, member, login } = primary;
    const title = createMessage(`${engine}/canary.step.create`, { member, name: canaryName });
    const { capturingSlots: slots } = seen;
    return {
      steps: [createCanaryStep(title, node, { kind: "postgres", login, statement: buildInstallationSql(seen) })],
      blockers: [
        ...(slots === null ? [] : [createMessage(`${engine}/canary.captured`, { slots, database: login.database })]),
        ...servers.flatMap((server) => checkAdmission(engine, server, servers) ?? []),
      ],
      warnings: listWarnings(engine, login.database, seen),
    };
  });
}

/** A standby must admit the canary too, or it would stop at the first failover. */
function checkAdmission(
  engine: PostgresqlEngineId,
  server: PostgresCanaryServer,
  all: readonly PostgresCanaryServer[],
): Message | null {
  if (findCanaryLogin(server, all) !== "refused") return null;
  const formatAddress = (host: string): string => host.replace(/^[\d.]+$/, "$&/32").replace(/.*:.*/, "$&/128");
  const lines = listTesters(server, all).map(
    ({ host }) => `host ${server.login.database} ${canaryName} ${formatAddress(host)} scram-sha-256`,
  );
  return createMessage(`${engine}/canary.not-admitted`, { member: server.member, lines: lines.join("\n") });
}

function listWarnings(engine: PostgresqlEngineId, database: string, seen: Circumstances): readonly Warning[] {
  const { archiveTimeoutSeconds, logsStatements } = seen;
  const filesPerDay = Math.round(86_400 / archiveTimeoutSeconds);
  return [
    describeCanaryWrites(createMessage(`${engine}/canary.writes`, { database })),
    ...(archiveTimeoutSeconds > 0 ? [createWarning(`${engine}/canary.archives`, [], { count: filesPerDay })] : []),
    ...(logsStatements ? [createWarning(`${engine}/canary.logged`, [], {})] : []),
  ];
}

export function planRemoval(
  engine: PostgresqlEngineId,
  servers: readonly PostgresCanaryServer[],
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  return planOnPrimary(engine, servers, lookUp, ({ node, member, login }, { isPresent }) => {
    const title = createMessage(`${engine}/canary.step.drop`, { member, name: canaryName });
    return {
      steps: isPresent ? [createCanaryStep(title, node, { kind: "postgres", login, statement: removalSql })] : [],
    };
  });
}
