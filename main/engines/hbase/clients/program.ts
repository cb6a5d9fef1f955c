import type { ClientProgram } from "../../api/client-program";
import { placeClient } from "../../shared/control/client-program";
import type { HbaseMemberConfig } from "../settings";

export function describeHbaseShell({ settings }: HbaseMemberConfig): ClientProgram {
  const directory = settings.configurationDirectory;
  return {
    name: "hbase shell",
    port: settings.port,
    programs: ["hbase", `${directory}/../bin/hbase`],
    args: [...(directory === "" ? [] : ["--config", directory]), "shell"],
    ...placeClient(settings.control, settings.account),
  };
}
