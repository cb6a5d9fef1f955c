import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../contract/model/warning";
import type { EngineRebuild, RebuildMember } from "../../api/rebuild";
import { canFence } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import { listContainerBlockers } from "../../shared/plans/rebuild-member";
import { listMemberStopStartBlockers } from "../../shared/process/member-process";
import { findServer, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { buildFinalStopStep } from "./fence";
import { describeDataDirectory } from "./history";
import { fileNames } from "./host-files";
import { listLayoutBlockers } from "./rejoining/rebuild";
import { planSaveRole } from "./saved-role";
import type { Dialect } from "./sql";
import { buildPrimaryStartStep, buildSqlStep, declareIrreversible, listMakeWritableStatements } from "./steps";

const replicaUser = "evenkeel_replica";

export const mysqlRebuild: EngineRebuild<MysqlSnapshot> = {
  refillAction: "mysql/rebuild-from-primary",
  fenceAction: "mysql/fence-primary",
  newLogin: { user: replicaUser, file: fileNames.login },
  listBlockers: ({ clustering }) => (clustering === null ? [] : [createMessage(`mysql/no-recovery.${clustering}`)]),
  listMembers: ({ servers }) => servers.map(describeMember),
  prepareCopy: (_snapshot, { leader: member, followers, restored: { disabledEvents } }) => ({
    warnings: toWarnings(
      [],
      followers.length > 0 ? createMessage("mysql/warning.new-replica-account", { user: replicaUser }) : null,
      disabledEvents.length > 0
        ? createMessage("mysql/warning.events-disabled", { member, events: disabledEvents.join(", ") })
        : null,
    ),
  }),
  planLeader: (snapshot, { leader: member, gone, version }) => {
    const leader = findServer(snapshot, member);
    if (leader === null) return {};
    const dialect: Dialect = { flavor: version.includes("MariaDB") ? "mariadb" : "mysql", version };
    const isAlone = [
      gone.length === 0
        ? conditions.noOtherPrimary(member)
        : conditions.noOtherPrimaryAttested({ member, attested: gone.join(", ") }),
    ];
    const makeWritable = buildSqlStep(
      leader,
      createMessage("mysql/step.make-writable", { member }),
      listMakeWritableStatements(dialect, {}),
      {
        preconditions: isAlone,
        postconditions: [conditions.solePrimary(member)],
        undo: declareIrreversible("mysql/no-undo.promoted", member),
      },
    );
    const saveRole = planSaveRole(leader, dialect, "primary", {}, "running");
    return {
      steps: [buildPrimaryStartStep(leader, isAlone), makeWritable, ...(saveRole ?? [])],
      warnings:
        saveRole === null
          ? [createWarning("mysql/warning.starts-read-only", ["clients-refused on-restart"], { member })]
          : [],
      assumptions: isAlone,
      goal: [conditions.solePrimary(member)],
    };
  },
};

function describeMember(server: MysqlServer): RebuildMember {
  const { member, node, reachability, memberState, memberConfig } = server;
  const { dataDirectory, account, control } = memberConfig.settings;
  return {
    member,
    node,
    reachability,
    isDown: memberState.kind === "stopped",
    ledLast: server.wasLastLeader,
    data: describeDataDirectory(server),
    blockers: [
      ...listContainerBlockers(server),
      ...listMemberStopStartBlockers("mysql", server),
      ...listLayoutBlockers(server),
    ],
    files: { dataDirectory, account, logStems: [findLogStem(server, "log_bin"), findLogStem(server, "relay_log")] },
    // A manager that tries to start an empty server again would put new files into its directory.
    stops: canFence(parseServiceControl(control)) ? [buildFinalStopStep(server, [conditions.stopped(member)])] : [],
    conditions: {
      stopped: conditions.stopped(member),
      empty: conditions.dataAbsent(member),
      filled: conditions.dataPresent(member),
    },
  };
}

/** The server drops an extension from the name. The result is empty if the options leave the name to the server. */
function findLogStem({ bootOptions, memberConfig }: MysqlServer, option: "log_bin" | "relay_log"): string {
  const value = bootOptions.kind === "value" ? (bootOptions.value.options[option]?.value ?? "") : "";
  if (value === "" || value === "ON") return "";
  const stem = value.replace(/\.[^./]*$/, "");
  return stem.startsWith("/") ? stem : `${memberConfig.settings.dataDirectory.replace(/\/$/, "")}/${stem}`;
}
