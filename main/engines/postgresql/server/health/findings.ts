import type { SharedProperties } from "../../../api/findings";
import { listSlowLinkChecks } from "./diagnostics/checks";
import type { PostgresTopology } from "./diagnostics/server";
import { checkPause } from "./diagnostics/sessions";
import type messages from "../messages.en.json";

/** Each engine adds its own rule to these, because it reads replication in its own way. */
export function describeStandbyFindings<S>(topology: PostgresTopology<S>) {
  const { engine } = topology;
  return {
    ReplayPaused: {
      level: "degraded",
      kind: "data",
      traits: ["backup-effect"],
      consequences: ["replication-stops now"],
      explains: [`${engine}/ReplayBehind`],
      checks: [checkPause(topology)],
    },
    StandbySilent: {
      level: "degraded",
      kind: "data",
      consequences: ["replication-stops now"],
      checks: listSlowLinkChecks(topology),
    },
  } satisfies SharedProperties<keyof typeof messages, S>;
}
