# shellcheck shell=sh
# Asks the kernel for its route to the host $1. No packet is sent there.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
address=$({ getent -- ahostsv4 "$1" || getent -- ahosts "$1"; } 2>/dev/null | sed -n '1s/ .*//p')
ip route get "${address:-$1}" 2>&1
echo end
