import type { ClientProgram } from "../../api/client-program";
import { findClientAddress, formatHostAndPort, placeClient } from "../../shared/control/client-program";
import type { ZookeeperMemberConfig } from "../settings";

export function describeZkCli({ settings }: ZookeeperMemberConfig): ClientProgram {
  const home = settings.configFile.replace(/\/conf\/[^/]+$/, "");
  return {
    name: "zkCli",
    port: settings.port,
    programs: ["zkCli.sh", "zookeeper-client", `${home}/bin/zkCli.sh`, "/usr/share/zookeeper/bin/zkCli.sh"],
    args: ["-server", formatHostAndPort(findClientAddress(settings))],
    ...placeClient(settings.control, ""),
  };
}
