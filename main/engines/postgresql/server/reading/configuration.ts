// Checks the configuration files as they are now, which is what the server's next start will read.
import { type Message, createMessage } from "../../../../../contract/i18n/message";
import type { Reading } from "../../../../remote/probe/probe";
import type { StartCheck } from "../../../api/start-checks";
import { type ReadMember, checkReadingSucceeded } from "../../../shared/health/failed-readings";
import { type StartedMember, createValidatorCheck } from "../../../shared/start/next-start/checks";
import type { PostgresqlEngineId } from "../messages";

/**
 * Lists the errors that would end a start. Both views also report what a start accepts: a change that awaits a restart, an
 * extension's unknown setting, a text value that is checked against the catalogs, and a `hostssl` line while `ssl` is off.
 * Only places are returned, because an error may quote a secret.
 */
export const configurationErrorsSql = `SELECT concat_ws(':', sourcefile, sourceline) || coalesce(' (' || f.name || ')', '') AS name
FROM pg_file_settings f WHERE error IS NOT NULL AND sourcefile IS NOT NULL AND coalesce(f.name, '') NOT LIKE '%.%'
 AND (SELECT count(*) FROM pg_settings s WHERE lower(s.name) = lower(f.name) AND (pending_restart OR vartype = 'string')) = 0
UNION ALL SELECT coalesce(to_jsonb(r) ->> 'file_name', current_setting('hba_file')) || ':' || line_number
FROM pg_hba_file_rules r WHERE error IS NOT NULL AND type IS NULL`;

interface ConfiguredServer extends ReadMember {
  readonly configurationErrors: Reading<readonly string[]>;
}

/**
 * A failed query also blocks, because no later check parses pg_hba.conf. The query is sent only to a server that responds,
 * and only if the role may read both views.
 */
export function listConfigurationBlockers(engine: PostgresqlEngineId, server: ConfiguredServer): readonly Message[] {
  const unread = checkReadingSucceeded(engine, server, "configuration", server.configurationErrors);
  return unread === null ? listKnownConfigurationErrors(engine, server) : [unread];
}

export function listKnownConfigurationErrors(
  engine: PostgresqlEngineId,
  { member, configurationErrors: errors }: ConfiguredServer,
): readonly Message[] {
  return errors.kind === "value" && errors.value.length > 0
    ? [createMessage(`${engine}/configuration-broken`, { member, places: errors.value.join(", ") })]
    : [];
}

/**
 * Defines `show NAME`, which prints a setting as a start with the last command line would take it. `postgres -C` needs no lock.
 * The script's arguments are the server's program, its data directory and, if known, postgresql.conf.
 */
export const showSettingScript = String.raw`bin=$(dirname "$(readlink -f "$1")") data=$2 config=$3; cd / && [ -e "$data/PG_VERSION" ] || exit
options=$(sed -n '1s/^[^"]*//p' "$data/postmaster.opts" 2>/dev/null | sed 's|"-D" "[^"]*" *||g')
[ -z "$config" ] || options="$options -c \"config_file=$config\""
show() { printf '%s\n' "$options" | LC_ALL=C PGDATA=$data xargs "$bin/postgres" -C "$1"; }`;

/**
 * `postgres -C` only parses the files, so the script adds what a start checks next: permissions, a standby's limits, certificates,
 * huge pages and libraries. Libraries are looked for beside plpgsql, which is always installed. A limit on the last command line is
 * passed over, because Patroni or an edited unit will pass a new one, and so is a credential that only the unit can see.
 */
