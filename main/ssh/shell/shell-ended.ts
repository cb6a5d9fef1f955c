import { visible } from "../../../contract/logic/visible";
import { SshError } from "../ssh-error";

/**
 * The messages that sshd prints for an expired password and that nologin prints. Both are in English regardless of the
 * account's locale.
 */
const expired = /password has expired|Password change required/i;
const unavailable = /account is currently not available/i;
const mostCharacters = 500;

/** Determines from its output why a login shell exited before it could run anything. */
export function shellEnded(node: string, printed: string): SshError {
  const problem = visible(printed.trim()).slice(0, mostCharacters) || "ssh/shell-said-nothing";
  if (expired.test(printed)) return new SshError("password-expired", node);
  if (unavailable.test(printed)) return new SshError("account-unusable", node, { problem });
  return new SshError("shell-unusable", node, { problem });
}
