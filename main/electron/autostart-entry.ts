// Linux desktops start the programs that have a desktop entry in the user's autostart directory.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export function getAutostartPath(configDirectory: string): string {
  return join(configDirectory, "autostart", "evenkeel.desktop");
}

/** A desktop's own settings turn an entry off with one of these keys, and leave the file in place. */
export function isAutostartEnabled(path: string): boolean {
  return existsSync(path) && !/^(?:Hidden=true|X-GNOME-Autostart-enabled=false)\s*$/m.test(readFileSync(path, "utf8"));
}

/** A null command removes the entry. */
export function writeAutostartEntry(path: string, command: readonly string[] | null): void {
  if (command === null) return rmSync(path, { force: true });
  mkdirSync(dirname(path), { recursive: true });
  const keys = ["Type=Application", "Name=Evenkeel", "Icon=evenkeel", `Exec=${command.map(quoteArgument).join(" ")}`];
  writeFileSync(path, ["[Desktop Entry]", ...keys, ""].join("\n"));
}

/** The Desktop Entry Specification escapes twice: inside the quotes, and then the whole value as a string. */
function quoteArgument(argument: string): string {
  if (/^[\w./-]+$/.test(argument)) return argument;
  return `"${argument.replace(/["`$\\]/g, "\\$&")}"`.replaceAll("\\", "\\\\").replaceAll("%", "%%");
}
