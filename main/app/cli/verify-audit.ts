import { statSync } from "node:fs";
import { createMessage } from "../../../contract/i18n/message";
import { verifyJournal } from "../../recovery/runner/journal/journal-segments";
import type { StandaloneCommand } from "./definition";

/**
 * The `verify-audit` command, which verifies a log file's hash chain. The chain cannot reveal that the end of the log
 * was cut off. To detect that, `--head` checks that the log still contains a hash that was saved earlier.
 */
export const verifyAuditCommand: StandaloneCommand = {
  name: "verify-audit",
  arguments: "<file>",
  options: ["head"],
  examples: ["verify-audit ~/.config/Evenkeel/journal.log"],
  access: "none",
  run: (output, [path = ""], { head: expectedHead = null }) => {
    const { deps, translate, data } = output;
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined || !stat.isFile()) {
      deps.err(translate(createMessage(stat === undefined ? "cli/no-file" : "cli/not-a-file", { path })));
      return 3;
    }
    const verified = verifyJournal(path, expectedHead);
    if (verified.kind !== "whole") {
      const line = verified.kind === "gap" ? null : verified.line;
      data({ result: verified.kind, path: verified.path, line });
      const params = { path: verified.path };
      deps.out(
        translate(
          line === null
            ? createMessage("cli/audit-gap", params)
            : createMessage("cli/audit-damaged", { ...params, line }),
        ),
      );
      return 2;
    }
    const { lineCount, head, containsGivenDigest } = verified;
    const isTruncated = expectedHead !== null && !containsGivenDigest;
    data({ result: isTruncated ? "cut" : "whole", path, lineCount, head });
    deps.out(
      translate(
        isTruncated
          ? createMessage("cli/audit-cut", { path, lineCount, kept: expectedHead })
          : createMessage("cli/audit-whole", { path, lineCount, head }),
      ),
    );
    return isTruncated ? 2 : 0;
  },
};
