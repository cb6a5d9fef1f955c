// Checks that each way of stopping and starting a server can work on its host.
import { redact } from "../../../../contract/logic/redact";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import type { Command, CommandLimits, HostSshClient, CommandOutput } from "../../../remote/ssh/access";
import { buildContainerDefinitionCommand } from "../start/next-start/definitions";
import { chooseAccountForCustomCommands } from "./service";
import type { Container, ServiceControl, SystemdUnit } from "./service-control";
import { describeMissingSudoRules, hasZeroExitCode, runElevated, runIfSudoAllows } from "./host-access";
import { buildInspectCommand, parseContainerInspection } from "./inspect-container";
import { buildStartPrerequisitesCommand, getStartArguments, type DirectOrScriptLaunchConfig } from "./launch-commands";
import { listUnsupportedStopStartReasons } from "./blockers";
import {
  findOtherProcessesInUnit,
  findUnitBystanders,
  listProcessTree,
  listUnitProcesses,
  formatProcessList,
  parseProcessTable,
  buildProcessTableScript,
  type ProcessRow,
} from "./process-table";
import { findCgroupUnit, findOrchestratorForUnit, isGenericLauncherUnit, buildShowUnitCommand } from "./systemd";
import {
  pathIsAbsentShellFunction,
  listSystemdUnitBlockers,
  parseMissingStartPrerequisites,
  buildUnitPrerequisitesCommand,
  type PlannedStopOrStart,
} from "./unit-check";
import { listStandardTools } from "./standard-tools";
import type { KnownPrograms } from "../../api/programs";

const limits: CommandLimits = { deadlineMs: 30_000, maxBytes: 4 << 20 };

/** Thrown to end the checks of one member early. */
export class VerificationAborted extends Error {
  readonly blocker: Message;
  constructor(blocker: Message) {
    super(blocker.code);
    this.blocker = blocker;
  }
}

/**
 * Checks that the tools exist, because a missing one would otherwise be noticed only after the server has been stopped.
 */
export async function verifyTools(
  access: HostSshClient,
  programs: readonly string[],
  commands: readonly Command[],
): Promise<readonly Message[]> {
  const paths = [...new Set(programs)].filter((program) => program.startsWith("/") && program !== "/bin/sh");
  const names = [...new Set(commands.flatMap(listStandardTools))];
  const missing = await Promise.all([listAbsentPaths(access, paths), listMissingCommands(access, names)]);
  return missing.flat().map((program) => createMessage("control/tool-missing", { node: access.node, program }));
}

async function listMissingCommands(access: HostSshClient, names: readonly string[]): Promise<readonly string[]> {
  if (names.length === 0) return [];
  const script = 'for name; do command -v "$name" >/dev/null || echo "$name"; done';
  const output = await runCheckCommand(access, { argv: ["/bin/sh", "-c", script, "sh", ...names] });
  const printed = requireSuccessOutput(access, output).split("\n");
  return names.filter((name) => printed.includes(name));
}

async function listAbsentPaths(access: HostSshClient, paths: readonly string[]): Promise<readonly string[]> {
  if (paths.length === 0) return [];
  const script = `${pathIsAbsentShellFunction}\nfor path; do absent "$path" && echo "$path"; done; exit 0`;
  const text = requireSuccessOutput(
    access,
    await runCheckCommand(access, { argv: ["/bin/sh", "-c", script, "sh", ...paths] }),
  );
  return text.split("\n").filter((line) => line !== "");
}

export function listPrivilegedChecks(
  control: ServiceControl,
  { account, pid, needsStart }: PlannedStopOrStart,
): readonly Command[] {
  if (control.kind === "container")
    return [
      buildInspectCommand(control.container, control.container.name),
      buildContainerDefinitionCommand(control.container),
    ];
  if (control.kind === "systemd") return [buildUnitPrerequisitesCommand(control, true)];
  if (!needsStart) return [];
  if (control.kind === "supervisor") return [{ argv: ["supervisorctl", "status", control.program], runAs: "root" }];
  return control.kind === "plain" || control.kind === "script"
    ? [buildStartPrerequisitesCommand(control, account, pid)]
    : [];
}

