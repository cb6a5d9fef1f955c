import type { HdfsDaemonKind } from "./settings";
import {
  findFailoverController,
  isNameNodeAddress,
  countJournalNodes,
  dataNodeHeartbeatWarningMs,
  type HdfsSnapshot,
} from "./snapshot";

/** Returns the addresses of NameNodes that DataNodes report to but that are not in the inventory. */
export function listUnmonitoredNameNodes({ nameNodes, dataNodes }: HdfsSnapshot, isActive: boolean): readonly string[] {
  const heartbeats = dataNodes.flatMap(({ answer }) => (answer.kind === "value" ? answer.value.nameNodes : []));
  const others = new Set(
    dataNodes.flatMap(({ answer }) => (answer.kind === "value" ? answer.value.nameNodeAddresses : [])),
  );
  // If Evenkeel monitors at least as many NameNodes as the DataNodes know of, assume that all are monitored. An address
  // that matches none of them is then taken to be an alias.
  if (others.size <= nameNodes.length) return [];
  return [...others].filter(
    (address) =>
      !nameNodes.some(({ memberConfig }) => isNameNodeAddress(memberConfig, address)) &&
      // If `isActive` is set, keep only the NameNodes that may be active. That includes a NameNode whose state no
      // DataNode reports, as is always the case before Hadoop 3.3.5.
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
  const uncontrolled = nameNodes.filter(
    (one) =>
      one.fencing.kind === "value" && one.fencing.value.isAutomatic && findFailoverController(snapshot, one) === null,
  );
  return [
    ...listUnmonitoredNameNodes(snapshot, false).map((name) => ({ kind: "namenode", name }) as const),
    ...uncontrolled.map(({ node }) => ({ kind: "zkfc", name: node }) as const),
    ...unknownJournals.map((name) => ({ kind: "journalnode", name }) as const),
  ];
}
