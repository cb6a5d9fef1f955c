import { createMessage } from "../../../../../../contract/i18n/message";
import type { PausedManagerFacts } from "../../../../../../contract/model/message-facts";
import type { Probe } from "../../../../../remote/probe/probe";
import type { Command } from "../../../../../remote/ssh/access";
import { quoteShellArgs } from "../../../../../remote/ssh/quote";
import type { CommandWithConditions, Condition, PlanLookup, RecoveryStepCommand, Step } from "../../../../api/recovery";
import { conditions } from "../conditions";
import { quoteSqlLiteral } from "../steps";
import { buildPostgresLogin } from "../../settings";
import type { PostgresServerSnapshot } from "../../snapshot";
import { isInContainer } from "../../reading/tools";
import { findRepmgrNode, formatRegistration, isDaemonWanted, type Registration, type RepmgrCluster } from "./records";

const deadlineMs = 20_000;

function buildCall(
  { database }: RepmgrCluster,
  { memberConfig }: PostgresServerSnapshot,
  statement: string,
): RecoveryStepCommand {
  return { kind: "postgres", login: { ...buildPostgresLogin(memberConfig), database }, statement, endsSession: true };
}

export function buildRegisterStep(
  cluster: RepmgrCluster,
  primary: PostgresServerSnapshot,
  wanted: readonly Registration[],
): Step {
  const { member, node } = primary;
  const updates = wanted.map(
    ({ id, type, isActive, upstreamId }) =>
      `UPDATE repmgr.nodes SET type = ${quoteSqlLiteral(type)}, active = ${isActive}, upstream_node_id = ${upstreamId ?? "NULL"} WHERE node_id = ${id};`,
  );
  // A new primary may have no synchronous standby yet.
  const statement = ["DO $$ BEGIN SET LOCAL synchronous_commit = local;", ...updates, "END $$"].join("\n");
  return {
    title: createMessage("postgresql/step.repmgr-register", { member }),
    node,
    effect: buildCall(cluster, primary, statement),
    changes: true,
    deadlineMs,
    preconditions: [conditions.solePrimary(member)],
    postconditions: [conditions.repmgrRecords({ member, records: wanted.map(formatRegistration).join(" ") })],
    undo: { kind: "needless", reason: createMessage("postgresql/no-undo.repmgr") },
    independentPart: "repmgr",
  };
}

export function describePaused(cluster: RepmgrCluster, { member, memberConfig }: PostgresServerSnapshot): Condition {
  const { account, binDirectory } = memberConfig.settings;
  const configFile = findRepmgrNode(cluster, member)?.record.configFile ?? "";
  const argv = ["sudo", "-u", account, `${binDirectory}/repmgr`, "-f", configFile, "service", "unpause"];
  return conditions.managerPaused({
    member,
    manager: "repmgrd",
    command: quoteShellArgs(argv),
  } satisfies PausedManagerFacts);
}

function buildResume(cluster: RepmgrCluster, server: PostgresServerSnapshot): CommandWithConditions {
  const { member, node } = server;
  return {
    title: createMessage("postgresql/step.repmgr-resume", { member }),
    node,
    effect: buildCall(cluster, server, "SELECT repmgr.repmgrd_pause(false)"),
    deadlineMs,
    preconditions: [],
    postconditions: [conditions.repmgrdResumed(member)],
  };
}

export function buildPauseStep(
  cluster: RepmgrCluster,
  server: PostgresServerSnapshot,
  preconditions: readonly Condition[],
): Step {
  const { member, node } = server;
  return {
    title: createMessage("postgresql/step.repmgr-pause", { member }),
    node,
    effect: buildCall(cluster, server, "SELECT repmgr.repmgrd_pause(true)"),
    changes: true,
    deadlineMs,
    preconditions,
    postconditions: [describePaused(cluster, server)],
    // A restarted server reads as resumed until its daemon restores the pause from a file, so the rollback is always sent.
    undo: { kind: "by", ...buildResume(cluster, server), postconditions: [] },
    rollsBackOnFailure: true,
  };
}

export function buildResumeStep(cluster: RepmgrCluster, server: PostgresServerSnapshot): Step {
  const undo = { kind: "needless", reason: createMessage("postgresql/no-undo.repmgr") } as const;
  return {
    ...buildResume(cluster, server),
    changes: true,
    undo,
    independentPart: `resume repmgrd on ${server.member}`,
  };
}

/** Prints the enabled unit, such as `repmgr-15.service`. Debian's does nothing unless it is switched on in a file. */
const unitProbe: Probe<string | null> = {
  ask: {
    kind: "read",
    script: `for unit in /etc/systemd/system/*.wants/repmgr*.service; do [ -e "$unit" ] && echo "\${unit##*/}"; done
[ -d /run/systemd/system ] && grep -qs '^REPMGRD_ENABLED=.*yes' /etc/default/repmgrd && echo repmgrd.service; :`,
  },
  parse: (text) => /^[\w@.-]+\.service$/m.exec(text)?.[0] ?? null,
};

/** Starts a wanted daemon, unless it runs by then. In a container, that is the entry point's job. */
export function planDaemonStart(
  cluster: RepmgrCluster,
  server: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): readonly Step[] {
  const { member, node, memberConfig } = server;
  const own = findRepmgrNode(cluster, member);
  if (own === undefined || !isDaemonWanted(cluster, own) || isInContainer(memberConfig)) return [];
  const { account, binDirectory } = memberConfig.settings;
  const unit = lookUp?.(node, unitProbe);
  const direct = 'cd / && exec "$0" -f "$1" --daemonize </dev/null >/dev/null 2>&1';
  const command: Command =
    unit?.kind === "value" && unit.value !== null
      ? { argv: ["systemctl", "restart", unit.value], runAs: "root" }
      : { argv: ["/bin/sh", "-c", direct, `${binDirectory}/repmgrd`, own.record.configFile], runAs: account };
  return [
    {
      title: createMessage("postgresql/step.repmgr-start", { member }),
      node,
      effect: {
        kind: "run",
        command,
        isSkippedIfDone: true,
        ...(command.argv[0] === "/bin/sh" && { essence: `repmgrd -f ${own.record.configFile} --daemonize` }),
      },
      changes: true,
      deadlineMs,
      preconditions: [],
      postconditions: [conditions.repmgrdRuns(member)],
      undo: { kind: "needless", reason: createMessage("postgresql/no-undo.repmgr") },
      independentPart: `start repmgrd on ${member}`,
    },
  ];
}
