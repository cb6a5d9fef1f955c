import type { FindingGroup } from "../../api/findings";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { detectUnregisteredWorkers, getProcessAgeMs } from "../../shared/hadoop/registration";
import { checkReservedSpace, checkDataNodeDisk } from "./diagnostics/blocks";
import { checkRegistration } from "./diagnostics/data-nodes";
import type { ReportedDataNodeStatus } from "../reading/name-node";
import { listServingDataNodes } from "../model/offline-data-nodes";
import { findActiveNameNode, findDataNodeMemberName, getActiveNameNodeStatus, type HdfsSnapshot } from "../snapshot";
import { wholeClusterResource, each } from "./rules";

/** The NameNode places a block only where a whole block fits. This is the default block size. */
const blockBytes = 128 << 20;
/** A disk this empty is small rather than full, and its cluster probably uses smaller blocks. */
const smallDiskFreeRatio = 0.05;

function isFull({ space }: ReportedDataNodeStatus): boolean {
  return space !== null && space.remainingBytes <= Math.min(blockBytes, space.capacityBytes * smallDiskFreeRatio);
}

/** Rules that check whether the running daemons provide usable and durable storage. */
export const usableStorageFindings = {
  "hdfs/NoSpaceForBlocks": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["hdfs/SpaceShort", "hdfs/DataNodeFull"],
    checks: [checkReservedSpace, checkDataNodeDisk],
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      const writable = listServingDataNodes(snapshot).filter(({ state }) => state === "In Service");
      if (active === null || writable.length === 0 || !writable.every(isFull)) return [];
      return [{ subject: wholeClusterResource, facts: {}, evidence: [active.answer.evidence.id] }];
    },
  },
  "hdfs/DataNodeNotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkRegistration],
    find: (snapshot) => {
      const [master, view] = [findActiveNameNode(snapshot), getActiveNameNodeStatus(snapshot)];
      if (master === null || view === null) return [];
      const listed = view.dataNodes.map((one) => findDataNodeMemberName(snapshot, one));
      return detectUnregisteredWorkers(snapshot.dataNodes, { master, servingMs: getProcessAgeMs(master), listed });
    },
  },
  // This is Hadoop's default location.
  "hdfs/MetadataInTmp": {
    level: "watch",
    consequences: ["data-lost on-restart"],
    find: each(({ kind, memberConfig: { settings } }) => {
      const directories = kind === "namenode" ? splitCommaList(settings.nameDirectories) : [];
      return directories.length > 0 && directories.every((path) => path.startsWith("/tmp/"))
        ? { facts: { directories: directories.join(", ") }, of: "liveness" }
        : null;
    }),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
