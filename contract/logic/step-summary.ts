// Chooses what a plan shows of a step's command before the step is opened.
import { createMessage, type Message } from "../i18n/message";
import type { PlanStep } from "../model/recovery";

/** The step names its account anyway. */
const accountPrefixPattern = /^runuser -u \S+ -- /;

/** Returns the essential command, or else says why there is none. */
export function summarizeCommand({ shown, essence }: Pick<PlanStep, "shown" | "essence">): string | Message {
  const command = (essence ?? shown).replace(accountPrefixPattern, "");
  if (command === "true") return createMessage("recovery/plan.only-waits");
  const isScript = essence === undefined && command.includes("/bin/sh -c ") && !/^[A-Z]/.test(command);
  return isScript ? createMessage("recovery/plan.script", { lineCount: command.split("\n").length }) : command;
}
