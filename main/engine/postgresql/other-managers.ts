import { createMessage } from "../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../probe/probe";

/**
 * Finds other HA managers that can promote or start PostgreSQL: repmgr, pg_auto_failover, Stolon, Pacemaker, Pgpool-II
 * and EDB Failover Manager (a Java program). The script uses only shell builtins. Patroni is detected separately, from
 * its file in the data directory, and blocks all recoveries.
 */
const script = `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"
 case $name in
  repmgrd|pg_autoctl|stolon-keeper|pacemakerd|pgpool) echo "manager $name" ;;
  java) line=; read -r line <"$p/cmdline"; case $line in *com.enterprisedb.efm*) echo "manager efm" ;; esac ;;
 esac
done 2>/dev/null
[ -r /proc/1/comm ] && echo seen || echo hidden`;

/**
 * ```
 * manager repmgrd
 * seen
 * ```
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
