import type { Warning } from "../../../../contract/model/warning";
import type { PlanLookup } from "../../api/recovery";
import { createSqlProbeFactory } from "../../shared/postgresql-server/probes";
import { buildStaleLoginSql, parseStaleLogin } from "../../shared/postgresql-server/replication-login";
import { listStaleLoginWarnings } from "../../shared/postgresql-server/stale-logins";
import { buildPostgresLogin } from "../settings";
import type { PostgresServerSnapshot } from "../snapshot";

/**
 * Warns of the standbys that could not log in to the successor of a failed primary. A poll judges a login only while it
 * streams, so the plan asks for itself.
 */
export function warnOfFollowerLogins(
  successor: PostgresServerSnapshot,
  followers: readonly PostgresServerSnapshot[],
  lookUp?: PlanLookup,
): readonly Warning[] {
  const logins = followers
    .filter(({ setup }) => setup.parameters?.["may_read_standby_login"] === "true")
    .flatMap(({ member, node, memberConfig }) => {
      const createProbe = createSqlProbeFactory(buildPostgresLogin(memberConfig));
      const staleLogin = lookUp?.(node, createProbe(buildStaleLoginSql("", "configured"), parseStaleLogin));
      return staleLogin == null ? [] : [{ member, role: "standby" as const, staleLogin, hbaRules: successor.hbaRules }];
    });
  return listStaleLoginWarnings("postgresql", logins, logins);
}
