import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError, type Probe } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import type { Hints } from "./answers";
import type { CassandraSite } from "./settings";

/**
 * Reads a node's pending hints from the names of its hint files. `system_views.pending_hints` omits the file currently
 * being written (4.1, 5.0), which is usually the only file for a node that stays down.
 */
export function hintFilesProbe({ member, settings: { hintsDirectory } }: CassandraSite): Probe<readonly Hints[]> {
  const directory = quote([hintsDirectory]);
  const list = `for file in ${directory}/*.hints; do [ -e "$file" ] && echo "\${file##*/}"; done; echo end`;
  return {
    ask: { kind: "read", script: `if [ -r ${directory} ] && [ -x ${directory} ]; then ${list}; else echo closed; fi` },
    parse: (text) => {
      if (/^closed$/m.test(text))
        throw new NotThere(sentence("cassandra/hints-closed", { member, path: hintsDirectory }));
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
function parseHintFiles(text: string): readonly Hints[] {
  const lines = text.split("\n").filter((line) => line !== "");
  if (lines.pop() !== "end") throw new ParseError("the files of hints", text);
  const byHost = new Map<string, Hints>();
  for (const line of lines) {
    const [, hostId, since] = /^([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})-(\d+)-\d+\.hints$/.exec(line) ?? [];
    if (hostId === undefined) throw new ParseError("a file of hints", line);
    const { files, oldest } = byHost.get(hostId) ?? { files: 0, oldest: null };
    const begun = Number(since);
    byHost.set(hostId, { hostId, address: "", files: files + 1, oldest: Math.min(begun, oldest ?? begun) });
  }
  return [...byHost.values()];
}
