# shellcheck shell=sh
# See sudoAuthShellFunction in sudo.ts. Without `exec`, bash forks twice in a substitution that has a redirection, and
# sudo then finds no ticket for its parent.
ek_ticket() {
  nonce=$1
  shift
  if ! sudo -n -v 2>/dev/null; then
    listed=$(exec sudo -n -l "$@" 2>/dev/null)
    if [ -z "$listed" ] || ! sudo -n -l 2>/dev/null | grep -qF "NOPASSWD: ${listed%% *}"; then
      said="no password was accepted"
      sudo -S -p "$nonce?" -v <&3 2>&4 || return 1
    fi
  fi
  said=$(exec sudo -n -l "$@" 2>&1) && return
  said="${said:-not allowed to run this command}"
  return 1
}
