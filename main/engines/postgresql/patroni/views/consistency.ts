import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createMessage } from "../../../../../contract/i18n/message";
import { buildDetailTable } from "../../../shared/views/detail-table";
import { extractMetric } from "../../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../../shared/views/member-agreement";
import { getLagMetric, getTimelineMetric, formatPatroniTagsAsMetric } from "./metrics";
import {
  connectsAfterDelay,
  listRespondingMembers,
  getLeaderName,
  mapPatroniNameToMember,
  findSoleLeader,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";

export function checkPatroniConsistency(snapshot: PatroniSnapshot): ClusterConsistencyReport {
  const compareValue = (name: string, getValue: (member: PatroniMember) => ObservedMetric): CrossServerAgreementCheck =>
    checkMembersAgreeOnValue(`patroni/claim.${name}`, snapshot.members, getValue);
  return {
    witnesses: [
      compareValue("leader", ({ cluster }) =>
        extractMetric(cluster, "text", (view) => {
          const leader = getLeaderName(view);
          return leader === null ? createMessage("patroni/names-no-leader") : mapPatroniNameToMember(snapshot, leader);
        }),
      ),
      checkMembersAgreeOnValue(
        "patroni/claim.timeline",
        // A delayed standby reaches a new timeline only after its delay.
        snapshot.members.filter((one) => !connectsAfterDelay(snapshot, one)),
        getTimelineMetric,
      ),
      compareValue("members", ({ cluster }) =>
        extractMetric(cluster, "text", ({ members }) => members.map(({ name }) => name).join(" ")),
      ),
      compareValue("paused", ({ cluster }) => extractMetric(cluster, "flag", ({ isPaused }) => isPaused)),
      compareValue("systemIdentifier", ({ status }) =>
        extractMetric(status, "text", ({ systemIdentifier }) => systemIdentifier ?? createMessage("patroni/not-told")),
      ),
    ],
    tables: [buildRoleTable(snapshot), buildMemberTable(snapshot), buildHistoryTable(snapshot)],
    maps: [],
  };
}

/** Builds a table that compares each server's role according to Patroni, PostgreSQL and the process list. */
function buildRoleTable(snapshot: PatroniSnapshot): ConsistencyDetailsTable {
  const { members } = snapshot;
  return buildDetailTable({
    name: "patroni/table.roles",
    rows: members.map((of) => ({ subject: of.member, from: of.status.evidence.id, of })),
    columns: [
      [
        "patroni/column.bySaying",
        "text",
        ({ status }) => extractMetric(status, "text", (of) => `${of.role}, ${of.state}`),
      ],
      ["patroni/column.inRecovery", "flag", ({ server }) => extractMetric(server, "flag", (of) => of.isInRecovery)],
      [
        "patroni/column.byProcesses",
        "flag",
        ({ postmaster }) =>
          extractMetric(postmaster, "flag", (of) =>
            of.kind === "running" ? (of.takesWrites ?? createMessage("patroni/not-told")) : false,
          ),
      ],
      ["patroni/column.timeline", "count", getTimelineMetric],
      ["patroni/column.lag", "bytes", (member) => getLagMetric(member, snapshot)],
    ],
    complete: listRespondingMembers(snapshot).length === members.length,
    evidence: members.flatMap(({ status, server, postmaster }) =>
      [status, server, postmaster].map(({ evidence }) => evidence.id),
    ),
  });
}

/**
 * Builds a table of the member list stored in the DCS. The list can be out of date by up to Patroni's `ttl` setting.
 */
function buildMemberTable({ view, members }: PatroniSnapshot): ConsistencyDetailsTable {
  const from = members.find(({ cluster }) => cluster.kind === "value")?.cluster.evidence.id ?? "";
  return buildDetailTable({
    name: "patroni/table.members",
    rows: (view?.members ?? []).map((of) => ({ subject: of.name, from, of })),
    columns: [
      ["patroni/column.role", "text", ({ role }) => role],
      ["patroni/column.state", "text", ({ state }) => state],
      ["patroni/column.timeline", "count", ({ timeline }) => timeline ?? createMessage("patroni/not-told")],
      ["patroni/column.listedLag", "bytes", ({ lagBytes }) => lagBytes ?? createMessage("patroni/not-told")],
      ["patroni/column.tags", "text", ({ tags }) => formatPatroniTagsAsMetric(tags, from)],
    ],
    complete: view !== null,
    evidence: members.map(({ cluster }) => cluster.evidence.id),
  });
}

function buildHistoryTable(snapshot: PatroniSnapshot): ConsistencyDetailsTable {
  const sourceMember =
    findSoleLeader(snapshot) ?? listRespondingMembers(snapshot).find(({ history }) => history.kind === "value");
  const changes = sourceMember?.history.kind === "value" ? sourceMember.history.value : [];
  const from = sourceMember?.history.evidence.id ?? "";
  return buildDetailTable({
    name: "patroni/table.history",
    rows: changes
      .slice(-20)
      .reverse()
      .map((of) => ({ subject: String(of.timeline), from, of })),
    columns: [
      ["patroni/column.changedAt", "instant", ({ at }) => at ?? createMessage("patroni/not-told")],
      ["patroni/column.newLeader", "text", ({ newLeader }) => newLeader ?? createMessage("patroni/not-told")],
      ["patroni/column.reason", "text", ({ reason }) => reason],
    ],
    complete: sourceMember?.history.kind === "value",
    evidence: sourceMember === undefined ? [] : [from],
  });
}
