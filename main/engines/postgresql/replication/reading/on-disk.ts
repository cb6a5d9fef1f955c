import { createMessage } from "../../../../../contract/i18n/message";
import { parseNonNegativeInt } from "../../../../remote/probe/parse/key-values";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { findRecentBoot, getProcessAgeMs, uptimeScript } from "../../../shared/process/process-liveness";
import { buildReadCommandLineScript } from "../../../shared/control/portable-shell";

/**
 * Whether a postmaster is running on the data directory. This is read from the host's files and processes, so it is
 * available even if the server does not respond.
 */
export type PostmasterLiveness =
  | (DataDirectoryState & {
      readonly kind: "not-running";
      /** The `primary_slot_name` in postgresql.auto.conf, or null if it is not set. */
      readonly slotName: string | null;
      /** The names of the replication slots stored on this server, read from its pg_replslot directory. */
      readonly storedSlots: readonly string[];
      /** Set if postmaster.pid names a process that is not the postmaster. */
      readonly isPidReused?: true;
    })
  | (DataDirectoryState & {
      readonly kind: "running";
      readonly pid: number;
      readonly isStopped: boolean;
      /** The age of the process, or null if it could not be determined. */
      readonly ageMs: number | null;
      /** The time since the host booted. It is set only shortly after a boot. */
      readonly bootAgeMs?: number;
    });

const startLocks = ["masked", "recovery.conf", "own"] as const;

/**
 * A reason why PostgreSQL cannot start. `masked`: its systemd unit is masked. `recovery.conf`: that file exists, which
 * PostgreSQL 12 and newer refuse. `own`: Evenkeel itself wrote a recovery.conf during a failover, to keep the old
 * primary down.
 */
export type StartupBlocker = (typeof startLocks)[number];

/**
 * The text at the start of a recovery.conf that Evenkeel writes during a failover to stop the old primary from
 * starting.
 */
export const fencingFileHeader = "# Evenkeel:";

interface DataDirectoryState {
  /**
   * The first line of standby.signal, or null if the file does not exist. Before PostgreSQL 12, recovery.conf is
   * checked instead.
   */
  readonly standbyMark: string | null;
  /** Set if the file `promote` exists. A standby then promotes itself at its next signal, as when it loses its primary. */
  readonly hasPromoteFile?: true;
  /** The major version from PG_VERSION, if the file is readable. */
  readonly majorVersion?: number;
  /**
   * True if the OS account that Evenkeel uses cannot read the data directory. The fields that are derived from files in
   * that directory are then unreliable.
   */
  readonly isDirectoryClosed: boolean;
  /**
   * What would prevent the server from starting, such as a masked systemd unit or a recovery.conf file. A recovery.conf
   * is missed if the data directory is unreadable.
   */
  readonly locks: readonly StartupBlocker[];
  /**
   * Whether Patroni manages the server. Null if that is unknown, because the data directory is unreadable and the
   * process list is inconclusive.
   */
  readonly isManagedByPatroni: boolean | null;
}

/**
 * Builds a shell script, using only builtins, that checks whether a postmaster is running on the data directory.
 *
 * The script first checks the PID in postmaster.pid. That process must not be a zombie, and its working directory must
 * be the data directory. If the working directory is unreadable, the process name `postgres` is enough.
 *
 * If the pid file is missing or stale, the script searches all processes, because the file may have been deleted or may
 * hold a container's PID. Leftover `postgres: …` sessions are ignored.
 *
 * If the data directory is unreadable, the script finds the postmaster by its -D argument and detects Patroni from the
 * other arguments. The shell reads the arguments without separators, so the path must be followed by nothing or by a
 * `name=` option. This keeps /x/main-old from matching /x/main.
 */
