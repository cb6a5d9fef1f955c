// How the findings are investigated.
import type { Check, EngineDiagnostics, ServerFiles } from "../../api/investigation";
import { checkEach, createCause, selectSubject } from "../../shared/investigate/causes";
import { checkExit } from "../../shared/investigate/check-exit";
import { checkLogs } from "../../shared/investigate/check-logs";
import { checkProcesses } from "../../shared/investigate/check-peers";
import { checkServerDisk } from "../../shared/investigate/check-server-disk";
import { declareInvestigations } from "../../shared/investigate/declare";
import { listExitChecks } from "../../shared/process/exit-checks";
import { findFullDisk } from "../health/load";
import type { SearchMemberConfig, searchSettings } from "../settings";
import type { SearchSnapshot } from "../snapshot";
import { checkAllocation } from "./allocation";
import { checkScrollHolders, checkShardHolders } from "./holders";
import { checkBusyIndices, checkHeapUse, checkPendingTasks, checkRebalancing } from "./load";
import { joinChecks, noMasterChecks } from "./membership";
import { unindexedWrites } from "../activity";

function listFiles({ settings: { dataDirectory, configFile } }: SearchMemberConfig): ServerFiles {
  const heapDumps = { pattern: /\.hprof$/, content: "elasticsearch/content.heap-dumps" } as const;
  // Version 8 has no `nodes` directory between the data directory and `indices`.
  const shards = { pattern: /^(?:nodes|indices)$/, content: "elasticsearch/content.shards" } as const;
  return {
    directories: [{ path: dataDirectory, content: "investigate/content.data", entries: [shards, heapDumps] }],
    configuration: configFile === "" ? [] : [configFile, configFile.replace(/[^/]*$/, "jvm.options")],
  };
}

const exitChecks = listExitChecks<SearchSnapshot>("elasticsearch", [checkExit()]);
const processCheck = checkProcesses<SearchSnapshot>(({ nodes }) => nodes);

const checkDisk: Check<SearchSnapshot> = (inquiry) =>
  checkEach(selectSubject(inquiry), (server) =>
    checkServerDisk(inquiry, server, [String(inquiry.finding.facts["path"])]),
  );

/** The server sets the block at the flood stage, and lifts it only below the high watermark. */
const checkDiskBlock: Check<SearchSnapshot> = ({ snapshot }) => {
  const full = snapshot.nodes.filter((node) => (findFullDisk(snapshot, node)?.watermark ?? "low") !== "low");
  const members = full.map(({ member }) => member).join(", ");
  const cause =
    full.length > 0
      ? createCause("elasticsearch/cause.disk-still-full", { members }, { recoveries: [] })
      : createCause("elasticsearch/cause.block-left", {});
  return Promise.resolve({ causes: [cause] });
};

const checkUnindexedWrites: Check<SearchSnapshot> = ({ finding: { facts } }) =>
  Promise.resolve(
    facts["error"] === unindexedWrites ? { causes: [createCause("elasticsearch/cause.writes-refused", facts)] } : {},
  );

export const searchDiagnostics: EngineDiagnostics<typeof searchSettings, SearchSnapshot> = {
  listFiles,
  investigations: declareInvestigations<SearchSnapshot>("elasticsearch", {
    "assess/RequestsSlow": [checkBusyIndices],
    "assess/RequestsFailing": [checkUnindexedWrites],
    NodeStopped: exitChecks,
    KeepsRestarting: exitChecks,
    NoMaster: noMasterChecks,
    NodeOutsideCluster: joinChecks,
    NodeLeft: [processCheck, checkLogs({ failure: /lang\.OutOfMemoryError|too many open files/i })],
    PrimariesUnassigned: [checkAllocation("primary")],
    ReplicasUnassigned: [checkAllocation("replica")],
    DiskWatermark: [checkDisk],
    IndicesBlockedByDisk: [checkDiskBlock],
    HeapPressure: [checkHeapUse],
    BreakerTripped: [checkHeapUse],
    WorkRejected: [checkBusyIndices],
    HotNode: [checkBusyIndices],
    ShardsUneven: [checkRebalancing],
    TasksPending: [checkPendingTasks],
    StateNotRecovered: "states-its-cause",
    ScrollsNearLimit: [checkScrollHolders],
    TwoMasters: "states-its-cause",
    VotersExcluded: "states-its-cause",
    ShardsRecovering: "states-its-cause",
    CheckpointStuck: "states-its-cause",
    ClusterReadOnly: "states-its-cause",
    WritesAwaitCopies: "states-its-cause",
    IndexCreationBlocked: "states-its-cause",
    IndicesWriteBlocked: "states-its-cause",
    OldIndicesWriteBlocked: "states-its-cause",
    AllocationDisabled: "states-its-cause",
    ShardLimitNear: [checkShardHolders],
    FilesNearLimit: "states-its-cause",
  }),
};
