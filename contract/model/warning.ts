import { createMessage, messageSchema, type Message, type MessageCode, type MessageParam } from "../i18n/message";
import { consequencesSchema, type Consequence } from "./consequence";

/** What a plan tells the operator before the approval. An empty list declares that it reports no harm. */
export type Warning = Message & { consequences: Consequence[] };

/** The warnings in the journal of an earlier version have no consequences. */
export const warningSchema = messageSchema.extend({ consequences: consequencesSchema.optional() });

export function createWarning(
  code: MessageCode,
  consequences: readonly Consequence[],
  params: Readonly<Record<string, MessageParam>> = {},
): Warning {
  return { ...createMessage(code, params), consequences: [...consequences] };
}

/** Turns the results of checks into warnings. Null means that a check passed. */
export function toWarnings(consequences: readonly Consequence[], ...messages: readonly (Message | null)[]): Warning[] {
  return messages.filter((one) => one !== null).map((one) => ({ ...one, consequences: [...consequences] }));
}
