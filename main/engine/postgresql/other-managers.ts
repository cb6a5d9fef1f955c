import { createMessage } from "../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../probe/probe";

/**
 * A shell script that lists other running HA managers that can promote or start PostgreSQL: repmgr, pg_auto_failover,
 * Stolon, Pacemaker, Pgpool-II and EDB Failover Manager. It uses only shell builtins. Patroni is detected separately,
 * from its file in the data directory.
 */
const script = `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"
 case $name in
  repmgrd|pg_autoctl|stolon-keeper|pacemakerd|pgpool) echo "manager $name" ;;
  java) line=; read -r line <"$p/cmdline"; case $line in *com.enterprisedb.efm*) echo "manager efm" ;; esac ;;
 esac
done 2>/dev/null
[ -r /proc/1/comm ] && echo seen || echo hidden`;

/**
 * Parses the names of the running HA managers from script output such as:
 * ```
 * manager repmgrd
 * seen
 * ```
 * The last line is `hidden` instead of `seen` if other accounts' processes are not visible.
 */
function parseHaManagers(text: string): readonly string[] {
  const lines = text.trim().split("\n");
  const found = lines.flatMap((line) => /^manager (\S+)$/.exec(line)?.[1] ?? []);
  if (lines.at(-1) === "hidden" && found.length === 0)
    throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
  if (!["seen", "hidden"].includes(lines.at(-1) ?? "")) throw new ParseError("the server's other HA managers", text);
  return [...new Set(found)];
}

export const haManagersProbe: Probe<readonly string[]> = {
  ask: { kind: "read", script },
  parse: parseHaManagers,
  asked: "for-recoveries",
};
