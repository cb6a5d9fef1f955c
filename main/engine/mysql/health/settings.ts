import type { FindingCode } from "../../../../contract/model/health";
import type { DetectedProblem } from "../../api/rules";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { findUnfitSetting, usesGtids } from "../candidates";
import { startsReadOnly } from "../readings/option-files";
import { acceptsWrites } from "../readings/server-state";
import { findSolePrimary, listReplicas, listRunningServers, type MysqlSnapshot, type ServerState } from "../snapshot";
import { getProductName } from "../versions";
import { createRunningServerRule, joinNames, listStateEvidence, type Rule } from "./rules";

function createSettingsDifferRule(code: FindingCode, pick: (state: ServerState) => string | null): Rule {
  return createDisagreementRule<MysqlSnapshot>(code, "watch", (snapshot) =>
    listRunningServers(snapshot).flatMap(({ member, memberState, state }) => {
      const says = pick(memberState.state);
      return says === null ? [] : [{ member, says, evidence: state.evidence.id }];
    }),
  );
}

/** The members of a Galera cluster may share a server ID. */
function findDuplicateIds(snapshot: MysqlSnapshot): readonly DetectedProblem[] {
  const servers = listRunningServers(snapshot);
  const settings = { server_id: "serverId", server_uuid: "serverUuid" } as const;
  return Object.entries(settings).flatMap(([setting, name]) =>
    [...new Set(servers.flatMap(({ memberState }) => memberState.state[name] ?? []))].flatMap((value) => {
      const sharing = servers.filter(({ memberState }) => memberState.state[name] === value);
      if (sharing.length < 2 || sharing.every(({ clustering }) => clustering === "galera")) return [];
      const subject = { kind: "object", object: `${setting} ${value}`, member: "" } as const;
      return [
        { subject, facts: { members: joinNames(sharing), setting, value }, evidence: listStateEvidence(sharing) },
      ];
    }),
  );
}

/** Other rules report the replicas that are down or not replicating. */
function findNoCandidate(snapshot: MysqlSnapshot): readonly DetectedProblem[] {
  const primary = findSolePrimary(snapshot);
  const replicas = listReplicas(snapshot);
  const reasons = replicas.map(findUnfitSetting).filter((reason) => reason !== null);
  if (primary === null || reasons[0] === undefined || reasons.length < snapshot.servers.length - 1) return [];
  const facts = { primary: primary.member, replica: replicas[0]?.member ?? "", reason: reasons[0] };
  return [{ subject: { kind: "cluster" }, facts, evidence: listStateEvidence(replicas) }];
}

export const settingRules: readonly Rule[] = [
  createRunningServerRule("mysql/ReplicaWritable", "watch", ({ memberState }) =>
    memberState.kind === "replica" && acceptsWrites(memberState.state) ? {} : null,
  ),
  createRunningServerRule("mysql/ReplicaStartsWritable", "watch", ({ memberState, bootOptions }) =>
    memberState.kind === "replica" &&
    !acceptsWrites(memberState.state) &&
    bootOptions.kind === "value" &&
    startsReadOnly(bootOptions.value) === false
      ? { of: "bootOptions" }
      : null,
  ),
  {
    code: "mysql/DuplicateServerId",
    level: "degraded",
    explains: ["mysql/ReceiverStopped"],
    find: findDuplicateIds,
  },
  {
    code: "mysql/ReplicationWithoutGtids",
    level: "watch",
    find: (snapshot) => {
      const replicas = listReplicas(snapshot).filter(({ memberState }) => !usesGtids(memberState.state));
      if (replicas.length === 0) return [];
      const evidence = replicas.map(({ channels }) => channels.evidence.id);
      return [{ subject: { kind: "cluster" }, facts: { members: joinNames(replicas) }, evidence }];
    },
  },
  { code: "mysql/NoCandidate", level: "watch", find: findNoCandidate },
  createRunningServerRule("mysql/CommitsNotDurable", "watch", ({ memberState: { kind, state } }) => {
    const relaxed = [
      ...(state.hasBinaryLog && !state.hasInnodbBinaryLog && state.syncBinlog !== 1
        ? [`sync_binlog = ${state.syncBinlog}`]
        : []),
      // MariaDB's value 3 also flushes at every commit.
      ...([1, 3].includes(state.flushLogAtCommit)
        ? []
        : [`innodb_flush_log_at_trx_commit = ${state.flushLogAtCommit}`]),
    ];
    return kind === "primary" && relaxed.length > 0 ? { facts: { settings: relaxed.join(", ") } } : null;
  }),
  createSettingsDifferRule(
    "mysql/VersionsDiffer",
    (state) => `${getProductName(state)} ${state.version.replace(/\.\d+$/, "")}`,
  ),
  createSettingsDifferRule("mysql/LogFormatsDiffer", (state) => (state.hasBinaryLog ? state.binlogFormat : null)),
  createSettingsDifferRule("mysql/GtidModesDiffer", ({ gtidMode, isGtidStrict }) =>
    gtidMode === null ? `gtid_strict_mode = ${isGtidStrict === true ? "ON" : "OFF"}` : `gtid_mode = ${gtidMode}`,
  ),
];
