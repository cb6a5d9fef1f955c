import { z } from "zod";

/**
 * A value to insert into a message template. A number carries no unit; the template supplies the unit, as in
 * `{{lagBytes, bytes}}`.
 */
export const messageParamSchema = z.union([z.string(), z.number(), z.boolean()]);
export type MessageParam = z.infer<typeof messageParamSchema>;

/**
 * A user-facing message: a catalogue code and its parameters. The UI, reports and CLI each format it when it is
 * displayed, so all show the same text in the reader's language.
 */
export const messageSchema = z.object({ code: z.string(), facts: z.record(z.string(), messageParamSchema) });
export type Message = z.infer<typeof messageSchema>;

/**
 * The registry of all message codes. It is declared empty here, and each module with a message file adds its codes
 * through TypeScript declaration merging.
 */
// oxlint-disable-next-line typescript/no-empty-object-type -- filled by the parts that own message files
export interface MessageCodeRegistry {}
export type MessageCode = Extract<keyof MessageCodeRegistry, string>;

export function createMessage(code: MessageCode, params: Readonly<Record<string, MessageParam>> = {}): Message {
  return { code, facts: { ...params } };
}

/** Returns a key that is equal for messages with the same text, whatever else they carry. */
export function identifyMessage({ code, facts }: Message): string {
  return JSON.stringify([code, facts]);
}

export const languages = ["en", "zh-CN"] as const;
export const languageSchema = z.enum(languages);
export type Language = z.infer<typeof languageSchema>;

/** A flat map from message code to template. Every language has the same codes. */
export const catalogueSchema = z.record(z.string(), z.string());
export type Catalogue = z.infer<typeof catalogueSchema>;
