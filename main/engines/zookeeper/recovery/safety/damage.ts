import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import type { ZookeeperServer } from "../../snapshot";
import { readDataFiles, readEpochFile } from "./history";

/** Lists the faults for which a server exits with "Unable to load database on disk". */
export function listDataFaults(server: ZookeeperServer, lookUp: PlanLookup): readonly Message[] {
  const { member, srvr } = server;
  const files = readDataFiles(server, lookUp);
  if (files.kind !== "files") return [];
  const { directory, logs, snapshots, emptyLogs } = files;
  const [current, accepted] = ["currentEpoch", "acceptedEpoch"].map((name) =>
    readEpochFile(server, lookUp, `${directory}/${name}`),
  );
  const written = Math.max(0, ...[...logs, ...snapshots].map(({ zxid: [epoch = 0] }) => epoch));
  // A standalone 3.4 server takes no snapshot until its first log is full.
  const needsSnapshot = current !== undefined || (srvr.kind === "value" && !srvr.value.version.startsWith("3.4."));
  return [
    ...(needsSnapshot && logs.length > 0 && snapshots.length === 0
      ? [createMessage("zookeeper/snapshot-missing", { member, directory })]
      : []),
    ...(current !== undefined && (current < written || current > (accepted ?? current))
      ? [createMessage("zookeeper/epochs-inconsistent", { member, directory })]
      : []),
    ...emptyLogs.map((path) => createMessage("zookeeper/log-empty", { member, path })),
  ];
}
