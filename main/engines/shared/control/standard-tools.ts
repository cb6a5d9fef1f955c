import type { Command } from "../../../remote/ssh/access";

/**
 * The programs of Evenkeel's scripts that a minimal installation or a build of BusyBox may lack. Those that only the
 * salvage of a log uses are left out, because they must not block a failover.
 */
const standardTools = "awk cp find install mktemp runuser sed stat";
const callPattern = new RegExp(
  String.raw`(?<=(?:^|[;&|({]|\b(?:if|then|else|do|exec)) *)(?:${standardTools.replaceAll(" ", "|")})(?= )`,
  "gm",
);

/** Lists the standard tools that a shell script calls on the host itself. */
export function listStandardTools({ argv: [program, option, script = ""] }: Command): readonly string[] {
  return program === "/bin/sh" && option === "-c" ? [...new Set(script.match(callPattern))] : [];
}
