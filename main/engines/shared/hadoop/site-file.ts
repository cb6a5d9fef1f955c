// Checks the one site file that an HBase or Hive daemon loads when it starts.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup } from "../../api/recovery";
import { findConfigurationManager } from "../control/configuration-manager";
import { buildHostOrContainerCommand } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import type { DaemonEngine } from "../daemons/messages";
import { parseHadoopConfiguration, type HadoopConfiguration } from "./configuration";
import { parseSyntaxFaults } from "./site-syntax";

interface StartedDaemon {
  readonly member: string;
  readonly node: string;
  readonly settings: { readonly control: string; readonly account: string };
}

interface SiteFile {
  readonly path: string;
  /** The result of `buildSiteXmlFilterScript`, for the properties that `compare` reads. */
  readonly filter: string;
  /** Returns a blocker if the daemon must not start with these properties. */
  readonly compare?: (site: HadoopConfiguration) => Message | null;
}

export function inspectSiteFile(
  engine: DaemonEngine,
  { member, node, settings }: StartedDaemon,
  { path, filter, compare }: SiteFile,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  // The next start gets a new file from the manager.
  if (findConfigurationManager(settings.control) !== null) return {};
  const argv = ["/bin/sh", "-c", `${filter}\nhx_read "" ${quoteShellArgs([path])}; echo end`] as const;
  const command = buildHostOrContainerCommand(parseServiceControl(settings.control), settings.account, argv, "running");
  const reading = lookUp(node, { ask: { kind: "run", command }, parse: (text) => text, deadlineMs: 60_000 });
  const output = reading?.kind === "value" ? reading.value : "";
  const blockers = parseSyntaxFaults(output).map((fault) =>
    createMessage(`${engine}/file.malformed`, { member, ...fault }),
  );
  if (blockers.length > 0) return { blockers };
  const site = parseHadoopConfiguration(output);
  if (!output.endsWith("end\n") || site.unread.length > 0)
    return { warnings: [createWarning(`${engine}/file.unchecked`, ["start-fails unchecked"], { member })] };
  const difference = compare?.(site) ?? null;
  return difference === null ? {} : { blockers: [difference] };
}
