// The role in which a server comes up, and whether a new role can be saved.
import { type Message, createMessage } from "../../../../../../contract/i18n/message";
import type { Condition, PlanLookup, Step, HostPrerequisite } from "../../../../api/recovery";
import { buildHostOrContainerCommand } from "../../../../shared/control/container";
import { buildWrongRoleStop } from "../../../../shared/start/next-start/wrong-role";
import { createRoleCheck } from "../../../../shared/start/next-start/checks";
import type { RedisConfigFile } from "../../reading/config-file";
import { type RedisEngine, type RedisServer, getServerInfo } from "../../model/server";
import { buildTerminateCommand } from "../../reading/liveness";
import { checkCommandsAvailable, isOlderThan } from "../takeover/access";
import { formatAddress } from "../../model/address";
import { getRedisServiceControl } from "../../settings";
import { readServerFiles } from "./server-files";

/** Returns the master that the configuration names, as `host:port`, or an empty string if it names none. */
export function getSavedMasterAddress({ directives }: RedisConfigFile): string {
  const [host = "", port = ""] = (directives.get("replicaof") ?? "").split(/\s+/);
  return host === "" || host.toLowerCase() === "no" ? "" : formatAddress({ host, port: Number(port) });
}

/** Returns why CONFIG REWRITE would fail on a running server, if that is known. */
export function findRewriteObstacle(engine: RedisEngine, server: RedisServer, lookUp?: PlanLookup): Message | null {
  const { member, memberConfig } = server;
  const file = getServerInfo(server)?.configFile;
  if (file === "") return createMessage(`${engine}/unsaved.no-file`, { member });
  const refusal = checkCommandsAvailable(engine, server, "CONFIG REWRITE");
  if (refusal !== null || file === undefined) return refusal;
  // Since Redis 6.2, the file is replaced by renaming a new one in its directory.
  const script = `if [ -w ${isOlderThan(server, "6.2") ? '"$1"' : '"${1%/*}/"'} ]; then echo writable; else echo read-only; fi`;
  const argv = ["/bin/sh", "-c", script, "sh", file] as const;
  const command = buildHostOrContainerCommand(
    getRedisServiceControl(memberConfig),
    memberConfig.settings.account,
    argv,
    "running",
  );
  const access = lookUp?.(server.node, { ask: { kind: "run", command }, parse: (text) => text.trim() });
  return access?.kind === "value" && access.value === "read-only"
    ? createMessage(`${engine}/unsaved.by-server`, { member, file })
    : null;
}

/** A rolling restart starts the old master again, which must then come up as a replica. */
export function listUnsavedRoleBlockers(
  engine: RedisEngine,
  ...obstacles: readonly (Message | null)[]
): readonly Message[] {
  const causes = obstacles.filter((obstacle) => obstacle !== null);
  return causes.length === 0 ? [] : [createMessage(`${engine}/rolling-unsaved`), ...causes];
}

/** Stops a server that should have come up as a replica as soon as `isMaster` holds. */
export function stopIfMaster(
  engine: RedisEngine,
  server: RedisServer,
  isMaster: Condition,
): NonNullable<Step["wrongRole"]> {
  const stopped = createMessage(`${engine}/holds.stopped`, { member: server.member });
  return {
    when: [isMaster],
    stop: buildWrongRoleStop(server, stopped, { kind: "run", command: buildTerminateCommand(server.memberConfig) }),
  };
}

/** Returns the role in which a server outside a Redis Cluster would start, or null if it is unknown. */
export function findSavedRole(server: RedisServer, lookUp?: PlanLookup): "master" | "replica" | null {
  const files = readServerFiles(server, lookUp);
  if (files === null) return server.before?.info.replication?.role === "replica" ? "replica" : null;
  if (getSavedMasterAddress(files) !== "") return "replica";
  return files.isComplete ? "master" : null;
}

/** Checks that no entry script or start option gives the server another role than that of a replica. */
export function createReplicaRoleCheck(
  server: RedisServer,
  masterHosts: readonly string[],
  isAssignedAfterStart: boolean,
): HostPrerequisite {
  return createRoleCheck(server, {
    role: "follower",
    occasion: "start",
    leaderHosts: masterHosts,
    isAssignedAfterStart,
  });
}
