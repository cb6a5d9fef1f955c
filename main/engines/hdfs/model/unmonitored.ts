import type { HdfsDaemonKind } from "../settings";
import {
  findFailoverController,
  isNameNodeAddress,
  listElectableNameNodes,
  countJournalNodes,
  dataNodeHeartbeatWarningMs,
  type HdfsSnapshot,
} from "../snapshot";

/** Returns the addresses of NameNodes that DataNodes report to but that are not in the inventory. */
export function listUnmonitoredNameNodes({ nameNodes, dataNodes }: HdfsSnapshot, isActive: boolean): readonly string[] {
  const heartbeats = dataNodes.flatMap(({ answer }) => (answer.kind === "value" ? answer.value.nameNodes : []));
  const others = new Set(
    dataNodes.flatMap(({ answer }) => (answer.kind === "value" ? answer.value.nameNodeAddresses : [])),
  );
  // If Evenkeel monitors at least as many NameNodes as the DataNodes report, assume that it monitors all of them. An
  // unrecognized address is then just another name for a monitored NameNode.
  if (others.size <= nameNodes.length) return [];
  return [...others].filter(
    (address) =>
      !nameNodes.some(({ memberConfig }) => isNameNodeAddress(memberConfig, address)) &&
      // If the caller wants only NameNodes that may be active (`isActive`), keep those that a DataNode reports as
      // active and those whose state no DataNode reports. Before Hadoop 3.3.5, DataNodes never report the state.
      (!isActive ||
        !heartbeats.some((one) => one.address === address) ||
        heartbeats.some(
          (one) => one.address === address && one.state === "active" && one.silentMs < dataNodeHeartbeatWarningMs,
        )),
  );
}

/** Lists the daemons that the cluster's configuration or members refer to but that are not in the inventory. */
export function listUnmonitoredDaemons(
  snapshot: HdfsSnapshot,
): readonly { readonly kind: HdfsDaemonKind; readonly name: string }[] {
  const { nameNodes, journalNodes } = snapshot;
  const journals = new Set(nameNodes.flatMap(({ memberConfig }) => memberConfig.settings.journalNodes.split(",")));
  const known = new Set(["", ...journalNodes.map(({ memberConfig }) => memberConfig.settings.name)]);
  const unknownJournals =
    journalNodes.length < countJournalNodes(snapshot) ? [...journals].filter((name) => !known.has(name)) : [];
  const uncontrolled = listElectableNameNodes(snapshot).filter(
    (one) =>
      one.fencing.kind === "value" && one.fencing.value.isAutomatic && findFailoverController(snapshot, one) === null,
  );
  return [
    ...listUnmonitoredNameNodes(snapshot, false).map((name) => ({ kind: "namenode", name }) as const),
    ...uncontrolled.map(({ node }) => ({ kind: "zkfc", name: node }) as const),
    ...unknownJournals.map((name) => ({ kind: "journalnode", name }) as const),
  ];
}
