import type { PostgresLogin } from "../../../../../remote/probe/probe";
import { canaryName } from "../../../../api/clients";
import { isLoopback } from "../../../../shared/network/loopback";
import { findPasswordLogin } from "../../model/hba-comparison";
import type { ServerSetup } from "../../model/successor";

/** What the canary needs to know of a server, with or without Patroni. */
export interface PostgresCanaryServer {
  readonly member: string;
  readonly node: string;
  /** Where other hosts reach it. */
  readonly host: string;
  readonly port: number;
  /** Evenkeel's own login. The canary uses the same database. */
  readonly login: PostgresLogin;
  readonly settings: object;
  /** `standby-leader` leads a cluster that follows another. Null if the server does not answer. */
  readonly role: "primary" | "standby" | "standby-leader" | null;
  readonly setup: ServerSetup;
}

/** Says how the other members' hosts would get in as the canary. A server that is alone is asked from its own host. */
export function findCanaryLogin(
  server: PostgresCanaryServer,
  all: readonly PostgresCanaryServer[],
): ReturnType<typeof findPasswordLogin> {
  const { hbaRules } = server.setup;
  // A connection to a loopback address comes from none of the addresses that the testers are known by.
  if (hbaRules === null || isLoopback(server.host)) return "unknown";
  const account = { user: canaryName, database: server.login.database };
  return findPasswordLogin(
    hbaRules,
    account,
    listTesters(server, all).flatMap(({ setup }) => setup.addresses),
  );
}

export function listTesters(
  server: PostgresCanaryServer,
  all: readonly PostgresCanaryServer[],
): readonly PostgresCanaryServer[] {
  const others = all.filter(({ node }) => node !== server.node);
  return others.length > 0 ? others : [server];
}
