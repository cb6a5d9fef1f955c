// Replaces passwords by labels that show only whether two passwords are equal.
import { createHash, createHmac, randomBytes } from "node:crypto";

/** The key never leaves this process, so a stored label is of no use for guessing the password. */
const labelKey = randomBytes(32);

/** Labels the SHA-256 digest of a password, which is how ACL LIST prints it. */
export function labelPasswordDigest(hexDigest: string): string {
  return `label-${createHmac("sha256", labelKey).update(hexDigest).digest("hex").slice(0, 12)}`;
}

export function labelPassword(password: string): string {
  return password === "" ? "" : labelPasswordDigest(createHash("sha256").update(password).digest("hex"));
}
