# shellcheck shell=sh
# Prints `no` if the system shows that it needs no reboot, and otherwise `yes`.
answer() {
  echo "$1"
  exit 0
}
if [ -e /run/reboot-required ] || [ -e /run/reboot-needed ]; then answer yes; fi
# Debian writes that file for a new kernel only if unattended-upgrades is installed.
for image in /boot/vmlinuz-[0-9]* /boot/vmlinux-[0-9]*; do
  [ -e "$image" ] || continue
  read -r seconds _ </proc/uptime
  [ "$(stat -c %Z "$image")" -le $(($(date +%s) - ${seconds%.*})) ] || answer yes
done
[ ! -e /etc/debian_version ] || answer no
if command -v needs-restarting >/dev/null; then
  needs-restarting -r >/dev/null 2>&1 && answer no
elif command -v dnf >/dev/null; then
  dnf needs-restarting -r >/dev/null 2>&1 && answer no
elif command -v zypper >/dev/null; then
  zypper needs-rebooting >/dev/null 2>&1 && answer no
fi
answer yes
