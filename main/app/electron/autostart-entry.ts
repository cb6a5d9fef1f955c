// Manages Evenkeel's .desktop file in the user's autostart directory. Linux desktops start the programs listed there at
// login.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export function getAutostartPath(configDirectory: string): string {
  return join(configDirectory, "autostart", "evenkeel.desktop");
}

/**
 * Returns true if the Linux autostart file exists and is not disabled. Desktops disable an entry by adding
 * `Hidden=true` or `X-GNOME-Autostart-enabled=false` instead of deleting the file.
 */
export function isAutostartEnabled(path: string): boolean {
  return existsSync(path) && !/^(?:Hidden=true|X-GNOME-Autostart-enabled=false)\s*$/m.test(readFileSync(path, "utf8"));
}

/** Writes the Linux autostart file that runs `command` at login, or deletes the file if `command` is null. */
export function writeAutostartEntry(path: string, command: readonly string[] | null): void {
  if (command === null) return rmSync(path, { force: true });
  mkdirSync(dirname(path), { recursive: true });
  const keys = ["Type=Application", "Name=Evenkeel", "Icon=evenkeel", `Exec=${command.map(quoteArgument).join(" ")}`];
  writeFileSync(path, ["[Desktop Entry]", ...keys, ""].join("\n"));
}

/**
 * Quotes an argument for the Exec line of a .desktop file. The Desktop Entry Specification requires two rounds of
 * escaping: one inside the quotes, and one for the whole value.
 */
function quoteArgument(argument: string): string {
  if (/^[\w./-]+$/.test(argument)) return argument;
  return `"${argument.replace(/["`$\\]/g, "\\$&")}"`.replaceAll("\\", "\\\\").replaceAll("%", "%%");
}
