import { createMessage } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import { removeDuplicates } from "../../api/plan-parts";
import type { RecoveryStepCommand } from "../../api/recovery";
import type { HostCheckResult, RoleCheck } from "../../api/start-checks";
import { readUnitGraph } from "../start/next-start/read-start";
import { waitForStartLimit } from "../start/next-start/start-limit";
import { assessUnitGraph } from "../start/next-start/unit-graph";
import { verifyNextStart } from "../start/next-start/verify-start";
import { listUnsupportedStopStartReasons } from "./blockers";
import { isUnknownContainerRuntimeCommand } from "./container";
import { describeMissingSudoRules, findForbiddenCommands } from "./host-access";
import { verifyPrerequisite, type SecretFetcher } from "./prerequisites";
import { buildServiceStartCommand } from "./service";
import { parseServiceControl, type ServiceControl } from "./service-control";
import { findUnit } from "./systemd";
import type { PlannedStopOrStart } from "./unit-check";
import { listPrivilegedChecks, VerificationAborted, verifyControl, verifyTools } from "./verify-control";
import type { KnownPrograms } from "../../api/programs";

/** `isContingent` marks a command that is sent only if something goes wrong, such as a rollback. */
type PlannedCommand = RecoveryStepCommand & { readonly isContingent?: true };

interface PlannedMember {
  readonly control: ServiceControl | null;
  readonly intent: PlannedStopOrStart;
  readonly roles: readonly RoleCheck[];
}

/**
 * Checks that a recovery plan can run on one host: the login user may run its commands, and each stop and start can
 * work. Changes nothing, and returns the problems found. Throws SshError.
 */
export async function verifyPlanCommandsOnHost(
  access: HostSshClient,
  programs: KnownPrograms,
  effects: readonly PlannedCommand[],
  fetchSecret?: SecretFetcher,
): Promise<readonly HostCheckResult[]> {
  const { node } = access;
  const runs = effects.filter((effect) => effect.kind === "run");
  const planned = listPlannedMembers(node, programs, effects);
  const members = planned.filter(({ intent }) => intent.stops || intent.needsStart);
  const known = members.flatMap(({ control, intent }) => (control === null ? [] : [{ control, intent }]));
  if (known.length < members.length) return [createMessage("control/unknown", { node })];
  // Skip the checks of how to start a server if the plan only stops it. Otherwise a broken start command could block a
  // failover from stopping the failed primary.
  const staticBlockers = known.flatMap(({ control, intent }) =>
    intent.needsStart || control.kind === "managed" || control.kind === "systemd"
      ? listUnsupportedStopStartReasons(control, node)
      : [],
  );
  if (staticBlockers.length > 0) return staticBlockers;
  if (runs.some(({ command }) => isUnknownContainerRuntimeCommand(command)))
    return [createMessage("control/tool-needs-runtime", { node })];

  const starts = known
    .filter(({ intent }) => intent.needsStart)
    .map(({ control, intent }) => buildServiceStartCommand(control, intent.account));
  const all = [...runs.map(({ command }) => command), ...starts];
  const commands = [
    ...new Map(all.map((command) => [JSON.stringify([command.runAs, command.argv]), command])).values(),
  ];
  const forbidden = await findForbiddenCommands(access, commands);
  if (forbidden.length > 0) {
    // Also check sudo permission for the commands that this verification itself runs, so that all missing sudo rules
    // are reported at once.
    const checks = known.flatMap(({ control, intent }) => listPrivilegedChecks(control, intent));
    return [describeMissingSudoRules(access, [...forbidden, ...(await findForbiddenCommands(access, checks))])];
  }

  const startedUnits = known.flatMap(({ control, intent }) =>
    intent.isOnlyFenced ? [] : (findUnit(control)?.unit ?? []),
  );
  const tools = runs.filter(({ controls }) => controls === undefined).map(({ command }) => command.argv[0]);
  const prerequisites = removeDuplicates(effects.flatMap((effect) => effect.prerequisites ?? [])).filter(
    (one) => one.kind !== "starts-as",
  );
  const routes = prerequisites.filter(({ kind }) => kind === "reaches-any");
  const cutOff = (await Promise.all(routes.map((one) => verifyPrerequisite(access, one)))).flat();
  const checks = [
    verifyTools(access, tools, commands),
    ...planned.map((member) => verifyMember(access, member, startedUnits)),
    ...prerequisites
      // Without a route, a login would only report the same cause again, after a timeout.
      .filter(({ kind }) => kind !== "reaches-any" && (kind !== "logs-in" || cutOff.length === 0))
      .map((one) => verifyPrerequisite(access, one, fetchSecret)),
  ];
  const results = await Promise.all(checks.map((check) => check.catch(reportAbortedCheck)));
  return removeDuplicates([...results.flat(), ...cutOff]);
}

function reportAbortedCheck(error: unknown): readonly HostCheckResult[] {
  if (error instanceof VerificationAborted) return [error.blocker];
  throw error;
}

/** Lists the servers that the commands stop, start or give a role. */
function listPlannedMembers(
  node: string,
  programs: KnownPrograms,
  effects: readonly PlannedCommand[],
): readonly PlannedMember[] {
  const allTags = effects.flatMap((effect) =>
    effect.kind === "run" && effect.controls ? [{ ...effect.controls, isContingent: effect.isContingent }] : [],
  );
  const allRoles = effects
    .flatMap(({ prerequisites = [], isContingent }) => (isContingent ? [] : prerequisites))
    .filter((one) => one.kind === "starts-as");
  return [...new Set([...allTags, ...allRoles].map(({ control }) => control))].map((text) => {
    const tags = allTags.filter(({ control }) => control === text);
    const restarts = tags.filter(({ act }) => act === "start" || act === "stop");
    return {
      control: parseServiceControl(text),
      roles: removeDuplicates(allRoles.filter(({ control }) => control === text)),
      intent: {
        node,
        programs,
        account: tags[0]?.account ?? "",
        pid: tags.find(({ pid }) => pid > 0)?.pid ?? 0,
        // The fence for a start in the wrong role is a last resort, and must not keep a stopped server from starting.
        stops: tags.some(({ act, isContingent }) => act !== "start" && !(isContingent && act === "fence")),
        needsStart: restarts.length > 0,
        isOnlyFenced: restarts.every(({ isContingent }) => isContingent),
      },
    };
  });
}

async function verifyMember(
  access: HostSshClient,
  { control, intent, roles }: PlannedMember,
  startedUnits: readonly string[],
): Promise<readonly HostCheckResult[]> {
  if (control === null) return [];
  const unit = findUnit(control);
  const blockers = intent.stops || intent.needsStart ? await verifyControl(access, control, intent) : [];
  const graph = unit && (await readUnitGraph(access, unit));
  const nextStart = await verifyNextStart(access, control, graph, intent, roles);
  // A warning about what the start will do says nothing if the start cannot run.
  if (unit === null || graph === null)
    return [...blockers, ...nextStart.filter(({ isWarning }) => blockers.length === 0 || isWarning !== true)];
  // The unit's own check sees only direct dependents. It counts where sudo does not allow reading a user's other units.
  const others = blockers.filter(({ code }) => code !== "control/unit-required");
  const isStarted = intent.needsStart && !intent.isOnlyFenced;
  const atLimit = isStarted ? await waitForStartLimit(access, unit, graph.get(unit.unit)) : [];
  return [...others, ...atLimit, ...assessUnitGraph(graph, unit.unit, intent, startedUnits), ...nextStart];
}
