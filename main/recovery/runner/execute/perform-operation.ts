import { createMessage } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";
import type { AsynchronousOperation } from "../../../engines/api/recovery";
import type { HttpCall } from "../../../remote/probe/probe";
import { ServiceProtocolError } from "../../../remote/probe/wire-error";
import { OutcomeUnknownError } from "../../../remote/probe/wire/service-login";
import type { ServiceClient } from "../../../remote/probe/wire/wire";
import type { HostSshClient } from "../../../remote/ssh/access";
import { SshError } from "../../../remote/ssh/ssh-error";
import type { StepOutcome } from "../ports";

const pollIntervalMs = 500;
const statusTimeoutMs = 20_000;
/** How long the status may be unreadable, as while an SSH connection is restored, before the outcome is unknown. */
const maxSilenceMs = 60_000;

interface OperationDeps {
  readonly access: HostSshClient;
  readonly wire: Pick<ServiceClient, "call">;
  readonly clock: Clock;
  readonly pause: (ms: number) => Promise<unknown>;
}

/** Polls the status of an operation until it has finished. The request that started it is never repeated. */
export async function waitForOperation(
  deps: OperationDeps,
  request: HttpCall,
  operation: AsynchronousOperation,
  started: StepOutcome,
  deadlineMs: number,
): Promise<StepOutcome> {
  if (started.kind === "not-sent" || (started.kind === "answered" && started.problem !== null)) return started;
  const { access, clock } = deps;
  const path = operation.findStatusPath(started.kind === "answered" ? started.output : null, request);
  const until = clock.monotonicMs() + deadlineMs;
  let lastSeenMs = clock.monotonicMs();
  while (path !== null && clock.monotonicMs() < Math.min(until, lastSeenMs + maxSilenceMs)) {
    const output = await readStatus(deps, { kind: "http", login: request.login, method: "GET", path });
    const isFinished = output === null ? null : operation.isFinished(output);
    if (output !== null && isFinished === true) return { kind: "answered", output, problem: null };
    if (isFinished === false) lastSeenMs = clock.monotonicMs();
    await deps.pause(pollIntervalMs);
  }
  return { kind: "unknown", reason: createMessage("recovery/operation-not-seen", { node: access.node }) };
}

/** Returns null if the service did not respond. */
async function readStatus({ access, wire }: OperationDeps, call: HttpCall): Promise<string | null> {
  try {
    await access.ready();
    return await wire.call(access, call, statusTimeoutMs);
  } catch (error) {
    if (error instanceof SshError || error instanceof ServiceProtocolError || error instanceof OutcomeUnknownError)
      return null;
    throw error;
  }
}
