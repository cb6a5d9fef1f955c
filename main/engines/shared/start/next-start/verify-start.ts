import { createMessage } from "../../../../../contract/i18n/message";
import type { HostSshClient } from "../../../../remote/ssh/access";
import { warnFromHost, type HostCheckResult, type IntendedRole } from "../../../api/start-checks";
import { findContainer } from "../../control/container";
import { getStartArguments } from "../../control/launch-commands";
import { getUnderlyingProcessControl, type ServiceControl } from "../../control/service-control";
import type { PlannedStopOrStart } from "../../control/unit-check";
import { assessStartTrace } from "./assess-trace";
import { listRequiredHelpers } from "./definitions";
import { listAbsentFiles, readStartDefinition, readStartTrace } from "./read-start";
import type { UnitGraph } from "./unit-graph";

/**
 * Checks what a server's start commands and scripts do to its data, and to each role that a plan gives it. `graph` holds
 * the server's unit, if it has one. Throws SshError.
 */
export async function verifyNextStart(
  access: HostSshClient,
  control: ServiceControl,
  graph: UnitGraph | null,
  { node, stops, needsStart, isOnlyFenced, programs }: PlannedStopOrStart,
  roles: readonly IntendedRole[],
): Promise<readonly HostCheckResult[]> {
  const direct = getUnderlyingProcessControl(control);
  const occasions = roles.length === 0 && needsStart && !isOnlyFenced ? [{ occasion: "start" } as const] : roles;
  if (occasions.length === 0 || direct === null || direct.kind === "supervisor") return [];
  const name =
    direct.kind === "container"
      ? direct.container.name
      : direct.kind === "systemd"
        ? direct.unit
        : direct.kind === "runit"
          ? direct.directory
          : getStartArguments(direct)[0];
  const isOverridden = direct !== control;
  const definition = await readStartDefinition(access, direct, graph);
  if (definition === null)
    return isOverridden
      ? []
      : [warnFromHost(createMessage("control/next-start.unread", { node, name }), "start-fails unchecked")];
  const unit = direct.kind === "systemd" && needsStart && !isOnlyFenced && !isOverridden && graph?.get(direct.unit);
  const missing = unit ? await listAbsentFiles(access, [...new Set(listRequiredHelpers(unit))]) : [];
  const results: HostCheckResult[] = missing.map((path) =>
    createMessage("control/start-needs.program", { node, name: path }),
  );
  for (const intended of occasions) {
    const assumptions = "role" in intended ? intended : {};
    const trace = await readStartTrace(access, findContainer(direct), definition, assumptions, programs);
    results.push(...assessStartTrace(trace, { ...intended, node, name, stops, isOverridden }));
  }
  return results;
}
