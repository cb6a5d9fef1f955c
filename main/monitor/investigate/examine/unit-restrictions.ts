// Knows which lines of a systemd unit take something from a server. Its errors name what it lacks, and never the line.

interface Restriction {
  readonly directive: RegExp;
  /** Its name in `/proc/PID/limits`. */
  readonly limit?: string;
  readonly errors: readonly string[];
}

const restrictions: readonly Restriction[] = [
  {
    directive: /^LimitNOFILE=/,
    limit: "open files",
    errors: ["too many open files", "file descriptor", "file descriptors", "ulimit -n"],
  },
  { directive: /^LimitFSIZE=/, limit: "file size", errors: ["file too large", "file size limit", "XFSZ"] },
  { directive: /^LimitNPROC=/, limit: "processes", errors: ["Resource temporarily unavailable", "native thread"] },
  {
    directive: /^LimitAS=/,
    limit: "address space",
    errors: ["cannot allocate memory", "out of memory", "could not reserve", "failed to map segment"],
  },
  { directive: /^(?:ReadOnly(?:Paths|Directories)=.|ProtectSystem=strict)/, errors: ["read-only file system"] },
  {
    directive: /^(?:User=(?!root$)|Inaccessible(?:Paths|Directories)=)./,
    errors: ["permission denied", "AccessDeniedException", "operation not permitted"],
  },
];

/** Lists the errors that a new line can lead to. It is empty unless the line restricts the server more than before. */
export function listRestrictionErrors(line: string, formerLimits: Readonly<Record<string, string>>): readonly string[] {
  const { limit, errors = [] } = restrictions.find(({ directive }) => directive.test(line)) ?? {};
  if (limit === undefined) return errors;
  const isLowered = parseLimit(line.slice(line.indexOf("=") + 1)) < parseLimit(formerLimits[limit] ?? "0");
  return isLowered ? errors : [];
}

/** Parses `40M`, `infinity`, `unlimited`, or the soft limit of `1024:4096`. */
function parseLimit(text: string): number {
  const [, count, unit = ""] = /^(\d+)([KMGT]?)/.exec(text) ?? [];
  return count === undefined ? Infinity : Number(count) * 1024 ** ["", "K", "M", "G", "T"].indexOf(unit);
}
