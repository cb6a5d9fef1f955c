import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { HadoopCall } from "../../../probe/probe";
import type { Effect, Operation, RecoveryAction, Step } from "../../engine";
import { toolCommand } from "../control/container";
import { controlOf } from "../service-control";
import type { HadoopEngine } from "./messages";

/** A daemon on whose host the `hdfs` or `yarn` command is run, using the daemon's account and configuration. */
export interface ToolSite {
  readonly member: string;
  readonly node: string;
  readonly settings: {
    readonly tool: string;
    readonly account: string;
    readonly configurationDirectory: string;
    readonly kerberos: boolean;
    readonly control: string;
  };
}

export function toolObjections(engine: HadoopEngine, { member, settings }: ToolSite): readonly Sentence[] {
  return settings.tool === "" ? [sentence(`${engine}/no-tool`, { member })] : [];
}

/**
 * Runs the `hdfs` or `yarn` command. If `script` is given, it runs instead, with the command as `$0` and `words` as its
 * arguments.
 */
export function byTool({ settings }: ToolSite, words: readonly string[], script?: string): Effect {
  const { tool, account, configurationDirectory } = settings;
  const shell = script === undefined ? [] : ["/bin/sh", "-c", script];
  const argv = ["env", `HADOOP_CONF_DIR=${configurationDirectory}`, ...shell, tool, ...words] as const;
  return { kind: "run", command: toolCommand(controlOf(settings.control), account, argv, "running") };
}

/**
 * Uses the RPC, which avoids starting a JVM, unless the cluster uses Kerberos, which requires the command-line tool.
 */
export function callOrTool(site: ToolSite, call: HadoopCall, words: readonly string[]): Effect {
  return site.settings.kerberos ? byTool(site, words) : call;
}

/** Allows for starting a JVM and requesting a service ticket. */
const ticketMs = 120_000;

/**
 * Returns a wrapper that adds Kerberos ticket checks to a recovery. The plan names each account whose ticket it uses
 * and tests those tickets first, so that a missing ticket does not fail the run halfway. `trial` returns the arguments
 * of a read-only command that requires a ticket.
 */
export function withTickets<S, T extends ToolSite>(
  engine: HadoopEngine,
  sitesOf: (snapshot: S) => readonly T[],
  trial: (site: T) => readonly string[],
): (recovery: RecoveryAction<S>) => RecoveryAction<S> {
  const tried = (site: T): Step => ({
    title: sentence(`${engine}/step.ticket`, { account: site.settings.account, node: site.node }),
    node: site.node,
    effect: byTool(site, trial(site)),
    changes: false,
    deadlineMs: ticketMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: sentence(`${engine}/no-undo.looked`) },
  });
  return (recovery) => ({
    ...recovery,
    plan: (snapshot, target) => {
      const plan = recovery.plan(snapshot, target);
      const used = sitesOf(snapshot).filter(
        (site) => site.settings.kerberos && plan.steps.some((step) => usesTool(step, site)),
      );
      const sites = used.filter((site) => used.find(({ node }) => node === site.node) === site);
      if (sites.length === 0) return plan;
      const whose = sites.map(({ node, settings: { account } }) =>
        sentence(`${engine}/warning.ticket`, { account, node }),
      );
      return {
        ...plan,
        steps: [...sites.map(tried), ...plan.steps],
        warnings: [...whose, ...plan.warnings],
        objections: [...(plan.objections ?? []), ...sites.flatMap((site) => toolObjections(engine, site))],
      };
    },
  });
}

function usesTool({ node, effect }: Operation, site: ToolSite): boolean {
  return (
    node === site.node &&
    effect.kind === "run" &&
    effect.command.argv.includes(`HADOOP_CONF_DIR=${site.settings.configurationDirectory}`) &&
    effect.command.argv.includes(site.settings.tool)
  );
}
