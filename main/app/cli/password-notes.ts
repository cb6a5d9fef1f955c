import type { PasswordEntry } from "../../fleet/credentials/password-file";
import { describeUnmatchedLines } from "../../fleet/credentials/unmatched-passwords";
import { sendCoreRequest, type CommandContext } from "./context";

/** Prints the password file's unused lines on standard error. They change no exit code, because scripts rely on it. */
export async function printUnmatchedPasswords(
  context: CommandContext,
  entries: readonly PasswordEntry[],
): Promise<void> {
  if (entries.length === 0) return;
  const names = (await sendCoreRequest(context, "fleet:read", undefined)).map(({ name }) => name);
  for (const note of describeUnmatchedLines(entries, names)) context.deps.err(context.translate(note));
}
