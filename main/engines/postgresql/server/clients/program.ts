import type { PostgresLogin } from "../../../../remote/probe/probe";
import type { ClientProgram } from "../../../api/client-program";
import { findClientAddress, placeClient } from "../../../shared/control/client-program";

/** Returns psql's options for a login. A socket is named `DIRECTORY/.s.PGSQL.PORT`. */
export function listPsqlOptions({ target, user }: PostgresLogin, database: string): string[] {
  const [host, port]: readonly [string, string] =
    target.kind === "tcp"
      ? [target.host, String(target.port)]
      : [target.path.replace(/\/[^/]*$/, ""), target.path.replace(/.*\./s, "")];
  // psql takes a name with `=` or a URI's prefix for a connection string.
  const name = /[=:]/.test(database) ? `dbname='${database.replace(/['\\]/g, "\\$&")}'` : database;
  return ["-h", host, "-p", port, "-U", user, "-d", name];
}

export function describePsql(login: PostgresLogin, port: number, control: string, binDirectory = ""): ClientProgram {
  const { target, user, database } = login;
  const reached = target.kind === "tcp" ? { ...target, ...findClientAddress({ ...target, control }) } : target;
  const address = target.kind === "tcp" ? target : ({ kind: "socket", path: target.path } as const);
  return {
    name: "psql",
    port,
    programs: ["psql", ...(binDirectory === "" ? [] : [`${binDirectory}/psql`])],
    args: listPsqlOptions({ ...login, target: reached }, database),
    ...placeClient(control, target.kind === "socket" ? (target.relay?.runAs ?? "") : ""),
    password: { login: { service: "PostgreSQL", user, target: address }, variable: "PGPASSWORD", promptArgs: [] },
  };
}
