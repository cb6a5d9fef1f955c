// Warns before a start that the server's last one failed on a configuration file that has not changed since.
import { posix } from "node:path";
import { listExitedMembers, selectExitCauseLines } from "../../../contract/logic/exit-cause";
import { getLineBody } from "../../../contract/logic/log-entries";
import { parseLogHead } from "../../../contract/logic/log-head";
import { redact } from "../../../contract/logic/redact";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { LogLine } from "../../../contract/model/logs";
import { createWarning, type Warning } from "../../../contract/model/warning";
import type { Engine } from "../../engines/api/engine";
import type { LogExcerpt } from "../../engines/api/investigation";
import type { SettingFields } from "../../engines/api/member";
import { listHostPaths } from "../../engines/shared/investigate/path-state";
import { createOnDemandReader } from "../activity/server-load";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { Probe, Probes } from "../../remote/probe/probe";
import type { Services } from "../../services";

interface RejectedFileDeps extends Pick<Services, "access" | "wire" | "clock"> {
  readonly assessment: Assessment | null;
  readonly readLog: (clusterId: string, member: string) => Promise<LogExcerpt>;
}

const maxErrorLength = 300;

/** What cannot be read gives no warning, because the plan does not claim that the start will work. */
export async function listRejectedFiles<F extends SettingFields, P extends Probes, S>(
  deps: RejectedFileDeps,
  { engine, cluster, snapshot }: { engine: Engine<F, P, S>; cluster: Cluster; snapshot: S },
  started: readonly string[],
): Promise<readonly Warning[]> {
  const exited = listExitedMembers(deps.assessment?.findings ?? []);

  async function checkMember(one: Member): Promise<readonly Warning[]> {
    const memberConfig = buildMemberConfig(engine, one);
    const { member, node, settings } = memberConfig;
    const owner = { control: String(settings["control"] ?? ""), account: String(settings["account"] ?? "") };
    const paths = listHostPaths(
      owner,
      engine.health.diagnostics?.listFiles(memberConfig, snapshot).configuration ?? [],
    );
    if (paths.length === 0) return [];
    const rejection = findRejection((await deps.readLog(cluster.clusterId, member)).lines, paths);
    if (rejection === null) return [];
    const { path, atMs, error } = rejection;
    const age = await createOnDemandReader(deps)(node, createChangeAgeProbe(path));
    if (age.kind !== "value" || deps.clock.nowMs() - age.value > atMs + 1_000) return [];
    return [createWarning("logs/start.file-unchanged", ["start-fails now"], { member, path, error, at: atMs })];
  }

  const checked = cluster.members.filter(({ member }) => started.includes(member) && exited.includes(member));
  return (await Promise.all(checked.map(checkMember))).flat();
}

/** Only the last line of an exit counts, because an outer error may name the file that was merely being read. */
export function findRejection(
  log: readonly LogLine[],
  paths: readonly string[],
): { path: string; atMs: number; error: string } | null {
  const line = selectExitCauseLines(log).at(-1);
  const path = paths.find((one) => line?.text.includes(posix.basename(one)));
  if (line?.at == null || path === undefined) return null;
  const { message } = parseLogHead(redact(getLineBody(line)));
  return { path, atMs: line.at, error: message.slice(0, maxErrorLength) };
}

/** Parses the host's time and that of the file's last change, which may be one of its owner or mode. */
function createChangeAgeProbe(path: string): Probe<number> {
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", 'date +%s && stat -L -c %Z -- "$1"', "sh", path] } },
    parse: (text) => {
      const [nowSeconds, changedSeconds] = text.trim().split("\n").map(Number);
      if (nowSeconds === undefined || changedSeconds === undefined) throw new Error("stat printed no time");
      return (nowSeconds - changedSeconds) * 1_000;
    },
  };
}
