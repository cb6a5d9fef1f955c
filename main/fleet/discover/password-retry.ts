import { readFacts } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RejectedPasswordFacts } from "../../../contract/model/message-facts";

export interface PasswordRetry {
  /** Makes a call, and repeats it while the service rejects a password, so that the user is asked for another. */
  call(node: string, service: string, send: () => Promise<string>): Promise<string>;
  /** Says that the password was wrong, and not missing, if the service has rejected one. */
  explain(problem: Message): Message;
}

/**
 * Discovery has no next poll in which a mistyped password could be corrected. The password cache limits the attempts,
 * and then fails the call with `wire/password-missing`.
 */
export function createPasswordRetry(
  countRejections: (node: string, service: string) => number,
  describeReason: (error: unknown, node: string) => Message,
): PasswordRetry {
  async function call(node: string, service: string, send: () => Promise<string>): Promise<string> {
    const countBefore = countRejections(node, service);
    try {
      return await send();
    } catch (error) {
      const reason = describeReason(error, node);
      if (reason.code !== "wire/login-refused" || countRejections(node, service) === countBefore) throw error;
      return call(node, service, send);
    }
  }

  return {
    call,
    explain: (problem) =>
      problem.code === "wire/password-missing" && readFacts<RejectedPasswordFacts>(problem.facts).cause === "rejected"
        ? createMessage("discover/password-rejected", problem.facts)
        : problem,
  };
}
