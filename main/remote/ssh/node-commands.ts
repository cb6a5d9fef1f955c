import type { Clock } from "../../base/clock";
import type {
  Command,
  DetachedCommandState,
  LeaseRequest,
  LeaseState,
  CommandLimits,
  CommandOutput,
  RunOptions,
} from "./access";
import {
  buildDetachedCommandControlScript,
  getCommandRecordDirectory,
  buildDetachedCommandStartScript,
  assertSpaceAvailable,
  parseDetachedCommandState,
  buildSpaceCheckScript,
} from "./shell/durable-run";
import { buildCommandLine, wrapCommandWithOutputMarkers, needsSudo } from "./shell/launch";
import { buildLeaseScript, parseLeaseState } from "./shell/lease";
import { runScriptWithOutputMarkers } from "./shell/one-command";
import {
  isSudoPasswordRequired,
  buildSudoListArgs,
  didSudoAcceptDetachedCommand,
  wasSudoPasswordAccepted,
  type SudoPasswordCache,
} from "./shell/sudo";
import { runWithDeadline } from "./deadline";
import type { ConnectionOpener, SshSessionInfo } from "./active-connection";

/**
 * The extra time to wait after a remote command's timeout, so that the host can send SIGTERM, wait five seconds, send
 * SIGKILL and report the result.
 */
const terminationGraceMs = 15_000;
const statusQueryLimits: CommandLimits = { deadlineMs: 20_000, maxBytes: 1 << 20 };
/** A host that takes longer than this to answer a lease request is treated as unresponsive. */
const leaseLimits: CommandLimits = { deadlineMs: 10_000, maxBytes: 4_096 };

export interface NodeCommandDeps {
  readonly node: string;
  readonly clock: Clock;
  readonly newNonce: () => string;
  readonly sudo: SudoPasswordCache;
}

/**
 * Creates the functions that run commands on one host. Each command gets its own SSH session on the connection that the
 * caller supplies.
 */
