import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import { isSameAddress } from "../reading/election";
import type { Election, JobManager, Leadership, YarnStatus } from "./types";
import type { NetworkAddress } from "../settings";

/** Compares host names, ignoring case and the domain if only one of the names has one. */
export function isSameHostName(one: string, other: string): boolean {
  const [short = "", long = ""] = [one.toLowerCase(), other.toLowerCase()].sort((a, b) => a.length - b.length);
  return short !== "" && (short === long || (/^[a-z][^.]*$/.test(short) && long.startsWith(`${short}.`)));
}

/** Returns the newest result of the election that any host could read, or else any reading. */
export function selectElection(readings: readonly (Reading<Election> | null)[]): Reading<Election> | null {
  const rank = (reading: Reading<Election>): number =>
    reading.kind === "value" ? (reading.value.kind === "read" ? 3 : reading.value.outage === "lost" ? 2 : 1) : 0;
  return (
    readings
      .filter((reading) => reading !== null)
      .sort((one, other) => rank(other) - rank(one) || other.evidence.takenAt - one.evidence.takenAt)[0] ?? null
  );
}

const isDown = ({ memberState }: JobManager): boolean => memberState.kind === "stopped" || memberState.kind === "hung";

export function determineStandaloneLeader(
  jobManagers: readonly JobManager[],
  election: Reading<Election> | null,
): Leadership {
  const [first, second] = jobManagers;
  if (first === undefined) return { kind: "unknown", reason: createMessage("flink/no-jobmanager-monitored") };
  if (election?.kind === "value" && election.value.kind === "read")
    return election.value.leader === null ? { kind: "none" } : identifyLeader(jobManagers, election.value.leader);
  // Without the election's result, it is still certain that nobody leads if no JobManager is running or knows a leader.
  if (jobManagers.every((one) => isDown(one) || one.memberState.kind === "electing")) return { kind: "none" };
  if (election !== null)
    return {
      kind: "unknown",
      reason: election.kind === "value" ? createMessage("flink/zookeeper-unreadable") : election.reason,
    };
  if (second !== undefined) {
    const service = first.memberConfig.settings.highAvailability;
    return { kind: "unknown", reason: createMessage("flink/election-unsupported", { service }) };
  }
  return "reason" in first.memberState
    ? { kind: "unknown", reason: first.memberState.reason }
    : { kind: "known", member: first.member };
}

/** ZooKeeper goes on naming a dead leader until its session expires, even if the process has been started again. */
function identifyLeader(jobManagers: readonly JobManager[], address: NetworkAddress): Leadership {
  const leader = jobManagers.find(
    ({ configuration }) => configuration.kind === "value" && isSameAddress(address, configuration.value.rpcAddress),
  );
  if (leader !== undefined) return { kind: "known", member: leader.member };
  const onHost = jobManagers.filter(({ node, memberConfig }) =>
    [memberConfig.settings.name, node].some((name) => isSameHostName(name, address.host)),
  );
  if (onHost.length === 0) return { kind: "unmonitored", address };
  const unread = onHost.find(
    (one) => !isDown(one) && one.memberState.kind !== "electing" && one.configuration.kind !== "value",
  );
  if (unread === undefined || unread.configuration.kind === "value") return { kind: "none" };
  return {
    kind: "unknown",
    reason: "reason" in unread.memberState ? unread.memberState.reason : unread.configuration.reason,
  };
}

/** On YARN, an application has one JobManager at a time, which leads as soon as it answers. */
export function determineYarnLeader(
  { applications, application }: YarnStatus,
  reader: { readonly member: string; readonly report: Reading<unknown> },
): Leadership {
  const { member, report } = reader;
  if (report.kind === "value") return { kind: "known", member };
  if (report.reason.code === "flink/knows-no-leader") return { kind: "none" };
  if (applications.kind !== "value") return { kind: "unknown", reason: applications.reason };
  return application?.state === "RUNNING" ? { kind: "unknown", reason: report.reason } : { kind: "none" };
}
