import type { ClientProgram } from "../../api/client-program";
import { findClientAddress, listHostTlsFiles, placeClient } from "../../shared/control/client-program";
import type { MysqlMemberConfig } from "../settings";

export function describeMysqlClient({ settings }: MysqlMemberConfig): ClientProgram {
  const { socket, user, baseDirectory, processName } = settings;
  const { host, port } = findClientAddress(settings);
  const name = processName === "mariadbd" ? "mariadb" : "mysql";
  const address = socket === "" ? ["--protocol=tcp", `--host=${host}`, `--port=${port}`] : [`--socket=${socket}`];
  const files = listHostTlsFiles(settings, ["--ssl-ca", "--ssl-cert", "--ssl-key"]).map((pair) => pair.join("="));
  const target =
    socket === ""
      ? ({ kind: "tcp", host: settings.host, port: settings.port } as const)
      : ({ kind: "socket", path: socket } as const);
  return {
    name,
    port: settings.port,
    programs: [...(baseDirectory === "" ? [] : [`${baseDirectory}/bin/${name}`]), name, "mysql"],
    // An option file could name another server, or a password that would take precedence.
    args: ["--no-defaults", ...address, `--user=${user}`, ...files],
    ...placeClient(settings.control, socket === "" ? "" : settings.peerAccount),
    password: { login: { service: "MySQL", user, target }, variable: "MYSQL_PWD", promptArgs: ["--password"] },
  };
}
