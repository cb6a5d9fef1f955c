import { statSync } from "node:fs";
import { sentence } from "../../contract/i18n/message";
import { currentFormat } from "../files/format-version";
import { verifyJournal } from "../recovery/journal/journal-parts";
import { readLogFormat } from "../store/newer-data";
import { NewerFormatError } from "../store/store-error";
import { fail } from "./context";
import type { PlainCommand } from "./definition";

/**
 * Verifies a log's hash chain. The chain alone cannot reveal truncation, so `--head` accepts a digest saved elsewhere,
 * such as in a report.
 */
export const verifyAuditCommand: PlainCommand = {
  name: "verify-audit",
  arguments: "<file>",
  options: ["head"],
  examples: ["verify-audit ~/.config/Evenkeel/journal.log"],
  access: "none",
  run: (output, [path = ""], { head: kept = null }) => {
    const { parts, tell, data } = output;
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined || !stat.isFile()) {
      parts.err(tell(sentence(stat === undefined ? "cli/no-file" : "cli/not-a-file", { path })));
      return 3;
    }
    const format = readLogFormat(path);
    if (format > currentFormat) return fail(output, new NewerFormatError(path, format, currentFormat).sentence);
    const verified = verifyJournal(path, kept);
    if (verified.kind !== "whole") {
      const line = verified.kind === "gap" ? null : verified.line;
      data({ result: verified.kind, path: verified.path, line });
      const facts = { path: verified.path };
      parts.out(
        tell(line === null ? sentence("cli/audit-gap", facts) : sentence("cli/audit-damaged", { ...facts, line })),
      );
      return 2;
    }
    const { lineCount, head, holdsKept } = verified;
    const isCut = kept !== null && !holdsKept;
    data({ result: isCut ? "cut" : "whole", path, lineCount, head });
    parts.out(
      tell(
        isCut
          ? sentence("cli/audit-cut", { path, lineCount, kept })
          : sentence("cli/audit-whole", { path, lineCount, head }),
      ),
    );
    return isCut ? 2 : 0;
  },
};
