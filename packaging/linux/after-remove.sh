#!/bin/sh
set -e

# dpkg passes "remove" or "purge" and rpm passes 0. Both also run this script during an upgrade, with another argument.
case $1 in remove | purge | 0) ;; *) exit 0 ;; esac

if [ -f /etc/apparmor.d/evenkeel ]; then
  apparmor_parser --remove /etc/apparmor.d/evenkeel || echo "The AppArmor profile of Evenkeel was not loaded." >&2
  rm /etc/apparmor.d/evenkeel
fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
