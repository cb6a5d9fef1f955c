// Finds the lines of the password file that are well formed, but match no login.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { PasswordEntry } from "./password-file";

/** The usual wrong names of a service, and the name under which Evenkeel asks for its password. */
const serviceByWrongName: ReadonlyMap<string, string> = new Map([
  ["postgres", "PostgreSQL"],
  ["pg", "PostgreSQL"],
  ["pgsql", "PostgreSQL"],
  ["mariadb", "MySQL"],
  ["valkey", "Redis"],
  ["sentinel", "Redis Sentinel"],
  ["redis-sentinel", "Redis Sentinel"],
  ["elastic", "Elasticsearch"],
  ["es", "Elasticsearch"],
]);

/** The notes give a line's number and never its text, in which a password may be in the wrong field. */
export function describeUnmatchedLines(
  entries: readonly PasswordEntry[],
  clusterNames: readonly string[],
): readonly Message[] {
  return entries.flatMap(({ line, cluster, service }) => {
    // A line of .pgpass is host:port:database:user:password.
    if (/^\d+$/.test(service)) return [createMessage("alerts/password-line-pgpass", { line })];
    const wanted = serviceByWrongName.get(service);
    if (wanted !== undefined) return [createMessage("alerts/password-line-service", { line, service: wanted })];
    const isKnown = cluster === "*" || clusterNames.includes(cluster);
    return isKnown ? [] : [createMessage("alerts/password-line-cluster", { line })];
  });
}
