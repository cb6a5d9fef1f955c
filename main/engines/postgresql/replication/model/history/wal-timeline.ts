import { createMessage } from "../../../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError } from "../../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../../remote/ssh/quote";

/**
 * Builds a shell script that prints the name of the last WAL segment, whose first eight digits are the server's
 * timeline. History files are not used, because a diverged standby also fetches the history of timelines that it cannot
 * follow.
 */
export function buildWalTimelineScript(dataDirectory: string): string {
  return `d=${quoteShellArgs([`${dataDirectory}/pg_wal`])} last=
for f in "$d/"${"?".repeat(23)}[0-9A-F]; do last=$f; done
if [ -e "$last" ]; then echo "segment \${last##*/}"; else echo closed; fi`;
}

/** Parses the timeline from output such as `segment 000000020000000000000004`. */
export function parseWalTimeline(text: string): number {
  if (text.trim() === "closed") throw new ValueUnavailableError(createMessage("postgresql/data-directory-closed"));
  const timeline = /^segment ([0-9A-F]{8})[0-9A-F]{16}$/.exec(text.trim())?.[1];
  if (timeline === undefined) throw new ParseError("the timeline of the last WAL segment", text);
  return Number.parseInt(timeline, 16);
}
