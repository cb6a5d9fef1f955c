import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Shortfall, TakeoverGroup } from "../../../api/safety";
import { isMemberStateUnknown } from "../../../shared/process/member-process";
import { listSuccessors, toShortfalls } from "../../../shared/safety/takeover";
import type { FlinkSnapshot, JobManager } from "../../model/types";
import { listActiveJobs } from "../../snapshot";
import { findRecoveryDirectory } from "./recovery-files";

export function findLeader({ jobManagers }: FlinkSnapshot): JobManager | undefined {
  return jobManagers.find(({ memberState }) => memberState.kind === "leader");
}

/** On YARN the group is empty, because no standby exists before YARN starts the next attempt. */
export function getJobManagerGroup(snapshot: FlinkSnapshot): TakeoverGroup {
  const [leader, message] = [findLeader(snapshot), findStorageFault(snapshot)];
  return {
    leader: leader?.member ?? null,
    shortfalls: message === null ? [] : [{ kind: "cannot-lead", message, reportedAs: "flink/RecoveryFilesDamaged" }],
    candidates: snapshot.jobManagers
      .filter((one) => one !== leader)
      .map((one) => ({
        member: one.member,
        shortfalls: [
          ...listElectionShortfalls(one),
          ...(leader && message === null ? compareWithLeader(snapshot, one, leader) : []),
        ],
      })),
    evidence: snapshot.jobManagers.flatMap(({ configuration, recoveryFiles }) =>
      [configuration, recoveryFiles].flatMap((one) => one?.evidence.id ?? []),
    ),
  };
}

export function listReadyStandbys(snapshot: FlinkSnapshot): readonly string[] {
  return listSuccessors(getJobManagerGroup(snapshot));
}

/** A JobManager whose host cannot read the election cannot win it either. */
function listElectionShortfalls({ member, memberState, election }: JobManager): readonly Shortfall[] {
  if (memberState.kind === "standby" && election?.kind === "value" && election.value.kind === "read") return [];
  return toShortfalls(
    isMemberStateUnknown(memberState) ? "unread" : "down",
    createMessage("flink/not-in-election", { member }),
  );
}

/** How old a job must be for its graph to be in a listing. NFS can hide another host's new file for a minute. */
const visibleAfterMs = { writer: 2_000, otherHost: 65_000 };

/** Only ZooKeeper knows which file is a job's, so a poll compares numbers. A plan looks each file up. */
function lacksJobGraphs(snapshot: FlinkSnapshot, { recoveryFiles: files }: JobManager, minAgeMs: number): boolean {
  if (files?.kind !== "value") return false;
  const beforeMs = files.evidence.takenAt - files.evidence.tookMs - minAgeMs;
  const jobs = listActiveJobs(snapshot).filter(
    ({ state, startedAtMs }) => ["RUNNING", "RESTARTING"].includes(state) && startedAtMs < beforeMs,
  );
  return files.value.jobGraphs.length < jobs.length;
}

/** Returns what would make every new leader exit, as the current leader sees the storage. */
export function findStorageFault(snapshot: FlinkSnapshot): Message | null {
  const leader = findLeader(snapshot);
  if (leader?.recoveryFiles?.kind !== "value") return null;
  const [file] = leader.recoveryFiles.value.emptyResults;
  if (file !== undefined) return createMessage("flink/storage.empty-result", { file });
  return lacksJobGraphs(snapshot, leader, visibleAfterMs.writer)
    ? createMessage("flink/storage.graph-missing", { directory: findRecoveryDirectory(snapshot.configuration) ?? "" })
    : null;
}

/** A recovered job takes these from its new leader, unless it has its own. */
const inheritedOptions =
  /^(?:restart-strategy|(?:execution\.checkpointing|state\.checkpoints)\.(?:dir|num-retained)$|state\.backend(?:\.type)?$|(?:execution\.checkpointing\.savepoint-|state\.savepoints\.)dir$)/;

function compareWithLeader(snapshot: FlinkSnapshot, standby: JobManager, leader: JobManager): readonly Shortfall[] {
  const { member, configuration, recoveryFiles } = standby;
  if (configuration.kind !== "value" || leader.configuration.kind !== "value") return [];
  const [theirs, own] = [leader.configuration.value, configuration.value];
  const directory = findRecoveryDirectory(theirs) ?? "";
  const describe = (setting: string, wanted: string, value: string): Message | null =>
    wanted === value
      ? null
      : createMessage("flink/option-differs", { member, leader: leader.member, setting, wanted, value });
  // The jobs' jars are found by this directory.
  const elsewhere = describe("high-availability.storageDir", directory, findRecoveryDirectory(own) ?? "");
  const isUnmounted = recoveryFiles?.kind === "value" && !recoveryFiles.value.exists;
  const isUnshared = lacksJobGraphs(snapshot, standby, isUnmounted ? visibleAfterMs.writer : visibleAfterMs.otherHost);
  return [
    ...toShortfalls(
      "cannot-lead",
      isUnshared ? createMessage("flink/storage.not-shared", { member, directory }) : null,
    ),
    ...toShortfalls(
      "differs",
      elsewhere,
      ...[...theirs.options]
        .filter(([name]) => inheritedOptions.test(name))
        .map(([name, value]) => describe(name, value, own.options.get(name) ?? "")),
    ),
  ];
}
