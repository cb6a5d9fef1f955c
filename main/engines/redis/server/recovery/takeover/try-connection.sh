# shellcheck shell=sh
# Sends PING without a login, and prints the result for `tryWithClient`. $1 is the directory of the programs, and $2 that of
# the server, where it looks for a file with a relative path. The other arguments are those of the client.
client=$(command -v "$1/redis-cli" || command -v "$1/valkey-cli" || command -v redis-cli || command -v valkey-cli) ||
  { echo untried no-client && exit; }
cd "$2" 2>/dev/null || cd /
shift 2
unset REDISCLI_AUTH VALKEYCLI_AUTH
set -- "$client" "$@" PING
! command -v timeout >/dev/null || set -- timeout 5 "$@"
said=$("$@" 2>&1 </dev/null)
case $said in
  PONG | LOADING* | MASTERDOWN* | BUSY*) echo connected ;;
  NOAUTH* | NOPERM*) echo untried login ;;
  *Unrecognized\ option*) echo untried no-client ;;
  *) printf 'failed %s\n' "${said:-timed out}" ;;
esac
