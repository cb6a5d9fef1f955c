import { sentence } from "../../../contract/i18n/message";
import { countOf } from "../../probe/parse/key-values";
import { NotThere, ParseError } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import { processAgeMs, uptimeScript } from "../shared/process-liveness";

/** Whether a postmaster runs on the data directory, by the host's own word, whatever the server answers. */
export type Liveness =
  | (OnDisk & {
      readonly kind: "not-running";
      /** The slot its postgresql.auto.conf tells it to use; null where that tells none. */
      readonly slotName: string | null;
      /** Slots it keeps itself, as its directory names them. */
      readonly keptSlots: readonly string[];
    })
  | (OnDisk & {
      readonly kind: "running";
      readonly pid: number;
      readonly isStopped: boolean;
      /** Null where the host tells no age. */
      readonly ageMs: number | null;
    });

const startLocks = ["masked", "recovery.conf", "own"] as const;

/** A unit that is masked, or a recovery.conf, beside which a server of 12 or newer refuses to start; `own`: one that a failover made. */
export type StartLock = (typeof startLocks)[number];

/** How the recovery.conf of a failover begins. */
export const ownLock = "# Evenkeel:";

interface OnDisk {
  /** The first line of its standby.signal; null where there is no such file. Before 12 a recovery.conf takes its place. */
  readonly standbyMark: string | null;
  /** From PG_VERSION, if that could be read. */
  readonly majorVersion?: number;
  /** The login may not look into the data directory: what is said of files in it is not known. */
  readonly isDirectoryClosed: boolean;
  /** What keeps it from being started the next time. A recovery.conf in a directory that is closed is not seen. */
  readonly locks: readonly StartLock[];
  /** Null where the login sees neither a file of Patroni's nor that no Patroni runs on the host. */
  readonly isKeptByPatroni: boolean | null;
}

/**
 * Builtins only. `-ef` compares what two paths lead to, which proves that the process is this directory's postmaster and not another that
 * got the number of a dead one; where the link may not be read the name decides, towards "running". A login that may not look into the
 * directory goes by the host's process table, where it may see all of it: there the postmaster names its directory, and no postmaster at
 * all proves that this one does not run. A shell drops the zero bytes between a process's words, so that /x/main-old begins like /x/main with
 * an option behind it: only a setting's name and its equals sign tell. There too no file says that Patroni keeps the server: a postmaster that
 * was started as only Patroni does tells it, and a host on which no Patroni runs that it does not. A process that has ended and whose parent
 * has not taken notice yet keeps its number and its name, and is none. The pid file alone proves no end: somebody may have removed it, and a
 * server that was moved into a container has another number there. So whoever runs in the directory under a postmaster's words is looked for;
 * sessions that outlive theirs say `postgres: …`.
 */
