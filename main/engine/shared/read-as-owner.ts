import type { Sentence } from "../../../contract/i18n/message";
import type { Command, NodeAccess } from "../../ssh/access";
import type { HostProcess } from "../engine";
import { runElevated } from "./control/host-access";

const limits = { deadlineMs: 15_000, maxBytes: 4 << 20 };

/**
 * Runs a script that reads a server's files: as the login, and if its output is incomplete, as the server's account through sudo.
 * A container's files need root. `problems` has the sudoers line if that was needed and not allowed. Throws SshError.
 */
export async function readAsOwner(
  access: NodeAccess,
  { account, root = "" }: HostProcess,
  argv: Command["argv"],
  isComplete: (output: string) => boolean,
): Promise<{ readonly text: string; readonly problems: readonly Sentence[] }> {
  const { stdout } = await access.run({ argv }, limits);
  if (isComplete(stdout)) return { text: stdout, problems: [] };
  const { output, problem } = await runElevated(access, argv, limits, root === "" && account !== "" ? account : "root");
  return { text: output.stdout, problems: problem === null ? [] : [problem] };
}