export function createRemoteCommandRunner(deps: NodeCommandDeps, requireSessionInfo: () => SshSessionInfo) {
  let sudoNeedsPassword = false;

  /** Runs a script in a new session. Rejects only if the script has not been written to the channel. */
  async function send(
    getConnection: ConnectionOpener,
    limits: CommandLimits,
    script: (nonce: string) => string,
    password?: (attempt: number) => Promise<string | null>,
    startedAtMs = deps.clock.monotonicMs(),
  ): Promise<CommandOutput> {
    const open = async (signal: AbortSignal) => {
      const connection = await getConnection();
      return { channel: await connection.sessions.open(signal), made: connection };
    };
    const leftMs = limits.deadlineMs - (deps.clock.monotonicMs() - startedAtMs);
    const { channel, made } = await runWithDeadline(deps.node, limits.deadlineMs, open, undefined, leftMs);
    const nonce = deps.newNonce();
    return runScriptWithOutputMarkers(channel, script(nonce), limits, {
      clock: deps.clock,
      nonce,
      startedAtMs,
      onLost: made.connection.onLost,
      ...(password && { password }),
    });
  }

  /**
   * Calls `work` with a function that supplies the sudo password, prompting the user if needed. Then calls `wasRight`
   * on the result to learn whether sudo accepted the password, and records that in the password cache.
   */
  async function runWithSudoPassword<T>(
    work: (password: (attempt: number) => Promise<string | null>) => Promise<T>,
    wasRight: (outcome: T) => boolean | null,
  ): Promise<T> {
    const { account } = requireSessionInfo();
    const last: { given: string | null } = { given: null };
    const outcome = await work(async (attempt) => (last.given = await deps.sudo.password(deps.node, account, attempt)));
    const isRight = last.given === null ? null : wasRight(outcome);
    if (isRight !== null) deps.sudo.recordResult(deps.node, account, isRight);
    return outcome;
  }

  /**
   * Runs a read-only command. A command that needs sudo is first tried without a password, and again with one if sudo
   * asks for it. Retrying is safe because the command changes nothing.
   */
  async function run(getConnection: ConnectionOpener, command: Command, limits: RunOptions): Promise<CommandOutput> {
    const { sessions } = await runWithDeadline(deps.node, limits.deadlineMs, getConnection);
    const line = command.checksPermissionOnly ? ":" : buildCommandLine(command, requireSessionInfo());
    const framed = { line, stdin: command.stdin, deadlineMs: limits.deadlineMs };
    if (command.runAs === undefined || !needsSudo(command, requireSessionInfo())) {
      const startedAtMs = deps.clock.monotonicMs();
      const isShared = limits.isRepeated === true && command.stdin === undefined;
      const frame = (nonce: string): string => wrapCommandWithOutputMarkers(framed, nonce);
      const output = isShared ? await sessions.runRepeated(line, limits) : null;
      return output ?? send(getConnection, limits, frame, undefined, startedAtMs);
    }
    const { runAs } = command;
    if (!sudoNeedsPassword && !command.checksPermissionOnly) {
      const output = await send(getConnection, limits, (nonce) =>
        wrapCommandWithOutputMarkers({ ...framed, sudo: { runAs } }, nonce),
      );
      if (!isSudoPasswordRequired(output.stderr)) return output;
      sudoNeedsPassword = true;
    }
    const sudo = { runAs, listing: buildSudoListArgs(command) };
    const buildFramedScript = (nonce: string): string => wrapCommandWithOutputMarkers({ ...framed, sudo }, nonce);
    return runWithSudoPassword(
      (password) => send(getConnection, limits, buildFramedScript, password),
      wasSudoPasswordAccepted,
    );
  }

  async function runDurably(
    getConnection: ConnectionOpener,
    id: string,
    command: Command,
    limits: CommandLimits,
    lease?: Pick<LeaseRequest, "id" | "livesMs">,
  ): Promise<DetachedCommandState> {
    await runWithDeadline(deps.node, limits.deadlineMs, getConnection);
    const login = requireSessionInfo();
    const isViaSudo = needsSudo(command, login);
    const line = buildCommandLine(command, login);
    const extendedLimits: CommandLimits = {
      deadlineMs: limits.deadlineMs + terminationGraceMs,
      maxBytes: limits.maxBytes + 4_096,
    };
    const base = getCommandRecordDirectory(login.isRoot);
    const claim = (nonce: string): string =>
      buildDetachedCommandStartScript({
        id,
        command,
        line,
        limits,
        nonce,
        viaSudo: isViaSudo,
        base,
        ...(lease && { lease }),
      });
    const sendAndReadState = async (
      password?: (attempt: number) => Promise<string | null>,
    ): Promise<DetachedCommandState> =>
      parseDetachedCommandState(
        deps.node,
        await send(getConnection, extendedLimits, claim, password),
        login.account,
        command,
      );
    return isViaSudo ? runWithSudoPassword(sendAndReadState, didSudoAcceptDetachedCommand) : sendAndReadState();
  }

  async function queryDurableCommand(
    getConnection: ConnectionOpener,
    operation: "report" | "withdraw" | "cancel",
    id: string,
  ): Promise<DetachedCommandState> {
    await runWithDeadline(deps.node, statusQueryLimits.deadlineMs, getConnection);
    const { account, isRoot } = requireSessionInfo();
    const output = await send(getConnection, statusQueryLimits, (nonce) =>
      buildDetachedCommandControlScript(operation, id, getCommandRecordDirectory(isRoot), nonce),
    );
    return parseDetachedCommandState(deps.node, output, account, null);
  }

  async function ensureRecordDirectory(getConnection: ConnectionOpener): Promise<void> {
    await runWithDeadline(deps.node, statusQueryLimits.deadlineMs, getConnection);
    assertSpaceAvailable(
      deps.node,
      await send(getConnection, statusQueryLimits, (nonce) =>
        buildSpaceCheckScript(getCommandRecordDirectory(requireSessionInfo().isRoot), nonce),
      ),
    );
  }

  async function sendLeaseRequest(getConnection: ConnectionOpener, leaseRequest: LeaseRequest): Promise<LeaseState> {
    return parseLeaseState(
      deps.node,
      await send(getConnection, leaseLimits, (nonce) => buildLeaseScript(leaseRequest, nonce)),
    );
  }

  return { run, runDurably, queryDurableCommand, ensureRecordDirectory, sendLeaseRequest };
}
