import { z } from "zod";

/** What an operator wrote, for an incident or for the next shift. */
export const noteSchema = z.object({ atMs: z.number(), operator: z.string(), text: z.string() });
export type Note = z.infer<typeof noteSchema>;
