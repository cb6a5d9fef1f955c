import type { Message } from "../../../contract/i18n/message";
import { isAccountSwitchRefused } from "./control/host-access";

/**
 * Chooses the one failure that explains why none of several logins to a server worked. Most attempts are guesses that
 * a sound server refuses, so a refusal is the cause only if nothing else went wrong.
 */
export function chooseLoginFailure(failures: readonly Message[]): Message | undefined {
  const isRefusedGuess = (failure: Message): boolean =>
    ["wire/login-refused", "ssh/dial-refused"].includes(failure.code) || isAccountSwitchRefused(failure);
  return (
    failures.find((failure) => !isRefusedGuess(failure)) ??
    failures.findLast(({ code }) => code === "wire/login-refused") ??
    failures.at(-1)
  );
}
