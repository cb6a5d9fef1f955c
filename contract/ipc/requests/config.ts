import { z } from "zod";
import { messageSchema } from "../../i18n/message";
import { defineRequest, voidSchema } from "./define";

/** A message about the place in a configuration file that these keys and indexes lead to. */
const remarkSchema = z.object({ path: z.array(z.union([z.string(), z.number()])), message: messageSchema });
export type ConfigRemark = z.infer<typeof remarkSchema>;

/** Null stands for an item that is absent or has its default. */
const changeSchema = z.object({ item: z.string(), before: z.string().nullable(), after: z.string().nullable() });
export type ConfigChange = z.infer<typeof changeSchema>;

/** `commands` has the text of each custom command, by its reference in the document. */
const contentSchema = z.object({
  document: z.record(z.string(), z.unknown()),
  commands: z.record(z.string(), z.string()),
});
export type ConfigContent = z.infer<typeof contentSchema>;

export const configRequests = {
  "config:export": defineRequest(() => [voidSchema, contentSchema.extend({ notes: z.array(messageSchema) })]),
  /** `changes` lists what was applied, or would be. `kept` names the items that only `prunes` would remove. */
  "config:apply": defineRequest(() => [
    contentSchema.extend({ prunes: z.boolean(), onlyCompares: z.boolean() }).strict(),
    z.object({
      changes: z.array(changeSchema),
      kept: z.array(z.string()),
      notes: z.array(remarkSchema),
      problems: z.array(remarkSchema),
      /** False if the file did not pass its checks. Only host keys can have been added then. */
      isValid: z.boolean(),
    }),
  ]),
} as const;