export function livenessScript(dataDirectory: string, unitFile: string): string {
  return `d=${quote([dataDirectory])} unit=${quote([unitFile])}
version=; [ ! -r "$d/PG_VERSION" ] || read -r version <"$d/PG_VERSION"; case $version in 9.*|10|11) old=yes ;; *) old= ;; esac
signal() { [ -z "$old" ] || [ ! -e "$d/recovery.conf" ] || echo standby; [ ! -e "$d/standby.signal" ] || { mark=; [ -r "$d/standby.signal" ] && read -r mark <"$d/standby.signal"; echo "standby $mark"; }; }
slot() { slot=; [ ! -r "$d/postgresql.auto.conf" ] || while read -r line; do case $line in primary_slot_name*=*) slot=$line;; esac; done <"$d/postgresql.auto.conf"
 [ -z "$slot" ] || echo "slot \${slot#*=}"
 for s in "$d/pg_replslot/"*; do [ -d "$s" ] && echo "keeps \${s##*/}"; done; }
owns() { set -- "\${1#/}"; case $1 in ""|--config-file=*) return 0 ;; -c*=*) set -- "\${1#-c}" ;; --*=*) set -- "\${1#--}" ;; *) return 1 ;; esac
 case \${1%%=*} in *[!A-Za-z0-9_.]*) return 1 ;; esac; }
table() {
for p in /proc/[0-9]*; do name=; read -r name 2>/dev/null <"$p/comm"; case $name in *postgres*|*postmaster*) ;; *) continue ;; esac
 other=closed; line=; read -r line 2>/dev/null <"$p/cmdline"
 case $line in *"-D$d"*) line=\${line#*"-D$d"} ;; *) continue ;; esac
 owns "$line" || continue
 case $line in --config-file=*--cluster_name=*) keeper=patroni ;; esac
 read -r line <"$p/stat"; echo "running $line"; return
done; echo "\${other:-absent}"; }
none() { for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"; case $name in postgres|postmaster) ;; *) continue ;; esac
 [ "$p/cwd" -ef "$d" ] || continue; line=; read -r line <"$p/cmdline"; case $line in ""|"postgres: "*) continue ;; esac
 read -r line <"$p/stat"; case \${line##*")"} in " Z"*|" X"*) ;; *) echo "running $line"; signal; return ;; esac
done 2>/dev/null; echo "$1"; signal; slot; }
patronis() { for p in /proc/[0-9]*; do name=; read -r name 2>/dev/null <"$p/comm"; case $name in patroni) return 0 ;; python*) ;; *) continue ;; esac
 line=; read -r line 2>/dev/null <"$p/cmdline"; case $line in *patroni*) return 0 ;; esac
done; return 1; }
if [ ! -x "$d" ]; then other=; keeper=
 if [ -r /proc/1/comm ]; then table; echo shut; [ -n "$keeper" ] || patronis || keeper="no patroni"; echo "$keeper"; else echo closed; fi
elif [ ! -e "$d/postmaster.pid" ]; then none absent
elif [ ! -r "$d/postmaster.pid" ]; then echo closed
else read -r pid <"$d/postmaster.pid"; name=; line=; [ -r "/proc/$pid/comm" ] && read -r name <"/proc/$pid/comm" && read -r line <"/proc/$pid/stat"
case \${line##*")"} in " Z"*|" X"*) name= ;; esac
if [ -z "$name" ]; then none stale
elif [ "/proc/$pid/cwd" -ef "$d" ] || { [ "$name" = postgres ] && [ ! -e "/proc/$pid/cwd/." ]; }; then read -r line <"/proc/$pid/stat"; echo "running $line"; signal
else none stale; fi; fi
[ ! -e "$d/patroni.dynamic.json" ] || echo patroni
[ -z "$version" ] || echo "version $version"
[ -n "$old" ] || [ ! -e "$d/recovery.conf" ] || { line=; [ -r "$d/recovery.conf" ] && read -r line <"$d/recovery.conf"
 case $line in ${quote([ownLock])}*) echo own ;; *) echo recovery.conf ;; esac; }
[ ! "$unit" -ef /dev/null ] || echo masked
${uptimeScript}`;
}

/**
 * ```
 * running 57 (postgres) S 1 57 57 0 -1 4194304 …
 * standby host=10.0.0.5/port=5432/application_name=keel-1/slot_keel_1
 * uptime 812.90 1603.12
 * first 1 (systemd) S 0 1 1 0 -1 4194560 …
 * ```
 * The first line may be one of `absent` (no pid file or no postmaster), `stale` (its process is gone or another), `closed` (the login may
 * not look). `standby` is there where the directory has a standby.signal, after it, for one that does not run, the slot its settings name and those it keeps:
 * ```
 * slot  'slot_keel_1'
 * keeps slot_keel_2
 * ```
 * Then `shut` where the login may not look into the directory, and `patroni` where Patroni keeps the server; after `shut` nothing where that
 * cannot be told, and `no patroni` where none can. `recovery.conf`, `own` and `masked` are what keeps it from being started.
 */
