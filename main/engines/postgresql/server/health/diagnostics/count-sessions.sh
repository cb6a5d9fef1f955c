# shellcheck shell=sh
# Counts the sessions of the postmaster $1 by user and client. Their titles end in `USER DATABASE HOST(PORT) ACTIVITY`.
grep -l "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status 2>/dev/null | while read -r status; do
  tr '\0' ' ' <"${status%status}cmdline"
  echo
done 2>/dev/null | awk '
  !/: walsender / {
    for (at = 4; at <= NF; at++) if ($at ~ /\([0-9]+\)$|^\[local\]$/) {
      sub(/\([0-9]+\)$/, "", $at)
      count[$(at - 2) "@" $at]++
      break
    }
  }
  END { for (account in count) print count[account], account }' | sort -rn
