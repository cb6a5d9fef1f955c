import type { MessageParam } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { checkLostSource, receiverChecks } from "./diagnostics";
import { checkApplierWork } from "./diagnostics/sessions";
import { checkReceiverError, checkApplierError } from "./diagnostics/threads";
import {
  compareBinlogPositions,
  hasChannelReceived,
  isCoordinatorError,
  type ReplicationError,
  removeStatement,
} from "../reading/channels";
import { findErrantGtids, findGtidsLostByPrimary, listSourcesWithPurgedLogs } from "../model/divergence";
import { abbreviateGtids } from "../model/gtid";
import {
  isReplicating,
  listLinks,
  listLinksOfServer,
  measureLagBytes,
  measureProvenLagMs,
  silenceLimitMs,
  type ReplicationLink,
} from "../model/lag";
import {
  findSolePrimary,
  formatSourceName,
  isDownstreamOf,
  isRunning,
  listUpstreamServers,
  type MysqlSnapshot,
  listDirectReplicas,
  listPrimaries,
} from "../snapshot";
import { createRunningServerRule, joinNames, type Rule } from "./rules";
import { listActiveMasters } from "../model/pair";

const unreceivedWatchBytes = 64 << 20;
const slowReceiverMs = 5_000;

type Detection = Partial<Pick<DetectedProblem, "facts" | "level" | "measured">> | null;

/** Creates a rule that checks each channel. With `ofPrimary`, it checks only those of a primary that nothing depends on. */
function createLinkRule(
  detect: (link: ReplicationLink, snapshot: MysqlSnapshot) => Detection,
  ofPrimary = false,
): Rule {
  return (snapshot) =>
    listLinks(snapshot).flatMap((link): readonly DetectedProblem[] => {
      const { replica, channel, source } = link;
      const isBetweenMasters = replica.isInRing && source?.memberState.kind === "primary";
      const isLeftover = replica.memberState.kind === "primary" && !isBetweenMasters && channel.applierError === null;
      const seen = isLeftover === ofPrimary ? detect(link, snapshot) : null;
      if (seen === null) return [];
      const { member } = replica;
      const isOnly = replica.memberState.state.channels.length === 1;
      return [
        {
          ...seen,
          subject: isOnly
            ? { kind: "member", member }
            : { kind: "object", object: `${member} / ${channel.name}`, member },
          facts: { member, source: formatSourceName(snapshot, replica, channel), ...seen.facts },
          evidence: [replica.channels.evidence.id, ...(source === null ? [] : [source.gtids.evidence.id])],
        },
      ];
    });
}

function describeError(error: ReplicationError | null): Readonly<Record<string, MessageParam>> {
  if (error === null) return { hasError: "no", detail: "mysql/thread.no-error" };
  if (isCoordinatorError(error))
    return { hasError: "yes", detail: "mysql/thread.worker-error", number: String(error.code) };
  return {
    hasError: "yes",
    detail: "mysql/thread.error",
    error: `${error.code}: ${removeStatement(error)}`,
  };
}

function hasReadPositionMoved({ replica, channel }: ReplicationLink): boolean {
  const before = replica.previousState?.channels.find(({ name }) => name === channel.name);
  if (before?.receiver !== "running") return true;
  return hasChannelReceived(channel, before) || compareBinlogPositions(before.readPosition, channel.readPosition) !== 0;
}

/** A source counts a transaction before it has written it, so its replicas lack one that waits for its disk. */
function isSourceStalled({ source }: ReplicationLink): boolean {
  if (source?.sessions.kind !== "value") return false;
  const { commitWaitCount, acknowledgementWaitCount } = source.sessions.value;
  return commitWaitCount > 0 && acknowledgementWaitCount === 0;
}

/** Returns for how long a connected receiver has lacked something that its running source has. */
function measureUnreceivedMs(link: ReplicationLink): number {
  const isConnected = link.channel.receiver === "running" && link.source !== null && isRunning(link.source);
  return isConnected ? measureProvenLagMs(link, "received") : 0;
}

