// How one member of Galera or Group Replication starts and joins a cluster that is running.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Condition, PlanLookup, Step } from "../../../api/recovery";
import { buildWaitStep } from "../../../shared/start/cold-start/steps";
import { createStartStepCommand } from "../../../shared/control/service";
import { parseServiceControl } from "../../../shared/control/service-control";
import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { filterFile, locateOnHost, readOnHost } from "../../../shared/start/server-files/read";
import { getMembership } from "../../model/groups";
import { getPersistedOptionsFile } from "../../reading/option-files";
import { parseHostList } from "../../reading/server-state";
import { conditions } from "../conditions";
import { formatUnfenceCommand } from "../fence";
import { findDataFiles, isFenced } from "../history";
import { addRoleCheck, buildSqlStep, declareIrreversible, processSteps } from "../steps";
import type { MysqlServer } from "../../snapshot";
import { clusterConditions, isSynced } from "./conditions";
import { buildShowUnitCommand } from "../../../shared/control/systemd";

/** Long enough for crash recovery or a full state transfer. */
export const transferDeadlineMs = 4 * 3_600_000;
/** A member tries for a minute or more to join or leave a group that does not answer. */
export const groupDeadlineMs = 600_000;

export function findClusterAddresses({ bootOptions }: MysqlServer): readonly string[] | null {
  const address = bootOptions.kind === "value" ? bootOptions.value.options["wsrep_cluster_address"] : undefined;
  return address === undefined ? null : parseHostList(address.value);
}

/** Returns the first option file with a line that matches an extended regular expression. */
export function findOptionFile(server: MysqlServer, pattern: string, lookUp: PlanLookup): string | null {
  const { bootOptions, memberConfig } = server;
  const files = [
    ...(bootOptions.kind === "value" ? bootOptions.value.files : []),
    getPersistedOptionsFile(memberConfig.settings),
  ];
  const argv = [
    "grep",
    "-Eils",
    "-e",
    pattern,
    "/dev/null",
    ...files.flatMap((file) => locateOnHost(server, file) ?? []),
  ];
  const text = readOnHost(server, lookUp, quoteShellArgs(argv), [memberConfig.settings.account, "root", null]);
  return typeof text === "string" ? (/^\/.*/m.exec(text)?.[0] ?? null) : null;
}

const bootstrapOptionPattern = String.raw`^\s*(loose.)?(group.replication.bootstrap.group|wsrep.new.cluster)\s*($|=\W*(on|1|true))|"group_replication_bootstrap_group"\W*Value\W*ON`;

export function listStartBlockers(server: MysqlServer, lookUp: PlanLookup): readonly Message[] {
  const { member, node, clustering } = server;
  const absence = findDataFiles(server)?.absence;
  const place =
    findClusterAddresses(server)?.length === 0
      ? "wsrep_cluster_address"
      : findOptionFile(server, bootstrapOptionPattern, lookUp);
  return [
    ...listMemberStopStartBlockers("mysql", server),
    ...(place === null ? [] : [createMessage("mysql/would-bootstrap", { member, place })]),
    ...(isFenced(server)
      ? [createMessage("mysql/member-fenced", { member, node, command: formatUnfenceCommand(server) })]
      : []),
    ...(absence?.kind === "empty" && clustering === "group"
      ? [createMessage("mysql/group-member-empty", { member })]
      : []),
  ];
}

/** Percona's `mysql-systemd check-grastate` fails for this long after a boot if the member has no saved position. */
const bootGuardSeconds = 300;

/** Refuses a start that Percona XtraDB Cluster's unit would refuse, before any other member is changed. */
export function listBootGuardBlockers(
  server: MysqlServer,
  lookUp: PlanLookup,
  isPositionReset = false,
): readonly Message[] {
  const { member, node, clustering, memberConfig } = server;
  const control = parseServiceControl(memberConfig.settings.control);
  if (clustering !== "galera" || control?.kind !== "systemd") return [];
  const show = quoteShellArgs(buildShowUnitCommand(control, ["ExecStartPre"]).argv);
  const text = readOnHost(server, lookUp, `${show} | grep -q check-grastate && cat /proc/uptime`);
  const uptimeSeconds = Number(typeof text === "string" ? /^\d+/.exec(text)?.[0] : undefined);
  if (Number.isNaN(uptimeSeconds) || uptimeSeconds >= bootGuardSeconds) return [];
  const path = `${memberConfig.settings.dataDirectory}/grastate.dat`;
  const state = filterFile(server, lookUp, path, "cat");
  if (!isPositionReset && (state.kind !== "read" || !/^seqno: *-1$/m.test(state.text))) return [];
  return [
    createMessage("mysql/start-after-boot", { member, node, waitMs: (bootGuardSeconds - uptimeSeconds) * 1_000 }),
  ];
}

