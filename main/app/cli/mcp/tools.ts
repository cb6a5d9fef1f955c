// The tools of `evenkeel mcp`. Most are commands with fixed options, so an assistant reads what a person would.
import { z } from "zod";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { backupCommands } from "../subcommands/backup-commands";
import { incidentCommands } from "../subcommands/incident-commands";
import { jobCommands } from "../subcommands/job-commands";
import { activityCommand } from "../subcommands/load-command";
import { logsCommand } from "../subcommands/logs-command";
import { hostSafeToStopCommand } from "../subcommands/may-stop-command";
import { readinessCommands } from "../subcommands/readiness-commands";
import { statusCommand } from "../subcommands/status-commands";
import { showChanges } from "./changes";
import { showOffers, showPlanSummary } from "./plan";

type ToolContext = Parameters<CliCommandUsingBackend["run"]>[0];

export interface Tool {
  readonly description: string;
  readonly input: z.ZodObject;
  readonly run: (context: ToolContext, input: unknown) => Promise<number> | number;
}

function defineTool<S extends z.ZodRawShape>(
  description: string,
  shape: S,
  run: (context: ToolContext, input: z.output<z.ZodObject<S, z.core.$strict>>) => Promise<number> | number,
): Tool {
  const input = z.object(shape).strict() as z.ZodObject<S, z.core.$strict>;
  return { description, input, run: (context, given) => run(context, input.parse(given)) };
}

const commands = [
  ...[statusCommand, activityCommand, logsCommand, hostSafeToStopCommand],
  ...[...jobCommands, ...incidentCommands, ...readinessCommands, ...backupCommands],
];

/** The caller's values are never parsed as a command line, so none can become an option or a subcommand. */
function show(
  context: ToolContext,
  name: string,
  args: readonly (string | undefined)[],
  options: ParsedCliOptions = {},
): Promise<number> | number {
  const command = commands.find((one) => one.name === name);
  if (command === undefined) throw new Error(`There is no command "${name}".`);
  const given = args.filter((one) => one !== undefined);
  return command.run(context, given, options);
}

const inUtc = { "time-zone": "UTC" };
const nameSchema = z.string().min(1).max(255);
const clusterSchema = nameSchema.describe("A cluster's name, as status lists it");
const memberSchema = nameSchema.optional().describe("One of the cluster's servers");
const agoSchema = z
  .string()
  .regex(/^[1-9][0-9]*[mhdw]$/, "expected a period such as 30m, 3h or 2d")
  .describe("How long ago, such as 30m, 3h or 2d");

export const tools: Readonly<Record<string, Tool>> = {
  status: defineTool(
    "Lists all clusters, worst first. With a cluster: its members, and each problem with its cause, evidence and repair.",
    { cluster: clusterSchema.optional() },
    (context, { cluster }) => show(context, "status", [cluster]),
  ),
  activity: defineTool(
    "Says whether requests were slow or failing in the last 8 days, and which waits, clients and statements differed from the calm before.",
    { cluster: clusterSchema, member: memberSchema, since: agoSchema.default("1h"), until: agoSchema.optional() },
    (context, { cluster, member, since, until }) =>
      show(context, "activity", [cluster, member], { ...inUtc, since, ...(until !== undefined && { until }) }),
  ),
  changes: defineTool(
    "Lists what changed in the last 8 days, newest first: leaders, settings, versions, recoveries, and the busiest server's schema and clients.",
    { cluster: clusterSchema, since: agoSchema.default("1d") },
    (context, { cluster, since }) => showChanges(context, cluster, since),
  ),
  logs: defineTool(
    "Groups the servers' logs into patterns with counts. New errors come first, with an example.",
    { cluster: clusterSchema, member: memberSchema, since: agoSchema.default("1h") },
    (context, { cluster, member, since }) => show(context, "logs", [cluster, member], { since, verbose: true }),
  ),
  jobs: defineTool(
    "Lists a YARN cluster's jobs, those that failed, are late or are missing first. With a job: its runs, and why the last failed.",
    { cluster: clusterSchema, job: nameSchema.optional().describe("A part of a job's name, or a run's ID") },
    (context, { cluster, job }) => show(context, "jobs", [cluster, job]),
  ),
  incidents: defineTool(
    "Lists the recorded outages and takeovers, newest first.",
    { cluster: clusterSchema.optional(), since: agoSchema.default("30d") },
    (context, { cluster, since }) => show(context, "incidents list", [cluster], { ...inUtc, since }),
  ),
  incident: defineTool(
    "Gives one incident's cause, timeline, data loss and remaining tasks.",
    { id: nameSchema.default("last").describe("An ID from incidents, or last") },
    (context, { id }) => show(context, "incidents show", [id], inUtc),
  ),
  readiness: defineTool(
    "Says whether the clusters would survive a failure, and what to fix first, according to the last readiness check.",
    { cluster: clusterSchema.optional() },
    (context, { cluster }) => show(context, "readiness", [cluster], { last: true }),
  ),
  may_stop: defineTool(
    "Predicts what stopping or losing a host now would do to each cluster. It stops nothing.",
    { host: nameSchema.describe("A host, as status lists it for a cluster") },
    (context, { host }) => show(context, "may-stop", [host]),
  ),
  backups: defineTool(
    "Lists a cluster's backup sources with their latest backups, restore tests and problems.",
    { cluster: clusterSchema },
    (context, { cluster }) => show(context, "backups", [cluster]),
  ),
  plan: defineTool(
    "Lists the recoveries that a cluster offers now. With an action: its risk to data, interruption, steps and warnings, or why it would be refused. It runs nothing.",
    {
      cluster: clusterSchema,
      action: nameSchema.optional().describe("A recovery, such as failover"),
      target: nameSchema.optional().describe("One of that recovery's targets"),
    },
    (context, { cluster, action, target }) =>
      action === undefined ? showOffers(context, cluster) : showPlanSummary(context, cluster, action, target),
  ),
};
