// The controller gives a partition back to its last in-sync replica whatever that broker now holds, and the other
// replicas then truncate their logs to match.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import type { StartFacts } from "../../../api/safety";
import { hasEntry, listDirectory, type DirectoryListing } from "../../../shared/start/server-files/read";
import { summarizePartitionCountAndNames } from "../../model/name-lists";
import type { Partition } from "../../reading/parsers";
import { getServerName, type KafkaServer, type KafkaSnapshot } from "../../snapshot";
import { readLaunchSettings } from "./launch-settings";

/** Returns null if the broker would only follow, or would lead with its data. */
export function describeBrokerStart(
  snapshot: KafkaSnapshot,
  server: KafkaServer,
  lookUp: PlanLookup,
): StartFacts | null {
  const { member } = server;
  const directories = listLogDirectories(snapshot, server, lookUp);
  if (directories === null) return null;
  const unmounted = directories.find((one) => isUnused(one) && one.unmounted !== null)?.unmounted;
  if (unmounted != null) return { member, data: unmounted, role: { kind: "follower", isOverwritten: true }, peers: [] };
  const lost = listLostLastCopies(snapshot, server, directories).filter(({ replicas }) => replicas.length > 1);
  const holders =
    snapshot.layout === null && directories.some(isUnused)
      ? snapshot.servers
          .filter((peer) => listLogDirectories(snapshot, peer, lookUp)?.some(isUnused) === false)
          .map(({ nodeId }) => nodeId)
      : lost.flatMap(({ replicas }) => replicas).filter((id) => id !== server.nodeId);
  const members = [...new Set(holders)].map((id) => getServerName(snapshot, id));
  if (members.length === 0) return null;
  return {
    member,
    data: { kind: "empty" },
    role: { kind: "leader" },
    peers: members.map((name) => ({ member: name, state: "unknown", data: { kind: "present" } })),
    explain: () => [
      lost.length > 0
        ? createMessage("kafka/last-copy-emptied", {
            member,
            members: members.join(", "),
            ...summarizePartitionCountAndNames(lost),
          })
        : createMessage("kafka/start-intact-first", { member, members: members.join(", ") }),
    ],
  };
}

/** States the losses that no other order of starts would avoid, and what could not be checked. */
export function assessEmptiedBroker(
  snapshot: KafkaSnapshot,
  server: KafkaServer,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  const { member } = server;
  if (!isBrokerDown(snapshot, server)) return {};
  const directories = listLogDirectories(snapshot, server, lookUp);
  if (directories === null) {
    const mayLead = snapshot.layout === null || listLostLastCopies(snapshot, server, []).length > 0;
    return {
      warnings: mayLead ? [createWarning("safety/start.data-unread", ["start-fails unchecked"], { member })] : [],
    };
  }
  if (snapshot.layout === null && directories.some(isUnused))
    return stateEffect("possible-loss", createMessage("kafka/warning.may-lead-empty", { member }));
  const lost = listLostLastCopies(snapshot, server, directories);
  return stateEffect(
    "known-loss",
    lost.length === 0
      ? null
      : createMessage("kafka/warning.leads-empty", { member, ...summarizePartitionCountAndNames(lost) }),
  );
}

function isBrokerDown({ gone }: KafkaSnapshot, { memberConfig, nodeId }: KafkaServer): boolean {
  return memberConfig.settings.isBroker && gone.has(nodeId);
}

/** Returns null unless the server is a broker that is down, and all its directories could be read. */
function listLogDirectories(
  snapshot: KafkaSnapshot,
  server: KafkaServer,
  lookUp: PlanLookup,
): readonly DirectoryListing[] | null {
  if (!isBrokerDown(snapshot, server)) return null;
  const listings = readLaunchSettings(server, lookUp).logDirectories.map((path) => listDirectory(server, lookUp, path));
  return listings.length > 0 && listings.every((one) => one.kind === "listed") ? listings : null;
}

/** A broker creates its checkpoint files in every directory, even in one without partitions. */
function isUnused(directory: DirectoryListing): boolean {
  return hasEntry(directory, /-offset-checkpoint$|^(?!__cluster_metadata).*-\d+$/) === false;
}

function listLostLastCopies(
  { offline, partitions, gone }: KafkaSnapshot,
  { nodeId }: KafkaServer,
  directories: readonly DirectoryListing[],
): readonly Partition[] {
  const names = new Set(directories.flatMap(({ entries }) => entries.map(({ name }) => name)));
  return [
    ...offline.filter(({ eligible, replicas }) => (eligible.length > 0 ? eligible : replicas).includes(nodeId)),
    // A dead broker remains the leader until its session expires.
    ...partitions.filter(
      ({ leader, inSync }) => leader >= 0 && inSync.includes(nodeId) && inSync.every((id) => gone.has(id)),
    ),
  ].filter(({ topic, index }) => !names.has(`${topic}-${index}`));
}
