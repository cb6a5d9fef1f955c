// The requests that declare tasks and plan them. Nothing else starts a task.
import { formatMessage } from "../../../contract/i18n/format-message";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { findTaskFault, listValueFaults } from "../../../contract/logic/tasks";
import type { Cluster } from "../../../contract/model/inventory";
import type { ExpectedBackup } from "../../../contract/model/recovery";
import { taskPlaces, type Task } from "../../../contract/model/tasks";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { catalogues } from "../../catalogue";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import type { BackupServices } from "../../monitor/backups/handlers";
import type { BackupCheck } from "../../recovery/runner/ports";
import type { OperationController } from "../shared/controller";
import { judgeNewBackup, proposeBackupTask, readJobsWithCommands } from "./backup";
import { composeTask, describeUnknownTask } from "./plan";

type RequestName = Extract<keyof IpcRequestHandlers, `tasks:${string}`>;

export function createTaskHandlers(
  deps: BackupServices & { readonly operations: OperationController },
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  function getTask(cluster: Cluster, name: string): Task {
    const task = cluster.tasks?.find((one) => one.name === name);
    if (task === undefined) throw new RequestError("not-found", describeUnknownTask(cluster, name));
    return task;
  }

  async function replaceTask(clusterId: string, name: string, task: Task | null): Promise<void> {
    await deps.inventory.update((clusters) =>
      clusters.map((one) => {
        if (one.clusterId !== clusterId) return one;
        const old = one.tasks?.find((own) => own.name === name);
        const [before = null, after = null] = [old, task].map((own) => (own == null ? null : JSON.stringify(own)));
        note(one.name, one.name, before === after ? [] : [{ name: `task ${name}`, before, after }]);
        const tasks = [...(one.tasks ?? []).filter((own) => own !== old), ...(task === null ? [] : [task])];
        return { ...one, tasks: tasks.toSorted((first, second) => first.name.localeCompare(second.name, "en")) };
      }),
    );
    deps.fleet.publish();
  }

  return {
    "tasks:list": ({ clusterId }) => Promise.resolve(getCluster(clusterId).tasks ?? []),
    "tasks:save": async ({ clusterId, task, isNew }) => {
      const cluster = getCluster(clusterId);
      const { name, backupSource } = task;
      rejectInvalidTask(task, cluster);
      if (isNew === true && cluster.tasks?.some((one) => one.name === name))
        refuse(createMessage("task/name-taken", { name, field: "name" }));
      if (backupSource !== undefined && !cluster.backups?.some((one) => one.name === backupSource))
        refuse(createMessage("backup/source-unknown", { name: backupSource }));
      await replaceTask(clusterId, name, task);
    },
    "tasks:remove": ({ clusterId, name }) => replaceTask(clusterId, getTask(getCluster(clusterId), name).name, null),
    "tasks:plan": async ({ clusterId, name, values }) => {
      const cluster = getCluster(clusterId);
      const task = getTask(cluster, name);
      const objections = [...listValueFaults(task, values)];
      if (objections.length > 0) return { state: "refused", objections };
      deps.operations.refuseWhileBusy([cluster]);
      deps.fleet.syncLogins();
      const { tracker } = deps.backups;
      if (task.backupSource !== undefined)
        await tracker.read(selectSource(cluster, task.backupSource), { isForced: true, isHurried: true });
      const read = () => ({ cluster: getCluster(clusterId), backups: tracker.listStatuses(getCluster(clusterId)) });
      return deps.runner.plan(cluster, composeTask(read, name, values), task.title);
    },
    "tasks:propose-backup": async ({ clusterId, name }) => {
      const { backups = [], nodes } = getCluster(clusterId);
      const source =
        backups.find((one) => one.name === name) ?? refuse(createMessage("backup/source-unknown", { name }));
      const hosts = nodes.map(({ node }) => node);
      if (!hosts.includes(source.node))
        refuse(createMessage("task/backup.other-host", { source: name, node: source.node }));
      const { language } = deps.preferences.read();
      const wording = createMessage(backups.length === 1 ? "task/back-up" : "task/back-up.source", { source: name });
      const names = { name: `back-up-${name}`, title: formatMessage(catalogues[language], language, wording) };
      return proposeBackupTask(source, await readJobsWithCommands(deps.backups.access, hosts), names);
    },
  };
}

/** The backup source is left out, because a configuration file may add it together with the task. */
export function rejectInvalidTask(task: Task, { members }: Cluster): void {
  const { runsOn, answers } = task;
  const fault = findTaskFault(task);
  if (fault !== null) refuse(fault);
  if (![...taskPlaces, ...members.flatMap(({ member, node }) => [member, node])].includes(runsOn))
    refuse(createMessage("task/server-unknown", { runsOn, field: "runsOn" }));
  const unknown = answers.find((code) => !/^[a-z-]+\/[A-Z]\w+$/.test(code) || !Object.hasOwn(catalogues.en, code));
  if (unknown !== undefined) refuse(createMessage("task/finding-unknown", { name: `"${unknown}"`, field: "answers" }));
}

/** Reads the source again, and has the next assessment show the result. */
export async function checkNewBackup(
  deps: Pick<BackupServices, "backups" | "monitor">,
  cluster: Cluster,
  expected: ExpectedBackup,
  sinceMs: number,
): Promise<BackupCheck> {
  const { tracker } = deps.backups;
  const withSource = selectSource(cluster, expected.source);
  await deps.monitor.refresh(cluster.clusterId);
  await tracker.read(withSource, { isForced: true, isHurried: false });
  await deps.monitor.refresh(cluster.clusterId);
  return judgeNewBackup(tracker.listStatuses(withSource)[0], expected, sinceMs);
}

function selectSource(cluster: Cluster, source: string): Cluster {
  return { ...cluster, backups: (cluster.backups ?? []).filter(({ name }) => name === source) };
}

function refuse(reason: Message): never {
  throw new RequestError("refused", reason);
}