export const replicationFindings = {
  "mysql/BinaryLogsPurged": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["mysql/ReceiverStopped"],
    checks: "states-its-cause",
    find: createRunningServerRule((server, snapshot) => {
      const sources = listSourcesWithPurgedLogs(snapshot, server);
      return sources.length === 0 ? null : { facts: { source: joinNames(sources) }, of: "channels" };
    }),
  },
  "mysql/ErrantTransactions": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: createRunningServerRule((server, snapshot) => {
      const primary = findSolePrimary(snapshot);
      const gtids = primary === null || server === primary ? "" : findErrantGtids(snapshot, server, primary);
      return gtids === ""
        ? null
        : { facts: { primary: primary?.member ?? "", gtids: abbreviateGtids(gtids) }, of: "gtids" };
    }),
  },
  "mysql/ReplicaAhead": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
    find: createRunningServerRule((server, snapshot) => {
      const primary = findSolePrimary(snapshot);
      const gtids = primary === null || server === primary ? "" : findGtidsLostByPrimary(server, primary);
      return gtids === ""
        ? null
        : { facts: { primary: primary?.member ?? "", gtids: abbreviateGtids(gtids) }, of: "gtids" };
    }),
  },
  "mysql/FollowsAnother": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["mysql/ReceiverStopped"],
    checks: "states-its-cause",
    find: createRunningServerRule((server, snapshot) => {
      const primary = findSolePrimary(snapshot);
      const { kind, state } = server.memberState;
      const [channel] = state.channels;
      if (primary === null || kind !== "replica" || channel === undefined) return null;
      if (isDownstreamOf(snapshot.servers, server, primary)) return null;
      // A source that is not monitored or has never been read may be a healthy replica in a chain.
      const mayBeChained = [server, ...listUpstreamServers(snapshot.servers, server)]
        .flatMap((one) => listLinksOfServer(snapshot, one))
        .some(
          (link) =>
            link.channel.receiver === "running" &&
            (link.source === null || (isMemberStateUnknown(link.source.memberState) && link.source.lastState === null)),
        );
      if (mayBeChained) return null;
      return {
        facts: { source: formatSourceName(snapshot, server, channel), primary: primary.member },
        of: "channels",
      };
    }),
  },
  "mysql/ReceiverStopped": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkReceiverError, checkLostSource],
    find: createLinkRule(({ channel }) =>
      channel.receiver === "running"
        ? null
        : {
            facts: { summary: `mysql/receiver.${channel.receiver}`, ...describeError(channel.receiverError) },
            // A receiver that keeps trying may only be waiting for its source to start.
            traits: channel.receiver === "stopped" && channel.receiverError !== null ? ["server-error"] : [],
          },
    ),
  },
  "mysql/ApplierStopped": {
    level: "degraded",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkApplierError],
    find: createLinkRule(({ channel }) =>
      channel.applier === "running"
        ? null
        : { facts: describeError(channel.applierError), traits: channel.applierError === null ? [] : ["server-error"] },
    ),
  },
  "mysql/ReplicaSilent": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: receiverChecks,
    find: createLinkRule((link) => {
      const silentMs = measureUnreceivedMs(link);
      return silentMs >= silenceLimitMs && !hasReadPositionMoved(link) && !isSourceStalled(link)
        ? { facts: { silentMs } }
        : null;
    }),
  },
  "mysql/ReceiverBehind": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-failure"],
    checks: receiverChecks,
    find: createLinkRule((link) => {
      const bytes = link.channel.receiver === "running" ? measureLagBytes(link, "received") : 0;
      const isFarBehind = typeof bytes === "number" && bytes >= unreceivedWatchBytes;
      return hasReadPositionMoved(link) && (isFarBehind || measureUnreceivedMs(link) >= slowReceiverMs) ? {} : null;
    }),
  },
  "mysql/ReplicaLagging": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["apply-lag"],
    consequences: [],
    checks: [checkApplierWork],
    find: createLinkRule((link) => {
      const { channel } = link;
      if (!isReplicating(channel)) return null;
      const unappliedMs = measureUnreceivedMs(link) > 0 ? 0 : measureProvenLagMs(link, "applied");
      const lagMs = Math.max((channel.secondsBehind ?? 0) * 1_000, unappliedMs);
      const excessMs = lagMs - channel.delaySeconds * 1_000;
      return { facts: { lagMs }, measured: { "apply-lag": excessMs } };
    }),
  },
  "mysql/SourceDoesNotForward": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createLinkRule(({ replica, source }, snapshot) => {
      if (source === null || replica.isInRing || source.lastState?.logsReplicaUpdates !== false) return null;
      const writers = listPrimaries(snapshot).filter(
        (one) => one !== source && !listDirectReplicas(snapshot, one).includes(replica),
      );
      const isStandby =
        source.memberState.kind === "replica" || listActiveMasters(snapshot).some((one) => one !== source);
      return isStandby && writers.some((one) => isDownstreamOf(snapshot.servers, source, one)) ? {} : null;
    }),
  },
  "mysql/PrimaryHasSource": {
    level: "watch",
    consequences: ["data-lost on-restart"],
    find: createLinkRule(({ channel }) => (isReplicating(channel) ? null : {}), true),
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
