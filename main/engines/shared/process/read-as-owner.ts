import type { Message } from "../../../../contract/i18n/message";
import type { Command, HostSshClient } from "../../../remote/ssh/access";
import type { HostProcess } from "../../api/discovery";
import { runElevated } from "../control/host-access";

const limits = { deadlineMs: 15_000, maxBytes: 4 << 20 };

/**
 * Runs a script that reads a server's files as the login user. If the output is incomplete, runs it again through sudo
 * as the server's account (root for a container). If sudo refuses, the returned `problems` names the missing sudoers
 * line. Throws SshError.
 */
export async function runReadAsProcessOwner(
  access: HostSshClient,
  { account, root = "" }: HostProcess,
  argv: Command["argv"],
  isComplete: (output: string) => boolean,
): Promise<{ readonly text: string; readonly problems: readonly Message[] }> {
  const { stdout } = await access.run({ argv }, limits);
  if (isComplete(stdout)) return { text: stdout, problems: [] };
  const { output, problem } = await runElevated(access, argv, limits, root === "" && account !== "" ? account : "root");
  return { text: output.stdout, problems: problem === null ? [] : [problem] };
}
