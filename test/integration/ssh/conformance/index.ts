import { readdirSync } from "node:fs";
import type { TransportFixture } from "../transport-fixture";
import { commandCases } from "./commands";
import { failureCases } from "./failures";
import { hostKeyCases } from "./host-keys";
import { jumpHostCases } from "./jump-hosts";
import { loginCases } from "./logins";
import { proxyCommandCases } from "./proxy-command";
import { readCases } from "./reads";
import { serverCases } from "./servers";
import { streamCases } from "./streams";

export const conformanceCases = [
  ...commandCases,
  ...readCases,
  ...streamCases,
  ...serverCases,
  ...hostKeyCases,
  ...loginCases,
  ...jumpHostCases,
  ...proxyCommandCases,
  ...failureCases,
];

/**
 * Lists the files that system ssh connections keep in their runtime directory while open. The built-in client creates
 * none.
 */
export function listLeftoverFiles(world: TransportFixture): readonly string[] {
  return readdirSync(world.directory).filter((name) => name.startsWith("evenkeel-ssh-"));
}
