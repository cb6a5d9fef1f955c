# shellcheck shell=sh
# Lists the places that run commands at boot without a service manager. It prints no command, which may hold a secret.
for file in /etc/rc.local /etc/rc.d/rc.local; do
  [ -x "$file" ] && grep -qvE '^[[:space:]]*(#|$|exit |touch /var/lock/)' "$file" && echo "$file"
done
grep -lsE '^[[:space:]]*@reboot' /etc/crontab /etc/cron.d/* /var/spool/cron/* /var/spool/cron/crontabs/*
crontab -l 2>/dev/null | grep -qE '^[[:space:]]*@reboot' && echo "crontab -u $(id -un)"
exit 0
