import {
  processLaunchContextSchema,
  serviceControlSchema,
  type DetectedStartStopMethod,
  type ServiceControl,
} from "../../../../contract/model/control";
import { replaceBootstrapUnit } from "./bootstrap-unit";

export type {
  Container,
  DetectedStartStopMethod,
  ProcessLaunchContext,
  ExternalOrchestrator,
  ServiceControl,
  SystemdUnit,
} from "../../../../contract/model/control";

/**
 * Serializes how a server is stopped and started, for storage in its `control` setting. Examples:
 * `systemd:redis-server.service`, `plain:["/usr/bin/etcd"] {…}` and `container:{…}`.
 */
export function serializeServiceControl(control: ServiceControl): string {
  const { kind, ...fields } = control;
  switch (control.kind) {
    case "systemd":
      return control.user === undefined && control.remainsActive === undefined && control.bootstrapUnit === undefined
        ? `systemd:${control.unit}`
        : `systemd:${JSON.stringify(fields)}`;
    case "supervisor":
      return `supervisor:${control.program}`;
    case "runit":
      return `runit:${control.directory}`;
    case "plain": {
      // Parsing drops `kind` and `argv`, leaving only the launch settings. It also makes `workingDirectory` the first
      // key, which `parseServiceControl` relies on.
      const launch = processLaunchContextSchema.parse(control);
      const isBare = Object.keys(launch).length === 1;
      return `plain:${JSON.stringify(control.argv)} ${isBare ? launch.workingDirectory : JSON.stringify(launch)}`;
    }
    case "script":
    case "container":
    case "managed":
    case "commands":
      return `${kind}:${JSON.stringify(fields)}`;
  }
}

/**
 * Parses the stored `control` setting, which says how a server is stopped and started. Returns null if the text is
 * empty or invalid.
 */
export function parseServiceControl(text: string): ServiceControl | null {
  const [, kind, rest] = /^([a-z]+):(.+)$/s.exec(text) ?? [];
  if (rest === undefined) return null;
  if (kind === "supervisor") return { kind, program: rest };
  if (kind === "runit") return { kind, directory: rest };
  if (kind === "systemd" && !rest.startsWith("{")) return { kind, ...replaceBootstrapUnit({ unit: rest }) };
  try {
    const fields = kind === "plain" ? parsePlain(rest) : (JSON.parse(rest) as object);
    return serviceControlSchema.safeParse({ ...fields, kind }).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function parsePlain(text: string): object {
  const launchAt = text.indexOf('] {"workingDirectory":');
  const end = launchAt >= 0 ? launchAt : text.lastIndexOf("] ");
  const rest = text.slice(end + 2);
  const launch = launchAt >= 0 ? (JSON.parse(rest) as object) : { workingDirectory: rest };
  return { ...launch, argv: JSON.parse(text.slice(0, end + 1)) as unknown };
}

/**
 * Returns the underlying way in which the process runs, such as a systemd unit or container, ignoring any operator
 * commands or cluster manager on top of it.
 */
export function getUnderlyingProcessControl(control: ServiceControl | null): DetectedStartStopMethod | null {
  return control?.kind === "commands" || control?.kind === "managed"
    ? getUnderlyingProcessControl(control.found)
    : control;
}

/**
 * The settings in which the operator can enter custom stop and start commands. They are added to every engine that has
 * a `control` setting.
 */
export const customStopStartCommandSettings = {
  stopCommand: { kind: "text", default: "" },
  startCommand: { kind: "text", default: "" },
  commandAccount: { kind: "text", default: "" },
} as const;

/**
 * Returns a member's `control` setting with the operator's custom stop and start commands applied, so that engines need
 * no special handling for them.
 */
export function applyCustomStopStartCommands(control: string, settings: Readonly<Record<string, unknown>>): string {
  const read = (name: keyof typeof customStopStartCommandSettings): string => {
    const value = settings[name];
    return typeof value === "string" ? value.trim() : "";
  };
  const [stop, start] = [read("stopCommand"), read("startCommand")];
  if (stop === "" && start === "") return control;
  const stored = parseServiceControl(control);
  const found = stored?.kind === "commands" ? stored.found : stored;
  return serializeServiceControl({ kind: "commands", stop, start, runAs: read("commandAccount"), found });
}
