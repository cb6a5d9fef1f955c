# shellcheck shell=sh
# Describes what a server depends on. $1 is its systemd unit, $2 its PID and $3 its account; each may be empty. $4 has host names,
# and $5 to $7 have one path on each line: configuration files, directories, and other paths to describe. With $8, the directories are searched too.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
unit=$1 pid=$2 account=$3 names=$4 files=$5 directories=$6 paths=$7 is_examined=$8
newline='
'
seen=$newline present=

# Prints a file without its comments, then the files that it includes. The paths that it names are described later.
print_file() {
  case $seen in *"$newline$1$newline"*) return ;; esac
  seen=$seen$1$newline
  [ -f "$1" ] || return
  [ -r "$1" ] || { echo "unreadable $1"; return; }
  echo "file $1"
  text=$(head -c 262144 -- "$1" | grep -anvE -m 1500 '^[[:space:]]*([#;]|$)' | cut -c 1-2000)
  printf '%s\n' "$text"
  case $text in *[/.]* | *include*) ;; *) return ;; esac
  for path in $(printf '%s\n' "$text" | sed 's/[[:space:]]#.*//' | grep -aoE "[[:space:]=:,'\">-](/[[:alnum:]_][[:alnum:]_./@+-]+|[[:alnum:]_][[:alnum:]_./-]*\.(crt|pem|cer|key|jks|p12|keytab))" | cut -c 2- | head -n 60); do
    case $path in /*) ;; *) path=${1%/*}/$path ;; esac
    [ ! -e "$path" ] || paths=$paths$newline$path
  done
  case $text in *include*) ;; *) return ;; esac
  for included in $(printf '%s\n' "$text" | sed -nE "s/^[0-9]+:[[:space:]]*!?include(_?dir|_if_exists)?[[:space:]=]+['\"]?([^'\"[:space:]]+).*/\2/p"); do
    case $included in /*) ;; *) included=${1%/*}/$included ;; esac
    for one in "${included%/}"/*.conf "${included%/}"/*.cnf "$included"; do
      [ ! -f "$one" ] || print_file "$one"
    done
  done
}

describe_path() {
  case $1 in '' | /proc/* | /sys/* | /dev/* | /run/* | /var/run/* | *.pid | *.sock | *.lock) return ;; esac
  if [ -e "$1" ]; then
    present=$present$newline$1
  else
    # Behind a directory that cannot be entered, nothing is known.
    parent=${1%/*}/
    until [ -e "$parent" ]; do parent=${parent%/*/}/; done
    if [ -x "$parent" ]; then echo "missing $1"; else echo "hidden $1"; fi
  fi
  case $1 in *.crt | *.pem | *.cer)
    [ ! -f "$1" ] || echo "certificate $(sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/{p;/END/q;}' "$1" | sed '/-----/d' | tr -d '\r\n') $1"
    ;;
  esac
}

{
  echo "now $(date +%s)"
  if [ -n "$unit" ]; then
    state=$(systemctl show -p FragmentPath -p DropInPaths -p EnvironmentFiles -p Result -p ExecMainStatus \
      -p ActiveState -p NRestarts -p ConditionResult -p ConditionTimestampMonotonic -- "$unit")
    printf '%s\n' "$state" | sed -nE 's/^(Result|ExecMainStatus|ActiveState|NRestarts|Condition[A-Za-z]*)=/unit &/p'
    files=$files$newline$(printf '%s\n' "$state" | tr '=' ' ' | tr ' ' '\n' | grep '^/')
  fi
  [ -z "$account" ] || echo "account $(id -u -- "$account") $(id -Gn -- "$account")"
  for name in $names; do
    echo "name $name $(timeout 1 getent -- ahostsv4 "$name" | sed -n '1s/ .*//p')"
  done
  if [ -n "$pid" ]; then
    program=$(readlink "/proc/$pid/exe")
    paths=$paths$newline${program% (deleted)}
    sed -n 's/^Max /limit /p' "/proc/$pid/limits"
  fi

  IFS=$newline
  for file in $files; do print_file "$file"; done
  for path in $(printf '%s\n' "$seen" "$directories" "$paths" | sort -u | head -n 200); do describe_path "$path"; done
  # shellcheck disable=SC2086
  stat -L -c 'path %Z %Y %s %A %a %U %G %n' -- $present
  for directory in $directories; do
    real=$(readlink -f -- "$directory") && echo "directory $real $directory"
    [ -z "$is_examined" ] || [ -z "$account" ] ||
      timeout 2 find "$directory/" -xdev -maxdepth 6 -type f ! -user "$account" -exec stat -c 'foreign %Z %Y %s %A %a %U %G %n' {} + | head -n 200
  done
  grep -vE '^[^ ]+ /(proc|sys|dev|run|var/lib/(kubelet|docker))[/ ]' /proc/self/mounts | head -n 300 | sed 's/^/mount /'

  # The kernel lists the listening sockets first, and a busy host has very many others.
  for table in /proc/net/tcp /proc/net/tcp6; do
    awk 'NR > 1 { if ($4 != "0A") exit; print "listens", $2, $8 }' "$table"
  done
  # A server's packages have its unit or its account in their names, such as percona-postgresql17. MySQL's forks keep both.
  stem=$(printf %s "${unit:-glibc}" | sed 's/[-@.].*//')
  set -- '*jdk*' '*jre*' 'libssl*' 'openssl*' libc6 glibc "*${account:-glibc}*" "*$stem*"
  case $account$stem in *mysql* | *mariadb*)
    set -- "$@" 'mariadb-*' 'MariaDB-*' 'galera*' '[Pp]ercona-[Ss]erver-*' '[Pp]ercona-[Xx]tra[Dd][Bb]-*'
    ;;
  esac
  # shellcheck disable=SC2016
  dpkg-query -W -f 'package ${Package} ${Version}\n' "$@"
  [ -s /var/lib/dpkg/status ] || rpm -qa --qf 'package %{NAME} %{VERSION}-%{RELEASE}\n' "$@"
  routes=$(ip route) && printf '%s\n' "$routes" | head -n 100 | sed 's/^/route /' && echo 'read route'
  # iptables would load its kernel modules, so it is asked only if it has tables.
  rules=$(nft -s list ruleset) && is_read=yes
  grep -q filter /proc/net/ip_tables_names && rules=$rules$newline$(iptables -S) && is_read=yes
  if [ "${is_read-}" = yes ]; then
    printf '%s\n' "$rules" | grep -iE 'drop|reject|accept' | head -n 300 | sed 's/^[[:space:]]*/firewall /'
    echo 'read firewall'
  elif command -v nft >/dev/null || command -v iptables >/dev/null; then
    echo 'denied firewall'
  fi
} 2>/dev/null
echo end
