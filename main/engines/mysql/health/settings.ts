import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { serverFindings } from "../../shared/findings";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { startsReadOnly } from "../reading/option-files";
import { acceptsWrites, listRelaxedDurability } from "../reading/server-state";
import {
  findSolePrimary,
  listReplicas,
  listRunningServers,
  type MysqlSnapshot,
  type ServerState,
  assignsGtids,
} from "../snapshot";
import { getProductName } from "../reading/versions";
import { isDisabledByReplication, joinEventNames } from "../reading/catalog";
import { listHiddenConflicts } from "../recovery/safety/filters";
import { mysqlSafety } from "../recovery/safety/facts";
import { unfitReasons } from "../recovery/safety/takeover";
import { createRunningServerRule, joinNames, listStateEvidence, type Rule } from "./rules";

function createSettingsDifferRule(pick: (state: ServerState) => string | null): Rule {
  return createDisagreementRule<MysqlSnapshot>((snapshot) =>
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
  const [group] = mysqlSafety.listTakeoverGroups(snapshot);
  // The example is taken in inventory order, so that the finding does not change with the ranking.
  const [replica] = snapshot.servers.flatMap(
    ({ member }) => group?.candidates.find((one) => one.member === member) ?? [],
  );
  const cause = replica?.shortfalls.find(({ reportedAs }) => reportedAs === "mysql/NoCandidate");
  const reason = cause && unfitReasons[cause.message.code];
  if (group?.leader == null || replica === undefined || reason === undefined) return [];
  return [
    {
      subject: { kind: "cluster" },
      facts: { primary: group.leader, replica: replica.member, reason },
      evidence: group.evidence,
    },
  ];
}

function usesGtids(state: ServerState): boolean {
  return assignsGtids(state) && state.channels.every(({ positioning }) => positioning !== "file");
}

export const settingFindings = {
  "mysql/ReplicaWritable": {
    level: "watch",
    consequences: ["data-lost eventually"],
    find: createRunningServerRule(({ memberState }) =>
      memberState.kind === "replica" && acceptsWrites(memberState.state) ? {} : null,
    ),
  },
  "mysql/ReplicaStartsWritable": {
    level: "watch",
    consequences: ["data-lost on-restart"],
    find: createRunningServerRule(({ memberState, bootOptions }) =>
      memberState.kind === "replica" &&
      !acceptsWrites(memberState.state) &&
      bootOptions.kind === "value" &&
      startsReadOnly(bootOptions.value) === false
        ? { of: "bootOptions" }
        : null,
    ),
  },
  "mysql/DuplicateServerId": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["mysql/ReceiverStopped"],
    checks: "states-its-cause",
    find: findDuplicateIds,
  },
  "mysql/ReplicationWithoutGtids": {
    level: "watch",
    consequences: [],
    find: (snapshot) => {
      const replicas = listReplicas(snapshot).filter(({ memberState }) => !usesGtids(memberState.state));
      const flavor = replicas[0]?.memberState.state.flavor;
      if (flavor === undefined) return [];
      const evidence = replicas.map(({ channels }) => channels.evidence.id);
      return [{ subject: { kind: "cluster" }, facts: { members: joinNames(replicas), flavor }, evidence }];
    },
  },
  "mysql/ConflictsHidden": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-leader-change"],
    checks: "states-its-cause",
    find: createRunningServerRule((server) => {
      const settings = listHiddenConflicts(server).join(", ");
      const hasSkipped = server.status.kind === "value" && (server.status.value.skippedErrorCount ?? 0) > 0;
      return settings === "" ? null : { facts: { settings }, level: hasSkipped ? "degraded" : "watch" };
    }),
  },
  "mysql/EventsIdle": {
    level: "watch",
    consequences: [],
    find: createRunningServerRule((server, snapshot) => {
      const { events, memberState } = server;
      if (server !== findSolePrimary(snapshot) || events.kind !== "value") return null;
      const isSchedulerOn = memberState.state.eventScheduler === "ON";
      const idle = events.value.filter(
        (event) => isDisabledByReplication(event) || (event.status === "ENABLED" && !isSchedulerOn),
      );
      return idle.length === 0 ? null : { facts: { events: joinEventNames(idle) }, of: "events" };
    }),
  },
  "mysql/NoCandidate": {
    level: "watch",
    traits: ["absence-effect"],
    consequences: ["clients-refused on-failure"],
    find: findNoCandidate,
  },
  "mysql/CommitsNotDurable": {
    level: "watch",
    consequences: ["data-lost on-failure"],
    find: createRunningServerRule(({ memberState: { kind, state } }) => {
      const relaxed = listRelaxedDurability(state).map(({ setting, value }) => `${setting} = ${value}`);
      return kind === "primary" && relaxed.length > 0 ? { facts: { settings: relaxed.join(", ") } } : null;
    }),
  },
  "mysql/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createSettingsDifferRule((state) => `${getProductName(state)} ${state.version.replace(/\.\d+$/, "")}`),
  },
  "mysql/LogFormatsDiffer": {
    level: "watch",
    consequences: ["replication-stops on-leader-change"],
    find: createSettingsDifferRule((state) => (state.hasBinaryLog ? state.binlogFormat : null)),
  },
  "mysql/GtidModesDiffer": {
    level: "watch",
    consequences: ["replication-stops on-leader-change"],
    find: createSettingsDifferRule(({ gtidMode, isGtidStrict }) =>
      gtidMode === null ? `gtid_strict_mode = ${isGtidStrict === true ? "ON" : "OFF"}` : `gtid_mode = ${gtidMode}`,
    ),
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
