import { defineCompletionCommand } from "./completion";
import type { CommandDefinition } from "./definition";

type CommandLoader = () => Promise<CommandDefinition | readonly CommandDefinition[]>;

/**
 * The commands by their first word, in the order shown by `help --all`. A command line loads only the one that it names.
 * A new command also needs its name in commands.ts, help messages, and a row in docs/cli.md.
 */
const loaders: readonly (readonly [name: string, load: CommandLoader])[] = [
  ["status", async () => (await import("./subcommands/status-commands")).statusCommand],
  ["check", async () => (await import("./subcommands/status-commands")).checkCommand],
  ["report", async () => (await import("./subcommands/report-command")).reportCommand],
  ["incidents", async () => (await import("./subcommands/incident-commands")).incidentCommands],
  ["activity", async () => (await import("./subcommands/load-command")).activityCommand],
  ["sessions", async () => (await import("./subcommands/session-commands")).sessionCommands],
  ["offsets", async () => (await import("./subcommands/consumer-commands")).consumerCommands],
  ["logs", async () => (await import("./subcommands/logs-command")).logsCommand],
  ["explain", async () => (await import("./subcommands/explain-command")).explainCommand],
  ["watch", async () => (await import("./subcommands/watch-command")).watchCommand],
  ["mcp", async () => (await import("./subcommands/mcp-command")).mcpCommand],
  ["readiness", async () => (await import("./subcommands/readiness-commands")).readinessCommands],
  ["readiness", async () => (await import("./subcommands/doctor-command")).recoveryReadinessCommand],
  ["verify", async () => (await import("./subcommands/verify-command")).verifyCommand],
  ["drift", async () => (await import("./subcommands/drift-command")).driftCommand],
  ["show", async () => (await import("./subcommands/setting-commands")).showCommand],
  ["set", async () => (await import("./subcommands/setting-commands")).setCommand],
  ["backups", async () => (await import("./subcommands/backup-commands")).backupCommands],
  ["restore", async () => (await import("./subcommands/restore-commands")).restoreCommands],
  ["actions", async () => (await import("./subcommands/recover-commands")).actionsCommand],
  ["recover", async () => (await import("./subcommands/recover-commands")).recoverCommand],
  ["failover", async () => (await import("./subcommands/recover-commands")).failoverCommand],
  ["switchover", async () => (await import("./subcommands/recover-commands")).switchoverCommand],
  ["rehearse", async () => (await import("./subcommands/rehearse-command")).rehearseCommand],
  ["platform", async () => (await import("./subcommands/platform-commands")).platformCommands],
  ["runs", async () => (await import("./subcommands/runs-commands")).runsCommands],
  ["patch", async () => (await import("./subcommands/patch-commands")).patchCommands],
  ["shell", async () => (await import("./subcommands/shell-command")).shellCommand],
  ["tasks", async () => (await import("./subcommands/task-commands")).taskCommands],
  ["may-stop", async () => (await import("./subcommands/may-stop-command")).hostSafeToStopCommand],
  ["maintenance", async () => (await import("./subcommands/maintenance-commands")).maintenanceCommand],
  ["mute", async () => (await import("./subcommands/mute-command")).muteCommand],
  ["accept", async () => (await import("./subcommands/accept-command")).acceptCommand],
  ["automatic", async () => (await import("./subcommands/cluster-commands")).autoRecoveryCommand],
  ["cancel", async () => (await import("./subcommands/cancel-command")).cancelCommand],
  ["install-service", async () => (await import("./subcommands/install-service-command")).installServiceCommand],
  ["alerts", async () => (await import("./subcommands/alert-commands")).alertCommands],
  ["add", async () => (await import("./subcommands/add-command")).addHostCliCommand],
  ["discover", async () => (await import("./subcommands/discover-command")).discoverCommand],
  ["list", async () => (await import("./subcommands/list-command")).listClustersCommand],
  ["import", async () => (await import("./subcommands/host-commands")).importCommand],
  ["login", async () => (await import("./subcommands/host-commands")).loginCommand],
  ["settings", async () => (await import("./subcommands/cluster-commands")).settingsCommand],
  ["certificates", async () => (await import("./subcommands/cluster-commands")).certificatesCommand],
  ["host-key", async () => (await import("./subcommands/host-key-command")).hostKeyCommand],
  ["rename", async () => (await import("./subcommands/cluster-commands")).renameCommand],
  ["remove", async () => (await import("./subcommands/cluster-commands")).removeCommand],
  ["config", async () => (await import("./subcommands/config-commands")).configCommands],
  ["thresholds", async () => (await import("./subcommands/threshold-commands")).thresholdCommands],
  ["shapes", async () => (await import("./subcommands/shapes-commands")).shapesCommands],
  ["clients", async () => (await import("./subcommands/client-commands")).clientCommands],
  ["jobs", async () => (await import("./subcommands/job-commands")).jobCommands],
  ["preferences", async () => (await import("./subcommands/cluster-commands")).preferencesCommand],
  ["read-only", async () => (await import("./subcommands/read-only-commands")).readOnlyCommands],
  ["environment", async () => (await import("./subcommands/read-only-commands")).readOnlyCommands],
  ["verify-audit", async () => (await import("./verify-audit")).verifyAuditCommand],
];

/** Loads the commands that begin with this word. Without a word, or for one that begins none, it loads them all. */
export async function loadCommands(firstWord?: string): Promise<readonly CommandDefinition[]> {
  const named = loaders.filter(([name]) => name === firstWord);
  if (named.length > 0) return runLoaders(named);
  const all: readonly CommandDefinition[] = [...(await runLoaders(loaders)), defineCompletionCommand(() => all)];
  return all;
}

async function runLoaders(chosen: typeof loaders): Promise<readonly CommandDefinition[]> {
  const loaded = await Promise.all(chosen.map(([, load]) => load()));
  return [...new Set(loaded.flat())];
}
