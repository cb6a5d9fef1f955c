// Runs the checks that precede a planned start, for the start that a boot would make. Nothing is changed.
import { createMessage } from "../../../../contract/i18n/message";
import { doesHarm } from "../../../../contract/logic/consequences";
import type { CommandLimits, HostSshClient } from "../../../remote/ssh/access";
import { toRemarks, type RebootInspection, type RebootRemark } from "../../api/reboot";
import type { HostCheckResult, ValidatorCheck } from "../../api/start-checks";
import { runIfSudoAllows } from "../control/host-access";
import { findComplaints } from "../control/prerequisites";
import { getUnderlyingProcessControl, parseServiceControl } from "../control/service-control";
import { findUnit } from "../control/systemd";
import { buildUnitPrerequisitesCommand, parseMissingStartPrerequisites } from "../control/unit-check";
import { readUnitGraph } from "../start/next-start/read-start";
import { verifyNextStart } from "../start/next-start/verify-start";
import type { KnownPrograms } from "../../api/programs";

const limits: CommandLimits = { deadlineMs: 30_000, maxBytes: 1 << 20 };

interface BootedServer {
  readonly member: string;
  readonly control: string;
  readonly account: string;
}

/** A plan passes over a validator that cannot run, but a yes cannot rest on it. Throws SshError. */
export async function validateForBoot(
  access: HostSshClient,
  server: BootedServer,
  check: ValidatorCheck,
): Promise<readonly RebootRemark[]> {
  const output = await runIfSudoAllows(access, check.command, limits);
  if (output?.ending.kind === "exited")
    return toRemarks(check.isWarning ? "limit" : "start-fails", ...findComplaints(check, output));
  const reason =
    output === null
      ? createMessage("safety/start.files-unread", {
          node: access.node,
          account: check.command.runAs ?? server.account,
        })
      : createMessage("safety/start.configuration-unread", { member: server.member });
  return toRemarks(check.isWarning ? "limit" : "unread", reason);
}

/** Checks the files that the server's unit names, and what its start scripts do. Throws SshError. */
export async function inspectStartCommands(
  access: HostSshClient,
  server: BootedServer,
  role: RebootInspection["role"],
  programs: KnownPrograms,
): Promise<readonly RebootRemark[]> {
  const { node } = access;
  // A boot does not use the operator's own start command.
  const control = getUnderlyingProcessControl(parseServiceControl(server.control));
  if (control === null) return [];
  const unit = findUnit(control);
  const graph = unit && (await readUnitGraph(access, unit));
  const intent = { node, account: server.account, pid: 0, stops: true, needsStart: true, programs };
  const traced = await verifyNextStart(access, control, graph, intent, role ? [{ ...role, occasion: "start" }] : []);
  const ofScripts = traced.flatMap(remarkOnScript);
  if (unit === null) return ofScripts;
  const output = await runIfSudoAllows(access, buildUnitPrerequisitesCommand(unit, control.kind === "systemd"), limits);
  if (output?.ending.kind !== "exited")
    return [
      ...ofScripts,
      ...toRemarks("unread", createMessage("control/next-start.unread", { node, name: unit.unit })),
    ];
  return [...ofScripts, ...toRemarks("start-fails", ...parseMissingStartPrerequisites(output.stdout, node))];
}

function remarkOnScript(result: HostCheckResult): readonly RebootRemark[] {
  if (result.isWarning !== true) return toRemarks("start-fails", result);
  return toRemarks(doesHarm(result, "on-restart") ? "returns-changed" : "limit", result);
}
