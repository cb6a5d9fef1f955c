// Finds the configuration files of a server that were modified shortly before a finding.
import type { Probe } from "../../../remote/probe/probe";
import type { Inquiry, InvestigatedServer } from "../../api/investigation";
import { getUnderlyingProcessControl, parseServiceControl } from "../control/service-control";
import { listHostPaths } from "./path-state";

export interface EditedFile {
  readonly node: string;
  readonly path: string;
  readonly at: number;
}

export const changeWindowMs = 60 * 60_000;

/** Lists the newest first. */
export async function listEditedFiles(
  { read, nowMs, finding }: Inquiry<unknown>,
  server: InvestigatedServer,
): Promise<readonly EditedFile[]> {
  const { node } = server;
  const paths = [...listHostPaths(server, server.files.configuration), ...listUnitFiles(server)];
  if (paths.length === 0) return [];
  const reading = await read(node, createFileAgeProbe(paths));
  // The list only adds hints, and claims nowhere that nothing else changed.
  if (reading.kind !== "value") return [];
  return reading.value
    .map(({ path, ageMs }) => ({ node, path, at: nowMs - ageMs }))
    .filter(({ at }) => at >= finding.firstSeenAt - changeWindowMs)
    .sort((one, other) => other.at - one.at);
}

/** Lists the files that `systemctl edit` writes, with and without `--full`. */
function listUnitFiles({ control }: InvestigatedServer): readonly string[] {
  const service = getUnderlyingProcessControl(parseServiceControl(control));
  if (service?.kind !== "systemd" || service.user !== undefined) return [];
  const path = `/etc/systemd/system/${service.unit}`;
  return [path, `${path}.d/override.conf`];
}

/** Parses the host's time, followed by lines such as `1798578000 /etc/redis/redis.conf`. */
function createFileAgeProbe(paths: readonly string[]): Probe<readonly { path: string; ageMs: number }[]> {
  // Some of the files are optional, and stat fails for those that do not exist.
  const script = 'date +%s; stat -L -c "%Y %n" -- "$@" 2>/dev/null || true';
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", script, "sh", ...paths] } },
    parse: (text) =>
      [...text.matchAll(/^(\d+) (\/.*)$/gm)].map(([, seconds, path = ""]) => ({
        path,
        ageMs: (Number.parseInt(text, 10) - Number(seconds)) * 1000,
      })),
  };
}
