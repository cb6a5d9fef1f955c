/** East and west of UTC, with daylight saving time and with a half hour, so that a misread local time is hours off. */
const timeZones = ["Asia/Shanghai", "America/Los_Angeles", "Asia/Kolkata", "Etc/UTC"] as const;

/**
 * Returns the script that sets up a host's operating system before its cluster is installed. `position` counts the
 * hosts of one cluster from 0. They differ on purpose, because equal hosts would hide faults that depend on the system.
 */
export function buildSystemScript(position: number): string {
  const timeZone = process.env.EVENKEEL_LAB_TIME_ZONE ?? timeZones[position % timeZones.length];
  const steps = [
    `ls /usr/share/zoneinfo/${timeZone} >/dev/null`,
    `ln -sf /usr/share/zoneinfo/${timeZone} /etc/localtime`,
    `echo ${timeZone} >/etc/timezone`,
    // initdb writes the system's zone into the configuration, and it ran when the root file system was built.
    `sed -i "s|'Etc/UTC'|'${timeZone}'|" /etc/postgresql/*/main/postgresql.conf`,
  ];
  if (position === 0) steps.push("ln -sf bash /bin/sh");
  return steps.join("\n");
}