export function parseLiveness(text: string): Liveness {
  const [line = "", ...rest] = text.trim().split("\n");
  const signal = rest.find((one) => one.startsWith("standby"));
  const version = /^version (\d+)/m.exec(text)?.[1];
  const onDisk: OnDisk = {
    ...(version !== undefined && { majorVersion: Number(version) }),
    standbyMark: signal === undefined ? null : signal.replace(/^standby ?/, ""),
    isDirectoryClosed: rest.includes("shut"),
    locks: startLocks.filter((lock) => rest.includes(lock)),
    isKeptByPatroni: rest.includes("patroni") || (rest.includes("shut") && !rest.includes("no patroni") ? null : false),
  };
  if (line === "absent" || line === "stale") {
    const slotName = rest.map((one) => /^slot\s+'?([a-z0-9_]*)'?/.exec(one)?.[1]).find((name) => name !== undefined);
    const keptSlots = rest.filter((one) => one.startsWith("keeps ")).map((one) => one.slice("keeps ".length));
    return { kind: "not-running", ...onDisk, slotName: slotName ?? null, keptSlots };
  }
  if (line === "closed") throw new NotThere(sentence("postgresql/data-directory-closed"));
  const found = /^running (\d+) \(.*\) (\w) /.exec(line);
  if (found === null) throw new ParseError("whether the postmaster runs", line);
  // T: stopped by a signal; it holds its port and answers nobody.
  return {
    kind: "running",
    pid: countOf("process id", found[1]),
    isStopped: found[2] === "T" || found[2] === "t",
    ageMs: processAgeMs(line, rest),
    ...onDisk,
  };
}

/**
 * A promotion begins a timeline and writes its history file before anything else, and whoever follows the promoted one fetches that first. None
 * is ever removed. Builtins only.
 */
export function historyScript(dataDirectory: string): string {
  return `d=${quote([`${dataDirectory}/pg_wal`])} last=none
if [ -r "$d" ] && [ -x "$d" ]; then for f in "$d/"????????.history; do [ ! -e "$f" ] || last=\${f##*/}; done; echo "history $last"; else echo closed; fi`;
}

/**
 * ```
 * history 0000000B.history
 * ```
 * The latest timeline that a server knows of; `none` on the first.
 */
export function parseHistory(text: string): number {
  if (text.trim() === "closed") throw new NotThere(sentence("postgresql/data-directory-closed"));
  const found = /^history (?:(none)|([0-9A-F]{8})\.history)$/.exec(text.trim());
  if (found === null) throw new ParseError("the latest timeline", text);
  return found[2] === undefined ? 1 : Number.parseInt(found[2], 16);
}

/** Where the history of a server ends that does not run, by its control file. */
export interface ControlFile {
  readonly systemIdentifier: string;
  /** It was shut down in order as a primary, and has written all it had. */
  readonly isShutDown: boolean;
  /** A server that was shut down has nothing behind this checkpoint. */
  readonly checkpointBytes: number;
}

/**
 * The beginning of global/pg_control in words of eight bytes, the same from 11 to 18: system identifier, versions, state, time, latest
 * checkpoint. Read so because pg_controldata is not installed everywhere.
 * ```
 *  6b2414b1d6ac1217 000000002bd9aa51 0000000000000001
 *  000000006b2414c7 0000000005000028
 * ```
 */
export function parseControlFile(text: string): ControlFile {
  // od says on its other stream why it could not read.
  if (text.trim() === "") throw new NotThere(sentence("postgresql/data-directory-closed"));
  const words = text.trim().split(/\s+/);
  const [identifier, , state, , checkpoint] = words;
  if (words.length !== 5 || state === undefined || checkpoint === undefined || !words.every(isWord))
    throw new ParseError("the control file", text);
  return {
    systemIdentifier: BigInt(`0x${identifier}`).toString(),
    isShutDown: Number.parseInt(state.slice(8), 16) === 1,
    checkpointBytes: Number.parseInt(checkpoint, 16),
  };
}

function isWord(text: string): boolean {
  return /^[0-9a-f]{16}$/.test(text);
}
