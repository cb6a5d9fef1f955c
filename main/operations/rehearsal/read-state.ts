import type { Cluster } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import { findEngine } from "../../engines/find-engine";
import type { SendQuery, SettingRules, SettingSource } from "../../engines/shared/verify/api";
import { createConcurrencyLimiter } from "../../base/limiter";
import type { Monitor } from "../../monitor/poll/monitor";
import { RecoveryError } from "../../recovery/runner/recovery-error";
import { selectComparedSettings, type ServerSettings } from "../../monitor/verify/drift";
import type { ClusterState } from "./compare";

const maxConcurrentServers = 8;
const maxSlotHoldMs = 5_000;

export async function readClusterState(monitor: Monitor, send: SendQuery, cluster: Cluster): Promise<ClusterState> {
  const { clusterId, name } = cluster;
  await monitor.refresh(clusterId);
  const [assessment, members] = [monitor.latest(clusterId), monitor.findLastReadings(clusterId)];
  if (assessment === null || members === undefined)
    throw new RecoveryError("refused", createMessage("request/nothing-read-yet", { cluster: name }));
  const { rules, sources } = findEngine(cluster).open((engine) => {
    const comparison = engine.verify;
    const all = comparison?.listSettingSources(engine.reading.snapshot(members), send) ?? [];
    return { rules: comparison?.settings ?? { consequences: {} }, sources: all.filter((one) => "readRunning" in one) };
  });
  const limiter = createConcurrencyLimiter(maxConcurrentServers);
  const read = await Promise.all(
    sources.map((one) => limiter.run(() => readRunningSettings(one, rules), maxSlotHoldMs)),
  );
  return {
    assessment,
    rules,
    settings: read.filter((one) => one !== null),
    unread: sources.filter((_source, at) => read[at] === null).map(({ member }) => member),
  };
}

/** Returns null if they cannot be read. The result then says that this server was not compared. */
async function readRunningSettings(source: SettingSource, rules: SettingRules): Promise<ServerSettings | null> {
  const values = await source.readRunning?.().catch(() => undefined);
  if (values === undefined || values.size === 0) return null;
  const { member, group } = source;
  return { member, group, values: selectComparedSettings(values, rules), isFromFile: false, atRestart: new Map() };
}
