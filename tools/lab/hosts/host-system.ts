import { chmodSync, copyFileSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { z } from "zod";

const hostSystemSchema = z.enum(["debian", "rhel7", "busybox"]);
/** Every host runs Debian. The other systems are imitated by programs that come first in Evenkeel's PATH. */
export type HostSystem = z.infer<typeof hostSystemSchema>;

/** East and west of UTC, with daylight saving time and with a half hour, so that a misread local time is hours off. */
const timeZones = ["Asia/Shanghai", "America/Los_Angeles", "Asia/Kolkata", "Etc/UTC"] as const;
const rhel7StandIns = { systemctl: "systemctl.py", journalctl: "journalctl.py", sync: "sync.sh" };
const busyboxPath = "/usr/bin/busybox";
/** The packages whose programs BusyBox replaces, where it has an applet of that name. */
const busyboxReplaces = "coreutils findutils grep sed gzip tar hostname procps";

/** Holds links to the replaced programs, and comes first in the PATH of the lab's own scripts. */
export const debianProgramsDirectory = "/opt/debian";

export function getDefaultHostSystem(): HostSystem {
  const named = process.env.EVENKEEL_LAB_SYSTEM ?? "debian";
  const { data } = hostSystemSchema.safeParse(named);
  if (data !== undefined) return data;
  throw new Error(`EVENKEEL_LAB_SYSTEM is "${named}"; use one of ${hostSystemSchema.options.join(", ")}`);
}

/** Returns null if this machine has what the system needs, and otherwise the reason to skip a test. */
export function checkHostSystem(system: HostSystem): string | null {
  return system === "busybox" && !existsSync(busyboxPath) ? "the lab needs BusyBox: apt-get install busybox" : null;
}

/** Adds the system's programs to the files that a host gets at its first boot. */
export function copySystemPrograms(system: HostSystem, filesDirectory: string): void {
  const directory = join(filesDirectory, "usr/sbin");
  mkdirSync(directory, { recursive: true });
  for (const [name, source] of listSystemPrograms(system)) {
    copyFileSync(source, join(directory, name));
    chmodSync(join(directory, name), 0o755);
  }
}

function listSystemPrograms(system: HostSystem): readonly (readonly [name: string, source: string])[] {
  if (system === "debian") return [];
  if (system === "busybox") return [["busybox", busyboxPath]];
  const standIns = Object.entries(rhel7StandIns).map(
    ([name, file]) => [name, fileURLToPath(new URL(`rhel7/${file}`, import.meta.url))] as const,
  );
  return [...standIns, ["rhel7-sh", process.env.EVENKEEL_LAB_BASH ?? "/bin/bash"]];
}

/**
 * Returns the script that sets up a host's operating system before its cluster is installed. `position` counts the
 * hosts of one cluster from 0. They differ on purpose, because equal hosts would hide faults that depend on the system.
 */
export function buildSystemScript(system: HostSystem, position: number, commonZone: string | undefined): string {
  const timeZone = commonZone ?? timeZones[position % timeZones.length];
  return [
    `ls /usr/share/zoneinfo/${timeZone} >/dev/null`,
    `ln -sf /usr/share/zoneinfo/${timeZone} /etc/localtime`,
    `echo ${timeZone} >/etc/timezone`,
    // initdb writes the system's zone into the configuration, and it ran when the root file system was built.
    `sed -i "s|'Etc/UTC'|'${timeZone}'|" /etc/postgresql/*/main/postgresql.conf`,
    // pg_ctl has waited for the server already, and Debian's wrapper then logs in three more times, half a second apart.
    "sed -i 's/select undef, undef, undef, 0.5;/select undef, undef, undef, 0.02;/' /usr/bin/pg_ctlcluster",
    ...listReplacementCommands(system, position),
  ].join("\n");
}

function listReplacementCommands(system: HostSystem, position: number): readonly string[] {
  if (system === "debian") return position === 0 ? ["ln -sf bash /bin/sh"] : [];
  const keepDebian = [
    `mkdir -p ${debianProgramsDirectory}`,
    `for name in $replaced; do ln -s /usr/bin/$name ${debianProgramsDirectory}/; done`,
    `PATH=${debianProgramsDirectory}:$PATH`,
  ];
  if (system === "rhel7")
    return [`replaced='${Object.keys(rhel7StandIns).join(" ")}'`, ...keepDebian, "ln -sf /usr/sbin/rhel7-sh /bin/sh"];
  return [
    "busybox --list >/tmp/applets",
    `replaced="awk $(dpkg -L ${busyboxReplaces} | sed -n 's,^\\(/usr\\)*/bin/,,p' | grep -Fxf /tmp/applets)"`,
    ...keepDebian,
    "for name in $replaced; do ln -s busybox /usr/sbin/$name; done",
    "ln -sf /usr/sbin/busybox /bin/sh",
  ];
}
