import { z } from "zod";
import { secretFieldSchema } from "../alerts";
import { messageSchema } from "../../i18n/message";

/** Identifies a saved secret, using the same fields as the prompt that asks for it. */
export const secretNameSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("passphrase"), identityFile: z.string().max(4096) }).strict(),
  /** A null `node` means that the password applies to this account on every host. */
  z.object({ kind: z.literal("password"), user: z.string().max(255), node: z.string().max(255).nullable() }).strict(),
  z.object({ kind: z.literal("sudo-password"), user: z.string().max(255), node: z.string().max(255) }).strict(),
  z
    .object({
      kind: z.literal("engine-password"),
      engine: z.string().max(64),
      user: z.string().max(255),
      node: z.string().max(255),
      target: z.string().max(4096),
    })
    .strict(),
  z.object({ kind: z.literal("alert-channel"), channel: z.string().max(255), field: secretFieldSchema }).strict(),
]);
export type SecretName = z.infer<typeof secretNameSchema>;

/**
 * Whether the operating system's key storage is available. If so, `backend` names the storage; if not, `why` gives the
 * reason.
 */
const keyStorageStateSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("real"), backend: z.string() }),
  z.object({ kind: z.literal("none"), why: z.enum(["no-desktop", "unavailable", "plain-text"]) }),
]);
export type KeyStorageState = z.infer<typeof keyStorageStateSchema>;

/** The names of the saved secrets. The secrets themselves are never sent to the renderer. */
export const savedSecretsSchema = z.object({
  storage: keyStorageStateSchema,
  kept: z.array(z.object({ name: secretNameSchema, keptAt: z.number() })),
  /** Why the saved secrets cannot be used now; null if they can. */
  problem: messageSchema.nullable(),
});
export type SavedSecrets = z.infer<typeof savedSecretsSchema>;
