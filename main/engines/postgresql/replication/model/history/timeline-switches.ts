import { createMessage } from "../../../../../../contract/i18n/message";
import { ParseError, ValueUnavailableError } from "../../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../../remote/ssh/quote";

/** The WAL position at which a server's history left a timeline. */
export interface TimelineSwitch {
  readonly timeline: number;
  readonly endBytes: number;
}

/** Builds a shell script, using only builtins, that prints the entries of the newest timeline history file. */
export function buildTimelineSwitchesScript(dataDirectory: string): string {
  return `d=${quoteShellArgs([`${dataDirectory}/pg_wal`])} last=
if [ -r "$d" ] && [ -x "$d" ]; then for f in "$d/"????????.history; do [ ! -e "$f" ] || last=$f; done
 [ -z "$last" ] || while read -r timeline position _; do case $timeline in [0-9]*) echo "switch $timeline $position";; esac; done <"$last"
 echo end
else echo closed; fi`;
}

/** Parses lines such as `switch 1 0/401BEB8`, followed by `end`. */
export function parseTimelineSwitches(text: string): readonly TimelineSwitch[] {
  const lines = text.trim().split("\n");
  if (lines[0] === "closed") throw new ValueUnavailableError(createMessage("postgresql/data-directory-closed"));
  if (lines.at(-1) !== "end") throw new ParseError("the timeline history", text);
  return lines.slice(0, -1).map((line) => {
    const [, timeline, high, low] = /^switch (\d+) ([0-9A-F]{1,8})\/([0-9A-F]{1,8})$/.exec(line) ?? [];
    if (high === undefined || low === undefined) throw new ParseError("the timeline history", text);
    return { timeline: Number(timeline), endBytes: Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16) };
  });
}
