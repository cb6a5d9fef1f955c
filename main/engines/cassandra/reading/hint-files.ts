import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { PendingHints } from "./parsers";
import type { CassandraMemberConfig } from "../settings";

/**
 * Reads a node's pending hints from the names of its hint files. `system_views.pending_hints` omits the file currently
 * being written (4.1, 5.0), which is usually the only file for a node that stays down.
 */
export function createHintFilesProbe({
  member,
  settings: { hintsDirectory },
}: CassandraMemberConfig): Probe<readonly PendingHints[]> {
  const directory = quoteShellArgs([hintsDirectory]);
  const list = `for file in ${directory}/*.hints; do [ -e "$file" ] && echo "\${file##*/}"; done; echo end`;
  return {
    ask: { kind: "read", script: `if [ -r ${directory} ] && [ -x ${directory} ]; then ${list}; else echo closed; fi` },
    parse: (text) => {
      if (/^closed$/m.test(text))
        throw new ValueUnavailableError(createMessage("cassandra/hints-closed", { member, path: hintsDirectory }));
      return parseHintFiles(text);
    },
  };
}

/**
 * Parses hint file names. Each contains the target's host ID, the creation time in milliseconds and the format version:
 * ```
 * d0d85b35-069b-4d41-a708-c1f5598e001f-1798064367780-2.hints
 * end
 * ```
 */
function parseHintFiles(text: string): readonly PendingHints[] {
  const lines = text.split("\n").filter((line) => line !== "");
  if (lines.pop() !== "end") throw new ParseError("the files of hints", text);
  const byHost = new Map<string, PendingHints>();
  for (const line of lines) {
    const [, hostId, since] = /^([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})-(\d+)-\d+\.hints$/.exec(line) ?? [];
    if (hostId === undefined) throw new ParseError("a file of hints", line);
    const { files, oldest } = byHost.get(hostId) ?? { files: 0, oldest: null };
    const createdAtMs = Number(since);
    byHost.set(hostId, { hostId, address: "", files: files + 1, oldest: Math.min(createdAtMs, oldest ?? createdAtMs) });
  }
  return [...byHost.values()];
}
