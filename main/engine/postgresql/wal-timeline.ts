import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError } from "../../probe/probe";
import { quote } from "../../ssh/quote";

/**
 * Prints the last WAL segment by name, which begins with its timeline. A history file would not do: a standby fetches one even if it has
 * diverged and cannot follow that timeline. Builtins only.
 */
export function buildWalTimelineScript(dataDirectory: string): string {
  return `d=${quote([`${dataDirectory}/pg_wal`])} last=
for f in "$d/"${"?".repeat(23)}[0-9A-F]; do last=$f; done
if [ -e "$last" ]; then echo "segment \${last##*/}"; else echo closed; fi`;
}

/** `segment 000000020000000000000004` */
export function parseWalTimeline(text: string): number {
  if (text.trim() === "closed") throw new NotThere(sentence("postgresql/data-directory-closed"));
  const timeline = /^segment ([0-9A-F]{8})[0-9A-F]{16}$/.exec(text.trim())?.[1];
  if (timeline === undefined) throw new ParseError("the timeline of the last WAL segment", text);
  return Number.parseInt(timeline, 16);
}
