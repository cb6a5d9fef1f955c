import {
  autoRecoveryCommand,
  certificatesCommand,
  preferencesCommand,
  removeCommand,
  renameCommand,
  settingsCommand,
} from "./subcommands/cluster-commands";
import { acceptCommand } from "./subcommands/accept-command";
import { alertCommands } from "./subcommands/alert-commands";
import { backupCommands } from "./subcommands/backup-commands";
import { configCommands } from "./subcommands/config-commands";
import { defineCompletionCommand } from "./completion";
import type { CommandDefinition } from "./definition";
import { cancelCommand } from "./subcommands/cancel-command";
import { discoverCommand } from "./subcommands/discover-command";
import { recoveryReadinessCommand } from "./subcommands/doctor-command";
import { explainCommand } from "./subcommands/explain-command";
import { addHostCliCommand } from "./subcommands/add-command";
import { importCommand, loginCommand } from "./subcommands/host-commands";
import { hostKeyCommand } from "./subcommands/host-key-command";
import { installServiceCommand } from "./subcommands/install-service-command";
import { verifyCommand } from "./subcommands/verify-command";
import { setCommand, showCommand } from "./subcommands/setting-commands";
import { driftCommand } from "./subcommands/drift-command";
import { incidentCommands } from "./subcommands/incident-commands";
import { activityCommand } from "./subcommands/load-command";
import { consumerCommands } from "./subcommands/consumer-commands";
import { sessionCommands } from "./subcommands/session-commands";
import { listClustersCommand } from "./subcommands/list-command";
import { logsCommand } from "./subcommands/logs-command";
import { maintenanceCommand } from "./subcommands/maintenance-commands";
import { mcpCommand } from "./subcommands/mcp-command";
import { muteCommand } from "./subcommands/mute-command";
import { shellCommand } from "./subcommands/shell-command";
import { taskCommands } from "./subcommands/task-commands";
import { hostSafeToStopCommand } from "./subcommands/may-stop-command";
import { actionsCommand, failoverCommand, recoverCommand, switchoverCommand } from "./subcommands/recover-commands";
import { patchCommands } from "./subcommands/patch-commands";
import { platformCommands } from "./subcommands/platform-commands";
import { readinessCommands } from "./subcommands/readiness-commands";
import { reportCommand } from "./subcommands/report-command";
import { runsCommands } from "./subcommands/runs-commands";
import { checkCommand, statusCommand } from "./subcommands/status-commands";
import { verifyAuditCommand } from "./verify-audit";
import { watchCommand } from "./subcommands/watch-command";
import { rehearseCommand } from "./subcommands/rehearse-command";
import { readOnlyCommands } from "./subcommands/read-only-commands";
import { thresholdCommands } from "./subcommands/threshold-commands";
import { jobCommands } from "./subcommands/job-commands";
import { clientCommands } from "./subcommands/client-commands";
import { shapesCommands } from "./subcommands/shapes-commands";
import { restoreCommands } from "./subcommands/restore-commands";

/**
 * All commands, in the order shown by `help --all`. A new command also needs its name in commands.ts, help messages, and a row
 * in docs/cli.md.
 */
export const commandRegistry: readonly CommandDefinition[] = [
  statusCommand,
  checkCommand,
  reportCommand,
  ...incidentCommands,
  activityCommand,
  ...sessionCommands,
  ...consumerCommands,
  logsCommand,
  explainCommand,
  watchCommand,
  mcpCommand,
  ...readinessCommands,
  recoveryReadinessCommand,
  verifyCommand,
  driftCommand,
  showCommand,
  setCommand,
  ...backupCommands,
  ...restoreCommands,
  actionsCommand,
  recoverCommand,
  failoverCommand,
  switchoverCommand,
  rehearseCommand,
  ...platformCommands,
  ...runsCommands,
  ...patchCommands,
  shellCommand,
  ...taskCommands,
  hostSafeToStopCommand,
  maintenanceCommand,
  muteCommand,
  acceptCommand,
  autoRecoveryCommand,
  cancelCommand,
  installServiceCommand,
  ...alertCommands,
  addHostCliCommand,
  discoverCommand,
  listClustersCommand,
  importCommand,
  loginCommand,
  settingsCommand,
  certificatesCommand,
  hostKeyCommand,
  renameCommand,
  removeCommand,
  ...configCommands,
  ...thresholdCommands,
  ...shapesCommands,
  ...clientCommands,
  ...jobCommands,
  preferencesCommand,
  ...readOnlyCommands,
  verifyAuditCommand,
  defineCompletionCommand(() => commandRegistry),
];
