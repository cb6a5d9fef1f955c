#!/bin/sh
set -e

# Chromium's sandbox needs user namespaces, or else a setuid helper.
if unshare --user true 2>/dev/null; then mode=0755; else mode=4755; fi
chmod "$mode" /opt/Evenkeel/chrome-sandbox

# Ubuntu 24.04 allows user namespaces only to programs with a profile. Older versions of AppArmor cannot parse this one
# and do not need it.
profile=/opt/Evenkeel/resources/apparmor-profile
if apparmor_status --enabled >/dev/null 2>&1 && apparmor_parser --skip-kernel-load "$profile" >/dev/null 2>&1; then
  cp "$profile" /etc/apparmor.d/evenkeel
  apparmor_parser --replace /etc/apparmor.d/evenkeel || echo "The AppArmor profile of Evenkeel loads at the next boot." >&2
fi

# The service is neither enabled nor restarted, because a restart would interrupt a recovery.
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
