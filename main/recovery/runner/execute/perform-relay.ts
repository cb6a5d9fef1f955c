import { createMessage } from "../../../../contract/i18n/message";
import { maxRelayedBytes } from "../../../engines/api/recovery";
import { hasZeroExitCode } from "../../../engines/shared/control/host-access";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import type { Command, HostSshClient } from "../../../remote/ssh/access";
import { describeExitCode } from "./perform-durably";

const maxProblemLength = 300;

/** Reads the whole input for a step on another host, or throws. No error quotes the data. */
export async function readRelayedInput(
  source: Pick<HostSshClient, "node" | "run">,
  command: Command,
  deadlineMs: number,
): Promise<string> {
  const { node } = source;
  const output = await source.run(command, { deadlineMs, maxBytes: maxRelayedBytes });
  if (output.droppedBytes > 0)
    throw new ValueUnavailableError(createMessage("recovery/relay-too-large", { node, bytes: maxRelayedBytes }));
  if (hasZeroExitCode(output)) return output.stdout;
  const said = output.stderr.trim().split("\n").at(-1)?.slice(0, maxProblemLength) ?? "";
  throw new ValueUnavailableError(
    "code" in output.ending
      ? describeExitCode(node, output.ending.code, said)
      : createMessage("recovery/relay-interrupted", { node }),
  );
}
