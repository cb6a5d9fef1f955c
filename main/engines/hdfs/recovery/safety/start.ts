import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import type { MemberData, StartFacts, StartPeer } from "../../../api/safety";
import { findMismatchedClusterId } from "../../model/offline-data-nodes";
import {
  findActiveNameNode,
  findDaemon,
  hasSingleNameNode,
  isStoppedWithoutFsImage,
  type HdfsDaemon,
  type HdfsSnapshot,
} from "../../snapshot";
import { lookUpDirectories, type StorageDirectory } from "./directories";

/** Without an active NameNode, this many DataNodes are asked which cluster this is. */
const maxDataNodeWitnesses = 3;

/**
 * Every daemon starts as a follower that is never overwritten: it exits if its storage does not match its peers', and an
 * unformatted JournalNode takes no part in a quorum. A running daemon is checked too, because a NameNode serves from
 * memory after its directories are gone.
 */
export function describeHdfsStart(snapshot: HdfsSnapshot, member: string, lookUp?: PlanLookup): StartFacts | null {
  const daemon = findDaemon(snapshot, member);
  if (daemon === null || !keepsData(daemon)) return null;
  const active = findActiveNameNode(snapshot);
  // A format can be given the old cluster ID, but always draws a new namespace ID, which a DataNode stores elsewhere.
  const namespaceId = lookUp && active && daemon.kind !== "datanode" ? findNamespaceId(active, lookUp) : null;
  const data = lookUp ? readData(daemon, lookUp, namespaceId !== null) : findPolledData(snapshot, daemon);
  if (data === null) return null;
  const witnesses = active
    ? [active]
    : [...snapshot.nameNodes, ...snapshot.journalNodes, ...snapshot.dataNodes.slice(0, maxDataNodeWitnesses)];
  const describePeer = (peer: HdfsDaemon): StartPeer => {
    const clusterId = getReportedClusterId(peer);
    return {
      member: peer.member,
      state: peer === active ? "leading" : peer.memberState.kind === "stopped" ? "down" : "running",
      data: clusterId === "" ? readData(peer, lookUp, namespaceId !== null) : toPresentData(clusterId, namespaceId),
    };
  };
  return {
    member,
    data,
    peers: witnesses.filter((peer) => peer !== daemon || peer === active).map(describePeer),
    role: { kind: "follower", isOverwritten: false },
    emptyBlocker: daemon.kind === "namenode" ? describeMissingImage(snapshot, daemon) : undefined,
    explain: ({ kind, members }) =>
      kind === "other-cluster"
        ? [
            ...(active === null ? [] : [createMessage("hdfs/of-another-cluster", { member })]),
            createMessage("hdfs/start.reformatted", { member, members: members.join(", "), daemon: daemon.kind }),
          ]
        : undefined,
  };
}

function keepsData({ kind }: HdfsDaemon): boolean {
  return kind !== "zkfc" && kind !== "secondarynamenode";
}

function describeMissingImage(snapshot: HdfsSnapshot, { member, memberState }: HdfsDaemon): Message {
  if (memberState.kind !== "stopped") return createMessage("hdfs/start.image-only-in-memory", { member });
  return createMessage("hdfs/start.no-image", { member, ...(hasSingleNameNode(snapshot) && { topology: "single" }) });
}

/** A JournalNode's report does not count, because it may name the cluster of another journal. */
function getReportedClusterId(daemon: HdfsDaemon): string {
  const isReporter = daemon.kind === "namenode" || daemon.kind === "datanode";
  return isReporter && daemon.answer.kind === "value" ? daemon.answer.value.clusterId : "";
}

function findNamespaceId(active: HdfsDaemon, lookUp: PlanLookup): string | null {
  const own = lookUpDirectories(active, lookUp)?.find(({ clusterId }) => clusterId === getReportedClusterId(active));
  return own?.namespaceId ?? null;
}

function toPresentData(clusterId: string, namespaceId: string | null): MemberData {
  return { kind: "present", clusterId: namespaceId === null ? clusterId : `${clusterId} ${namespaceId}` };
}

/** Returns the faults that a routine poll shows, or null. */
function findPolledData(snapshot: HdfsSnapshot, daemon: HdfsDaemon): MemberData | null {
  if (daemon.kind === "namenode") return isStoppedWithoutFsImage(daemon) ? { kind: "empty" } : null;
  const clusterId = daemon.kind === "datanode" ? findMismatchedClusterId(snapshot, daemon) : null;
  return clusterId === null ? null : { kind: "present", clusterId };
}

function readData(daemon: HdfsDaemon, lookUp: PlanLookup | undefined, withNamespace: boolean): MemberData {
  const directories = lookUp ? lookUpDirectories(daemon, lookUp) : null;
  if (directories === null) return { kind: "unread", reason: describeUnread(daemon) };
  const intact = directories.filter((one) => holdsData(daemon, one));
  const [first] = intact;
  if (first?.clusterId == null) {
    const path = directories.find(({ missingMount }) => missingMount !== null)?.missingMount ?? null;
    return path === null ? { kind: "empty" } : { kind: "unmounted", path };
  }
  // A DataNode treats a directory of another cluster as a failed volume, and may start with the rest.
  if (intact.some(({ clusterId }) => clusterId !== first.clusterId)) return { kind: "present" };
  return toPresentData(first.clusterId, withNamespace ? first.namespaceId : null);
}

function holdsData({ kind }: HdfsDaemon, { clusterId, hasImage }: StorageDirectory): boolean {
  return clusterId !== null && (kind !== "namenode" || hasImage);
}

function describeUnread({ member }: HdfsDaemon): Warning {
  return createWarning("safety/start.data-unread", ["start-fails unchecked"], { member });
}

/** States what single directories would do to a start that the daemon's data as a whole allows. */
export function assessDirectories(daemon: HdfsDaemon, lookUp?: PlanLookup): PartialRecoveryPlan {
  if (lookUp === undefined || !keepsData(daemon)) return {};
  const directories = lookUpDirectories(daemon, lookUp);
  if (directories === null) return { warnings: [describeUnread(daemon)] };
  const { member, kind } = daemon;
  const empty = directories.filter(({ clusterId }) => clusterId === null);
  // A NameNode formats an empty directory beside an intact one, but exits if a directory does not exist.
  const fatal = kind === "namenode" && empty.length < directories.length ? empty.filter(({ exists }) => !exists) : [];
  return {
    blockers: fatal.map(({ path }) => createMessage("hdfs/start.directory-missing", { member, path })),
    warnings: empty.map(({ path, missingMount: mount }) =>
      mount === null
        ? createWarning("hdfs/start.directory-empty", ["start-fails unchecked"], { member, path })
        : createWarning("hdfs/start.directory-unmounted", ["start-fails unchecked"], { member, path, mount }),
    ),
  };
}

/** A rebuild would write to the disk below a missing mount, and the mount would later hide it. */
export function listUnmountedBlockers(daemon: HdfsDaemon, lookUp?: PlanLookup): readonly Message[] {
  return ((lookUp && lookUpDirectories(daemon, lookUp)) ?? []).flatMap(({ clusterId, missingMount: path }) =>
    clusterId === null && path !== null
      ? [createMessage("safety/start.unmounted", { member: daemon.member, path })]
      : [],
  );
}
