import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../api/recovery";
import { buildContainerRuntimeCommand } from "../../control/container";
import {
  getUnderlyingProcessControl,
  parseServiceControl,
  type DetectedStartStopMethod,
  type SystemdUnit,
} from "../../control/service-control";
import { buildShowUnitCommand } from "../../control/systemd";
import { getFileOwner, readOnHost, type ServerOnHost } from "./read";

interface LaunchOptionSearch {
  /** Must mean the same to `grep -E`. Only its matches leave the host. */
  readonly pattern: RegExp;
  /** Further files on the host that may hold options. */
  readonly files?: readonly string[];
  /** Also searches the script that a unit starts. A match there may be in a branch that is not taken. */
  readonly searchesWrapper?: true;
}

const showFunction = `show() { if [ -r "$1" ]; then grep -Iv '^[[:space:]]*[#;]' "$1" | sed 's/[[:space:]]#.*//'; elif ! is_absent "$1"; then echo closed >&3; fi; }`;

/**
 * Searches the variables and then the arguments that a server will get at its next start, which may differ from those
 * of its running process. Returns null if they cannot be read.
 */
export function findLaunchOptions(
  server: ServerOnHost,
  lookUp: PlanLookup,
  search: LaunchOptionSearch,
): readonly string[] | null {
  const control = getUnderlyingProcessControl(parseServiceControl(server.memberConfig.settings.control));
  if (control === null) return null;
  const script = `${showFunction}
{ { ${(search.files ?? []).map((path) => `show ${quoteShellArgs([path])}\n`).join("")}${buildPrintScript(control, search)}
} | ${quoteShellArgs(["grep", "-oE", "-e", search.pattern.source])} | sed 's/^/option /'; } 3>&1`;
  const owner = control.kind === "container" ? control.container.runAs || null : getFileOwner(server);
  const text = readOnHost(server, lookUp, script, control.kind === "container" ? [owner] : [null, owner, "root"]);
  if (typeof text !== "string") return null;
  return [
    ...[...text.matchAll(/^option (.*)$/gm)].map(([, option = ""]) => option),
    ...(formatStoredLaunch(control).match(new RegExp(search.pattern, "g")) ?? []),
  ];
}

function formatStoredLaunch(control: DetectedStartStopMethod): string {
  if (control.kind !== "plain" && control.kind !== "script") return "";
  const variables = Object.entries(control.environment ?? {}).map((pair) => pair.join("="));
  return [...variables, ...(control.kind === "plain" ? control.argv : control.start)].join(" ");
}

function buildPrintScript(control: DetectedStartStopMethod, search: LaunchOptionSearch): string {
  switch (control.kind) {
    case "plain":
    case "script":
      return ":";
    case "systemd":
      return buildPrintUnitScript(control, search);
    case "runit":
      return `show ${quoteShellArgs([`${control.directory}/run`])}`;
    case "supervisor": {
      const section = `[program:${control.program.split(":").at(-1) ?? ""}]`;
      const program = String.raw`/^\[/ { own = $1 == section } own { found = 1; print } END { exit !found }`;
      return `for file in /etc/supervisord.conf /etc/supervisor/*.conf /etc/supervisor/conf.d/*.conf /etc/supervisord.d/*.ini; do show "$file"; done |
${quoteShellArgs(["awk", "-v", `section=${section}`, program])} || echo closed >&3`;
    }
    case "container": {
      const { container } = control;
      if (container.unit !== undefined) return buildPrintUnitScript(container.unit, search);
      const format = "{{range .Config.Env}}{{println .}}{{end}}{{range .Args}} {{.}}{{end}}";
      const { argv } = buildContainerRuntimeCommand(container, "inspect", "--format", format, container.name);
      return container.runtime === "other" ? "echo closed >&3" : `${quoteShellArgs(argv)} || echo closed >&3`;
    }
  }
}

function buildPrintUnitScript(unit: SystemdUnit, { searchesWrapper }: LaunchOptionSearch): string {
  const { argv } = buildShowUnitCommand(unit, ["Environment", "EnvironmentFiles", "ExecStart"]);
  const showFiles = (expression: string): string =>
    `print_unit '${expression}' | while read -r file; do show "$file"; done`;
  return String.raw`unit=$(${quoteShellArgs(argv)}) || echo closed >&3
print_unit() { printf '%s\n' "$unit" | sed -n "$1"; }
print_unit 's/^Environment=//p'
${showFiles(String.raw`s,^EnvironmentFiles*=\(/.*\) (ignore.*,\1,p`)}
${searchesWrapper ? showFiles(String.raw`s,^ExecStart={ path=\(/[^ ]*\) .*,\1,p`) : ""}
print_unit 's/^ExecStart=//p'`;
}
