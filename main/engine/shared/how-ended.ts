import type { Command } from "../../ssh/access";
import { ParseError } from "../../probe/probe";
import { pairsOf } from "../../probe/parse/key-values";
import { showUnit } from "./control/systemd";
import { controlOf } from "./service-control";

/**
 * How a stopped member's process came to its end, as systemd tells. `asked`: somebody stopped it, or has not started it since the host did.
 * `kept-down`: systemd was to start it again, and gave it up. `starting`: it is about to. `untold`: nobody keeps it who would know.
 */
export type HowEnded = "crashed" | "asked" | "kept-down" | "starting" | "untold";

/** The command that asks; null where there is nobody to ask. */
export function askHowEnded(control: string): Command | null {
  const known = controlOf(control);
  return known?.kind === "systemd" ? showUnit(known, ["ActiveState", "Result", "ExecMainStatus", "Restart"]) : null;
}

/** Java ends so on SIGTERM, everything else that does not heed it by the signal itself. */
const onRequest = new Set(["0", "15", "143"]);

/**
 * What was too slow to stop is killed in the end, with the result `timeout`.
 * ```
 * ActiveState=failed
 * Result=signal
 * ExecMainStatus=9
 * Restart=no
 * ```
 */
export function parseHowEnded(text: string): HowEnded {
  const told = pairsOf(text);
  const [state, result, status, restart] = ["ActiveState", "Result", "ExecMainStatus", "Restart"].map((name) =>
    told.get(name),
  );
  if (state === undefined || result === undefined || status === undefined) throw new ParseError("how it ended", text);
  if (state !== "failed" && state !== "inactive") return "starting";
  if (result === "success" || result === "timeout" || onRequest.has(status)) return "asked";
  return restart === "no" ? "crashed" : "kept-down";
}
