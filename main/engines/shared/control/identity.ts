import { quoteShellArgs } from "../../../remote/ssh/quote";
import { getUnderlyingProcessControl, type ServiceControl } from "./service-control";
import { isGenericLauncherUnit } from "./systemd";
import { listPossibleUnits } from "./bootstrap-unit";

/**
 * Builds a shell test that succeeds if the process at the /proc path `directory` belongs to the member's systemd unit
 * or container. Returns null if neither can identify the member. The test uses only builtins.
 */
export function buildProcessInServiceTest(control: ServiceControl | null, directory: string): string | null {
  const direct = getUnderlyingProcessControl(control);
  const has = (file: string, patterns: string): string =>
    `{ ek_has=; while read -r ek_line; do case $ek_line in ${patterns}) ek_has=1; break;; esac; done <"${directory}/${file}"; [ "$ek_has" ]; }`;
  if (direct?.kind === "systemd") {
    if (isGenericLauncherUnit(direct.unit)) return null;
    const manager = direct.user === undefined ? "" : `*/user@${direct.user.uid}.service`;
    const groups = listPossibleUnits(direct).map((unit) => `${manager}*/${quoteShellArgs([unit])}`);
    return has("cgroup", groups.map((group) => `${group}|${group}/*`).join("|"));
  }
  if (direct?.kind !== "container") return null;
  const { id, mountMarks, unit, runtime } = direct.container;
  const byId = id === "" ? [] : ["cgroup", "mountinfo"].map((file) => has(file, `*${quoteShellArgs([id])}*`));
  // Also match the container by its volumes, because Compose, systemd or Kubernetes can recreate it with a new ID.
  const byMounts = mountMarks.map((mark) => has("mountinfo", `*${quoteShellArgs([` ${mark} `])}*`)).join(" && ");
  if (byMounts !== "") return `{ ${[...byId, `{ ${byMounts}; }`].join(" || ")}; }`;
  const keepsId = id !== "" && unit === undefined && runtime !== "other" && control?.kind !== "managed";
  return keepsId ? `{ ${byId.join(" || ")}; }` : null;
}

/**
 * Lists the strings that identify the member's process in /proc/PID/cmdline. Arguments are joined without separators,
 * as `buildReadCommandLineScript` reads them.
 */
export function listProcessIdentifyingArguments(control: ServiceControl | null): readonly string[] {
  const direct = getUnderlyingProcessControl(control);
  if (direct?.kind !== "plain" && direct?.kind !== "script") return [];
  if (direct.match !== undefined) return direct.match;
  // Identify the process by its full command line only if Evenkeel starts it with exactly these arguments, or if a
  // similar server runs on the same host (`hasTwin`). Otherwise the arguments are unreliable, because another tool may
  // start the server with different ones.
  return direct.kind === "plain" && (direct === control || direct.hasTwin) ? [direct.argv.join("")] : [];
}
