import type { ClientProgram } from "../../api/client-program";
import { findClientAddress, formatHostAndPort, placeClient } from "../../shared/control/client-program";
import { getDaemonKind, type HiveMemberConfig } from "../settings";

/** For any transport but the default one, Beeline takes its URL from the site's own files. */
export function describeBeeline(memberConfig: HiveMemberConfig): ClientProgram | null {
  if (getDaemonKind(memberConfig) === "metastore") return null;
  const { settings } = memberConfig;
  const url = `jdbc:hive2://${formatHostAndPort(findClientAddress(settings))}/`;
  return {
    name: "beeline",
    port: settings.port,
    programs: ["beeline", settings.configFile.replace(/\/conf\/[^/]+$/, "/bin/beeline")],
    args: settings.transport === "sasl" && !settings.tls ? ["-u", url, "-n", settings.user] : [],
    ...placeClient(settings.control, ""),
  };
}
