// Reads what a server's next start depends on. Scripts and variables may hold secrets, so they stay in memory.
import type { Command, CommandLimits, HostSshClient } from "../../../../remote/ssh/access";
import { buildContainerRuntimeCommand } from "../../control/container";
import { hasZeroExitCode, runIfSudoAllows } from "../../control/host-access";
import { getStartArguments } from "../../control/launch-commands";
import type { Container, DetectedStartStopMethod, SystemdUnit } from "../../control/service-control";
import { buildSystemctlCommand } from "../../control/systemd";
import { pathIsAbsentShellFunction } from "../../control/unit-check";
import {
  buildContainerDefinitionCommand,
  buildUnitDefinition,
  listEnvironmentFiles,
  parseContainerDefinition,
  type StartDefinition,
  type StartFile,
} from "./definitions";
import { traceStart, type Assumptions, type StartTrace } from "./trace-start";
import { followUnitLinks, parseUnitGraph, type UnitGraph } from "./unit-graph";
import type { KnownPrograms } from "../../../api/programs";

const limits: CommandLimits = { deadlineMs: 15_000, maxBytes: 1 << 20 };
const maxScriptBytes = 1 << 17;
const maxFileCount = 16;
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Reads a unit and the units that its stop or start may affect. Returns null if it cannot. Throws SshError. */
export async function readUnitGraph(access: HostSshClient, unit: SystemdUnit): Promise<UnitGraph | null> {
  let graph: UnitGraph = new Map();
  for (let names: readonly string[] = [unit.unit]; names.length > 0; names = followUnitLinks(graph, unit.unit).unread) {
    // No properties are named, because RHEL 7's systemctl fails on one that it does not know.
    const command = buildSystemctlCommand(unit, "show", "--", ...names);
    const output = await runIfSudoAllows(access, unit.user === undefined ? { argv: command.argv } : command, limits);
    if (output === null || !hasZeroExitCode(output)) return null;
    graph = new Map([...graph, ...parseUnitGraph(names, output.stdout)]);
  }
  return graph;
}

/** Returns null if the definition cannot be read. Throws SshError. */
export async function readStartDefinition(
  access: HostSshClient,
  control: Exclude<DetectedStartStopMethod, { kind: "supervisor" }>,
  graph: UnitGraph | null,
): Promise<StartDefinition | null> {
  switch (control.kind) {
    case "container": {
      if (control.container.runtime === "other") return null;
      const output = await runIfSudoAllows(access, buildContainerDefinitionCommand(control.container), limits);
      return output && parseContainerDefinition(output.stdout);
    }
    case "systemd": {
      const unit = graph?.get(control.unit);
      if (unit === undefined) return null;
      return buildUnitDefinition(
        unit,
        await Promise.all(listEnvironmentFiles(unit).map((path) => readHostFile(access, path))),
      );
    }
    case "runit":
      return defineHostStart([`${control.directory}/run`], { PWD: control.directory });
    case "plain":
    case "script":
      return defineHostStart(getStartArguments(control), { ...control.environment, PWD: control.workingDirectory });
  }
}

function defineHostStart(argv: readonly string[], environment: Readonly<Record<string, string>>): StartDefinition {
  const variables = new Map(Object.entries(environment));
  return {
    commands: [{ where: "command", argv }],
    variables,
    hasUnreadVariables: true,
    mountedPaths: [],
    memoryPaths: [],
  };
}

/** Traces a start, reading the files that it comes upon. Throws SshError. */
export async function readStartTrace(
  access: HostSshClient,
  container: Container | null,
  definition: StartDefinition,
  assumptions: Assumptions,
  programs: KnownPrograms,
): Promise<StartTrace> {
  const files = new Map<string, StartFile>();
  const directories = (definition.variables.get("PATH") ?? defaultPath).split(":");
  for (;;) {
    const trace = traceStart(definition, files, assumptions, programs);
    const [name] = trace.wanted;
    if (name === undefined || files.size >= maxFileCount) return trace;
    for (const path of name.includes("/") ? [name] : directories.map((directory) => `${directory}/${name}`)) {
      const file = await (container === null ? readHostFile(access, path) : readContainerFile(access, container, path));
      files.set(name, file);
      if (file.kind !== "absent") break;
    }
  }
}

const absentFilesScript = `${pathIsAbsentShellFunction}
for path; do if absent "$path"; then echo "$path"; fi; done`;

/** Lists the paths that are proved not to exist. Throws SshError. */
export async function listAbsentFiles(access: HostSshClient, paths: readonly string[]): Promise<readonly string[]> {
  if (paths.length === 0) return [];
  const { stdout } = await access.run({ argv: ["/bin/sh", "-c", absentFilesScript, "sh", ...paths] }, limits);
  return paths.filter((path) => stdout.split("\n").includes(path));
}

const hostFileScript = `${pathIsAbsentShellFunction}
if absent "$1"; then exit 3; elif [ -f "$1" ]; then head -c ${maxScriptBytes} "$1"; else [ -e "$1" ]; fi`;

async function readHostFile(access: HostSshClient, path: string): Promise<StartFile> {
  const argv: Command["argv"] = ["/bin/sh", "-c", hostFileScript, "sh", path];
  for (const command of [{ argv }, { argv, runAs: "root" }]) {
    const output = await runIfSudoAllows(access, command, limits, false);
    if (output?.ending.kind !== "exited") break;
    if (output.ending.code === 3) return { kind: "absent" };
    if (output.ending.code === 0) return classifyContent(output.stdout);
  }
  return { kind: "unread" };
}

/** `cp` works on a stopped container and on an image without a shell. Podman follows links without being asked. */
async function readContainerFile(access: HostSshClient, container: Container, path: string): Promise<StartFile> {
  const follow = container.runtime === "docker" ? ["-L"] : [];
  const copy = buildContainerRuntimeCommand(container, "cp", ...follow, `${container.name}:${path}`, "-");
  const script = `"$@" | tar -xOf - | head -c ${maxScriptBytes}`;
  const output = await runIfSudoAllows(
    access,
    { ...copy, argv: ["/bin/sh", "-c", script, "sh", ...copy.argv] },
    limits,
  );
  if (output === null || !hasZeroExitCode(output)) return { kind: "unread" };
  if (output.stdout !== "" || output.stderr === "") return classifyContent(output.stdout);
  return {
    kind: /could not (find the file|be found)|no such (container:path|file)/i.test(output.stderr) ? "absent" : "unread",
  };
}

function classifyContent(text: string): StartFile {
  return text.includes("\0") || Buffer.byteLength(text) >= maxScriptBytes ? { kind: "binary" } : { kind: "text", text };
}
