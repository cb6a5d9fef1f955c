// Reads from a host whether a server's unit has the start check.
import { ParseError, type Probe } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { findContainer } from "../../control/container";
import { parseServiceControl } from "../../control/service-control";
import { dropInVersionLine, getDropInPath } from "./script";

/** An `outdated` check lets a primary start after a minute without any answer. No boot starts a transient unit, so it is `unsupported`. */
export type InstalledCheck = "installed" | "outdated" | "missing" | "unsupported";

/** Returns the system unit that a `control` setting names, or null if the server is started in another way. */
export function findSystemUnit(setting: string): string | null {
  const control = parseServiceControl(setting);
  if (control?.kind !== "systemd" || control.user !== undefined || findContainer(control) !== null) return null;
  return /^[\w@.:-]+$/.test(control.unit) ? control.unit.replace(/(\.service)?$/, ".service") : null;
}

/** The script uses only builtins, so that routine polls may run it. */
export function createInstalledCheckProbe(unit: string): Probe<InstalledCheck> {
  const [file, version] = [quoteShellArgs([getDropInPath(unit)]), quoteShellArgs([dropInVersionLine])];
  const compare = `IFS= read -r ek_line <${file} && if [ "$ek_line" = ${version} ]; then echo installed; else echo outdated; fi`;
  const transient = quoteShellArgs([`/run/systemd/transient/${unit}`]);
  return {
    ask: {
      kind: "read",
      script: `if [ -s ${file} ]; then ${compare}; elif [ -e ${transient} ]; then echo unsupported; else echo missing; fi`,
    },
    parse: parseInstalledCheck,
  };
}

function parseInstalledCheck(text: string): InstalledCheck {
  const word = text.trim();
  if (word === "installed" || word === "outdated" || word === "missing" || word === "unsupported") return word;
  throw new ParseError("the state of the start check", text);
}
