// Limits what investigations do on the hosts, so that they delay no poll or recovery and lock no account.
import { createMessage, type MessageCode } from "../../../contract/i18n/message";
import { limitToAllowedCommands } from "../../engines/shared/control/host-access";
import { createConcurrencyLimiter, type ConcurrencyLimiter } from "../../base/limiter";
import { ValueUnavailableError } from "../../remote/probe/probe";
import type { Command, CommandOutput, HostSshClient, RunOptions } from "../../remote/ssh/access";

export interface AccessRules {
  /** Only an investigation that a person has asked for may ask for the sudo password. */
  readonly mayPrompt: boolean;
  /** Returns why nothing more may be started, or null. */
  readonly findStopReason: () => MessageCode | null;
}

/** Wraps a host's client. A command that it declines rejects with ValueUnavailableError. */
export type AccessGuard = (access: HostSshClient, rules: AccessRules) => HostSshClient;

/** A command that is stuck on a dead disk keeps its SSH session, so it is not repeated soon. */
const pauseAfterTimeoutMs = 10 * 60_000;

/** All investigations share one guard, which lets them run one command at a time on each host. */
export function createAccessGuard(monotonicMs: () => number): AccessGuard {
  const turns = new Map<string, ConcurrencyLimiter>();
  const timedOutAtMs = new Map<string, number>();

  async function run(
    access: HostSshClient,
    rules: AccessRules,
    command: Command,
    options: RunOptions,
  ): Promise<CommandOutput> {
    const key = JSON.stringify([access.node, command.argv]);
    const isPaused = monotonicMs() - (timedOutAtMs.get(key) ?? -Infinity) < pauseAfterTimeoutMs;
    const reason = rules.findStopReason() ?? (isPaused ? "investigate/timed-out-before" : null);
    if (reason !== null) throw new ValueUnavailableError(createMessage(reason, { node: access.node }));
    const decline = (): Error => new ValueUnavailableError(createMessage("investigate/no-sudo", { node: access.node }));
    const output = await limitToAllowedCommands(access, { mayPrompt: rules.mayPrompt, decline }).run(command, options);
    if (output.ending.kind === "timed-out") timedOutAtMs.set(key, monotonicMs());
    return output;
  }

  return (access, rules) => {
    const turn = turns.get(access.node) ?? createConcurrencyLimiter(1);
    turns.set(access.node, turn);
    return { ...access, run: (command, options) => turn.run(() => run(access, rules, command, options)) };
  };
}
