import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { getValue } from "./sql-probe";

/** The monitor's settings with which MaxScale changes a server's role by itself. All are off by default. */
const roleSettings =
  "auto_failover|auto_rejoin|enforce_simple_topology|enforce_writable_master|enforce_read_only_slaves|enforce_read_only_servers|switchover_on_low_disk_space|write_test_fail_action";

/**
 * Prints those settings, and no others, because the files hold passwords. Changes made with maxctrl are saved in the
 * persist directory, and are read last. Only root and MaxScale's own account can look into its container.
 */
export const maxscaleScript = String.raw`for p in /proc/[0-9]*; do name=; read -r name 2>/dev/null <"$p/comm"; [ "$name" = maxscale ] || continue
 root=$p/root; [ -d "$root/" ] || root=; echo process
 option() { tr '\0' '\n' <"$p/cmdline" | sed -En "/^(-$1|--$2)\$/{n;p;}; s/^(-$1|--$2=)(.)/\2/p" | grep . ||
  sed -En "s/^ *$2 *= *//p" "$root$file" 2>/dev/null | grep . || echo "$3"; }
 file=/dev/null; file=$(option f config maxscale.cnf); case $file in /*) ;; *) file=$(option C configdir /etc)/$file;; esac
 saved=$(option F persistdir /var/lib/maxscale/maxscale.cnf.d); [ -r "$root$file" ] || echo unread
 for path in "$root$file" "$root$file.d" "$root$saved" "$root$(option D datadir /var/lib/maxscale)/maxscale.cnf.d"; do
  [ -e "$path" ] || { parent=$(dirname "$path"); [ ! -e "$parent" ] || [ -x "$parent" ] || echo unread; continue; }
  find -L "$path" -type f \( -name '*.cnf' -o -path "$root$file" \) -exec sed -En '/^\s*(\[|(${roleSettings}|module|config_sync_cluster|load_persisted_configs|persist_runtime_changes)\s*=)/p' {} + 2>/dev/null || echo unread; echo
 done
done; echo end`;

/**
 * Returns true if no MaxScale on the host changes roles, from output such as:
 * ```
 * process
 * [Monitor]
 * module=mariadbmon
 * auto_failover=false
 * end
 * ```
 */
export function parseOnlyRoutes(text: string): boolean {
  // With these settings, the files need not show the configuration that is in effect.
  const isElsewhere =
    /^\s*(?:config_sync_cluster *= *[\w$]|(?:load_persisted_configs|persist_runtime_changes) *= *(?:false|off|no|0))/im.test(
      text,
    );
  if (isElsewhere || /^unread$/m.test(text) || !text.startsWith("process") || !text.trimEnd().endsWith("end"))
    throw new ValueUnavailableError(createMessage("mysql/maxscale-not-read"));
  const isOn = new RegExp(String.raw`^\s*(?:${roleSettings})\s*=(?!\s*(?:false|off|no|0|log)\s*$)`, "im");
  return text.split(/^process$/m).every((files) => {
    const sections = new Map<string, string>();
    for (const section of files.split(/^\s*\[/m)) {
      const name = section.slice(0, section.indexOf("]"));
      // A saved monitor is complete, and replaces the one in the main file.
      sections.set(name, /^\s*module\s*=/m.test(section) ? section : `${sections.get(name) ?? ""}\n${section}`);
    }
    return ![...sections.values()].some((section) => isOn.test(section));
  });
}

export function createMaxscaleProbe(runAs?: "root"): Probe<boolean> {
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", maxscaleScript], ...(runAs !== undefined && { runAs }) } },
    parse: parseOnlyRoutes,
    asked: "for-recoveries",
    isNeeded: (others) => getValue<readonly string[]>(others, "managers")?.includes("maxscale") === true,
  };
}