const validateScript = String.raw`${showSettingScript}
said=$(show ssl 2>&1) || { case $said in *"contains errors"*|*"could not access the server configuration"*)
 printf '%s\n' "$said" | sed -n 's/, near token.*//; s/^.*\(LOG\|FATAL\|postgres\): */invalid: /p' ;; esac; exit; }
mode=$(stat -Lc %a "$data") && [ $((0$mode & 027)) != 0 ] && echo "invalid: $data: chmod $mode > 750"
[ "$(show wal_level)" != minimal ] || [ "$(show max_wal_senders)" = 0 ] || echo "invalid: wal_level = minimal, max_wal_senders > 0"
[ ! -e "$data/standby.signal" ] || LC_ALL=C "$bin/pg_controldata" "$data" | sed -n 's/xact/transaction/; s/^\(max_[a-z_]*\) setting:/\1/p' |
 while read -r name needed; do case $options in *$name*) continue ;; esac
  own=$(show $name) && [ "$own" -lt "$needed" ] && echo "invalid: $name = $own < $needed (primary)"; done
files=hba_file; [ "$(show ssl)" != on ] || files="$files ssl_cert_file ssl_key_file ssl_ca_file"
for name in $files; do file=$(show $name); case $file in ""|/run/credentials/*) continue ;; /*) ;; *) file=$data/$file ;; esac
 said=$(head -c 0 "$file" 2>&1) || { echo "invalid: $name:$(echo "$said" | cut -d: -f2-)"; continue; }
 [ $name != ssl_cert_file ] || public=$(openssl x509 -noout -pubkey -in "$file" 2>/dev/null)
 [ $name = ssl_key_file ] && mode=$(stat -Lc %a "$file") || continue
 case $(stat -Lc %u "$file") in 0) most=640 ;; "$(stat -Lc %u "$data")") most=600 ;; *) echo "invalid: $file: chown $(stat -Lc %U "$data")"; continue ;; esac
 [ "$public" ] && derived=$(openssl pkey -pubout -passin pass: -in "$file" 2>/dev/null) && [ "$derived" != "$public" ] &&
  echo "invalid: ssl_key_file: key values mismatch"
 [ $((0$mode & 077 & ~0$most)) = 0 ] || echo "invalid: $file: chmod $mode > $most"; done
[ "$(show huge_pages)" != on ] || ! grep -Eq '^Hugetlb: +0 ' /proc/meminfo || ! grep -qx 0 /proc/sys/vm/nr_overcommit_hugepages ||
 echo "invalid: huge_pages = on, vm.nr_hugepages = 0"
for path in $(show unix_socket_directories | tr ',"' '  '); do case $path in */run/postgresql|[!/]*) continue ;; esac
 [ ! -d "$(sed -n 5p "$data/postmaster.pid" 2>/dev/null)" ] || [ -d "$path" ] || echo "invalid: unix_socket_directories: $path: No such directory"; done
[ "$(show dynamic_library_path)" = '$libdir' ] || exit
for lib in "$bin/../lib" "$bin/../lib/postgresql" "$bin/../lib64/pgsql"; do [ -e "$lib/plpgsql.so" ] || continue
 for name in $(show shared_preload_libraries | tr ',"' '  '); do case $name in */*) continue ;; esac
  [ -e "$lib/$name" ] || said=$(ls "$lib/$name.so" 2>&1) || echo "invalid: shared_preload_libraries:$(echo "$said" | cut -d: -f2-)"
 done; break
done`;

/** Creates the check that a running server could start again. Paths are as the server sees them. */
export function createConfigurationCheck(
  server: StartedMember,
  program: string,
  dataDirectory: string,
  configFile: string,
): StartCheck {
  return createValidatorCheck(server, {
    argv: ["/bin/sh", "-c", validateScript, "sh", program, dataDirectory, configFile],
    complaint: /^invalid: (.+)/m,
  });
}

/**
 * Lines 4 and 6 of postmaster.pid are the running port and the first listen address. The port may come from PGPORT, which
 * this shell lacks.
 */
const listChangesScript = String.raw`${showSettingScript}
PGPORT=$(sed -n 4p "$data/postmaster.pid"); export PGPORT; [ "$PGPORT" ] && port=$(show port) || exit
is_local() { ! echo "$1" | tr ', ' '\n\n' | grep -Evq '^(localhost|127[.].*|::1|)$'; }
[ "$port" = "$PGPORT" ] || echo "changes: port = $port"
addresses=$(show listen_addresses) && is_local "$addresses" && ! is_local "$(sed -n 6p "$data/postmaster.pid")" &&
 echo "changes: listen_addresses = '$addresses'"
foreign=$(echo "$addresses" | tr ', ' '\n\n' | grep -Ex '[1-9][0-9]*([.][0-9]+){3}' | while read -r address; do
 grep -A 2 -e "-- $address\$" /proc/net/fib_trie | grep -q LOCAL || echo "$address"; done)
[ "$foreign" ] && grep -q LOCAL /proc/net/fib_trie && grep -qx 0 /proc/sys/net/ipv4/ip_nonlocal_bind && ! is_local "$addresses" &&
 is_local "$(echo "$addresses" | tr ', ' '\n\n' | grep -Fxv "$foreign")" && echo "changes: listen_addresses = '$addresses'"
[ ! -e "$data/standby.signal" ] || [ "$(show hot_standby)" != off ] || echo "changes: hot_standby = off"
moved=$(show data_directory) && [ "$moved" ] && [ ! "$moved" -ef "$data" ] && echo "changes: data_directory = $moved"`;

/** Creates the check that a running server would come back where its clients and standbys expect it. */
export function createDisruptionCheck(
  server: StartedMember,
  program: string,
  dataDirectory: string,
  configFile: string,
): StartCheck {
  return createValidatorCheck(server, {
    argv: ["/bin/sh", "-c", listChangesScript, "sh", program, dataDirectory, configFile],
    complaint: /^changes: (.+)/m,
    message: createMessage("safety/start.setting-disrupts", { member: server.member, problem: "" }),
  });
}
