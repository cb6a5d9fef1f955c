import type { ClientProgram } from "../../api/client-program";
import { findClientAddress, placeClient } from "../../shared/control/client-program";
import type { CassandraMemberConfig } from "../settings";

/** cqlsh takes a password only from an argument or a file, so it asks for one itself. */
export function describeCqlsh({ settings }: CassandraMemberConfig): ClientProgram {
  const { user, tls, nodetool } = settings;
  const { host, port } = findClientAddress(settings);
  return {
    name: "cqlsh",
    port: settings.port,
    programs: [...(nodetool.endsWith("/nodetool") ? [nodetool.replace(/nodetool$/, "cqlsh")] : []), "cqlsh"],
    args: [...(tls ? ["--ssl"] : []), ...(user === "" ? [] : ["-u", user]), host, String(port)],
    ...placeClient(settings.control, ""),
  };
}
