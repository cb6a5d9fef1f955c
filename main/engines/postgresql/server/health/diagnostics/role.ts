// Asks the upstream server what is wrong with a standby's role. Its refusal hides an expired or missing role on purpose.
import { readFacts, type ErrorFacts } from "../../../../../../contract/i18n/facts";
import type { Cause } from "../../../../../../contract/model/diagnosis";
import { parseSqlRows } from "../../../../../remote/probe/parse/rows";
import type { Inquiry, InvestigatedServer } from "../../../../api/investigation";
import { createCause } from "../../../../shared/investigate/causes";
import type { Refiner } from "../../../../shared/investigate/refine";
import type { PostgresqlEngineId } from "../../messages";
import { createSqlProbeFactory } from "../../reading/probes";
import { configuredUserSql } from "../../reading/replication-login";
import { findInvestigated, type PostgresTopology } from "./server";

interface Role {
  readonly quotedName: string;
  readonly mayLogIn: boolean;
  readonly mayReplicate: boolean;
  readonly isExpired: boolean;
}

export function explainRole<S>(topology: PostgresTopology<S>): Refiner<S> {
  const { engine, findDetails } = topology;
  return async (inquiry, server, { message }) => {
    const { snapshot, read } = inquiry;
    const upstream = findInvestigated(inquiry, findDetails(snapshot, server.member)?.upstream?.member);
    const login = upstream && findDetails(snapshot, upstream.member)?.login;
    const user = String(
      readFacts<ErrorFacts>(message.facts).user ?? (await readConfiguredUser(topology, inquiry, server)),
    );
    if (upstream === undefined || login === undefined || user === "") return {};
    const roles = await read(upstream.node, createSqlProbeFactory(login)(buildRoleSql(user), parseRoles));
    if (roles.kind !== "value") return {};
    // A role can be changed only on the primary, which a cascading standby does not follow.
    const primary = inquiry.servers.find(({ leads }) => leads) ?? upstream;
    const cause = describeRole(engine, roles.value[0], { member: server.member, user, node: primary.node });
    return { causes: cause === null ? [] : [cause] };
  };
}

async function readConfiguredUser<S>(
  { findDetails }: PostgresTopology<S>,
  { snapshot, read }: Inquiry<S>,
  { member, node }: InvestigatedServer,
): Promise<string> {
  const login = findDetails(snapshot, member)?.login;
  if (login === undefined) return "";
  const parse = (text: string): string => parseSqlRows("primary_conninfo", text)[0]?.textOrNull("name") ?? "";
  const user = await read(node, createSqlProbeFactory(login)(configuredUserSql, parse));
  return user.kind === "value" ? user.value : "";
}

/** The name may come from a log, so it is sent in hexadecimal. */
function buildRoleSql(user: string): string {
  return `SELECT quote_ident(rolname) AS name, rolcanlogin AS may_log_in, rolreplication OR rolsuper AS may_replicate,
 coalesce(rolvaliduntil < now(), false) AS is_expired FROM pg_roles
 WHERE rolname = convert_from(decode('${Buffer.from(user).toString("hex")}', 'hex'), 'UTF8')`;
}

/** Parses `[{"name":"replicator","may_log_in":"t","may_replicate":"f","is_expired":"f"}]`. */
function parseRoles(text: string): readonly Role[] {
  return parseSqlRows("the replication role", text).map((row) => ({
    quotedName: row.text("name"),
    mayLogIn: row.flag("may_log_in"),
    mayReplicate: row.flag("may_replicate"),
    isExpired: row.flag("is_expired"),
  }));
}

function describeRole(
  engine: PostgresqlEngineId,
  role: Role | undefined,
  facts: Readonly<Record<"member" | "user" | "node", string>>,
): Cause | null {
  if (role === undefined) return createCause(`${engine}/cause.role-missing`, facts, { recoveries: [] });
  const alter = (clause: string): Partial<Cause> => ({
    recoveries: [],
    commands: [{ node: facts.node, place: "client" as const, text: `ALTER ROLE ${role.quotedName} ${clause};` }],
  });
  const attributes = [...(role.mayLogIn ? [] : ["LOGIN"]), ...(role.mayReplicate ? [] : ["REPLICATION"])].join(" ");
  if (attributes !== "") return createCause(`${engine}/cause.role-lacks`, { ...facts, attributes }, alter(attributes));
  return role.isExpired ? createCause(`${engine}/cause.role-expired`, facts, alter("VALID UNTIL 'infinity'")) : null;
}
