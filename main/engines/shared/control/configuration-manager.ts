// Ambari and Cloudera Manager write a server's configuration files from their own database at each start.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Member } from "../../../../contract/model/inventory";
import { ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { parseServiceControl, type ServiceControl } from "./service-control";
import { findOrchestratorForUnit } from "./systemd";

export type ConfigurationManager = "Ambari" | "Cloudera Manager";

/** Returns the manager that would overwrite an edit of the server's files. Custom stop and start commands do not change that. */
export function findConfigurationManager(control: string): ConfigurationManager | null {
  const manager = findManager(parseServiceControl(control));
  return manager === "Ambari" || manager === "Cloudera Manager" ? manager : null;
}

function findManager(control: ServiceControl | null): string | null {
  if (control?.kind === "commands") return findManager(control.found);
  if (control?.kind === "systemd") return findOrchestratorForUnit(control.unit);
  return control?.kind === "managed" ? control.manager : null;
}

/** Refuses an edit of these servers' files if a manager would undo it. `task` selects what to do in the manager instead. */
export function checkFilesUnmanaged(
  servers: readonly { readonly memberConfig: { readonly settings: { readonly control: string } } }[],
  task: "decommission" | "recommission" | "voters",
): readonly Message[] {
  const [manager] = servers.flatMap(
    ({ memberConfig }) => findConfigurationManager(memberConfig.settings.control) ?? [],
  );
  return manager === undefined ? [] : [createMessage("control/managed-files", { manager, task })];
}

/** Matches a directory such as `/run/cloudera-scm-agent/process/1546-hdfs-NAMENODE`. */
const processDirectory = /(?<parent>\/cloudera-scm-agent\/process\/)(\d+)(?<role>-[\w-]+)/g;
const listDirectoriesScript = `for p in /proc/[0-9]*; do
 name=; read -r name <"$p/comm"; [ "$name" != java ] || (cd -P "$p/cwd" && echo "$PWD")
done 2>/dev/null`;

/**
 * Cloudera Manager gives a server a new configuration directory at each start. Creates the probe that reads the number of
 * the running process's directory, or returns null if the member's settings name no such directory.
 */
export function createProcessDirectoryProbe({ settings }: Member): Probe<string> | null {
  const [[, , , role] = []] = Object.values(settings).join("\n").matchAll(processDirectory);
  if (role === undefined) return null;
  return {
    // Only the server's own account may see its working directory.
    ask: { kind: "read", script: listDirectoriesScript, runAs: String(settings["account"] ?? "root") },
    everyMs: 30_000,
    cachesFailure: true,
    parse: (text) => {
      const numbers = [...text.matchAll(processDirectory)].flatMap(([, , number, own]) =>
        own === role ? [Number(number)] : [],
      );
      if (numbers.length === 0) throw new ValueUnavailableError(createMessage("probe/not-told"));
      return String(Math.max(...numbers));
    },
  };
}

/** Returns the member with every path in its settings moved to the process directory of this number. */
export function moveToProcessDirectory(member: Member, number: string): Member {
  const settings = Object.entries(member.settings).map(([name, value]) => [
    name,
    typeof value === "string" ? value.replaceAll(processDirectory, `$<parent>${number}$<role>`) : value,
  ]);
  return { ...member, settings: Object.fromEntries(settings) as Member["settings"] };
}
