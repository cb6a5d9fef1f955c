import type { ClusterConsistencyReport, ConsistencyDetailsTable } from "../../../../contract/model/consistency";
import { createMessage } from "../../../../contract/i18n/message";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric, createMetricWithValue } from "../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import {
  listActiveResourceManagers,
  findActiveResourceManager,
  getActiveResourceManagerStatus,
  findConnectedResourceManager,
  listKnownNodeManagers,
  findNodeManagerMember,
  type YarnSnapshot,
} from "../snapshot";
import { maxListedRunningApplications } from "../reading/probes";

const mebibyte = 1 << 20;

export function assessYarnConsistency(snapshot: YarnSnapshot): ClusterConsistencyReport {
  return {
    witnesses: [
      // Compare which ResourceManager each daemon considers active. An active ResourceManager names itself, and a
      // NodeManager names the ResourceManager that it is connected to. Standby ResourceManagers are left out, because
      // they report only their own state.
      checkMembersAgreeOnValue(
        "yarn/claim.active",
        [
          ...listActiveResourceManagers(snapshot).map(({ member, answer }) => ({
            member,
            says: createMetricWithValue(member, "text", answer.evidence.id),
          })),
          ...snapshot.nodeManagers
            .filter(({ memberState }) => memberState.kind === "running")
            .map((one) => ({
              member: one.member,
              says: extractMetric(
                one.follows,
                "text",
                (addresses) =>
                  findConnectedResourceManager(snapshot, one)?.member ??
                  createMessage(addresses.length === 0 ? "yarn/follows-nobody" : "yarn/follows-stranger"),
              ),
            })),
        ],
        ({ says }) => says,
      ),
    ],
    tables: [
      buildNodeManagerTable(snapshot),
      buildQueueTable(snapshot),
      buildPendingAppsTable(snapshot),
      buildRunningAppsTable(snapshot),
    ],
    maps: [],
  };
}

const listEvidenceIds = ({ resourceManagers }: YarnSnapshot): ConsistencyDetailsTable["evidence"] =>
  resourceManagers.map(({ answer }) => answer.evidence.id);

/** Lists the NodeManagers as reported by the active ResourceManager. */
function buildNodeManagerTable(snapshot: YarnSnapshot): ConsistencyDetailsTable {
  const from = findActiveResourceManager(snapshot)?.answer.evidence.id ?? "";
  const listed = listKnownNodeManagers(snapshot);
  return buildDetailTable({
    name: "yarn/table.nodeManagers",
    rows: (listed ?? []).map((of) => ({ subject: findNodeManagerMember(snapshot, of)?.member ?? of.name, from, of })),
    columns: [
      ["yarn/column.state", "text", ({ state }) => state],
      ["yarn/column.rack", "text", ({ rack }) => rack],
      ["yarn/column.containers", "count", ({ containers }) => containers],
      ["yarn/column.used", "bytes", ({ usedMb }) => usedMb * mebibyte],
      ["yarn/column.free", "bytes", ({ availableMb }) => availableMb * mebibyte],
      [
        "yarn/column.report",
        "text",
        ({ report }) => (report === "" ? { none: createMessage("yarn/is-well") } : report),
      ],
    ],
    complete: listed !== null,
    evidence: listEvidenceIds(snapshot),
  });
}

function buildQueueTable(snapshot: YarnSnapshot): ConsistencyDetailsTable {
  const from = findActiveResourceManager(snapshot)?.answer.evidence.id ?? "";
  const view = getActiveResourceManagerStatus(snapshot);
  const notReported = { none: createMessage("yarn/no-share") };
  return buildDetailTable({
    name: "yarn/table.queues",
    rows: (view?.queues ?? []).map((of) => ({ subject: of.name, from, of })),
    columns: [
      ["yarn/column.used", "bytes", ({ usedMb }) => usedMb * mebibyte],
      ["yarn/column.share", "bytes", ({ shareMb }) => (shareMb === null ? notReported : shareMb * mebibyte)],
      ["yarn/column.most", "bytes", ({ maxMb }) => (maxMb === null ? notReported : maxMb * mebibyte)],
      ["yarn/column.wanted", "bytes", ({ pendingMb }) => pendingMb * mebibyte],
    ],
    complete: view !== null,
    evidence: listEvidenceIds(snapshot),
  });
}

/** Lists pending applications with the reason that YARN gives for each. */
function buildPendingAppsTable(snapshot: YarnSnapshot): ConsistencyDetailsTable {
  const waiting = findActiveResourceManager(snapshot)?.waiting;
  const from = waiting?.evidence.id ?? "";
  return buildDetailTable({
    name: "yarn/table.waiting",
    rows: (waiting?.kind === "value" ? waiting.value : []).map((of) => ({ subject: of.id, from, of })),
    columns: [
      ["yarn/column.name", "text", ({ name }) => name],
      ["yarn/column.user", "text", ({ user }) => user],
      ["yarn/column.queue", "text", ({ queue }) => queue],
      ["yarn/column.waits", "duration", ({ waitMs }) => waitMs],
      ["yarn/column.reason", "text", ({ said }) => said],
    ],
    complete: waiting?.kind === "value",
    evidence: listEvidenceIds(snapshot),
  });
}

function buildRunningAppsTable(snapshot: YarnSnapshot): ConsistencyDetailsTable {
  const running = findActiveResourceManager(snapshot)?.running;
  const from = running?.evidence.id ?? "";
  return buildDetailTable({
    name: "yarn/table.running",
    rows: (running?.kind === "value" ? running.value : []).map((of) => ({ subject: of.id, from, of })),
    columns: [
      ["yarn/column.name", "text", ({ name }) => name],
      ["yarn/column.user", "text", ({ user }) => user],
      ["yarn/column.queue", "text", ({ queue }) => queue],
      ["yarn/column.elapsed", "duration", ({ elapsedMs }) => elapsedMs ?? createMessage("probe/not-told")],
      [
        "yarn/column.used",
        "bytes",
        ({ usedMb }) => (usedMb === null ? createMessage("probe/not-told") : usedMb * mebibyte),
      ],
    ],
    complete: running?.kind === "value" && running.value.length < maxListedRunningApplications,
    evidence: listEvidenceIds(snapshot),
  });
}
