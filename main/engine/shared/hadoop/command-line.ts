import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HadoopCall } from "../../../probe/probe";
import type { StepEffect, Operation, RecoveryAction, Step } from "../../api/recovery";
import { buildToolCommand } from "../control/container";
import { parseServiceControl } from "../service-control";
import type { HadoopEngine } from "./messages";

/** A daemon on whose host the `hdfs` or `yarn` command is run, using the daemon's account and configuration. */
export interface CliMemberConfig {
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

export function listCliBlockers(engine: HadoopEngine, { member, settings }: CliMemberConfig): readonly Message[] {
  return settings.tool === "" ? [createMessage(`${engine}/no-tool`, { member })] : [];
}

/**
 * Runs the `hdfs` or `yarn` command. If `script` is given, it runs instead, with the command as `$0` and `words` as its
 * arguments.
 */
export function buildCliEffect({ settings }: CliMemberConfig, args: readonly string[], script?: string): StepEffect {
  const { tool, account, configurationDirectory } = settings;
  const shell = script === undefined ? [] : ["/bin/sh", "-c", script];
  const argv = ["env", `HADOOP_CONF_DIR=${configurationDirectory}`, ...shell, tool, ...args] as const;
  return { kind: "run", command: buildToolCommand(parseServiceControl(settings.control), account, argv, "running") };
}

/**
 * Uses the RPC, which avoids starting a JVM, unless the cluster uses Kerberos, which requires the command-line tool.
 */
export function buildRpcOrCliEffect(
  memberConfig: CliMemberConfig,
  call: HadoopCall,
  args: readonly string[],
): StepEffect {
  return memberConfig.settings.kerberos ? buildCliEffect(memberConfig, args) : call;
}

/** Allows for starting a JVM and requesting a service ticket. */
const ticketCheckTimeoutMs = 120_000;

/**
 * Returns a wrapper that adds Kerberos ticket checks to a recovery. The plan names each account whose ticket it uses
 * and tests those tickets first, so that a missing ticket does not fail the run halfway. `trial` returns the arguments
 * of a read-only command that requires a ticket.
 */
export function createKerberosWrapper<S, T extends CliMemberConfig>(
  engine: HadoopEngine,
  listMembers: (snapshot: S) => readonly T[],
  buildTestArgs: (memberConfig: T) => readonly string[],
): (recovery: RecoveryAction<S>) => RecoveryAction<S> {
  const buildTicketCheckStep = (memberConfig: T): Step => ({
    title: createMessage(`${engine}/step.ticket`, { account: memberConfig.settings.account, node: memberConfig.node }),
    node: memberConfig.node,
    effect: buildCliEffect(memberConfig, buildTestArgs(memberConfig)),
    changes: false,
    deadlineMs: ticketCheckTimeoutMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage(`${engine}/no-undo.looked`) },
  });
  return (recovery) => ({
    ...recovery,
    plan: (snapshot, target, options) => {
      const plan = recovery.plan(snapshot, target, options);
      const used = listMembers(snapshot).filter(
        (memberConfig) => memberConfig.settings.kerberos && plan.steps.some((step) => usesCli(step, memberConfig)),
      );
      const sites = used.filter((memberConfig) => used.find(({ node }) => node === memberConfig.node) === memberConfig);
      if (sites.length === 0) return plan;
      const ticketWarnings = sites.map(({ node, settings: { account } }) =>
        createMessage(`${engine}/warning.ticket`, { account, node }),
      );
      return {
        ...plan,
        steps: [...sites.map(buildTicketCheckStep), ...plan.steps],
        warnings: [...ticketWarnings, ...plan.warnings],
        objections: [
          ...(plan.objections ?? []),
          ...sites.flatMap((memberConfig) => listCliBlockers(engine, memberConfig)),
        ],
      };
    },
  });
}

function usesCli({ node, effect }: Operation, memberConfig: CliMemberConfig): boolean {
  return (
    node === memberConfig.node &&
    effect.kind === "run" &&
    effect.command.argv.includes(`HADOOP_CONF_DIR=${memberConfig.settings.configurationDirectory}`) &&
    effect.command.argv.includes(memberConfig.settings.tool)
  );
}
