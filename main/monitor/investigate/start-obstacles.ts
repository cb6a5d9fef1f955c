// Checks before a plan's approval that the servers it starts have a disk that they can write.
import { createWarning, type Warning } from "../../../contract/model/warning";
import type { Cluster } from "../../../contract/model/inventory";
import type { Engine } from "../../engines/api/engine";
import type { InvestigatedServer } from "../../engines/api/investigation";
import type { SettingFields } from "../../engines/api/member";
import {
  findFileSystemObstacle,
  findPathObstacle,
  listDirectories,
} from "../../engines/shared/investigate/check-paths";
import { createPathStateProbe, listHostPaths, type PathState } from "../../engines/shared/investigate/path-state";
import { createOnDemandReader } from "../activity/server-load";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { Probes } from "../../remote/probe/probe";
import type { Services } from "../../services";
import { createAccessGuard } from "./guarded-access";

type StartedServer = Pick<InvestigatedServer, "member" | "node" | "control" | "account" | "files">;

/** A server's first writes, such as a new log segment or its recovery, need about this much. */
const scarceBelowBytes = 64 << 20;
/** A small file system that is mostly empty is as it was meant to be. */
const scarceAboveRatio = 0.95;

/**
 * Returns warnings, not blockers: some servers start on a full disk, or with one of several disks, and a unit may correct
 * an owner before the start.
 */
export async function listStartObstacles<F extends SettingFields, P extends Probes, S>(
  deps: Pick<Services, "access" | "wire" | "clock">,
  { engine, cluster, snapshot }: { engine: Engine<F, P, S>; cluster: Cluster; snapshot: S },
  members: readonly string[],
): Promise<readonly Warning[]> {
  const { diagnostics } = engine.health;
  if (diagnostics === undefined) return [];
  const guard = createAccessGuard(() => deps.clock.monotonicMs());
  const rules = { mayPrompt: false, findStopReason: () => null };
  const read = createOnDemandReader({ ...deps, access: { node: (name) => guard(deps.access.node(name), rules) } });
  const checks = cluster.members
    .filter(({ member }) => members.includes(member))
    .map((one) => {
      const memberConfig = buildMemberConfig(engine, one);
      const { member, node, settings } = memberConfig;
      const [control, account] = [String(settings["control"] ?? ""), String(settings["account"] ?? "")];
      return checkServer(read, {
        member,
        node,
        control,
        account,
        files: diagnostics.listFiles(memberConfig, snapshot),
      });
    });
  return (await Promise.all(checks)).flat();
}

async function checkServer(
  read: ReturnType<typeof createOnDemandReader>,
  server: StartedServer,
): Promise<readonly Warning[]> {
  const { member, node } = server;
  const paths = listHostPaths(server, listDirectories(server));
  if (paths.length === 0) return [];
  const asServer = await read(node, createPathStateProbe(server, paths));
  if (asServer.kind === "value") return describeObstacles(server, asServer.value, findPathObstacle);
  // The login's own rights say nothing about the server's, but it sees the same file systems.
  const isRefused = asServer.reason.code === "investigate/no-sudo";
  const asLogin = isRefused ? await read(node, createPathStateProbe(server, paths, "login")) : asServer;
  if (asLogin.kind === "value") return describeObstacles(server, asLogin.value, findFileSystemObstacle);
  return [createWarning("investigate/start.unchecked", ["start-fails unchecked"], { member, node })];
}

export function describeObstacles(
  server: StartedServer,
  states: readonly PathState[],
  findObstacle: typeof findPathObstacle,
): readonly Warning[] {
  const { member, node } = server;
  const [obstacle] = states.flatMap((state) => findObstacle(server, state) ?? []);
  if (obstacle !== undefined) {
    const { message, repair } = obstacle;
    return [
      createWarning("investigate/start.obstacle", ["start-fails now"], {
        ...message.facts,
        obstacle: message.code,
        repair: repair?.code ?? "",
      }),
    ];
  }
  const scarce = states
    .flatMap(({ fileSystem }) => fileSystem ?? [])
    .find(
      ({ usedBytes, freeBytes }) =>
        freeBytes < scarceBelowBytes && usedBytes / (usedBytes + freeBytes) > scarceAboveRatio,
    );
  if (scarce === undefined) return [];
  return [
    createWarning("investigate/start.little-space", ["start-fails eventually"], {
      member,
      node,
      mountedOn: scarce.mountedOn,
      freeBytes: scarce.freeBytes,
    }),
  ];
}
