import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import { assessQuorumFailureImpact } from "../../shared/quorum/voting";
import { listMountingNodes } from "./mounted";
import { describeShards, listLastCopies, isServing, listShardsOn } from "./shards";
import { type SearchSnapshot, isInCluster, quorumAdapter } from "../snapshot";
import type { Shard } from "../reading/layout";

export function assessSearchFailureImpact(
  snapshot: SearchSnapshot,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { layout, nodes, view } = snapshot;
  if (layout === null) return [];
  const ofVoters = assessQuorumFailureImpact("elasticsearch", quorumAdapter, snapshot, ended);
  const endedIds = new Set(nodes.filter(({ member }) => ended.has(member)).map(({ id }) => id));
  return nodes.filter(isInCluster).flatMap(({ member, id }): readonly FailureImpact[] => {
    const asVoter = ofVoters.find((one) => one.member === member);
    if (asVoter?.level === "critical") return [asVoter];
    const lost = listLastCopies(snapshot, layout, id, endedIds).filter((shard) =>
      listMountingNodes(snapshot, shard).every((one) => one.id === id || endedIds.has(one.id)),
    );
    if (lost.length > 0)
      return [
        { member, level: "critical", outcome: createMessage("elasticsearch/gone.last-copy", describeShards(lost)) },
      ];
    const waiting = listWaitingShards(snapshot, id, endedIds);
    if (waiting === null) return [];
    if (waiting.length > 0)
      return [
        { member, level: "critical", outcome: createMessage("prediction/too-few-copies", describeShards(waiting)) },
      ];
    if (view?.voterIds.includes(id) === true) return asVoter === undefined ? [] : [asVoter];
    return [{ member, level: "ok", outcome: createMessage("elasticsearch/gone.others") }];
  });
}

/** Lists the node's shards that would keep fewer copies than a write waits for. Returns null if the setting is unread. */
function listWaitingShards(
  snapshot: SearchSnapshot,
  nodeId: string,
  endedIds: ReadonlySet<string>,
): readonly Shard[] | null {
  const { layout } = snapshot;
  if (layout?.writeWaits == null) return [];
  if (layout.writeWaits.kind !== "value") return null;
  const waits = layout.writeWaits.value;
  return listShardsOn(layout, nodeId).filter(({ index, copies }) => {
    const wanted = waits.get(index);
    if (wanted === undefined) return false;
    const left = copies.filter(
      (one) => one.nodeId !== nodeId && !endedIds.has(one.nodeId ?? "") && isServing(snapshot, one),
    );
    return left.length < (wanted === "all" ? copies.length : Number(wanted));
  });
}
