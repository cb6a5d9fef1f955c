import { quoteShellArgs } from "../../../ssh/quote";
import { findDirectControl, type ServiceControl } from "../service-control";
import { isGeneralPurposeUnit } from "./systemd";

/**
 * Builds a shell test, using only builtins, that succeeds if the process at the /proc path `directory` (such as `$p`)
 * is in the member's unit or container. Returns null if the control method does not identify processes that way.
 */
export function buildProcessOwnerTest(control: ServiceControl | null, directory: string): string | null {
  const direct = findDirectControl(control);
  const has = (file: string, patterns: string): string =>
    `{ ek_has=; while read -r ek_line; do case $ek_line in ${patterns}) ek_has=1; break;; esac; done <"${directory}/${file}"; [ "$ek_has" ]; }`;
  if (direct?.kind === "systemd") {
    if (isGeneralPurposeUnit(direct.unit)) return null;
    const unit = `${direct.user === undefined ? "" : `*/user@${direct.user.uid}.service`}*/${quoteShellArgs([direct.unit])}`;
    return has("cgroup", `${unit}|${unit}/*`);
  }
  if (direct?.kind !== "container") return null;
  const { id, mountMarks, unit, runtime } = direct.container;
  const byId = id === "" ? [] : ["cgroup", "mountinfo"].map((file) => has(file, `*${quoteShellArgs([id])}*`));
  // Compose, a unit or a kubelet recreates the container under another ID, with the same volumes.
  const byMounts = mountMarks.map((mark) => has("mountinfo", `*${quoteShellArgs([` ${mark} `])}*`)).join(" && ");
  if (byMounts !== "") return `{ ${[...byId, `{ ${byMounts}; }`].join(" || ")}; }`;
  const keepsId = id !== "" && unit === undefined && runtime !== "other" && control?.kind !== "managed";
  return keepsId ? `{ ${byId.join(" || ")}; }` : null;
}

/** Lists the fragments that the member's command line must contain. The shell reads that line without its separators. */
export function listCommandFragments(control: ServiceControl | null): readonly string[] {
  const direct = findDirectControl(control);
  if (direct?.kind !== "plain" && direct?.kind !== "script") return [];
  if (direct.match !== undefined) return direct.match;
  // Another tool may start the server with other arguments, so they count only if they distinguish two servers.
  return direct.kind === "plain" && (direct === control || direct.hasTwin) ? [direct.argv.join("")] : [];
}
