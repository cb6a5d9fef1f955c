// Finds the servers whose failed requests Evenkeel could miss. It reads logs, so it is no part of a poll.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import type { Cluster } from "../../../contract/model/inventory";
import type { BlindSpot } from "../../../contract/model/preflight";
import type { ServerActivity } from "../../engines/api/activity";
import { findBlindSpot } from "../activity/error-log";
import type { Services } from "../../services";
import { createRecentLogReader } from "./recent-log";

/** Uses the last poll, if there is one. Servers with the same reason are one entry. */
export async function listBlindSpots(deps: Services, cluster: Cluster): Promise<BlindSpot[]> {
  const { clusterId } = cluster;
  if (deps.monitor.findLastReadings(clusterId) === undefined) await deps.monitor.refresh(clusterId);
  const readings = deps.monitor.findLastReadings(clusterId);
  if (readings === undefined) return [];
  const servers = deps
    .getEngineForCluster(cluster)
    .open((engine) => engine.activity?.describeServers?.(engine.reading.snapshot(readings)) ?? []);
  const readLog = createRecentLogReader(deps, (id) => deps.monitor.latest(id));

  async function findReason(server: ServerActivity): Promise<Message | null> {
    // A server that cannot be read has a finding of its own, and its host may hang.
    const needsLog = server.parseLoggedError !== undefined && server.counters.kind === "value";
    return server.blindSpot ?? (needsLog ? findBlindSpot(server, await readLog(clusterId, server.member)) : null);
  }

  const reasons = await Promise.all(servers.map(findReason));
  const blind = servers.flatMap(({ member }, at) => (reasons[at] ? [{ member, reason: reasons[at] }] : []));
  return groupBy(blind, ({ reason }) => JSON.stringify(reason)).map((same) => {
    const { code, facts } = same[0].reason;
    const members = same.map(({ member }) => member).join(", ");
    return {
      problem: createMessage("assess/blind.servers", { ...facts, members, reason: code }),
      remedy: { code: `${code}.remedy`, facts },
    };
  });
}
