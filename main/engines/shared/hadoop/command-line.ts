import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { HadoopCall } from "../../../remote/probe/probe";
import type { RecoveryStepCommand, CommandWithConditions, RecoveryAction, Step } from "../../api/recovery";
import { buildHostOrContainerCommand } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { getDaemonAccount, type HadoopAccountSettings } from "./account";
import type { HadoopEngine } from "./messages";

/**
 * The settings needed to run the `hdfs` or `yarn` command on a daemon's host, with that daemon's account and
 * configuration.
 */
export interface HadoopCliConfig {
  readonly member: string;
  readonly node: string;
  readonly settings: HadoopAccountSettings & {
    readonly tool: string;
    readonly configurationDirectory: string;
    readonly kerberos: boolean;
    readonly control: string;
  };
}

export function checkHadoopCliAvailable(
  engine: HadoopEngine,
  { member, settings }: HadoopCliConfig,
): readonly Message[] {
  return settings.tool === "" ? [createMessage(`${engine}/no-tool`, { member })] : [];
}

/**
 * Builds the command for a recovery step that runs `hdfs` or `yarn` with `args`. If `script` is given, the step runs
 * that shell script instead. The script gets the path of `hdfs` or `yarn` in `$0`, and `args` as its arguments.
 */
export function buildHadoopCliOperation(
  { settings }: HadoopCliConfig,
  args: readonly string[],
  script?: string,
): RecoveryStepCommand {
  const { tool, configurationDirectory } = settings;
  const account = getDaemonAccount(settings);
  const shell = script === undefined ? [] : ["/bin/sh", "-c", script];
  const argv = ["env", `HADOOP_CONF_DIR=${configurationDirectory}`, ...shell, tool, ...args] as const;
  return {
    kind: "run",
    command: buildHostOrContainerCommand(parseServiceControl(settings.control), account, argv, "running"),
    ...(script !== undefined && { essence: [tool, ...args].join(" ") }),
  };
}

/**
 * Returns a recovery operation that calls the daemon directly over RPC, which avoids starting a JVM. If the cluster
 * uses Kerberos, it returns the equivalent `hdfs` or `yarn` command instead, because Evenkeel's RPC client cannot
 * authenticate with Kerberos.
 */
export function buildHadoopRpcOrCliOperation(
  memberConfig: HadoopCliConfig,
  call: HadoopCall,
  args: readonly string[],
): RecoveryStepCommand {
  return memberConfig.settings.kerberos ? buildHadoopCliOperation(memberConfig, args) : call;
}

/** The timeout for testing a Kerberos ticket. It allows for starting a JVM and requesting a service ticket. */
const ticketCheckTimeoutMs = 120_000;

/**
 * Returns a function that adds Kerberos ticket checks to the start of a recovery plan, so that a missing ticket does
 * not fail the recovery halfway. `buildTestArgs` returns the arguments of a read-only Hadoop command that requires a
 * ticket.
 */
export function createKerberosPreconditionWrapper<S, T extends HadoopCliConfig>(
  engine: HadoopEngine,
  listMembers: (snapshot: S) => readonly T[],
  buildTestArgs: (memberConfig: T) => readonly string[],
): (recovery: RecoveryAction<S>) => RecoveryAction<S> {
  const buildTicketCheckStep = (memberConfig: T): Step => ({
    title: createMessage(`${engine}/step.ticket`, {
      account: getDaemonAccount(memberConfig.settings),
      node: memberConfig.node,
    }),
    node: memberConfig.node,
    effect: buildHadoopCliOperation(memberConfig, buildTestArgs(memberConfig)),
    changes: false,
    deadlineMs: ticketCheckTimeoutMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage(`${engine}/no-undo.looked`) },
  });
  return (recovery) => ({
    ...recovery,
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      const used = listMembers(snapshot).filter(
        (memberConfig) => memberConfig.settings.kerberos && plan.steps.some((step) => usesCli(step, memberConfig)),
      );
      const memberConfigs = used.filter(
        (memberConfig) => used.find(({ node }) => node === memberConfig.node) === memberConfig,
      );
      if (memberConfigs.length === 0) return plan;
      const ticketWarnings = memberConfigs.map(({ node, settings }) =>
        createWarning(`${engine}/warning.ticket`, [], { account: getDaemonAccount(settings), node }),
      );
      return {
        ...plan,
        steps: [...memberConfigs.map(buildTicketCheckStep), ...plan.steps],
        warnings: [...ticketWarnings, ...plan.warnings],
        blockers: [
          ...(plan.blockers ?? []),
          ...memberConfigs.flatMap((memberConfig) => checkHadoopCliAvailable(engine, memberConfig)),
        ],
      };
    },
  });
}

function usesCli({ node, effect }: CommandWithConditions, memberConfig: HadoopCliConfig): boolean {
  return (
    node === memberConfig.node &&
    effect.kind === "run" &&
    // `hdfs --daemon start` needs no ticket, and the ticket could not be tested while the NameNode is down.
    effect.controls === undefined &&
    effect.command.argv.includes(`HADOOP_CONF_DIR=${memberConfig.settings.configurationDirectory}`) &&
    effect.command.argv.includes(memberConfig.settings.tool)
  );
}