export function buildLivenessScript(dataDirectory: string, unitFile: string): string {
  return `d=${quoteShellArgs([dataDirectory])} unit=${quoteShellArgs([unitFile])}
version=; [ ! -r "$d/PG_VERSION" ] || read -r version <"$d/PG_VERSION"; case $version in 9.*|10|11) old=yes ;; *) old= ;; esac
signal() { [ -z "$old" ] || [ ! -e "$d/recovery.conf" ] || echo standby; [ ! -e "$d/standby.signal" ] || { mark=; [ -r "$d/standby.signal" ] && read -r mark <"$d/standby.signal"; echo "standby $mark"; }; }
slot() { slot=; [ ! -r "$d/postgresql.auto.conf" ] || while read -r line; do case $line in primary_slot_name*=*) slot=$line;; esac; done <"$d/postgresql.auto.conf"
 [ -z "$slot" ] || echo "slot \${slot#*=}"
 for s in "$d/pg_replslot/"*; do [ -d "$s" ] && echo "keeps \${s##*/}"; done; }
owns() { set -- "\${1#/}"; case $1 in ""|--config-file=*) return 0 ;; -c*=*) set -- "\${1#-c}" ;; --*=*) set -- "\${1#--}" ;; *) return 1 ;; esac
 case \${1%%=*} in *[!A-Za-z0-9_.]*) return 1 ;; esac; }
table() {
for p in /proc/[0-9]*; do name=; read -r name 2>/dev/null <"$p/comm"; case $name in *postgres*|*postmaster*) ;; *) continue ;; esac
 other=closed; ${buildReadCommandLineScript("$p")}
 case $line in *"-D$d"*) line=\${line#*"-D$d"} ;; *) continue ;; esac
 owns "$line" || continue
 case $line in --config-file=*--cluster_name=*) keeper=patroni ;; esac
 read -r line <"$p/stat"; echo "running $line"; return
done; echo "\${other:-absent}"; }
none() { for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"; case $name in postgres|postmaster) ;; *) continue ;; esac
 [ "$p/cwd" -ef "$d" ] || continue; ${buildReadCommandLineScript("$p")}; case $line in ""|"postgres: "*) continue ;; esac
 read -r line <"$p/stat"; case \${line##*")"} in " Z"*|" X"*) ;; *) echo "running $line"; signal; return ;; esac
done 2>/dev/null; echo "$1"; signal; slot; }
patronis() { for p in /proc/[0-9]*; do name=; read -r name 2>/dev/null <"$p/comm"; case $name in patroni) return 0 ;; python*) ;; *) continue ;; esac
 ${buildReadCommandLineScript("$p")}; case $line in *patroni*) return 0 ;; esac
done; return 1; }
if [ ! -x "$d" ]; then other=; keeper=
 if [ -r /proc/1/comm ]; then table; echo shut; [ -n "$keeper" ] || patronis || keeper="no patroni"; echo "$keeper"; else echo closed; fi
elif [ ! -e "$d/postmaster.pid" ]; then none absent
elif [ ! -r "$d/postmaster.pid" ]; then echo closed
else read -r pid <"$d/postmaster.pid"; name=; line=; [ -r "/proc/$pid/comm" ] && read -r name <"/proc/$pid/comm" && read -r line <"/proc/$pid/stat"
case \${line##*")"} in " Z"*|" X"*) name= ;; esac
if [ -z "$name" ]; then none stale
elif [ "/proc/$pid/cwd" -ef "$d" ] || { [ "$name" = postgres ] && [ ! -e "/proc/$pid/cwd/." ]; }; then read -r line <"/proc/$pid/stat"; echo "running $line"; signal
else none stale; echo reused; fi; fi
[ ! -e "$d/patroni.dynamic.json" ] || echo patroni
[ ! -e "$d/promote" ] || echo promote
[ -z "$version" ] || echo "version $version"
[ -n "$old" ] || [ ! -e "$d/recovery.conf" ] || { line=; [ -r "$d/recovery.conf" ] && read -r line <"$d/recovery.conf"
 case $line in ${quoteShellArgs([fencingFileHeader])}*) echo own ;; *) echo recovery.conf ;; esac; }
[ ! "$unit" -ef /dev/null ] || echo masked
${uptimeScript}`;
}

/**
 * Parses the output of `buildLivenessScript`:
 * ```
 * running 57 (postgres) S 1 57 57 0 -1 4194304 …
 * standby host=10.0.0.5/port=5432/application_name=keel-1/slot_keel_1
 * uptime 812.90 1603.12
 * first 1 (systemd) S 0 1 1 0 -1 4194560 …
 * ```
 * The first line can also be `absent` (no pid file or no postmaster), `stale` (the PID has exited, or is `reused`) or
 * `closed` (permission denied). `standby` appears if standby.signal exists. A stopped server also lists the slot that
 * it is configured to use (`slot`) and the slots stored on it (`keeps`):
 * ```
 * slot 'slot_keel_1'
 * keeps slot_keel_2
 * ```
 * `shut` means that the data directory is unreadable. `patroni` means that Patroni manages the server, and `no patroni`
 * that it does not. If `shut` is followed by neither, Patroni's involvement is unknown. The lines `recovery.conf`,
 * `own` (a recovery.conf written by Evenkeel) and `masked` (a masked systemd unit) each mean that the server cannot
 * start.
 */
