import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import { SshError } from "../ssh-error";

/**
 * Matches sshd's message for an expired password. This message, like that of nologin below, is in English regardless of
 * the account's locale.
 */
const expiredPasswordPattern = /password has expired|Password change required/i;
const noLoginPattern = /account is currently not available/i;
const maxOutputLength = 500;

/**
 * Creates the error for a login shell that exited before it could run anything. The cause, such as an expired password,
 * is determined from what the shell printed.
 */
export function createShellExitError(node: string, printed: string): SshError {
  const problem = escapeInvisibleChars(printed.trim()).slice(0, maxOutputLength) || "ssh/shell-said-nothing";
  if (expiredPasswordPattern.test(printed)) return new SshError("password-expired", node);
  if (noLoginPattern.test(printed)) return new SshError("account-unusable", node, { problem });
  return new SshError("shell-unusable", node, { problem });
}
