// Turns a container's or a unit's settings into the commands and variables of its next start.
import { z } from "zod";
import type { Command } from "../../../ssh/access";
import { buildContainerRuntimeCommand } from "../control/container";
import type { Container } from "../control/service-control";
import type { StartDefinition, StartFile } from "./trace-start";
import type { UnitProperties } from "./unit-graph";

const fields = [
  ".Path",
  ".Args",
  ".Config.Env",
  ".Config.WorkingDir",
  ".Config.Hostname",
  ".HostConfig.Tmpfs",
  ".Mounts",
];
const wordsSchema = z.array(z.string()).nullable();
const inspectionSchema = z.tuple([
  z.string(),
  wordsSchema,
  wordsSchema,
  z.string(),
  z.string(),
  z.record(z.string(), z.string()).nullable(),
  z.array(z.object({ Type: z.string(), Destination: z.string() })).nullable(),
]);

export function buildContainerDefinitionCommand(container: Container): Command {
  const format = `[${fields.map((field) => `{{json ${field}}}`).join(",")}]`;
  return buildContainerRuntimeCommand(container, "container", "inspect", "--format", format, container.name);
}

/** Returns null if the text is not the output of `buildContainerDefinitionCommand`. */
export function parseContainerDefinition(text: string): StartDefinition | null {
  let values: unknown;
  try {
    values = JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
  const parsed = inspectionSchema.safeParse(values).data;
  if (parsed === undefined) return null;
  const [path, args, environment, directory, hostname, tmpfs, mounts] = parsed;
  const listMounts = (isMemory: boolean): readonly string[] =>
    (mounts ?? []).filter(({ Type }) => (Type === "tmpfs") === isMemory).map(({ Destination }) => Destination);
  return {
    // Podman repeats a command of one word as its argument.
    commands: [{ where: "command", argv: [path, ...(args?.join() === path ? [] : (args ?? []))] }],
    variables: parseAssignments([`HOSTNAME=${hostname}`, ...(environment ?? []), `PWD=${directory || "/"}`]),
    hasUnreadVariables: false,
    mountedPaths: listMounts(false),
    memoryPaths: [...Object.keys(tmpfs ?? {}), ...listMounts(true)],
  };
}

export function listEnvironmentFiles(unit: UnitProperties): readonly string[] {
  return (unit.get("EnvironmentFiles") ?? []).map((line) => line.replace(/ \(ignore_errors=\w+\)$/, ""));
}

/** ExecStopPost runs between a stop and the next start, so it comes first. */
export function buildUnitDefinition(unit: UnitProperties, environmentFiles: readonly StartFile[]): StartDefinition {
  const lines = environmentFiles.flatMap((file) => (file.kind === "text" ? file.text.split("\n") : []));
  const variables = parseAssignments([
    ...(unit.get("Environment")?.[0]?.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replace(/^"(.*)"$/, "$1")),
    ...lines.map((line) => line.trim().replace(/=(["'])(.*)\1$/, "=$2")),
    `PWD=${unit.get("WorkingDirectory")?.[0]?.replace(/^!/, "") ?? "/"}`,
  ]);
  const commands = ["ExecStopPost", "ExecStartPre", "ExecStart", "ExecStartPost"].flatMap((where) =>
    (unit.get(where) ?? []).map((value) => {
      const line = /argv\[\]=(.*?)(?: ; ignore_errors=|$)/.exec(value)?.[1] ?? "";
      // `systemctl show` drops the quotes, so all that follows `sh -c` is taken as the script.
      const [, shell, script] = /^(.*?\b(?:ba|da)?sh(?: -\w+)*? -\w*c) (.*)$/.exec(line) ?? [];
      const words = (shell ?? line)
        .replace(/\$\{?(\w+)\}?/g, (_, name: string) => variables.get(name) ?? "")
        .trim()
        .split(/ +/);
      return { where, argv: script === undefined ? words : [...words, script.replaceAll("$$", "$")] };
    }),
  );
  const hasUnreadVariables = environmentFiles.some(({ kind }) => kind === "unread");
  return { commands, variables, hasUnreadVariables, mountedPaths: [], memoryPaths: [] };
}

function parseAssignments(lines: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    lines.flatMap((line) => {
      const [, name, value = ""] = /^(\w+)=(.*)$/s.exec(line) ?? [];
      return name === undefined ? [] : [[name, value] as const];
    }),
  );
}
