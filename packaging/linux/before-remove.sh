#!/bin/sh
set -e

# dpkg passes "remove" and rpm passes 0. Both also run this script during an upgrade, with another argument.
case $1 in remove | 0) ;; *) exit 0 ;; esac

if [ -d /run/systemd/system ]; then systemctl disable --now evenkeel-watch.service; fi
