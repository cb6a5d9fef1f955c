import { z } from "zod";
import { freeTextSchema } from "../free-text";

const hostKeySchema = z.object({
  keyType: z.string(),
  /** The fingerprint, as `ssh-keygen -l` prints it. */
  fingerprint: z.string(),
});
export type HostKey = z.infer<typeof hostKeySchema>;

/** A host's known keys and the keys that it presents now. A presented key is not automatically trusted. */
export const hostKeysSchema = z.object({
  /** The name under which the host's keys are stored, such as `db-1` or `[db-1]:2222`. */
  name: z.string(),
  known: z.array(hostKeySchema.extend({ where: z.string() })),
  presented: z.array(hostKeySchema),
});
export type HostKeys = z.infer<typeof hostKeysSchema>;

/**
 * One entry of the audit log of SSH host key replacements. An entry marked `begun` is written before the known_hosts
 * file is modified.
 */
export const hostKeyAuditEntrySchema = z.object({
  state: z.enum(["begun", "done", "failed"]),
  at: z.number(),
  operator: z.string(),
  name: z.string(),
  file: z.string(),
  oldFingerprint: z.string(),
  newFingerprint: z.string(),
  reason: freeTextSchema,
});
export type HostKeyAuditEntry = z.infer<typeof hostKeyAuditEntrySchema>;

/**
 * An account for which Evenkeel has stopped trying passwords after failed logins, until the user re-enables password
 * logins. `refusals` counts the failures.
 */
export const suspendedPasswordLoginSchema = z.object({ user: z.string(), refusals: z.number() });