export function verifyControl(
  access: HostSshClient,
  control: ServiceControl,
  intent: PlannedStopOrStart,
): Promise<readonly Message[]> {
  switch (control.kind) {
    case "systemd":
      return verifyUnit(access, control, intent, true);
    case "container":
      return verifyContainer(access, control.container, intent);
    case "plain":
    case "script":
      return verifyLaunch(access, control, intent);
    case "supervisor":
      return Promise.all([
        verifySupervisor(access, control.program, intent),
        verifyDirectChild(access, "supervisord", intent),
      ]).then((all) => all.flat());
    case "runit":
      return Promise.all([
        findMissingPaths(access, intent, "program", [`${control.directory}/run`]),
        verifyDirectChild(access, "runsv", intent),
      ]).then((all) => all.flat());
    case "commands":
      return verifyCommands(access, control, intent);
    case "managed":
      return Promise.resolve(listUnsupportedStopStartReasons(control, intent.node));
  }
}

async function runCheckCommand(access: HostSshClient, command: Command): Promise<CommandOutput> {
  const output = await runIfSudoAllows(access, command, limits);
  if (output === null) throw new VerificationAborted(describeMissingSudoRules(access, [command]));
  if (output.ending.kind === "timed-out")
    throw new VerificationAborted(createMessage("ssh/deadline", { node: access.node, deadlineMs: limits.deadlineMs }));
  return output;
}

function requireSuccessOutput({ node }: HostSshClient, output: CommandOutput): string {
  if (hasZeroExitCode(output)) return output.stdout;
  const errorText = redact(output.stderr.trim().split("\n").at(-1) ?? "") || output.ending.kind;
  throw new VerificationAborted(createMessage("control/check-failed", { node, said: errorText }));
}

async function readProcessTable(access: HostSshClient, programs: KnownPrograms): Promise<readonly ProcessRow[]> {
  const argv = ["/bin/sh", "-c", `${buildProcessTableScript(programs)}\nexit 0`] as const;
  const text = requireSuccessOutput(access, await access.run({ argv }, limits));
  if (!text.startsWith("hidden\n")) return parseProcessTable(text, programs);
  const { output, problem } = await runElevated(access, argv, limits);
  if (problem !== null) throw new VerificationAborted(createMessage("control/hidepid", problem.facts));
  return parseProcessTable(requireSuccessOutput(access, output), programs);
}

async function verifyUnit(
  access: HostSshClient,
  unit: SystemdUnit,
  intent: PlannedStopOrStart,
  runsServer: boolean,
): Promise<readonly Message[]> {
  const check = async (): Promise<readonly Message[]> => {
    const output = await runCheckCommand(access, buildUnitPrerequisitesCommand(unit, runsServer));
    const text = requireSuccessOutput(access, output);
    return listSystemdUnitBlockers(
      unit,
      intent,
      text,
      runsServer ? await readProcessTable(access, intent.programs) : null,
    );
  };
  const blockers = await check();
  // The unit and the process table are read one after the other, so a short command can look like a second service.
  return blockers.some(({ code }) => code === "control/unit-shared") ? check() : blockers;
}

async function findMissingPaths(
  access: HostSshClient,
  { node, needsStart }: PlannedStopOrStart,
  part: "program" | "file",
  paths: readonly string[],
): Promise<readonly Message[]> {
  const absent = needsStart ? await listAbsentPaths(access, paths) : [];
  return absent.map((name) => createMessage(`control/start-needs.${part}`, { node, name }));
}

