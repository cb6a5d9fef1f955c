import { z } from "zod";
import { messageSchema } from "../../i18n/message";

/** Each role may do everything that the ones before it may. */
export const teamRoles = ["view", "operate", "admin"] as const;
export const teamRoleSchema = z.enum(teamRoles);
export type TeamRole = z.infer<typeof teamRoleSchema>;

/** `[relay://][USER@]HOST[:PORT][/DIRECTORY]` */
export const serverAddressPattern =
  /^(relay:\/\/)?(?:(\w[^\s/]*)@)?(?:\[([\da-f:.]+)\]|(\w[\w.-]*))(?::(\d{1,5}))?(\/[^\p{Cc}]*)?$/iu;
export const serverAddressSchema = z.string().max(500).regex(serverAddressPattern);

/** The window's link to a `watch`. */
export const serverLinkSchema = z.object({
  server: z.string(),
  /** Who the server takes the user for; null while there is no link. */
  identity: z.object({ person: z.string(), role: teamRoleSchema }).nullable(),
  problem: messageSchema.nullable(),
});
export type ServerLink = z.infer<typeof serverLinkSchema>;
