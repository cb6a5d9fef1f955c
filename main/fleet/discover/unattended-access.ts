import { describeMissingSudoRules, limitToAllowedCommands } from "../../engines/shared/control/host-access";
import type { Command, HostSshClient } from "../../remote/ssh/access";
import { SshError } from "../../remote/ssh/ssh-error";

/** Returns a host's client that never asks for the sudo password. A command that needs it fails as if the user had declined. */
export function createUnattendedAccess(access: HostSshClient, onDeclined: () => void): HostSshClient {
  const decline = (command: Command): Error => {
    onDeclined();
    const { facts } = describeMissingSudoRules(access, [command]);
    return new SshError("sudo-password-missing", access.node, { ...facts, runAs: command.runAs ?? "" });
  };
  return limitToAllowedCommands(access, { mayPrompt: false, decline });
}