async function verifyContainer(
  access: HostSshClient,
  container: Container,
  intent: PlannedStopOrStart,
): Promise<readonly Message[]> {
  const { node, pid, stops, needsStart } = intent;
  const { name, unit, restartPolicy } = container;
  const params = { node, name };
  const blockers = unit === undefined ? [] : [...(await verifyUnit(access, unit, intent, false))];
  const output = await runCheckCommand(access, buildInspectCommand(container, name));
  // A missing container is not a problem if a systemd unit runs it, because the unit recreates it at each start.
  if (/no such (container|object)/i.test(output.stderr))
    return unit === undefined ? [createMessage("control/container-missing", params)] : blockers;
  const now = parseContainerInspection(requireSuccessOutput(access, output));
  if (now === null) return [createMessage("control/check-failed", { node, said: output.stdout.slice(0, 200) })];
  if (unit === undefined && now.isRemovedOnStop && needsStart)
    blockers.push(createMessage("control/container-removed", params));
  // Block the plan if the container's restart policy has changed since discovery, because Evenkeel's start command
  // would put the old policy back. Accept a change to `no`, which Evenkeel itself sets to keep a container stopped.
  if (needsStart && now.restartPolicy !== "no" && now.restartPolicy !== restartPolicy)
    blockers.push(createMessage("control/container-changed", params));
  if (stops && needsStart && now.isRemovedOnStop && unit !== undefined && container.mountMarks.length === 0)
    blockers.push(createMessage("control/container-without-volume", params));
  if (stops && now.pid > 0) {
    const table = await readProcessTable(access, intent.programs);
    const group = listProcessTree(table, now.pid);
    const bystanders = findOtherProcessesInUnit(group, now.pid, pid);
    if (table.some((row) => row.pid === pid) && !group.some((row) => row.pid === pid))
      blockers.push(createMessage("control/container-changed", params));
    else if (bystanders.length > 0)
      blockers.push(createMessage("control/container-shared", { ...params, processes: formatProcessList(bystanders) }));
  }
  // Check that the host path of each mount exists. Otherwise the runtime would create an empty directory, and the
  // server would start without its data.
  const sources = now.mounts.map(({ source }) => source).filter((source) => source.startsWith("/"));
  return [...blockers, ...(await findMissingPaths(access, intent, "file", sources))];
}

async function verifyLaunch(
  access: HostSshClient,
  control: DirectOrScriptLaunchConfig,
  intent: PlannedStopOrStart,
): Promise<readonly Message[]> {
  const { node, account, pid, stops, needsStart } = intent;
  const [program] = getStartArguments(control);
  // Refuse to stop a process with an unknown PID by signal, because `kill 0` would signal the whole process group.
  if (stops && pid === 0 && (control.kind === "plain" || control.stop === null))
    return [createMessage("control/pid-unknown", { node, program })];
  if (!needsStart) return [];
  const text = requireSuccessOutput(
    access,
    await runCheckCommand(access, buildStartPrerequisitesCommand(control, account, pid)),
  );
  const blockers = [
    ...parseMissingStartPrerequisites(text, node),
    ...(stops ? await verifyOutsideUnit(access, intent, text) : []),
  ];
  const owner = /^owner (.+)$/m.exec(text)?.[1] ?? account;
  if (owner !== account) blockers.push(createMessage("control/other-account", { node, pid, owner, account }));
  const directory = /^cwd (.+)$/m.exec(text)?.[1] ?? control.workingDirectory;
  if (control.environment === undefined && directory !== control.workingDirectory)
    blockers.push(
      createMessage("control/other-directory", { node, program, directory, stored: control.workingDirectory }),
    );
  const { required = [] } = control;
  if (required.length > 0 && pid === 0 && !/^saved$/m.test(text))
    blockers.push(createMessage("control/variables-withheld", { node, program, names: required.join(", ") }));
  return blockers;
}

/**
 * Checks that the server is not the main process of a systemd unit. Signalling a main process would stop the whole
 * unit, or make systemd restart the server while the plan is running.
 */
