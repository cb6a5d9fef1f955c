import { existsSync, statSync } from "node:fs";
import { sentence, type Sentence } from "../../contract/sentence";
import { currentFormat } from "../files/format-version";
import { verifyJournal } from "../recovery/journal-parts";
import { readLogFormat } from "../store/newer-data";
import { NewerFormatError } from "../store/store-error";
import type { CommandParts } from "./context";

/** A chain kept in one place cannot show that its end was cut off; a head that was kept elsewhere, as in a report, can. */
export function verifyAudit(
  path: string,
  kept: string | null,
  parts: CommandParts,
  tell: (one: Sentence) => string,
): number {
  if (!existsSync(path)) {
    parts.err(tell(sentence("cli/no-file", { path })));
    return 3;
  }
  const format = statSync(path).isFile() ? readLogFormat(path) : 0;
  if (format > currentFormat) {
    parts.out(`EVENKEEL UNKNOWN - ${tell(new NewerFormatError(path, format, currentFormat).sentence)}`);
    return 3;
  }
  const verified = verifyJournal(path, kept);
  if (verified.kind !== "whole") {
    const { kind, path: part } = verified;
    const isGap = kind === "gap";
    parts.out(
      tell(
        isGap
          ? sentence("cli/audit-gap", { path: part })
          : sentence("cli/audit-damaged", { path: part, line: verified.line }),
      ),
    );
    return 2;
  }
  const { lineCount, head, holdsKept } = verified;
  if (kept !== null && !holdsKept) {
    parts.out(tell(sentence("cli/audit-cut", { path, lineCount, kept })));
    return 2;
  }
  parts.out(tell(sentence("cli/audit-whole", { path, lineCount, head })));
  return 0;
}
