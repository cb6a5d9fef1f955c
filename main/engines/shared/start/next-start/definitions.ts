// Turns a container's or a unit's settings into the commands and variables of its next start.
import type { Command } from "../../../../remote/ssh/access";
import { buildContainerRuntimeCommand } from "../../control/container";
import { asFields, asList, asText, parseInspectedValues } from "../../control/inspect-container";
import type { Container } from "../../control/service-control";
import type { UnitProperties } from "./unit-graph";

/** How a container, unit or script starts a server. It may hold secrets, and is never stored. */
export interface StartDefinition {
  /** `where` names the setting, such as `ExecStartPre`. */
  readonly commands: readonly { readonly where: string; readonly argv: readonly string[] }[];
  readonly variables: ReadonlyMap<string, string>;
  readonly hasUnreadVariables: boolean;
  /** The paths in a container that do not come from its image. */
  readonly mountedPaths: readonly string[];
  /** The mount points of a container's tmpfs file systems. */
  readonly memoryPaths: readonly string[];
}

export type StartFile =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "binary" | "absent" | "unread" };

const fields = [
  ".Path",
  ".Args",
  ".Config.Env",
  ".Config.WorkingDir",
  ".Config.Hostname",
  ".HostConfig.Tmpfs",
  ".Mounts",
];

export function buildContainerDefinitionCommand(container: Container): Command {
  const format = `[${fields.map((field) => `{{json ${field}}}`).join(",")}]`;
  return buildContainerRuntimeCommand(container, "container", "inspect", "--format", format, container.name);
}

/** Returns null if the text is not the output of `buildContainerDefinitionCommand`. */
export function parseContainerDefinition(text: string): StartDefinition | null {
  const [path, args, environment, directory, hostname, tmpfs, mounts] = parseInspectedValues(text);
  if (typeof path !== "string") return null;
  const asWords = (value: unknown): readonly string[] => Object.values(asFields(value)).map(asText);
  const listMounts = (isMemory: boolean): readonly string[] =>
    asList(mounts)
      .filter(({ Type }) => (Type === "tmpfs") === isMemory)
      .map(({ Destination }) => asText(Destination));
  return {
    // Podman repeats a command of one word as its argument.
    commands: [{ where: "command", argv: [path, ...(asWords(args).join() === path ? [] : asWords(args))] }],
    variables: parseAssignments([
      `HOSTNAME=${asText(hostname)}`,
      ...asWords(environment),
      `PWD=${asText(directory) || "/"}`,
    ]),
    hasUnreadVariables: false,
    mountedPaths: listMounts(false),
    memoryPaths: [...Object.keys(asFields(tmpfs)), ...listMounts(true)],
  };
}

/** Before systemd 238, the property is printed in the singular. */
export function listEnvironmentFiles(unit: UnitProperties): readonly string[] {
  const lines = unit.get("EnvironmentFiles") ?? unit.get("EnvironmentFile") ?? [];
  return lines.map((line) => line.replace(/ \(ignore_errors=\w+\)$/, ""));
}

/** Lists the programs before and after the server's own whose failure fails the start. A boot may create those under /run. */
export function listRequiredHelpers(unit: UnitProperties): readonly string[] {
  const hasOwnRoot = ["RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths"].some(
    (name) => unit.get(name)?.[0],
  );
  if (hasOwnRoot) return [];
  return ["ExecStartPre", "ExecStartPost"]
    .flatMap((where) => unit.get(where) ?? [])
    .flatMap((value) => /^\{ path=(\/.*?) ; argv\[\]=.* ; ignore_errors=no ;/.exec(value)?.[1] ?? [])
    .filter((path) => !/^\/(?:run|var\/run|tmp)\//.test(path));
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
