// Looks up, for a plan, whether high availability could bring the jobs back.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import type { Probe } from "../../../../remote/probe/probe";
import type { Command } from "../../../../remote/ssh/access";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import { splitCommaList } from "../../../shared/hadoop/configuration";
import { buildLeaderCall } from "../../reading/election";
import { formatJobNames } from "../../model/jobs";
import type { JobManager, RecoveryFiles } from "../../model/types";
import { isVersionAtLeast } from "../checkpoint-settings";
import { chooseWorkingMember, listReadCommands, type PlanContext } from "../lookups";
import { toLocalPath } from "../paths";
import { buildHadoopListingArgv, canListState } from "../state-listing";
import { getLastKnownOptions, listActiveJobs } from "../../snapshot";
import { buildListingScript, findRecoveryDirectory, jobGraphNamePattern, parseRecoveryFiles } from "./recovery-files";

export interface JobZnode {
  readonly path: string;
  readonly state: "present" | "absent" | "unread";
  /** The name of the graph's file, from the serialized handle in the znode. */
  readonly file: string | null;
}

const noSuchZnode = -101;

export function lookUpJobZnode({ snapshot, lookUp }: PlanContext, id: string): JobZnode {
  const { node, memberConfig } = chooseWorkingMember(snapshot);
  const { zooKeepers, electionPath } = snapshot.configuration ?? memberConfig.settings;
  const store = isVersionAtLeast(snapshot.version, "2") ? "execution-plans" : "jobgraphs";
  const getOption = (name: string): string | undefined =>
    getLastKnownOptions(snapshot).get(`high-availability.zookeeper.path.${name}`);
  const path = `${electionPath}/${getOption(store) ?? getOption("jobgraphs") ?? store}/${id}`.replaceAll(/\/+/g, "/");
  const parse = (text: string): JobZnode => {
    const response = parseJsonObject("the job in ZooKeeper", text);
    const [error, data] = [response.number("error"), Buffer.from(response.text("data"), "hex").toString("latin1")];
    const state = error === 0 ? "present" : error === noSuchZnode ? "absent" : "unread";
    return { path, state, file: jobGraphNamePattern.exec(data)?.[0] ?? null };
  };
  for (const server of splitCommaList(zooKeepers)) {
    const znode = lookUp(node, { ask: { ...buildLeaderCall(server, electionPath), path }, parse });
    if (znode === null) break;
    if (znode.kind === "value") return znode.value;
  }
  return { path, state: "unread", file: null };
}

function lookUpRecoveryFiles(
  { snapshot: { configuration }, lookUp }: PlanContext,
  jobManager: JobManager,
): RecoveryFiles | null {
  if (jobManager.recoveryFiles?.kind === "value") return jobManager.recoveryFiles.value;
  const directory = findRecoveryDirectory(configuration);
  if (configuration === null || directory === null || !canListState(directory)) return null;
  const storage = toLocalPath(configuration.highAvailabilityDirectory ?? "");
  const argv: Command["argv"] =
    storage === null
      ? buildHadoopListingArgv([`${directory}/submitted*`])
      : ["/bin/sh", "-c", `storage=$1\n${buildListingScript(configuration)}`, "sh", storage];
  for (const command of listReadCommands(jobManager, argv)) {
    const probe: Probe<RecoveryFiles> = {
      ask: { kind: "run", command },
      parse: parseRecoveryFiles,
      deadlineMs: 60_000,
    };
    const files = lookUp(jobManager.node, probe);
    if (files === null) break;
    if (files.kind === "value") return files.value;
  }
  return null;
}

/** Refuses to stop the leader unless ZooKeeper and the storage hold every job. Warns if that could not be read. */
export function assessStoredJobs(context: PlanContext, leader: JobManager): PartialRecoveryPlan {
  const { snapshot } = context;
  const jobs = listActiveJobs(snapshot).map((job) => ({ ...job, znode: lookUpJobZnode(context, job.id) }));
  if (jobs.length === 0) return {};
  const files = lookUpRecoveryFiles(context, leader);
  const lost = jobs.filter(
    ({ znode: { state, file } }) => state === "absent" || (file !== null && files?.jobGraphs.includes(file) === false),
  );
  const directory = findRecoveryDirectory(snapshot.configuration) ?? "";
  const isChecked = files !== null && jobs.every(({ znode }) => znode.file !== null);
  return {
    blockers: [
      ...(lost.length === 0
        ? []
        : [createMessage("flink/storage.jobs-missing", { names: formatJobNames(lost), directory })]),
      ...(files?.emptyResults ?? []).map((file) => createMessage("flink/storage.empty-result", { file })),
    ],
    warnings: isChecked ? [] : [createWarning("flink/storage.unchecked", ["work-ended unchecked"])],
  };
}
