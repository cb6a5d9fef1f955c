import type { Condition, Step } from "../../../api/recovery";
import { findPositionedChannel, formatPosition, usesFilePositions } from "../../model/positions";
import { compareBinlogPositions } from "../../reading/channels";
import { type RunningServer, listClusterChannels } from "../../snapshot";
import { describeBackupLock } from "../../model/locks";
import { willApplyRelayLog } from "../candidates";
import { conditions } from "../conditions";
import { buildNewLogStep } from "../log-start";
import { listFollowers, type PositionedFollower } from "../promotion";
import type { FailedSource } from "./find-missing";
import { planCatchUp } from "./plan";
import { createMessage } from "../../../../../contract/i18n/message";
import { buildReplicaStatement } from "../sql";
import { buildSqlStep } from "../steps";

/**
 * Plans a failover's part for the replicas without GTIDs. One that has received less than the target gets the difference
 * from the failed primary's binary log. `openLog` precedes the salvage, which then reaches them by replication.
 */
export function planFollowersByPosition(
  failed: FailedSource,
  target: RunningServer,
): { readonly openLog: readonly Step[]; readonly followers: readonly PositionedFollower[] } {
  const { snapshot, source } = failed;
  const level = findPositionedChannel(snapshot, target, source)?.readPosition;
  const replicas = listFollowers(snapshot, target).filter(usesFilePositions);
  if (level === undefined || (replicas.length === 0 && !usesFilePositions(target)))
    return { openLog: [], followers: [] };
  const isAt = ({ member }: RunningServer, position = level): Condition =>
    conditions.receivedUpTo({ member, position: formatPosition(position) });
  const followers = replicas.flatMap((found): readonly PositionedFollower[] => {
    const { replica, steps } = planStartApplier(found);
    const own = findPositionedChannel(snapshot, replica, source)?.readPosition;
    if (own === undefined || !willApplyRelayLog(replica) || describeBackupLock(replica) !== null) return [];
    const lead = compareBinlogPositions(own, level);
    const catchUp = lead < 0 ? planCatchUp(failed, replica, level) : [];
    if (lead > 0 || catchUp === null) return [];
    return [
      {
        replica,
        catchUp: [...steps, ...catchUp],
        preconditions: catchUp.at(-1)?.postconditions ?? [isAt(replica, own)],
      },
    ];
  });
  const preconditions = [conditions.noWritablePrimary(), isAt(target)];
  return { openLog: [buildNewLogStep(target, preconditions, [conditions.relayLogApplied(target.member)])], followers };
}

/**
 * Repointing discards the relay log, and without GTIDs the new primary cannot send those transactions again. So a stopped
 * applier is started. Returns the replica as it will be then.
 */
function planStartApplier(replica: RunningServer): {
  readonly replica: RunningServer;
  readonly steps: readonly Step[];
} {
  const { member, memberState } = replica;
  const { state } = memberState;
  const [channel] = listClusterChannels(replica);
  if (channel?.applier !== "stopped" || channel.applierError !== null || willApplyRelayLog(replica))
    return { replica, steps: [] };
  const start = buildSqlStep(
    replica,
    createMessage("mysql/step.apply-relay-log", { member }),
    [buildReplicaStatement(state, "START", channel.name, "SQL_THREAD")],
    {
      preconditions: [conditions.runs(member)],
      postconditions: [conditions.relayLogApplied(member)],
      undo: { kind: "needless", reason: createMessage("mysql/no-undo.relay-log-applied") },
    },
  );
  const channels = state.channels.map((one) => (one === channel ? { ...one, applier: "running" as const } : one));
  return { replica: { ...replica, memberState: { ...memberState, state: { ...state, channels } } }, steps: [start] };
}
