// The part of `evenkeel automatic` that installs the start check, or says that it is missing.
import { createMessage } from "../../contract/i18n/message";
import { findStartCheckOffer, mayOldLeaderReturn } from "../../contract/logic/start-check";
import { findOffer } from "../../contract/logic/traits";
import { quoteShellArgs } from "../ssh/quote";
import { approveAndRunPlan, printPlanRefusalReasons, requireWritableJournal } from "./approve-plan";
import { CommandAborted, fetchFreshAssessment, sendCoreRequest, type CommandContext } from "./context";
import type { CliCommandUsingBackend, FileDialogPaths, ParsedCliOptions } from "./definition";
import { readRuns } from "./read-runs";

export async function isStartCheckMissing(context: CommandContext, clusterId: string): Promise<boolean> {
  const { clusters } = await sendCoreRequest(context, "readiness:read", undefined);
  const readiness = clusters.find((one) => one.clusterId === clusterId);
  return mayOldLeaderReturn(await readRuns(context, clusterId), readiness);
}

export function warnOfMissingStartCheck({ deps, translate }: CommandContext, cluster: string): void {
  const command = quoteShellArgs(["evenkeel", "recover", cluster, "install-start-check"]);
  deps.err(translate(createMessage("recovery/start-check.missing")));
  deps.err(translate(createMessage("team/start-check.offer.command", { command })));
}

/** A script approves with `--yes`. Without that, it must neither meet a prompt nor change a host. */
export function canApproveStartCheck({ deps }: CommandContext, { yes }: ParsedCliOptions): boolean {
  const isOutputOnTerminal = deps.showProgress !== undefined;
  return yes === true || (deps.input?.isTerminal === true && isOutputOnTerminal);
}

/** Shows the plan, runs it if it is approved, and returns the exit code of that recovery. */
export async function installStartCheck(
  context: CommandContext & { readonly files: FileDialogPaths },
  command: CliCommandUsingBackend,
  cluster: string,
  options: ParsedCliOptions,
): Promise<number> {
  // Everything goes to standard error, because scripts read the settings from standard output.
  const { err } = context.deps;
  const output = { ...context, deps: { ...context.deps, out: err }, styled: err, data: () => undefined };
  // The command's own core cannot change a cluster, so that settings can be changed whoever holds the journal.
  const { openCore } = await import("./open-core");
  const recovering = { ...command, access: "recover", promptsForSecrets: true } as const;
  const core = await openCore(output, recovering, options, context.directory, context.files);
  try {
    return await planAndRun({ ...output, core }, cluster, options);
  } catch (error) {
    // The reason has been printed.
    if (error instanceof CommandAborted) return 3;
    throw error;
  } finally {
    await core.close();
  }
}

async function planAndRun(context: CommandContext, cluster: string, options: ParsedCliOptions): Promise<number> {
  const assessment = await fetchFreshAssessment(context, cluster);
  const offer = findOffer(assessment, "start-check");
  // An engine without the check has no automatic failover either.
  if (offer === undefined) return 0;
  await requireWritableJournal(context);
  context.deps.err("");
  context.deps.err(context.translate(createMessage("recovery/start-check.included")));
  if (!options.yes) context.deps.err(context.translate(createMessage("recovery/start-check.decline")));
  const request = findStartCheckOffer(assessment);
  if (request === null) return printPlanRefusalReasons(context, offer.objections);
  const reply = await context.core.handle("recovery:plan", { clusterId: assessment.clusterId, ...request });
  return approveAndRunPlan(context, assessment.name, reply, options);
}