async function verifyOutsideUnit(
  access: HostSshClient,
  { node, pid, account, programs }: PlannedStopOrStart,
  check: string,
): Promise<readonly Message[]> {
  const [unit] = (check.match(/(?<=^cgroup ).+/gm) ?? []).flatMap((cgroup) => findCgroupUnit(cgroup, account) ?? []);
  if (unit === undefined) return [];
  const manager = findOrchestratorForUnit(unit.unit);
  if (manager !== null) return [createMessage("control/managed", { node, manager })];
  if (isGenericLauncherUnit(unit.unit)) return [];
  // Ask systemd for the unit's main PID. The answer is empty if this systemd does not know the unit, for example if the
  // machine is itself a container and the unit belongs to the outer host.
  const shown = parseKeyValueLines(
    (await runCheckCommand(access, buildShowUnitCommand(unit, ["MainPID", "ControlPID"]))).stdout,
  );
  if (Number(shown.get("MainPID")) !== pid) return [];
  const group = listUnitProcesses(await readProcessTable(access, programs), unit.unit, unit.user?.uid);
  const bystanders = findUnitBystanders(group, shown, pid);
  const params = { node, unit: unit.unit };
  return bystanders.length > 0
    ? [createMessage("control/main-of-shared-unit", { ...params, processes: formatProcessList(bystanders) })]
    : [createMessage("control/now-in-unit", params)];
}

/**
 * Checks that the server is a direct child of supervisord or runsv, which signal only their own child. A server started
 * by a shell without `exec` would survive the stop.
 */
async function verifyDirectChild(
  access: HostSshClient,
  manager: "supervisord" | "runsv",
  { node, pid, stops, needsStart, programs }: PlannedStopOrStart,
): Promise<readonly Message[]> {
  if (!stops || !needsStart || pid === 0) return [];
  const table = await readProcessTable(access, programs);
  const parentPid = table.find((row) => row.pid === pid)?.parentPid;
  const parent = table.find((row) => row.pid === parentPid);
  // These wrappers pass SIGTERM on to their child.
  const forwarders = [manager, "sudo", "runuser", "su", "tini", "dumb-init"];
  if (parent === undefined || forwarders.includes(parent.name)) return [];
  return [createMessage("control/not-direct-child", { node, manager, pid, parent: parent.name })];
}

async function verifySupervisor(
  access: HostSshClient,
  program: string,
  { node, needsStart }: PlannedStopOrStart,
): Promise<readonly Message[]> {
  if (!needsStart) return [];
  // `supervisorctl status` exits with a nonzero code even for a program that is merely stopped, so check its output
  // instead.
  const { stdout, stderr } = await runCheckCommand(access, {
    argv: ["supervisorctl", "status", program],
    runAs: "root",
  });
  if (/\s(STOPPED|STARTING|RUNNING|BACKOFF|STOPPING|EXITED|FATAL)\b/.test(stdout)) return [];
  return [createMessage("control/check-failed", { node, said: `${stdout}${stderr}`.trim().split("\n").at(-1) ?? "" })];
}

/**
 * A shell script that validates the operator's custom stop and start commands without running them. It checks that the
 * account `$1` exists and that each command is valid shell syntax. If a command starts with an absolute path, that
 * program must exist and be executable.
 */
const commandsScript = `${pathIsAbsentShellFunction}
id "$1" >/dev/null 2>&1 || echo "account $1"; shift
for line; do /bin/sh -n -c "$line" || exit; program=\${line%% *}
 case $program in *[!A-Za-z0-9_./+-]*) ;; /*) if absent "$program" || { [ -f "$program" ] && [ -z "$(find -L "$program" -perm /111)" ]; }; then echo "program $program"; fi;;
 *) command -v "$program" >/dev/null || echo "program $program";; esac
done; exit 0`;

async function verifyCommands(
  access: HostSshClient,
  control: Extract<ServiceControl, { kind: "commands" }>,
  { node, account, needsStart }: PlannedStopOrStart,
): Promise<readonly Message[]> {
  const lines = needsStart ? [control.stop, control.start] : [control.stop];
  const argv = [
    "/bin/sh",
    "-c",
    commandsScript,
    "sh",
    chooseAccountForCustomCommands(control, account),
    ...lines,
  ] as const;
  return parseMissingStartPrerequisites(requireSuccessOutput(access, await runCheckCommand(access, { argv })), node);
}