export function parseLiveness(text: string): PostmasterLiveness {
  const [line = "", ...rest] = text.trim().split("\n");
  const signal = rest.find((one) => one.startsWith("standby"));
  const version = /^version (\d+)/m.exec(text)?.[1];
  const onDisk: DataDirectoryState = {
    ...(version !== undefined && { majorVersion: Number(version) }),
    ...(rest.includes("promote") && { hasPromoteFile: true }),
    standbyMark: signal === undefined ? null : signal.replace(/^standby ?/, ""),
    isDirectoryClosed: rest.includes("shut"),
    locks: startLocks.filter((lock) => rest.includes(lock)),
    isManagedByPatroni:
      rest.includes("patroni") || (rest.includes("shut") && !rest.includes("no patroni") ? null : false),
  };
  if (line === "absent" || line === "stale") {
    const slotName = rest.map((one) => /^slot\s+'?([a-z0-9_]*)'?/.exec(one)?.[1]).find((name) => name !== undefined);
    const storedSlots = rest.filter((one) => one.startsWith("keeps ")).map((one) => one.slice("keeps ".length));
    const reuse = rest.includes("reused") && { isPidReused: true as const };
    return { kind: "not-running", ...onDisk, ...reuse, slotName: slotName ?? null, storedSlots };
  }
  if (line === "closed") throw new ValueUnavailableError(createMessage("postgresql/data-directory-closed"));
  const found = /^running (\d+) \(.*\) (\w) /.exec(line);
  if (found === null) throw new ParseError("whether the postmaster runs", line);
  // State T means that the process was stopped by a signal. It still holds its port but does not respond.
  return {
    kind: "running",
    pid: parseNonNegativeInt("process id", found[1]),
    isStopped: found[2] === "T" || found[2] === "t",
    ageMs: getProcessAgeMs(line, rest),
    ...findRecentBoot(rest),
    ...onDisk,
  };
}

/**
 * Builds a shell script that prints the name of the newest timeline history file in pg_wal. That name reliably shows
 * the latest timeline, because a promotion writes the file first, standbys fetch it first, and PostgreSQL never removes
 * it.
 */
export function buildTimelineHistoryScript(dataDirectory: string): string {
  return `d=${quoteShellArgs([`${dataDirectory}/pg_wal`])} last=none
if [ -r "$d" ] && [ -x "$d" ]; then for f in "$d/"????????.history; do [ ! -e "$f" ] || last=\${f##*/}; done; echo "history $last"; else echo closed; fi`;
}

/**
 * Parses the newest timeline number from a history file name, such as `history 0000000B.history`. The output `history
 * none` means timeline 1.
 */
export function parseLatestTimeline(text: string): number {
  if (text.trim() === "closed") throw new ValueUnavailableError(createMessage("postgresql/data-directory-closed"));
  const found = /^history (?:(none)|([0-9A-F]{8})\.history)$/.exec(text.trim());
  if (found === null) throw new ParseError("the latest timeline", text);
  return found[2] === undefined ? 1 : Number.parseInt(found[2], 16);
}

/** The fields of pg_control that show where a stopped server's WAL ends. */
export interface PgControlData {
  readonly systemIdentifier: string;
  /** True if the server was shut down cleanly as a primary, so all its data is on disk. */
  readonly isShutDown: boolean;
  /** The position of the latest checkpoint. After a clean shutdown it is the last WAL record. */
  readonly checkpointBytes: number;
}

/**
 * Parses the start of global/pg_control directly, because pg_controldata is not always installed. The 8-byte words are
 * the same in versions 11 to 18: system identifier, versions, state, time and latest checkpoint.
 * ```
 *  6b2414b1d6ac1217 000000002bd9aa51 0000000000000001
 *  000000006b2414c7 0000000005000028
 * ```
 */
export function parseControlFile(text: string): PgControlData {
  // Empty output means that pg_control is unreadable, because `od` prints its error to stderr.
  if (text.trim() === "") throw new ValueUnavailableError(createMessage("postgresql/data-directory-closed"));
  const words = text.trim().split(/\s+/);
  const [identifier, , state, , checkpoint] = words;
  if (words.length !== 5 || state === undefined || checkpoint === undefined || !words.every(isHexWord))
    throw new ParseError("the control file", text);
  return {
    systemIdentifier: BigInt(`0x${identifier}`).toString(),
    isShutDown: Number.parseInt(state.slice(8), 16) === 1,
    checkpointBytes: Number.parseInt(checkpoint, 16),
  };
}

function isHexWord(text: string): boolean {
  return /^[0-9a-f]{16}$/.test(text);
}
