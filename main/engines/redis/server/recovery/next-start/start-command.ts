// Redis overwrites its command line, so its start options come from the unit, the container or the stored command.
import type { Command } from "../../../../../remote/ssh/access";
import type { PlanLookup } from "../../../../api/recovery";
import type { ServiceControl } from "../../../../shared/control/service-control";
import { buildContainerRuntimeCommand } from "../../../../shared/control/container";
import type { RedisServer } from "../../model/server";
import { comparedSettingNames, labelNamesBySetting } from "../takeover/probes";
import { getRedisServiceControl } from "../../settings";
import { buildSystemctlCommand } from "../../../../shared/control/systemd";

export interface RedisStartCommand {
  readonly configFile: string;
  /** Named as in `RedisConfigFile.directives`. */
  readonly options: ReadonlyMap<string, string>;
}

/** Returns null if the options are unknown, and `pending` until the planner has made the read. */
export function readStartCommand(
  { node, memberConfig }: RedisServer,
  lookUp: PlanLookup,
): RedisStartCommand | "pending" | null {
  const control = getRedisServiceControl(memberConfig);
  if (control?.kind === "plain") return parseStartCommand(condenseStartCommand(control.argv.join(" ")));
  const command = buildShowCommand(control);
  if (command === null) return null;
  const reading = lookUp(node, {
    ask: { kind: "run", command },
    condense: condenseStartCommand,
    parse: parseStartCommand,
  });
  if (reading === null) return "pending";
  return reading.kind === "value" ? reading.value : null;
}

function buildShowCommand(control: ServiceControl | null): Command | null {
  if (control?.kind === "systemd" && control.user === undefined)
    return { argv: ["systemctl", "show", "-p", "ExecStart", "--", control.unit] };
  if (control?.kind === "systemd") return buildSystemctlCommand(control, "show", "-p", "ExecStart", "--", control.unit);
  if (control?.kind !== "container" || control.container.runtime === "other") return null;
  return buildContainerRuntimeCommand(
    control.container,
    "inspect",
    "-f",
    "{{.Path}}{{range .Args}} {{.}}{{end}}",
    control.container.name,
  );
}

/**
 * Reduces a command such as `ExecStart={ path=… ; argv[]=/usr/bin/redis-server /etc/redis.conf --port 7001 ; … }` to a
 * line for the file and one for each option that matters, without passwords. Returns an empty string if a script or a
 * variable hides the options.
 */
function condenseStartCommand(text: string): string {
  const line = /argv\[\]=(.*?) ; /.exec(text)?.[1] ?? text.trim();
  const rest = /^(?:\S*docker-entrypoint\.sh )?\S*(?:redis|valkey)-server((?: [^$\n]*)?)$/.exec(line)?.[1];
  if (rest === undefined) return "";
  const [file = "", ...options] = rest.split(" --");
  const kept = options.flatMap((option) => {
    const name = option.replace(/ .*/, "");
    const value = option.slice(name.length).replace(/["']/g, "").trim();
    if (labelNamesBySetting.has(name) || ["user", "aclfile", "include"].includes(name))
      return `${labelNamesBySetting.get(name) ?? name} ${value && "option"}`;
    if (name === "slaveof" || name === "replicaof") return `replicaof ${value}`;
    if (/^min-(replicas|slaves)-to-write$/.test(name)) return `min-replicas-to-write ${value}`;
    return comparedSettingNames.includes(name) ? `${name} ${value}` : [];
  });
  return kept.includes("include option") ? "" : [`file ${file.trim()}`, ...kept].join("\n");
}

function parseStartCommand(text: string): RedisStartCommand | null {
  const [file, ...options] = text
    .split("\n")
    .map((line) => [line.replace(/ .*/, ""), line.replace(/^\S+ ?/, "")] as const);
  return file?.[0] === "file" ? { configFile: file[1], options: new Map(options) } : null;
}