/** The saved command line of a server that was started by hand may still have the options of its bootstrap. */
export function omitBootstrapOptions(words: readonly string[]): readonly string[] {
  return words.filter((word) => !/^--wsrep.(new.cluster|start.position=)/.test(word));
}

export function buildMemberStartStep(server: MysqlServer, preconditions: readonly Condition[]): Step {
  const {
    member,
    clustering,
    memberConfig: { settings },
  } = server;
  const control = parseServiceControl(settings.control);
  const step = {
    ...processSteps.start(server, [
      clustering === "galera" ? clusterConditions.synced(member) : conditions.runs(member),
    ]),
    preconditions,
    deadlineMs: transferDeadlineMs,
  };
  if (control?.kind !== "plain")
    return addRoleCheck(step, server, { role: "follower", occasion: "start", isAssignedAfterStart: true });
  const [program, ...words] = control.argv;
  return {
    ...step,
    effect: createStartStepCommand({ ...control, argv: [program, ...omitBootstrapOptions(words)] }, settings.account),
  };
}

export function buildJoinAttemptWait({ member, node }: MysqlServer): Step {
  return buildWaitStep(
    createMessage("mysql/step.wait-for-attempt", { member }),
    node,
    [clusterConditions.notJoining(member)],
    groupDeadlineMs,
  );
}

/** Outside its group, a server accepts writes that would keep it from ever joining again. */
export function buildLeaveGroupStep(server: MysqlServer, preconditions: readonly Condition[]): Step {
  const { member } = server;
  const step = buildSqlStep(
    server,
    createMessage("mysql/step.leave-group", { member }),
    ["STOP GROUP_REPLICATION", "SET GLOBAL super_read_only = ON"],
    {
      preconditions,
      postconditions: [clusterConditions.outsideGroup(member), conditions.readOnly(member)],
      undo: { kind: "needless", reason: createMessage("outage/no-undo.halted", { member }) },
    },
  );
  return { ...step, deadlineMs: groupDeadlineMs };
}

/** The statement is left out for a member that has joined at its start. */
export function buildJoinGroupSteps(server: MysqlServer, prelude: readonly string[] = []): readonly Step[] {
  const { member, node } = server;
  const join = buildSqlStep(
    server,
    createMessage("mysql/step.join-group", { member }),
    [...prelude, "START GROUP_REPLICATION"],
    {
      preconditions: [clusterConditions.bootstrapOff(member), clusterConditions.anotherSynced(member)],
      postconditions: [clusterConditions.inCluster(member)],
      undo: declareIrreversible("mysql/no-undo.started", member),
    },
  );
  return [
    { ...join, effect: { ...join.effect, isSkippedIfDone: true }, deadlineMs: groupDeadlineMs },
    buildWaitStep(
      createMessage("mysql/step.catch-up-with-group", { member }),
      node,
      [clusterConditions.synced(member)],
      groupDeadlineMs,
    ),
  ];
}

/** Plans the join of a member that is stopped by then, or of a running one that is outside its group. */
export function planJoin(server: MysqlServer, isStopped: boolean, lookUp: PlanLookup): PartialRecoveryPlan {
  const { member, clustering } = server;
  const hasDonor = [clusterConditions.anotherSynced(member)];
  const leave = isStopped || getMembership(server)?.state === "OFFLINE" ? [] : [buildLeaveGroupStep(server, hasDonor)];
  const start = buildMemberStartStep(server, []);
  return {
    blockers: [
      ...(isStopped ? listStartBlockers(server, lookUp) : []),
      // The clean stop of a member that is in sync saves its position.
      ...(isStopped && !isSynced(server) ? listBootGuardBlockers(server, lookUp) : []),
    ],
    // The donor of the previous member may need a moment to be in sync again.
    steps: [
      ...(isStopped ? [{ ...start, awaited: hasDonor }] : []),
      ...(clustering === "group" ? [buildJoinAttemptWait(server), ...leave, ...buildJoinGroupSteps(server)] : []),
    ],
    goal: [clusterConditions.synced(member)],
  };
}
