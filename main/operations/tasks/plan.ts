// Turns a task and its values into the steps of an ordinary plan.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { chooseByRole, type ServerWithRole } from "../../../contract/logic/choose-server";
import { getTaskValue, listValueFaults } from "../../../contract/logic/tasks";
import type { BackupStatus } from "../../../contract/model/backups";
import type { ExpectedBackup } from "../../../contract/model/recovery";
import type { Cluster } from "../../../contract/model/inventory";
import type { Task, TaskValues } from "../../../contract/model/tasks";
import { createWarning } from "../../../contract/model/warning";
import { mergePartialRecoveryPlans } from "../../engines/api/plan-parts";
import type { RecoveryStepCommand, Step } from "../../engines/api/recovery";
import { addRoleTraits } from "../../engines/api/traits";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { expectBackup } from "./backup";

export interface TaskServer {
  readonly member: string;
  readonly node: string;
  readonly host: string;
  readonly port: string;
}

/** The approval plans again, and `read` lets it see a task that has been changed or removed meanwhile. */
export function composeTask(
  read: () => { readonly cluster: Cluster; readonly backups: readonly BackupStatus[] },
  name: string,
  values: TaskValues,
): ComposedRecovery {
  return {
    action: "task/run",
    traits: ["task"],
    baseEffect: "change",
    plan: (engine, snapshot) => {
      const { cluster, backups } = read();
      const task = cluster.tasks?.find((one) => one.name === name);
      if (task === undefined) return mergePartialRecoveryPlans({ blockers: [describeUnknownTask(cluster, name)] });
      const faults = listValueFaults(task, values);
      if (faults.length > 0) return mergePartialRecoveryPlans({ blockers: faults });
      const chosen = chooseServers(
        engine.views.members(snapshot).map((one) => addRoleTraits(engine.traits, one)),
        task.runsOn,
      );
      if ("code" in chosen) return mergePartialRecoveryPlans({ blockers: [chosen] });
      const backup = task.backupSource === undefined ? undefined : expectBackup(task.backupSource, backups);
      if (backup !== undefined && "code" in backup) return mergePartialRecoveryPlans({ blockers: [backup] });
      const steps = chosen.flatMap(({ member, node }) => {
        const saved = cluster.members.find((one) => one.member === member) ?? { member, node, settings: {} };
        const config = buildMemberConfig(engine, saved);
        const { host, port }: Readonly<Record<string, unknown>> = config.settings;
        const address = {
          host: formatSetting(host),
          port: formatSetting(engine.clients?.describeProgram?.(config)?.port ?? port),
        };
        return buildTaskSteps(task, values, { member, node, ...address }, backup);
      });
      return mergePartialRecoveryPlans({
        steps,
        warnings: [createWarning(chooseResultCode(task), [], { source: task.backupSource ?? "" })],
      });
    },
  };
}

function formatSetting(value: unknown): string {
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

function chooseResultCode({ check, backupSource }: Task): `task/will.${"back-up" | "check" | "only-run"}` {
  if (backupSource !== undefined) return "task/will.back-up";
  return check === undefined ? "task/will.only-run" : "task/will.check";
}

export function describeUnknownTask({ name: cluster, tasks = [] }: Cluster, name: string): Message {
  return createMessage("task/unknown", { cluster, name, names: tasks.map((one) => one.name).join(", ") });
}

export function chooseServers<T extends ServerWithRole>(servers: readonly T[], runsOn: string): readonly T[] | Message {
  if (runsOn === "each") return servers;
  if (runsOn === "leader" || runsOn === "replica" || runsOn === "any") {
    const chosen = chooseByRole(servers, runsOn);
    return "code" in chosen ? chosen : [chosen];
  }
  const named = servers.find(({ member }) => member === runsOn) ?? servers.find(({ node }) => node === runsOn);
  return named === undefined ? createMessage("task/server-unknown", { runsOn, field: "runsOn" }) : [named];
}

/** Each server's check follows its command, so that a failure leaves the other servers alone. */
export function buildTaskSteps(
  task: Task,
  values: TaskValues,
  server: TaskServer,
  backup?: ExpectedBackup,
): readonly Step[] {
  const { member, node } = server;
  const { check } = task;
  const shared = {
    node,
    // No poll shows what the command does, so its exit code decides, and it explains no finding.
    changes: false,
    deadlineMs: task.timeLimitMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "none", reason: createMessage("recovery/command-stays") },
  } as const;
  const own = {
    kind: "command",
    ...(task.parameters.some(({ type }) => type === "secret") && { hasSecrets: true as const }),
  } as const;
  const command: Step = {
    ...shared,
    title: createMessage("task/step.command", { member }),
    task: { ...own, ...(backup && { backup }) },
    effect: buildEffect(task, task.command, values, server),
  };
  if (check === undefined) return [command];
  const title = createMessage("task/step.check", { member });
  return [
    command,
    { ...shared, title, task: { ...own, isCheck: true }, effect: buildEffect(task, check, values, server) },
  ];
}

/** Values reach the script as arguments, and never as a part of its text. With `-eu` it ends at an error or an unset variable. */
function buildEffect(task: Task, script: string, values: TaskValues, server: TaskServer): RecoveryStepCommand {
  const plain = task.parameters.filter(({ type }) => type !== "secret");
  const secrets = task.parameters.filter(({ type }) => type === "secret");
  const given = plain.map((one) => [one.name, getTaskValue(one, values)] as const);
  const variables = [
    ...Object.entries({ SERVER_NAME: server.member, SERVER_HOST: server.host, SERVER_PORT: server.port })
      .filter(([name]) => script.includes(name))
      .map(([name, value]) => `${name}=${quoteShellArgs([value])}`),
    ...plain.map(({ name }, at) => `${name}=\${${at + 1}}`),
  ];
  const text = variables.length === 0 ? script : `${variables.join(" ")}\n${script}`;
  const assignments = given.map(([name, value]) => `${name}=${quoteShellArgs([value])}`).join(" ");
  return {
    kind: "run",
    command: {
      argv: ["/bin/sh", "-euc", text, "task", ...given.map(([, value]) => value)],
      ...(task.account !== "" && { runAs: task.account }),
      isUserWritten: true,
    },
    essence: `${assignments}\n${script}`.trim(),
    ...(secrets.length > 0 && {
      typedSecrets: secrets.map((one) => ({ name: one.name, value: getTaskValue(one, values) })),
    }),
  };
}
